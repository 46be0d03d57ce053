// @ts-check
// The dialog in which every change is entered and confirmed. On a phone it is a sheet at the bottom of the screen.

import { h, number } from "./dom.js";
import { byteLength } from "./store-api.js";
import { button, userText } from "./store-dom.js";
import { currentRoute } from "./store-route.js";
import { Burst, SCANNER_KEY_MS, isCharacter } from "./store-scanner.js";
import { CHANGED, canRetry, retry, send, setUnconfirmed, unconfirmed } from "./store-write.js";

/**
 * `write` builds the request from the fields, or throws `InvalidInput`. `saved` words the result, which defaults to the write's summary.
 * `isCurrent` reads whether the record is still as the form shows it. The cluster accepts two partial changes that fit, so two
 * people who enter the same goods would both succeed. The write's `conditions` close the gap between this read and the write. The read
 * also covers what they cannot: an older cluster, a transfer from a block, and the lines that a short pick only counts.
 * @typedef {{ body: import("./store-dom.js").Child[], write: () => import("./store-write.js").Write,
 *   saved?: (response: any) => string, isCurrent?: () => Promise<boolean> }} Form
 * @typedef {{ title: string, subject: string, submit: string, isDestructive?: boolean, form: () => Form | Promise<Form> }} Sheet
 */

/** Barcodes have eight digits or more, so none of them passes as a quantity. */
const MAX_TYPED_QUANTITY = 9_999_999;

export class InvalidInput extends Error {
  /**
   * @param {string} message
   * @param {HTMLInputElement} input
   */
  constructor(message, input) {
    super(message);
    this.input = input;
  }
}

/**
 * A whole number with minus and plus buttons. `read` throws `InvalidInput`, and `peek` returns null instead.
 * @param {{ name: string, label: string, hint?: string, value?: number, min: number, max?: number }} options
 */
export function quantityField({ name, label, hint, value, min, max = MAX_TYPED_QUANTITY }) {
  const id = `sheet-${name}`;
  const describedBy = hint ? `${id}-hint` : undefined;
  /** @type {HTMLInputElement} */
  const input = h("input", { id, name, value, inputmode: "numeric", autocomplete: "off", "aria-describedby": describedBy });
  input.addEventListener("focus", () => input.select());
  function peek() {
    const text = input.value.trim();
    return /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : null;
  }
  function read() {
    const quantity = peek();
    if (quantity === null) throw new InvalidInput(`Enter a whole number from ${number(min)} to ${number(max)}.`, input);
    return quantity;
  }
  /** @type {(text: string, words: string, delta: number) => HTMLElement} */
  function stepper(text, words, delta) {
    const step = () => {
      input.value = String(Math.min(max, Math.max(min, (peek() ?? 0) + delta)));
      input.dispatchEvent(new Event("input", { bubbles: true }));
    };
    return button(text, step, { class: "s-secondary", "aria-label": `${words}: ${label}`, tabindex: "-1" });
  }
  /** @type {HTMLElement} */
  const element = h(
    "div",
    { class: "s-field" },
    h("label", { for: id }, label),
    hint ? h("small", { id: describedBy }, hint) : null,
    h("div", { class: "s-stepper" }, stepper("−", "One fewer", -1), input, stepper("+", "One more", 1)),
  );
  return { element, input, read, peek };
}

/**
 * Text that is required. `read` trims it, and throws `InvalidInput` with the message `ifEmpty` or `ifTooLong`.
 * @param {{ name: string, label: string, value?: string, maxBytes: number, ifEmpty: string, ifTooLong: string }} options
 */
export function textField({ name, label, value, maxBytes, ifEmpty, ifTooLong }) {
  /** @type {HTMLInputElement} */
  const input = h("input", { id: `sheet-${name}`, name, value, autocomplete: "off" });
  function read() {
    const text = input.value.trim();
    if (!text) throw new InvalidInput(ifEmpty, input);
    if (byteLength(text) > maxBytes) throw new InvalidInput(ifTooLong, input);
    return text;
  }
  /** @type {HTMLElement} */
  const element = h("div", { class: "s-field" }, h("label", { for: input.id }, label), input);
  return { element, input, read };
}

/** @type {(name: string, label: string) => { element: HTMLElement, input: HTMLInputElement }} */
export function checkboxField(name, label) {
  const input = h("input", { type: "checkbox", name });
  return { element: h("label", { class: "s-check" }, input, label), input };
}

/** @type {(text: string) => void} */
const announceSaved = (text) => void document.dispatchEvent(new CustomEvent("store-saved", { detail: text }));

/**
 * Opens a sheet, or the unconfirmed write if there is one: entering that change again would apply it twice.
 * @param {Sheet} sheet
 */
export async function openSheet(sheet) {
  if (document.querySelector("dialog[open]")) return;
  if (unconfirmed()) return openUnconfirmed();
  const dialog = new SheetDialog(sheet, currentRoute().store);
  dialog.say("Loading…", "wait");
  try {
    dialog.show(await sheet.form());
  } catch (error) {
    dialog.say(`This cannot be done now. ${error instanceof Error ? error.message : error}`, "bad");
  }
}

export function openUnconfirmed() {
  const attempt = unconfirmed();
  if (!attempt || document.querySelector("dialog[open]")) return;
  const dialog = new SheetDialog({ title: "Was this saved?", subject: attempt.summary, submit: "Try again" }, attempt.store);
  const discard = () => {
    setUnconfirmed(null);
    dialog.element.close();
  };
  const advice = canRetry(attempt) ? "Try again before you change anything else: it will not be saved twice." : "Check the item's history.";
  const body = [h("p", {}, `No confirmation arrived. ${advice}`), button("I have checked the history: forget it", discard, { class: "s-secondary" })];
  dialog.show({ body, write: () => attempt });
  dialog.submit.hidden = !canRetry(attempt);
}

/** @type {(form: Form, write: import("./store-write.js").Write, store: string) => ReturnType<typeof send>} */
async function sendIfCurrent(form, write, store) {
  try {
    if (form.isCurrent && !(await form.isCurrent())) return { state: "refused", message: `Nothing was saved. ${CHANGED}` };
  } catch (error) {
    // A record that this key may not read is one that it may not change, and the write's refusal explains that.
    const { status, message } = /** @type {import("./api.js").Failed} */ (error);
    if (status !== 403) return { state: "refused", message: `Nothing was saved. ${message}` };
  }
  return send(write, store);
}

class SheetDialog {
  /** @type {Form | null} */
  #form = null;
  #isBusy = false;
  #burst = new Burst();

  /**
   * @param {Omit<Sheet, "form">} sheet
   * @param {string} store
   */
  constructor({ title, subject, submit: submitText, isDestructive }, store) {
    this.store = store;
    this.submitText = submitText;
    /** @type {HTMLFieldSetElement} */
    this.fields = h("fieldset");
    /** @type {HTMLElement} */
    this.status = h("p", { class: "said", role: "status" });
    /** @type {HTMLButtonElement} */
    this.submit = h("button", { type: "submit", class: isDestructive ? "s-danger" : undefined, disabled: true }, submitText);
    this.cancel = button("Cancel", () => this.element.close(), { class: "s-secondary" });
    const titles = h("div", {}, h("h2", { id: "sheet-title", tabindex: -1, autofocus: true }, title), h("p", { class: "s-subject" }, userText(subject), " · ", userText(store)));
    /** @type {HTMLFormElement} */
    const form = h("form", { novalidate: true }, titles, this.fields, h("div", { class: "s-sheet-end" }, this.status, h("div", { class: "s-actions" }, this.cancel, this.submit)));
    /** @type {HTMLDialogElement} */
    this.element = h("dialog", { class: "s-sheet", "aria-labelledby": "sheet-title" }, form);

    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#save();
    });
    form.addEventListener("input", (event) => {
      /** @type {Element} */ (event.target).removeAttribute("aria-invalid");
      this.say("", "wait");
    });
    // The second half of a double tap must not confirm what the first half opened.
    this.submit.addEventListener("click", (event) => event.detail > 1 && event.preventDefault());
    this.element.addEventListener("cancel", (event) => this.#isBusy && event.preventDefault());
    const listeners = new AbortController();
    const close = () => this.element.close();
    addEventListener("popstate", close, { signal: listeners.signal });
    this.#guardAgainstScans(listeners.signal);
    this.element.addEventListener("close", () => {
      listeners.abort();
      this.element.remove();
      document.dispatchEvent(new CustomEvent("store-sheet-closed"));
    });
    document.body.append(this.element);
    this.element.showModal();
  }

  /** @param {Form} form */
  show(form) {
    this.#form = form;
    this.fields.append(...form.body.filter((child) => child !== null && child !== false));
    this.submit.disabled = false;
    this.say("", "wait");
    const first = this.fields.querySelector("input");
    // A filled-in field is often right as it is, and the on-screen keyboard would cover the button.
    if (first && !this.#burst.text && (first.value === "" || !matchMedia("(pointer: coarse)").matches)) first.focus();
  }

  /** @type {(text: string, state: "wait" | "bad" | "unknown") => void} */
  say(text, state) {
    this.status.textContent = text;
    this.status.dataset.state = state;
  }

  /**
   * Undoes whatever a scan typed. Timing cannot reveal a very short code or a slow scanner, so Enter in a field never saves either:
   * it only moves the focus on.
   * @param {AbortSignal} signal
   */
  #guardAgainstScans(signal) {
    const burst = this.#burst;
    /** @type {[HTMLInputElement, string][]} */
    let before = [];
    let lastEnterAt = -Infinity;
    const inputs = () => [...this.fields.querySelectorAll("input")];
    /** @param {KeyboardEvent} event */
    const onKey = (event) => {
      const { target } = event;
      const isInText = target instanceof HTMLInputElement && target.type === "text";
      if (isCharacter(event)) {
        if (event.key === " " && !isInText) {
          if (!burst.isActive(event)) return;
          event.preventDefault();
        }
        if (!burst.isActive(event)) before = inputs().map((input) => [input, input.value]);
        return burst.add(event);
      }
      if (event.key === "Tab" && !burst.isScan(event)) burst.reset();
      if (event.key !== "Enter") return;
      // Some scanners end a code with a carriage return and a line feed, which is Enter twice.
      const isEcho = event.repeat || (!burst.text && event.timeStamp - lastEnterAt < SCANNER_KEY_MS);
      lastEnterAt = event.timeStamp;
      if (isEcho) return event.preventDefault();
      const isScan = burst.isScan(event) || (burst.isActive(event) && !isInText);
      burst.reset();
      if (isScan || target instanceof HTMLInputElement) event.preventDefault();
      if (isScan) {
        for (const [input, value] of before.filter(([field, old]) => field.value !== old)) {
          input.value = value;
          input.dispatchEvent(new Event("input", { bubbles: true }));
        }
        if (isInText) target.select();
        // The notice of an unknown outcome matters more, and the fields are locked then.
        if (this.status.dataset.state !== "unknown") this.say("That was a scan, so it was ignored. Finish or cancel this before you scan again.", "bad");
      } else if (target instanceof HTMLInputElement) {
        const visible = inputs().filter((input) => input.offsetParent !== null);
        (visible[visible.indexOf(target) + 1] ?? this.submit).focus();
      }
    };
    document.addEventListener("keydown", onKey, { signal });
  }

  async #save() {
    if (this.#isBusy || !this.#form) return;
    const earlier = unconfirmed();
    if (earlier && !canRetry(earlier)) return this.say("It is too late to try again safely. Close this and check the item's history.", "unknown");
    const write = earlier ?? this.#read(this.#form);
    if (!write) return;
    this.#setBusy(true);
    this.say("Saving…", "wait");
    const outcome = await (earlier ? retry(earlier) : sendIfCurrent(this.#form, write, this.store));
    this.#setBusy(false);
    if (outcome.state === "saved") {
      announceSaved(this.#form.saved?.(outcome.response) ?? `Saved: ${write.summary}.`);
      this.#form = null;
      return this.element.close();
    }
    const isUnknown = outcome.state === "unknown";
    // A retry must send the same request.
    this.fields.disabled = isUnknown && this.fields.querySelector("input") !== null;
    this.submit.textContent = isUnknown ? "Try again" : this.submitText;
    this.cancel.textContent = "Close";
    this.say(outcome.message, isUnknown ? "unknown" : "bad");
    // The browser's Back button closes the sheet even while it is saving.
    if (!this.element.open) document.dispatchEvent(new CustomEvent("store-failed", { detail: `${write.summary}: ${outcome.message}` }));
  }

  /** @param {Form} form */
  #read(form) {
    try {
      return form.write();
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
      this.say(error.message, "bad");
      error.input.setAttribute("aria-invalid", "true");
      error.input.focus();
      return null;
    }
  }

  /** @param {boolean} isBusy */
  #setBusy(isBusy) {
    this.#isBusy = isBusy;
    this.submit.focus();
    this.submit.setAttribute("aria-disabled", String(isBusy));
    this.fields.disabled = isBusy;
    this.cancel.disabled = isBusy;
  }
}
