// @ts-check
// The viewer's key or tokens. They stay in the tab's `sessionStorage`, so closing the last tab signs out. Tabs pass them to each other,
// so that a link opens in a new tab without another sign-in.

import { RequestError, send } from "../../shared/transport.js";
import { text } from "../messages/messages-office.js";

/** @typedef {{ token: string, refreshToken?: string, expiresAt?: number, name?: string, signOutUrl?: string }} Credential */

const STORED = "holdfast-office-credential";
const SIGNED_OUT = "holdfast-office-signed-out";
/** How long a new tab waits for another to answer. A later answer reloads the sign-in page. */
const BORROW_MS = 200;
/** An access token is renewed this long before it expires. */
const RENEWAL_MARGIN_MS = 30_000;

const tabs = new BroadcastChannel("holdfast-office");
/** @type {() => void} */
let onBorrowed = () => location.reload();

tabs.onmessage = (/** @type {MessageEvent<"wanted" | "signed-out" | Credential>} */ { data }) => {
  const own = credential();
  if (data === "wanted") return own && tabs.postMessage(own);
  if (data === "signed-out") return own && end(null);
  // Two tabs that have signed in as different people keep their own.
  if (own && !(own.refreshToken && own.signOutUrl === data.signOutUrl && own.name === data.name)) return;
  sessionStorage.setItem(STORED, JSON.stringify(data));
  if (!own) onBorrowed();
};

/** @returns {Credential | null} */
export const credential = () => JSON.parse(sessionStorage.getItem(STORED) ?? "null");

/** @param {Credential} given */
export function keep(given) {
  sessionStorage.setItem(STORED, JSON.stringify(given));
  tabs.postMessage(given);
}

export async function borrowCredential() {
  const reload = onBorrowed;
  await new Promise((resolve) => {
    onBorrowed = () => resolve(null);
    setTimeout(resolve, BORROW_MS);
    tabs.postMessage("wanted");
  });
  onBorrowed = reload;
}

/** @type {(tokens: Record<string, any>, earlier?: Credential) => Credential} */
export const ofTokens = ({ accessToken, refreshToken, expiresInSeconds, name, signOutUrl }, earlier) => ({
  token: accessToken,
  refreshToken: refreshToken ?? earlier?.refreshToken,
  expiresAt: expiresInSeconds ? Date.now() + expiresInSeconds * 1000 : undefined,
  name: name ?? earlier?.name,
  signOutUrl: signOutUrl ?? earlier?.signOutUrl,
});

/** @type {Promise<void> | null} */
let renewal = null;

/**
 * Renews the access token if it expires within `marginMs`. A provider may accept a refresh token only once, so tabs take turns.
 * @param {number} marginMs
 */
export function renew(marginMs = RENEWAL_MARGIN_MS) {
  const due = credential();
  if (!due?.refreshToken || (due.expiresAt ?? Infinity) - Date.now() > marginMs) return null;
  async function refresh() {
    const held = credential();
    if (!held || held.token !== due?.token) return;
    try {
      keep(ofTokens(await send("/office/sign-in/refresh", { body: { refreshToken: held.refreshToken } }), held));
    } catch (error) {
      // The old token is used until the cluster refuses it.
      if (!(error instanceof RequestError && error.status === 401) && (held.expiresAt ?? 0) <= Date.now()) throw error;
    }
  }
  renewal ??= Promise.resolve(navigator.locks?.request(STORED, refresh) ?? refresh()).finally(() => (renewal = null));
  return renewal;
}

export function signOut() {
  const url = credential()?.signOutUrl;
  tabs.postMessage("signed-out");
  sessionStorage.removeItem(STORED);
  location.assign(url ?? "/");
}

/** Forgets a credential that the cluster has refused. The sign-in page keeps the URL. */
export function expire() {
  tabs.postMessage("signed-out");
  end(text.sessionEnded());
}

/** @param {string | null} reason */
function end(reason) {
  sessionStorage.removeItem(STORED);
  if (reason) sessionStorage.setItem(SIGNED_OUT, reason);
  location.reload();
}

export function takeSignOutReason() {
  const reason = sessionStorage.getItem(SIGNED_OUT);
  sessionStorage.removeItem(SIGNED_OUT);
  return reason;
}
