// @ts-check
// A keyboard has no key for GS1's separator, so a scanner sends a function key, a Ctrl chord or an Alt code instead. This module turns
// those into ordinary characters before any field or other listener sees them.

import { GROUP_SEPARATOR } from "./store-barcode.js";
import { Burst, isCharacter } from "./store-scanner.js";

/**
 * A scanner sends Ctrl+] by its position on a US keyboard, or by its own table for a country. The page therefore sees Ctrl with `+` in
 * Spain, a dead key in Portugal, `[` in Brazil and a letter in Russia. Ctrl with a letter in another position is another control code.
 * @param {KeyboardEvent} event
 */
function isSeparator(event) {
  if (event.key === "F8" || event.key === GROUP_SEPARATOR) return true;
  if (!event.ctrlKey || event.metaKey) return false;
  return event.key === "]" || (!event.altKey && !isCharacter(event) && (event.code === "BracketRight" || /^\P{L}$/u.test(event.key)));
}

/** @param {number} code An Alt code. Only the operating system knows the code page beyond ASCII. */
function keyOfAltCode(code) {
  if (code === 13) return "Enter";
  return code === 29 || (code >= 32 && code < 127) ? String.fromCharCode(code) : "";
}

export class ScannerKeys {
  #burst = new Burst();
  #altDigits = "";
  /** Windows types an Alt code's character itself, after Alt is released. */
  #expectsEcho = false;
  #isPressing = false;

  /** @param {(key: string, timeStamp: number) => void} press Presses a key in place of the scanner's. */
  constructor(press) {
    this.press = press;
  }

  /**
   * Tells whether the event belongs to a replaced key, so that neither the page nor the browser may act on it.
   * @param {KeyboardEvent} event A `keydown`, `keypress` or `keyup`.
   */
  takes(event) {
    if (this.#isPressing) return false;
    if (event.type === "keydown") return this.#takesKeyDown(event);
    if (event.type === "keypress") return this.#expectsEcho || (event.charCode === 29 && this.#takesSeparator(event));
    if (event.key === "Alt") this.#expectsEcho = this.#endAltCode(event);
    return false;
  }

  /** @param {KeyboardEvent} event */
  #takesKeyDown(event) {
    this.#expectsEcho = false;
    if (event.repeat) return false;
    // Without Num Lock, only the key's position tells the digit.
    const digit = /^(?:Numpad|Digit)?(\d)$/.exec(event.code || event.key)?.[1];
    if (digit && event.altKey && !event.ctrlKey && !event.getModifierState("AltGraph")) {
      // Alt with the keypad's 0 is no shortcut, and it starts each character of a scanner that sends only Alt codes.
      if (this.#altDigits || event.code === "Numpad0" || this.#isInScan(event)) this.#altDigits += digit;
      return this.#altDigits !== "";
    }
    this.#endAltCode(event);
    if (isSeparator(event) && this.#takesSeparator(event)) return true;
    if (isCharacter(event) || event.key === "Enter") this.#record(event);
    return false;
  }

  /** @param {KeyboardEvent} event Outside a scan of digits, the keys are a person's shortcuts, such as Ctrl and + to zoom. */
  #isInScan(event) {
    const burst = this.#burst;
    return burst.isScan(event) ? /\d\d/.test(burst.text) : burst.isActive(event) && /\d{14}/.test(burst.text);
  }

  /** @param {KeyboardEvent} event */
  #takesSeparator(event) {
    return this.#isInScan(event) && this.#replace(GROUP_SEPARATOR, event);
  }

  /** @param {KeyboardEvent} event */
  #endAltCode(event) {
    const key = keyOfAltCode(Number(this.#altDigits));
    this.#altDigits = "";
    return key !== "" && this.#replace(key, event);
  }

  /** @type {(key: string, event: KeyboardEvent) => true} */
  #replace(key, { timeStamp }) {
    this.#record({ key, timeStamp });
    this.#isPressing = true;
    this.press(key, timeStamp);
    this.#isPressing = false;
    return true;
  }

  /** @param {import("./store-scanner.js").Key} pressed */
  #record(pressed) {
    if (pressed.key === "Enter") this.#burst.reset();
    else this.#burst.add(pressed);
  }
}

/** @type {(key: string, timeStamp: number) => void} Browsers type nothing for a script's key event, so this also does their part. */
function pressInPage(key, timeStamp) {
  const event = new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true });
  // A busy page handles keys late, which must not look like a pause in the scan.
  Object.defineProperty(event, "timeStamp", { value: timeStamp });
  if (!(document.activeElement ?? document).dispatchEvent(event)) return;
  const field = document.activeElement;
  if (!(field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement) || field.readOnly) return;
  if (key === "Enter" && field instanceof HTMLInputElement) return field.form?.requestSubmit();
  if (field.selectionStart === null) return void document.execCommand("insertText", false, key);
  field.setRangeText(key === "Enter" ? "\n" : key, field.selectionStart, field.selectionEnd ?? field.selectionStart, "end");
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

const keys = new ScannerKeys(pressInPage);

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (!keys.takes(event)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** Applies to the whole page, dialogs included. A second call has no effect. */
export function translateScannerKeys() {
  for (const type of /** @type {const} */ (["keydown", "keypress", "keyup"])) addEventListener(type, onKey, { capture: true });
}
