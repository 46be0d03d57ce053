// @ts-check
// Quantities as a till or its agent has written them, which no catalog entry scales.

import { number } from "../../shared/locale.js";

/** @type {(written: unknown) => string} A decimal number in the viewer's format. Anything else is shown as it is. */
export function decimalText(written) {
  const [match, whole, fraction = ""] = /^(-?\d+)(?:\.(\d+))?$/.exec(String(written)) ?? [];
  const digits = Number(whole + fraction);
  return match && Number.isSafeInteger(digits) ? number(digits, fraction.length) : String(written);
}

/** @type {(written: unknown) => string} */
export const changeText = (written) => `${Number(written) > 0 ? "+" : ""}${decimalText(written).replace(/^\+/, "")}`;

/** @type {(line: Record<string, any>) => string} The quantity of an event or of one of its lines. Only an adjustment has a sign. */
export const lineQuantity = ({ delta, qty, counted, onHand }) =>
  (delta ?? null) === null ? String(qty ?? counted ?? onHand ?? 1) : changeText(delta);
