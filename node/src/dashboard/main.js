// The dashboard: asks the node that served it. What it changes is in `actions`.

import { startCluster } from "./cluster.js";
import { byId } from "./dom.js";
import { closeFeed, startFeed } from "./feed.js";
import { device, forgotten, isRevoked, key, officeSession } from "./key.js";
import { startLists } from "./lists.js";
import { text } from "../../../client/web/shared/messages/messages-session.js";
import { startHealth } from "./operator/operator-health.js";
import { startHeartbeats } from "./operator/operator-heartbeats.js";
import { startRow } from "./row.js";
import { startSession } from "./session.js";
import { eraseCopies } from "../../../client/web/store/data/store-copy.js";
import { codeInAddress, enrol, showRevoked, showWelcome } from "../../../client/web/store/app/store-enrolment.js";
import { callerOrLastKnown, isInstalled } from "../../../client/web/store/app/store-install.js";
import { acceptOfficeLink, joinOfficeSession, showOfficeSessionEnded } from "../../../client/web/store/app/store-office.js";
import { addressNamesStoreView, isStoreView } from "../../../client/web/store/store-route.js";
import { startStoreView } from "../../../client/web/store/store-view.js";
import { startTheme } from "./theme.js";

let hasFeed = false;

startTheme(byId("theme"));
addEventListener("hashchange", () => codeInAddress() !== null && location.reload());
if (!acceptOfficeLink()) chooseCredential();

function chooseCredential() {
  const office = officeSession();
  const enrolled = device();
  const isSignedOut = forgotten() !== null || isRevoked() || office?.ended === "signed-out";
  if (isSignedOut) eraseCopies(enrolled?.isRevoked ? undefined : enrolled?.caller);
  if (codeInAddress() !== null) enrol(codeInAddress());
  else if (office?.ended) showOfficeSessionEnded(office);
  else if (office) joinOfficeSession().then(start);
  else if (isRevoked()) showRevoked();
  else start();
}

function start() {
  const caller = startSession();
  document.addEventListener("unauthenticated", closeFeed);
  // A store's key must not send the operator's requests, so with a key the page waits to learn whose it is.
  if (key() === null && !addressNamesStoreView()) startClusterView(null);
  else callerOrLastKnown(caller).then(startView);
}

/** @param {import("../../../client/web/store/data/store-api.js").Caller | null} known Null if nobody is signed in. */
function startView(known) {
  if (isStoreView(known)) startStoreView(known);
  else if (key() === null && isInstalled()) showWelcome();
  else if (key() === null) byId("health-text").textContent = text.signInFirst();
  else startClusterView(known);
}

/** @param {import("../../../client/web/store/data/store-api.js").Caller | null} known */
function startClusterView(known) {
  // This listener is the first, so that no panel rewrites the address before the reload.
  addEventListener("hashchange", (event) => {
    if (!addressNamesStoreView() && !isStoreView(known)) return;
    event.stopImmediatePropagation();
    location.reload();
  });
  delete document.body.dataset.starting;
  startRow();
  startLists();
  startHealth();
  startHeartbeats();
  startCluster((seq) => {
    if (hasFeed) return;
    hasFeed = true;
    startFeed(seq);
  });
}
