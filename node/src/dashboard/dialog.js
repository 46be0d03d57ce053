// Questions that are put before something is done. What was asked for is done once, however often a button is pressed.

import { randomHex } from "../../../client/web/shared/ids.js";
import { showModal } from "../../../client/web/shared/modal.js";
import { Failed } from "./api.js";
import { h } from "./dom.js";

/** A name for one attempt, by which the cluster knows it again. It needs no secure connection, as `crypto.randomUUID` does. */
function attempt() {
  return `dashboard-${randomHex(16)}`;
}

/** What is answered because of who asks, or how often: it says nothing of what an earlier attempt did. */
const ABOUT_CALLER = [401, 403, 408, 429];

/** Whether something may have been done all the same. */
const isUnknown = (error) => error instanceof Failed && (error.status === 0 || error.status >= 500 || error.code === "unreadable");

/**
 * Opens a dialog, when none is open. `fields` are `{ name, label, ...properties }` of its inputs. `review` puts the question once
 * more with what was given; `act` does it, with a name for the attempt, and returns the outcome in words, or nothing when the page
 * goes on by itself. `aside` is said beneath the question.
 */
export function openDialog({ title, text, aside, fields = [], go, dismiss = "Cancel", waiting = "Asking the cluster …", review, act }) {
  if (document.querySelector("dialog[open]")) return;
  const opener = document.activeElement?.dataset.key;
  const inputs = fields.map(({ label, ...properties }) => [label, h("input", { autocomplete: "off", spellcheck: "false", required: true, ...properties })]);
  const said = h("p", { class: "said", role: "status" });
  const confirm = h("button", { type: "submit" }, go);
  const cancel = h("button", { type: "button", class: "quiet", onclick: () => element.close() }, dismiss);
  const form = h("form", {}, h("h2", { id: "dialog-title" }, title), h("p", { id: "dialog-text" }, text), aside ? h("p", { class: "aside" }, aside) : null, inputs.map(([label, input]) => h("label", {}, label, input)), said, h("div", { class: "buttons" }, cancel, confirm));
  const element = h("dialog", { "aria-labelledby": "dialog-title", "aria-describedby": "dialog-text" }, form);
  const step = steps({ form, inputs: inputs.map(([, input]) => input), said, confirm, cancel, go, waiting, review, act });
  form.addEventListener("submit", step.next);
  once(form);
  const onClose = () => {
    // What opened it may have been drawn anew meanwhile.
    if (opener) document.querySelector(`[data-key="${CSS.escape(opener)}"]`)?.focus();
  };
  showModal(element, { isBusy: step.isBusy, onClose });
  (inputs[0]?.[1] ?? cancel).focus();
}

/** A key that is held down submits once. */
function once(form) {
  form.addEventListener("keydown", (event) => event.repeat && event.key === "Enter" && event.preventDefault());
}

/** What a press on the button that goes on does: it puts the question once more, does it, or does the same again. */
function steps({ form, inputs, said, confirm, cancel, go, waiting, review, act }) {
  let isBusy = false;
  let isReviewed = false;
  let isOpen = false;
  let name = attempt();
  const say = (text, state) => {
    said.textContent = text;
    said.dataset.state = state;
  };
  const lock = (is) => inputs.forEach((input) => (input.readOnly = is));
  const wait = (is) => {
    isBusy = is;
    confirm.setAttribute("aria-disabled", String(is));
    cancel.disabled = is;
  };
  function again(error) {
    isOpen = isUnknown(error) || (isOpen && ABOUT_CALLER.includes(error.status));
    say(isOpen ? `${error.message} Whether it was done is not known. Trying again does it once at most.` : error.message, "bad");
    confirm.textContent = isOpen ? "Try again" : go;
    if (isOpen) return;
    // It was refused, so another attempt is another request.
    name = attempt();
    isReviewed = false;
    lock(false);
    inputs[0]?.focus();
  }
  async function next(event) {
    event.preventDefault();
    if (isBusy) return;
    const values = Object.fromEntries(new FormData(form));
    if (review && !isReviewed) {
      isReviewed = true;
      lock(true);
      say(review(values), "ask");
      confirm.textContent = "Confirm";
      confirm.focus();
      return;
    }
    wait(true);
    lock(true);
    say(waiting, "wait");
    const outcome = await act(values, name).catch((error) => error);
    wait(false);
    if (outcome instanceof Error) return again(outcome);
    if (!outcome) return;
    say(outcome, "good");
    confirm.hidden = true;
    cancel.textContent = "Close";
    cancel.focus();
  }
  return { next, isBusy: () => isBusy };
}
