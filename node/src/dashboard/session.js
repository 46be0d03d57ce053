// Who looks at the page: signing in and out, and what somebody may do.

import { Failed, ask } from "./api.js";
import { openDialog } from "./dialog.js";
import { byId } from "./dom.js";
import { forget, forgotten, isDevice, keep, key, markRevoked } from "./key.js";
import { enrolmentCode, openEnrolment } from "./store-enrolment.js";
import { attemptInFlight } from "./store-outbox.js";

/** Between two attempts to learn who one is, in milliseconds. */
const AGAIN_MS = 2000;
/** What a header can carry as a key. */
const PLAIN = /^[\x21-\x7e]+$/;

let who = null;
let isAsked = false;

/** Learns who looks, and lets them sign in and out. Resolves to the caller, or to null if the node refuses the request. */
export function startSession() {
  byId("sign").addEventListener("click", () => (key() === null ? signIn() : signOut()));
  document.addEventListener("unauthenticated", () => {
    if (isDevice()) return attemptInFlight().then(markRevoked);
    if (key() !== null) return attemptInFlight().then(() => forget("The key is not good any more."));
    show("", "Sign in");
    if (isAsked) return;
    isAsked = true;
    signIn();
  });
  return new Promise(learn);
}

function signOut() {
  const act = async () => forget("You have signed out.");
  if (!isDevice()) return act();
  const text = "This device will need a new enrolment code. Changes that are still waiting stay on it, and are sent once it is enrolled again.";
  openDialog({ title: "Sign this device out", text, go: "Sign out", act });
}

async function learn(resolve) {
  try {
    who = await ask("/whoami");
  } catch (error) {
    if (error.status === 401 || error.status === 403) resolve(null);
    else if ("starting" in document.body.dataset) byId("health-text").textContent = "This node does not answer";
    if (error.status !== 401) setTimeout(learn, AGAIN_MS, resolve);
    return;
  }
  resolve(who);
  // A link shows no key.
  byId("audit").hidden = who.name !== null;
  if (who.name === null) return show("", key() === null ? "" : "Sign out");
  const where = who.stores === null ? "" : ` in ${who.stores.join(", ")}`;
  show(`${who.name}: ${who.roles.join(", ")}${where}`, "Sign out");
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
    title: "Sign in",
    text: `${why ? `${why} ` : ""}This cluster asks who its callers are. The key stays in this tab until you sign out or close it.`,
    fields: [{ name: "key", label: "API key", type: "password" }],
    go: "Sign in",
    async act({ key: given }) {
      const text = given.trim();
      if (enrolmentCode(text)) return openEnrolment(enrolmentCode(text));
      if (!PLAIN.test(text)) throw new Failed("A key has printable ASCII characters alone, and no spaces.", "malformed", 400);
      try {
        await ask("/whoami", { key: text });
      } catch (error) {
        if (error.status !== 401) throw error;
        throw new Failed("This key is not known, or not good any more.", error.code, error.status);
      }
      keep(text);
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
