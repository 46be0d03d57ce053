// @ts-check
// Gets the viewer's credential: from a one-time link, from the identity provider, from another tab, or from the sign-in page.

import { button, languageSwitch } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { around } from "../../shared/locale.js";
import { text as sessionText } from "../../shared/messages/messages-session.js";
import { RequestError, send } from "../../shared/transport.js";
import { request } from "../data/client.js";
import { borrowCredential, credential, keep, ofTokens, takeSignOutReason } from "../data/credential.js";
import { failureText } from "../data/failures.js";
import { settings, viewer } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { InputError, field } from "../parts/fields.js";
import { brand } from "./frame.js";

/** Where a tab keeps its sign-in attempt while it is at the provider. */
const ATTEMPT = "holdfast-office-attempt";

/** Resolves to false if it shows the sign-in page, which reloads once it has a credential. */
export async function signIn() {
  let problem = takeSignOutReason();
  try {
    Object.assign(settings, await send("/office/settings"));
    const code = new URLSearchParams(location.hash.slice(1)).get("sign-in");
    if (code !== null) problem = await redeem(code);
    else if (location.pathname === "/signed-in") await finishWithProvider();
    if (!credential()) await borrowCredential();
    await learnViewer();
    return true;
  } catch (error) {
    const isAnonymous = error instanceof RequestError && error.code === "unauthenticated" && !credential();
    const isDown = error instanceof RequestError && (error.status === 0 || error.status >= 500);
    const hasNoRole = error instanceof RequestError && error.status === 403;
    showSignIn(isAnonymous ? problem : hasNoRole ? text.noReadRole() : failureText(error), isDown);
    return false;
  }
}

// A link that is pasted into an open tab changes only the fragment.
addEventListener("hashchange", () => location.hash.startsWith("#sign-in=") && location.reload());

/** @type {(code: string) => Promise<string | null>} Resolves to why the link did not work. */
async function redeem(code) {
  history.replaceState(null, "", location.pathname + location.search);
  try {
    keep({ token: (await send("/office/sign-in/link", { body: { code } })).key });
    return null;
  } catch (error) {
    if (error instanceof RequestError && error.status === 401) return text.linkUsed();
    throw error;
  }
}

async function learnViewer() {
  /** @type {import("../../shared/api-types.d.ts").WhoAmI} */
  const identity = await request("/whoami", {}, { endsSession: false });
  if (identity.roles.length === 0 && !identity.limitedRoles?.includes("floor")) throw new InputError(text.noReadRole());
  const { modelVersion } = await request("/cluster");
  Object.assign(viewer, identity, { modelVersion, displayName: credential()?.name ?? identity.name });
}

async function startWithProvider() {
  const { url, origin, ...attempt } = await send("/office/sign-in/start", { body: {} });
  const returnTo = location.pathname + location.search;
  // The provider comes back to the public URL, which could not read what this origin has stored.
  if (origin !== location.origin) return location.assign(origin + returnTo);
  sessionStorage.setItem(ATTEMPT, JSON.stringify({ ...attempt, returnTo }));
  location.assign(url);
}

async function finishWithProvider() {
  const [given, attempt] = [new URLSearchParams(location.search), JSON.parse(sessionStorage.getItem(ATTEMPT) ?? "null")];
  sessionStorage.removeItem(ATTEMPT);
  history.replaceState(null, "", location.origin + (attempt?.returnTo ?? "/"));
  // Without this check, a link could sign somebody in as its sender.
  if (!attempt || given.get("state") !== attempt.state) throw new InputError(text.signInNotStarted());
  if (given.get("error") === "access_denied" && !given.has("error_description")) throw new InputError(text.providerDenied());
  if (!given.has("code"))
    throw new InputError(text.providerRefused({ detail: given.get("error_description") ?? given.get("error") ?? "" }));
  const body = { code: given.get("code"), nonce: attempt.nonce, verifier: attempt.verifier };
  const tokens = await send("/office/sign-in/finish", { body }).catch((error) => {
    throw new InputError(text.providerRefused({ detail: error.message }));
  });
  keep(ofTokens(tokens));
}

/** @type {(problem: string | null, isDown: boolean) => void} */
function showSignIn(problem, isDown) {
  const status = h("p", { class: "o-status", role: "alert", "data-state": "bad" }, problem);
  const fail = (/** @type {unknown} */ error) =>
    (status.textContent = error instanceof RequestError && error.status === 401 ? sessionText.unknownKey() : failureText(error));
  const key = h("input", { id: "key", type: "password", required: true, autocomplete: "current-password" });
  const where = settings.keyFile
    ? around((path) => text.keyIsIn({ path }), h("code", {}, settings.keyFile))
    : settings.hasProvider
      ? undefined
      : sessionText.whereIsKey();
  const form = h(
    "form",
    {},
    field(sessionText.apiKey(), key, where),
    h("button", { class: settings.hasProvider && "s-secondary" }, sessionText.signIn()),
  );
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    signInWithKey(key.value.trim()).catch(fail);
  });
  const provider =
    settings.hasProvider && button(text.signInWithProvider(), () => startWithProvider().catch(fail), { "data-action": "provider" });
  const choices = isDown ? button(text.tryAgain(), () => location.reload()) : [provider, form];
  // Somebody without a role can choose another account only after signing out at the provider.
  const otherAccount =
    credential()?.signOutUrl && h("a", { href: credential()?.signOutUrl, onclick: () => sessionStorage.clear() }, sessionText.signOut());
  document.title = `${sessionText.signIn()} · Holdfast`;
  document.body.replaceChildren(
    h(
      "main",
      { class: "o-sign-in o-card" },
      h("p", { class: "o-brand" }, brand()),
      h("h1", {}, text.backOffice()),
      status,
      choices,
      otherAccount,
      languageSwitch(),
    ),
  );
  if (!settings.hasProvider) key.focus();
}

/** @param {string} token */
async function signInWithKey(token) {
  if (!/^[\x21-\x7e]+$/.test(token)) throw new InputError(sessionText.malformedKey());
  await send("/api/whoami", { headers: { authorization: `Bearer ${token}` } });
  keep({ token });
  location.reload();
}
