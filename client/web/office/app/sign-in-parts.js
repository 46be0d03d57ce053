// @ts-check
// What the sign-in page and the dialog for signing in again share.

import { button } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { around } from "../../shared/locale.js";
import { text as sessionText } from "../../shared/messages/messages-session.js";
import { RequestError, send } from "../../shared/transport.js";
import { failureText } from "../data/failures.js";
import { settings } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { inEnglish } from "../parts/english.js";
import { InputError, field } from "../parts/fields.js";
import { brand } from "./frame.js";

/** @type {(token: string) => Promise<string | null>} Who the cluster takes the bearer of a key or a token for. */
export const actorOf = async (token) => (await send("/api/whoami", { headers: { authorization: `Bearer ${token}` } })).name;

/** @param {unknown} error */
export function signInFailure(error) {
  if (!(error instanceof RequestError)) return [failureText(error)];
  const detail = [" ", inEnglish(error.message)];
  if (error.problem.signInCause === "PROVIDER_UNAVAILABLE") return [text.providerUnavailable(), ...detail];
  if (error.problem.signInCause === "OPAQUE_ACCESS_TOKEN") return [text.opaqueToken()];
  if (error.status === 401) return [text.providerRefused(), ...detail];
  if (error.status === 403) return [text.noReadRole(), ...detail];
  return [failureText(error)];
}

/** @type {(problem: string | (string | Node)[] | null) => HTMLElement} */
export const problemLine = (problem) => h("p", { class: "o-status", role: "alert", "data-state": "bad" }, problem);

/** @type {(onClick: () => unknown) => HTMLElement | false} */
export const providerButton = (onClick) =>
  settings.hasProvider && button(text.signInWithProvider(), onClick, { "data-action": "provider" });

function keyHint() {
  if (settings.keyFile) return around((path) => text.keyIsIn({ path }), h("code", {}, settings.keyFile));
  return settings.hasProvider ? undefined : sessionText.whereIsKey();
}

/** @type {(status: HTMLElement, onValid: (token: string, actor: string | null) => void) => HTMLFormElement} */
export function keyForm(status, onValid) {
  const key = h("input", { id: "key", type: "password", required: true, autocomplete: "current-password" });
  const submit = h("button", { class: settings.hasProvider && "s-secondary" }, sessionText.signIn());
  const form = h("form", { class: "o-form" }, field(sessionText.apiKey(), key, keyHint()), submit);
  form.addEventListener("submit", async (/** @type {Event} */ event) => {
    event.preventDefault();
    const token = key.value.trim();
    try {
      if (!/^[\x21-\x7e]+$/.test(token)) throw new InputError(sessionText.malformedKey());
      onValid(token, await actorOf(token));
    } catch (error) {
      status.textContent = error instanceof RequestError && error.status === 401 ? sessionText.unknownKey() : failureText(error);
    }
  });
  return form;
}

/** @param {import("../../shared/components.js").Child[]} content */
export function showSignInCard(...content) {
  document.title = `${sessionText.signIn()} · Holdfast`;
  document.body.replaceChildren(
    h("main", { class: "o-sign-in o-card" }, h("p", { class: "o-brand" }, brand()), h("h1", {}, text.backOffice()), ...content),
  );
}
