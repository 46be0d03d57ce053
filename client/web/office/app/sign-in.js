// @ts-check
// Gets the viewer's credential: from a one-time link, from the identity provider, from another tab, or from the sign-in page.

import { button, languageSwitch } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { text as sessionText } from "../../shared/messages/messages-session.js";
import { RequestError, send } from "../../shared/transport.js";
import { onSessionEnded, request } from "../data/client.js";
import {
  SessionError,
  bindPage,
  borrowCredential,
  credential,
  isOtherPerson,
  onNewCredential,
  recordActor,
  revoke,
  signOut,
  startSession,
  tokensOf,
} from "../data/credential.js";
import { settings, viewer } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { InputError } from "../parts/fields.js";
import { action } from "../parts/layout.js";
import { AGAIN_PATH, signInAgain } from "./sign-in-again.js";
import { actorOf, keyForm, problemLine, providerButton, showSignInCard, signInFailure } from "./sign-in-parts.js";

/** @typedef {import("../data/credential.js").Tokens} Tokens */

/** Where a tab keeps its sign-in attempt while it is at the provider. */
const ATTEMPT = "holdfast-office-attempt";

/** Resolves to false if it shows the sign-in page, which reloads once it has a credential. */
export async function signIn() {
  try {
    Object.assign(settings, await send("/office/settings"));
    if (location.pathname === AGAIN_PATH) {
      await startWithProvider();
      return false;
    }
    if (location.pathname === "/signed-in") return await accept(await finishWithProvider());
    const code = new URLSearchParams(location.hash.slice(1)).get("sign-in");
    return await enter(code === null ? null : await redeem(code));
  } catch (error) {
    showFailure(error, credential() && action("sign-out", sessionText.signOut(), signOut));
    return false;
  }
}

// A link that is pasted into an open tab changes only the fragment.
addEventListener("hashchange", () => location.hash.startsWith("#sign-in=") && location.reload());

/** @type {(error: unknown) => boolean} Whether the back office or the cluster is down, so that no way of signing in would work. */
const isOutage = (error) => error instanceof RequestError && (error.status === 0 || error.status >= 500) && !error.problem.signInCause;

/** @type {(code: string) => Promise<string | null>} Resolves to why the link did not work. */
async function redeem(code) {
  history.replaceState(null, "", location.pathname + location.search);
  try {
    const { key } = await send("/office/sign-in/link", { body: { code } });
    // The link works only once, so its key is kept even if the cluster is down.
    startSession({ token: key }, await actorOf(key).catch(() => null));
    return null;
  } catch (error) {
    if (error instanceof RequestError && error.status === 401) return text.linkUsed();
    throw error;
  }
}

/** @param {string | null} problem What the sign-in page says if there is no session. */
async function enter(problem) {
  if (!credential()) await borrowCredential();
  const hasSession = credential() !== null;
  bindPage();
  try {
    await learnViewer();
  } catch (error) {
    if (!(error instanceof RequestError && error.status === 401)) throw error;
    // Another tab has answered late.
    if (!hasSession && credential()) location.reload();
    else showSignIn(problem ?? (hasSession ? text.sessionEnded() : null));
    return false;
  }
  onSessionEnded(hasSession ? signInAgain : async () => location.reload());
  return true;
}

async function learnViewer() {
  /** @type {import("../../shared/api-types.d.ts").WhoAmI} */
  const identity = await request("/whoami");
  recordActor(identity.name);
  if (identity.roles.length === 0 && !identity.limitedRoles?.includes("floor")) throw new InputError(text.noReadRole());
  Object.assign(viewer, identity, { displayName: credential()?.name ?? identity.name });
}

async function startWithProvider() {
  const { url, origin, ...attempt } = await send("/office/sign-in/start", { body: {} });
  const returnTo = location.pathname + location.search;
  // The provider comes back to the public URL, which could not read what this origin has stored.
  if (origin !== location.origin) return location.assign(origin + returnTo);
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ ...attempt, returnTo }));
  location.assign(url);
}

/** @returns {Promise<Tokens>} */
async function finishWithProvider() {
  const given = new URLSearchParams(location.search);
  const attempt = JSON.parse(sessionStorage.getItem(ATTEMPT) ?? "null");
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, "", location.origin + (attempt?.returnTo ?? "/"));
  // Without this check, a link could sign somebody in as its sender.
  if (!attempt || given.get("state") !== attempt.state) throw new InputError(text.signInNotStarted());
  if (given.get("error") === "access_denied" && !given.has("error_description")) throw new InputError(text.providerDenied());
  if (!given.has("code"))
    throw new InputError(text.providerRefused({ detail: given.get("error_description") ?? given.get("error") ?? "" }));
  const body = { code: given.get("code"), nonce: attempt.nonce, verifier: attempt.verifier };
  const response = await send("/office/sign-in/finish", { body });
  return { ...tokensOf(response), secret: response.session, name: response.name, signOutUrl: response.signOutUrl, isFromProvider: true };
}

/** @param {Tokens} tokens The provider's, which start a session only if the cluster accepts them. */
async function accept(tokens) {
  let actor;
  try {
    actor = await actorOf(tokens.token);
  } catch (error) {
    showFailure(error, otherAccount(tokens));
    return false;
  }
  if (location.pathname === AGAIN_PATH) {
    returnToOpener(tokens, actor);
    return false;
  }
  startSession(tokens, actor);
  return enter(null);
}

/** @type {(tokens: Tokens, actor: string | null) => void} */
function returnToOpener(tokens, actor) {
  if (!isOtherPerson(actor)) {
    startSession(tokens, actor);
    history.replaceState(null, "", "/");
    showSignInCard(h("p", { role: "status" }, text.signedInAgain()));
    return window.close();
  }
  const name = tokens.name ?? actor ?? "";
  function takeOver() {
    startSession(tokens, actor);
    location.replace("/");
  }
  showSignInCard(problemLine(text.otherPerson({ name })), otherAccount(tokens), action("take-over", text.continueAs({ name }), takeOver));
}

/** @param {Tokens} tokens The provider offers another account only after this one has signed out there. */
function otherAccount({ secret, refreshToken, signOutUrl }) {
  if (!signOutUrl) return null;
  return action("other-account", text.otherAccount(), async () => {
    await revoke({ session: secret, refreshToken });
    location.assign(signOutUrl);
  });
}

/** @type {(error: unknown, wayOut: HTMLElement | null) => void} */
function showFailure(error, wayOut) {
  const problem = signInFailure(error);
  const retry = button(text.tryAgain(), () => location.reload());
  if (isOutage(error) || location.pathname === AGAIN_PATH) showSignInCard(problemLine(problem), retry, wayOut, languageSwitch());
  else showSignIn(problem, error instanceof SessionError ? retry : null, wayOut);
}

/** @type {(problem: Parameters<typeof problemLine>[0], retry?: HTMLElement | null, wayOut?: HTMLElement | null) => void} */
function showSignIn(problem, retry = null, wayOut = null) {
  const status = problemLine(problem);
  const provider = providerButton(() => startWithProvider().catch((error) => status.replaceChildren(...signInFailure(error))));
  const form = keyForm(status, (token, actor) => startSession({ token }, actor));
  const refused = credential();
  // Two tabs whose renewed tokens are refused too must not reload each other forever.
  onNewCredential(() => (refused?.secret && credential()?.secret === refused.secret) || location.reload());
  showSignInCard(status, retry ?? provider, form, wayOut, languageSwitch());
  if (!settings.hasProvider) form.querySelector("input")?.focus();
}
