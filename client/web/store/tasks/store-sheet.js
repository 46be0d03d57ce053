// @ts-check
// The dialog in which changes are entered and confirmed. On a phone it is a sheet at the bottom of the screen.

import { h } from "../../shared/elements.js";
import { errorText } from "../../shared/errors.js";
import { hasUncertainQuantity } from "../../shared/gs1-separators.js";
import { text as viewText } from "../../shared/messages/messages-view.js";
import { showModal } from "../../shared/modal.js";
import { Burst, SCANNER_KEY_MS, isCharacter } from "../../shared/store-scanner.js";
import { beep, hideToast, notify } from "../../shared/store-toast.js";
import { unitOf } from "../data/store-amounts.js";
import { matchInCopy } from "../data/store-catalog.js";
import { connectionChange, isOnline, isTransient } from "../data/store-connection.js";
import { copy, redraw } from "../data/store-copy.js";
import { storeName } from "../data/store-directory.js";
import { discard, enqueue, waiting } from "../data/store-outbox.js";
import { CHANGED } from "../data/store-write.js";
import { text } from "../messages/messages-sheet.js";
import { button, userText } from "../store-dom.js";
import { markScanSaved } from "../store-route.js";
import { claimArea } from "../store-taps.js";
import { lotText } from "../store-warnings.js";
import { InvalidInput, quantityInputs } from "./store-fields.js";
import { undoAction } from "./store-undo.js";

/**
 * @typedef {object} Form
 * @property {import("../store-dom.js").Child[]} body
 * @property {() => import("../data/store-write.js").Write | null} write Builds the request,
 *   or throws `InvalidInput`. Null if there is none. It runs before the question, so it must change nothing: `done` does that.
 * @property {() => void} [onInput]
 * @property {(code: string) => boolean} [onCode] Is offered a scan that no quantity field takes, and tells whether it took it. It
 *   may throw `InvalidInput`.
 * @property {(label?: import("../data/store-lots.js").Lot) => HTMLInputElement} [fieldFor] In a form that is about lots, chooses the
 *   quantity field for a scan of its item, or throws `InvalidInput`.
 * @property {boolean} [savesOnNextItem] Whether a scan of another item saves the form, and then goes to the screen.
 * @property {() => string | null | Promise<string | null>} [question] Words a change that is unusual enough to need a second tap.
 * @property {() => Promise<boolean | string>} [isCurrent] Reads whether the record is still as the form shows it. A text says why it is
 *   not. This covers what a write's conditions cannot: a transfer from a block, goods that were sold in the meantime, and a revoked
 *   payment. It is skipped offline.
 * @property {(response: any) => string | Promise<string>} [saved] Adds to the message that confirms the write.
 * @property {() => void} [beforeSave] Queues what must reach the cluster before the write.
 * @property {() => void} [done] Runs once the write is saved or queued, or a form without one is confirmed.
 * @property {() => void} [undone] Runs if the write is then refused, or the user presses Undo.
 */

/** @typedef {{ title: string, subject: string, submit: string, isDestructive?: boolean, form: () => Form | Promise<Form> }} Sheet */

/** No quantity is this long, so a known code of this length is a scan however slowly it was typed. */
const MIN_BARCODE_LENGTH = 8;

/** @type {SheetDialog | null} */
let latest = null;

/**
 * Passes a code to the open sheet, and tells whether there is one.
 * @param {string} code
 */
export function scanIntoSheet(code) {
  if (!latest?.element.open) return false;
  latest.scan(code);
  return true;
}

/**
 * Passes the warning about a scanned lot to the open sheet, and tells whether there is one.
 * @param {string} warning
 */
export function warnInSheet(warning) {
  if (!latest?.element.open) return false;
  latest.warn(warning);
  return true;
}

/** @param {Sheet} sheet */
export async function openSheet(sheet) {
  if (document.querySelector("dialog[open]")) return;
  hideToast();
  const dialog = (latest = new SheetDialog(sheet));
  dialog.say(text.loading(), "wait");
  try {
    dialog.show(await sheet.form());
  } catch (error) {
    dialog.say(text.notPossible({ cause: failureText(error) }), "bad");
  }
}

/**
 * Shows the message for a stored write, with its Undo button, and updates it with the outcome.
 * @type {(write: import("../data/store-write.js").Write, ticket: import("../data/store-outbox.js").Ticket, form: Pick<Form, "saved" |
 *   "undone">) => void}
 */
export function confirmWrite(write, ticket, { saved, undone }) {
  const [{ summary }, undo] = [write, undoAction(write, ticket)];
  function onUndo() {
    undo?.();
    undone?.();
  }
  const message = notify(text.waiting({ summary }), "good", undo && onUndo);
  ticket.outcome.then(async (result) => {
    if (result.state === "saved")
      message.textContent = text.saved({ summary, remark: result.conflict ?? (await saved?.(result.response)) ?? "" }).trim();
    else if (message.isConnected) notify(text.refused({ summary, cause: result.message }), "bad");
    if (result.state === "refused") undone?.();
  });
}

/** @param {any} error */
const failureText = (error) => (isTransient(error) ? text.needsConnection() : errorText(error));

/** @param {Form} form Throws if its record has changed. */
async function checkIsCurrent({ isCurrent }) {
  // The cluster's record lacks the effects of writes that are still waiting.
  if (!isCurrent || !isOnline() || waiting().length > 0) return;
  // If the record cannot be read, the write's own refusal explains why.
  const result = await Promise.race([isCurrent().catch(() => true), connectionChange().then(() => true)]);
  if (result !== true) throw new Error(result || CHANGED);
}

class SheetDialog {
  /** @type {Form | null} */
  #form = null;
  #isBusy = false;
  #isAsking = false;
  #burst = new Burst();
  /** @type {HTMLInputElement | null | undefined} The field that was scanned into or touched last. */
  #lastInput = null;
  /** @type {string[]} Scans that wait for the form to load, or for the next task while it is being saved. */
  #nextScans = [];
  /** @type {(() => void) | null} Leaves a stored write to the outbox. */
  #stopWaiting = null;
  /** About the scan that opened the sheet, until the form has loaded. */
  #warning = "";

  /** @param {Omit<Sheet, "form">} sheet */
  constructor({ title, subject, submit: submitText, isDestructive }) {
    this.submitText = submitText;
    /** @type {HTMLFieldSetElement} */
    this.fields = h("fieldset");
    /** @type {HTMLElement} */
    this.status = h("p", { class: "said", role: "status" });
    /** @type {HTMLButtonElement} */
    this.submit = h("button", { type: "submit", class: isDestructive ? "s-danger" : undefined, disabled: true }, submitText);
    this.cancel = button(text.cancel(), () => this.element.close(), { class: "s-secondary" });
    const titles = h(
      "div",
      {},
      h("h2", { id: "sheet-title", tabindex: -1, autofocus: true }, title),
      h("p", { class: "s-subject" }, userText(subject), h("span", {}, " · ", userText(storeName(copy.store)))),
    );
    /** @type {HTMLFormElement} */
    const form = h(
      "form",
      { novalidate: true },
      titles,
      this.fields,
      h("div", { class: "s-sheet-end" }, this.status, h("div", { class: "s-actions" }, this.cancel, this.submit)),
    );
    /** @type {HTMLDialogElement} */
    this.element = h("dialog", { class: "s-sheet", "aria-labelledby": "sheet-title" }, form);

    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#save();
    });
    for (const name of ["input", "store-input"]) {
      form.addEventListener(name, (event) => {
        /** @type {Element} */ (event.target).removeAttribute("aria-invalid");
        this.#ask(null);
        this.#form?.onInput?.();
      });
    }
    this.fields.addEventListener("focusin", ({ target }) => {
      this.#lastInput = /** @type {Element} */ (target).closest(".s-field, .s-group")?.querySelector("input");
    });
    const listeners = new AbortController();
    const { signal } = listeners;
    // A sheet belongs to the screen on which it was opened.
    addEventListener("popstate", () => this.element.close(), { signal });
    document.addEventListener("store-navigate", () => this.element.close(), { signal });
    for (const name of ["store-delayed", "store-connection"]) document.addEventListener(name, () => this.#stopWaiting?.(), { signal });
    this.#listenForScans(signal);
    showModal(this.element, {
      isBusy: () => this.cancel.disabled,
      onClose: () => {
        listeners.abort();
        redraw();
        this.#stopWaiting?.();
      },
    });
  }

  /** @param {Form} form */
  show(form) {
    this.#form = form;
    this.fields.append(...form.body.flatMap((child) => child || []));
    form.onInput?.();
    this.submit.disabled = false;
    this.say("", "wait");
    if (this.#warning) this.warn(this.#warning);
    const first = [...this.fields.querySelectorAll("input")].find(
      ({ type, dataset }) => !["radio", "date", "time"].includes(type) && !("optional" in dataset),
    );
    // A filled-in field is often right as it is, and the on-screen keyboard would cover the button.
    const needsInput = first && (first.value === "" || quantityInputs.get(first)?.isTally);
    if (!this.#burst.text && (needsInput || !matchMedia("(pointer: coarse)").matches)) first?.focus();
    for (const code of this.#nextScans.splice(0)) this.scan(code);
  }

  #visibleInputs() {
    return [...this.fields.querySelectorAll("input")].filter((input) => input.offsetParent !== null);
  }

  #quantityInput() {
    const inputs = this.#visibleInputs().filter((input) => quantityInputs.has(input));
    return inputs.find((input) => input === this.#lastInput) ?? inputs.at(0);
  }

  /** @param {string} code */
  scan(code) {
    const form = this.#form;
    if (this.#isBusy || !form) {
      this.#nextScans.push(code);
      return this.#stopWaiting?.();
    }
    // A scan never answers a question.
    this.#ask(null);
    const match = matchInCopy(code);
    const first = match && this.#visibleInputs().find((field) => quantityInputs.get(field)?.item === match.itemId);
    if (hasUncertainQuantity(code, match && unitOf(match.itemId))) {
      this.say(viewText.uncertainQuantity(), "bad");
      beep("bad");
    } else if (first) {
      const input = this.#validate(() => form.fieldFor?.(match.label) ?? first)?.value;
      if (!input) return beep("bad");
      const isAdded = this.#validate(() => quantityInputs.get(input)?.scan(match.qty, match.label));
      // The number that is typed next replaces the count.
      this.#lastInput = input;
      if (input.value === "" || document.activeElement instanceof HTMLInputElement) {
        input.focus();
        input.select();
      }
      if (form.fieldFor) input.scrollIntoView({ block: "nearest" });
      const warning = isAdded && !form.fieldFor && lotText(match.itemId, match.label);
      if (warning) this.warn(warning);
      else beep(isAdded ? "good" : "bad");
    } else if (match && form.savesOnNextItem) {
      this.#nextScans.push(code);
      this.#save();
    } else {
      const isTaken = this.#validate(() => form.onCode?.(code));
      if (isTaken && !isTaken.value) this.say(text.scanIgnored(), "bad");
      beep(isTaken?.value ? "good" : "bad");
    }
  }

  /** @param {string} warning Why a scanned lot must not be sold. A form with fields for lots shows that itself. */
  warn(warning) {
    if (!this.#form) return void (this.#warning = warning);
    if (!this.#form.fieldFor) beep("bad");
    if (!this.fields.querySelector(".s-lots")) this.say(warning, "bad");
  }

  /** @type {(message: string, state: "wait" | "bad" | "ask") => void} */
  say(message, state) {
    this.status.textContent = message;
    this.status.dataset.state = state;
  }

  /** @param {string | null} question Null withdraws the question. */
  #ask(question) {
    this.#isAsking = question !== null;
    this.say(question === null ? "" : text.isThatRight({ question }), "ask");
    this.submit.textContent = question === null ? this.submitText : text.yesSave();
  }

  /**
   * Undoes whatever a scan typed, and takes its code. Timing cannot reveal a very short code, so Enter in a field never saves:
   * it only moves the focus on.
   * @param {AbortSignal} signal
   */
  #listenForScans(signal) {
    const burst = this.#burst;
    /** @type {(() => void)[]} One from before each key of the burst, because a scan may follow a person's keys closely. */
    let checkpoints = [];
    let lastEnterAt = -Infinity;
    /** @param {KeyboardEvent} event */
    const onKey = (event) => {
      if (!this.element.open) return;
      const { target } = event;
      const isInText = target instanceof HTMLInputElement && target.type === "text";
      if (isCharacter(event)) {
        if (event.key === " " && !isInText) {
          if (!burst.isActive(event)) return;
          event.preventDefault();
        }
        if (burst.isActive(event)) {
          checkpoints.push(this.#checkpoint());
        } else {
          checkpoints = [this.#checkpoint()];
          // A handheld's own keys reach the quantity without a tap on its field.
          const takesNoText = target instanceof Element && target.matches("body, dialog, h2, button, [type=checkbox], [type=radio]");
          if (/[\d.,]/.test(event.key) && takesNoText) this.#quantityInput()?.focus();
        }
        return burst.add(event);
      }
      if (event.key === "Tab" && !burst.isScan(event)) burst.reset();
      if (event.key !== "Enter") return;
      // Some scanners end a code with a carriage return and a line feed, which is Enter twice.
      const isEcho = event.repeat || (!burst.text && event.timeStamp - lastEnterAt < SCANNER_KEY_MS);
      lastEnterAt = event.timeStamp;
      if (isEcho) return event.preventDefault();
      const isActive = burst.isActive(event);
      const { code, start, isScan: isFast } = burst.end(event, (typed) => matchInCopy(typed) !== null);
      const isBarcode = code.length >= MIN_BARCODE_LENGTH && matchInCopy(code) !== null;
      const isScan = isFast || (isActive && (!isInText || isBarcode));
      if (isScan || target instanceof HTMLInputElement) event.preventDefault();
      if (isScan) {
        if (!this.#isBusy) checkpoints[start]();
        this.scan(code);
      } else if (target instanceof HTMLInputElement) {
        const visible = this.#visibleInputs();
        (visible[visible.indexOf(target) + 1] ?? this.submit).focus();
      }
    };
    document.addEventListener("keydown", onKey, { signal });
  }

  /** Returns a function that puts the fields and the focus back as they are now. */
  #checkpoint() {
    const focused = document.activeElement;
    const inputs = this.#visibleInputs().map((input) => ({ input, value: input.value, restore: quantityInputs.get(input)?.checkpoint() }));
    return () => {
      for (const { input, value, restore } of inputs) {
        restore?.();
        if (input.value === value) continue;
        input.value = value;
        input.dispatchEvent(new Event("input", { bubbles: true }));
      }
      if (focused instanceof HTMLElement) focused.focus();
      if (focused instanceof HTMLInputElement) focused.select();
    };
  }

  async #save() {
    const form = this.#form;
    if (this.#isBusy || !form) return;
    const read = this.#validate(() => form.write());
    if (read) await this.#confirmAndSend(form, read.value);
    if (this.#nextScans.splice(0).length === 0) return;
    this.status.append(" ", text.scanAgain());
    beep("bad");
  }

  /** @type {(form: Form, write: import("../data/store-write.js").Write | null) => Promise<void>} */
  async #confirmAndSend(form, write) {
    this.#setBusy(true);
    try {
      const question = this.#isAsking ? null : await form.question?.();
      this.#ask(question ?? null);
      if (!question) await (write ? this.#send(form, write) : this.#finish(form));
    } catch (error) {
      this.say(text.nothingSaved({ cause: failureText(error) }), "bad");
      // The browser's Back button closes the sheet even while it is saving.
      if (write && !this.element.open) notify(text.notSaved({ summary: write.summary, cause: failureText(error) }), "bad");
    }
    this.#setBusy(false);
  }

  /**
   * Waits for the outcome, so that a refusal can be corrected here, but only until the connection fails or the user moves on.
   * @type {(form: Form, write: import("../data/store-write.js").Write) => Promise<void>}
   */
  async #send(form, write) {
    this.say(text.saving(), "wait");
    await checkIsCurrent(form);
    form.beforeSave?.();
    const ticket = enqueue(write);
    await ticket.stored;
    this.cancel.textContent = text.goOn();
    this.cancel.disabled = false;
    /** @type {import("../data/store-outbox.js").Outcome | void} */
    const outcome = await new Promise((resolve) => {
      this.#stopWaiting = () => resolve(undefined);
      ticket.outcome.then(resolve);
      if (!isOnline() || !this.element.open || this.#nextScans.length > 0) resolve(undefined);
    });
    this.#stopWaiting = null;
    if (outcome?.state === "refused") {
      await discard([ticket.id]);
      throw new Error(outcome.message);
    }
    this.#finish(form);
    confirmWrite(write, ticket, form);
    for (const code of this.#nextScans.splice(0)) document.dispatchEvent(new CustomEvent("store-scan", { detail: code }));
  }

  /** @param {Form} form */
  #finish(form) {
    this.#form = null;
    // An impatient tap on the button must not reach what the sheet has covered.
    if (this.element.open) claimArea(this.submit);
    if (this.element.open && this.#quantityInput()) markScanSaved();
    this.element.close();
    form.done?.();
  }

  /**
   * Returns null if `read` throws `InvalidInput`, which is shown.
   * @template T
   * @param {() => T} read
   */
  #validate(read) {
    try {
      return { value: read() };
    } catch (error) {
      if (!(error instanceof InvalidInput)) throw error;
      this.say(error.message, "bad");
      error.input?.setAttribute("aria-invalid", "true");
      error.input?.focus();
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
    this.cancel.textContent = text.cancel();
  }
}
