// Who looks at the page: signing in and out, and what somebody may do.

import { Failed, ask } from "./api.js";
import { openDialog } from "./dialog.js";
import { byId } from "./dom.js";
import { errorText } from "../../../client/web/shared/errors.js";
import { forget, forgotten, isDevice, keep, key, markRevoked } from "./key.js";
import { text } from "../../../client/web/shared/messages/messages-session.js";
import { enrolmentCode, openEnrolment } from "../../../client/web/store/app/store-enrolment.js";
import { attemptInFlight } from "../../../client/web/store/data/store-outbox.js";

/** Between two attempts to learn who one is, in milliseconds. */
const AGAIN_MS = 2000;
/** What a header can carry as a key. */
const PLAIN = /^[\x21-\x7e]+$/;
const DIALOG_WORDS = { dismiss: text.cancel(), waiting: text.waiting() };

let who = null;
let isAsked = false;

/** Learns who looks, and lets them sign in and out. Resolves to the caller, or to null if the node refuses the request. */
export function startSession() {
  byId("sign").addEventListener("click", () => (key() === null ? signIn() : signOut()));
  document.addEventListener("unauthenticated", () => {
    if (isDevice()) return attemptInFlight().then(markRevoked);
    if (key() !== null) return attemptInFlight().then(() => forget(text.keyExpired()));
    show("", text.signIn());
    if (isAsked) return;
    isAsked = true;
    signIn();
  });
  return new Promise(learn);
}

function signOut() {
  const act = async () => forget(text.signedOut());
  if (!isDevice()) return act();
  openDialog({ title: text.signDeviceOut(), text: text.needsEnrolment(), go: text.signOut(), ...DIALOG_WORDS, act });
}

async function learn(resolve) {
  try {
    who = await ask("/whoami");
  } catch (error) {
    if (error.status === 401 || error.status === 403) resolve(null);
    else if ("starting" in document.body.dataset) byId("health-text").textContent = text.noResponse();
    if (error.status !== 401) setTimeout(learn, AGAIN_MS, resolve);
    return;
  }
  resolve(who);
  // A link shows no key.
  byId("audit").hidden = who.name !== null;
  if (who.name === null) return show("", key() === null ? "" : text.signOut());
  const caller = `${who.name}: ${[...who.roles, ...(who.limitedRoles ?? [])].join(", ")}`;
  show(who.stores === null ? caller : text.scoped({ caller, stores: who.stores.join(", ") }), text.signOut());
}

function show(text, button) {
  byId("caller").textContent = text;
  byId("caller").hidden = !text;
  byId("sign").textContent = button;
  byId("sign").hidden = !button;
}

function signIn() {
  const why = forgotten();
  openDialog({
    title: text.signIn(),
    text: `${why ? `${why} ` : ""}${text.needsKey()} ${text.whereIsKey()}`,
    fields: [{ name: "key", label: text.apiKey(), type: "password" }],
    go: text.signIn(),
    ...DIALOG_WORDS,
    async act({ key: given }) {
      const secret = given.trim();
      if (enrolmentCode(secret)) return openEnrolment(enrolmentCode(secret));
      if (!PLAIN.test(secret)) throw new Failed(text.malformedKey(), "malformed", 400);
      try {
        await ask("/whoami", { key: secret });
      } catch (error) {
        if (error.status !== 401) throw new Error(errorText(error));
        throw new Failed(text.unknownKey(), error.code, error.status);
      }
      keep(secret);
    },
  });
}

const has = (role) => who !== null && (who.roles.includes("admin") || who.roles.includes(role));

/** Whether whoever looks may do what is about the whole cluster. */
export const mayAdminister = () => has("admin") && who.stores === null;

/** Whether whoever looks may change the stock of a store. */
export const mayStock = (store) => has("stock") && (who.stores === null || who.stores.includes(store));

/** What must be known before something is done: that nobody is asked who they are. Null where somebody is. */
export const openWord = () => (who?.name === null ? "Security is off: whoever reaches this node may do this, and nobody's name is kept with it." : null);
