// @ts-check
// Signs the viewer in again above the page, so that an ended session costs nothing that they have entered.

import { h } from "../../shared/elements.js";
import { text as sessionText } from "../../shared/messages/messages-session.js";
import { showModal } from "../../shared/modal.js";
import { credential, onNewCredential, signOut, startSession } from "../data/credential.js";
import { viewer } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { InputError, newId } from "../parts/fields.js";
import { action } from "../parts/layout.js";
import { keyForm, problemLine, providerButton } from "./sign-in-parts.js";

/** A tab with this path goes to the provider in place of the page, which would lose its forms there. */
export const AGAIN_PATH = "/sign-in-again";

/** @type {Promise<void> | null} All requests that were refused wait for one dialog. */
let pending = null;

/** Resolves when the session has a new credential, or the viewer has closed the dialog. */
export const signInAgain = () => (pending ??= ask().finally(() => (pending = null)));

/** @type {(token: string, actor: string | null) => void} */
function continueWithKey(token, actor) {
  if (actor !== viewer.name) throw new InputError(text.otherPersonsKey({ name: actor ?? "" }));
  startSession({ token }, actor);
}

async function ask() {
  const refused = credential();
  const heading = h("h2", { id: newId() }, text.sessionEnded());
  const status = problemLine(null);
  const provider = refused?.isFromProvider && providerButton(() => window.open(AGAIN_PATH, AGAIN_PATH));
  const actions = [action("sign-out", sessionText.signOut(), signOut), action("close", text.notNow(), () => dialog.close())];
  const content = h(
    "div",
    { class: "o-form" },
    h("p", {}, text.signInAgainHint({ name: viewer.displayName ?? "" })),
    provider || keyForm(status, continueWithKey),
    status,
    h("div", { class: "o-actions" }, actions),
  );
  /** @type {HTMLDialogElement} */
  const dialog = h("dialog", { id: "sign-in-again", class: "o-dialog", "aria-labelledby": heading.id }, heading, content);
  const shown = new AbortController();
  onNewCredential(() => credential()?.token === refused?.token || dialog.close(), shown.signal);
  await new Promise((resolve) => {
    // The router removes dialogs without closing them.
    document.addEventListener("office-navigate", resolve, { signal: shown.signal });
    showModal(dialog, { isBusy: () => false, onClose: () => resolve(null) });
  });
  shown.abort();
}
