// @ts-check
// Tells a barcode scanner from a person. A scanner is a keyboard that types a code in one burst and then presses Enter.

/** A pause of this length separates two bursts. It is generous, so that a stutter of the scanner does not split a code. */
const PAUSE_MS = 400;
/** The most time per key, on average, of a scanner. People are slower. */
export const SCANNER_KEY_MS = 60;
/** A person can roll over fewer keys than this as fast as a scanner. */
const MIN_SCAN_LENGTH = 3;

/** @param {KeyboardEvent} event */
export function isCharacter(event) {
  const isShortcut = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState("AltGraph");
  return [...(event.key ?? "")].length === 1 && !isShortcut;
}

/** @typedef {Pick<KeyboardEvent, "key" | "timeStamp">} Key */

/** The characters typed since the last pause. */
export class Burst {
  text = "";
  #startedAt = 0;
  #lastAt = -Infinity;

  /** @param {Key} event */
  isActive(event) {
    return event.timeStamp - this.#lastAt < PAUSE_MS;
  }

  /** @param {Key} event */
  add(event) {
    if (!this.isActive(event)) [this.text, this.#startedAt] = ["", event.timeStamp];
    this.text += event.key;
    this.#lastAt = event.timeStamp;
  }

  /** @param {KeyboardEvent} enter The key that ends the burst. */
  isScan(enter) {
    const { length } = this.text;
    return this.isActive(enter) && length >= MIN_SCAN_LENGTH && enter.timeStamp - this.#startedAt < length * SCANNER_KEY_MS;
  }

  reset() {
    [this.text, this.#lastAt] = ["", -Infinity];
  }
}
