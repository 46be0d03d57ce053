// @ts-check
// Handles GS1 labels from scanners that replace the separator with other text, or drop it.

import { GROUP_SEPARATOR, hasCheckDigit, inElements, withoutSymbology } from "./store-barcode.js";
import { isMeasure } from "./store-measures.js";

/** GS1 allows none of the single characters in a lot or a serial number. Windows types the arrow for Alt+29. */
const SUBSTITUTE = /[#|~^↔␝]|[<[{]GS[>\]}]/g;
/** A symbology prefix of GS1, whose `]` another keyboard layout has changed or swallowed. */
const GARBLED_PREFIX = /^[^\d\]]?(?:C1|d2|e0|Q3|J1)(?=0[0-2]\d{14})/;

/** A valid field of a fixed length: an SSCC, a GTIN, a location, a date, a variant or a measure. */
const FIXED = String.raw`00\d{18}|(?:0[12]|41)\d{14}|1[1-7]\d\d(?:0[1-9]|1[0-2])[0-3]\d|20\d\d|3[1-6]\d{8}`;
/** A field of variable length, which can hide any number of further fields. */
const VARIABLE = String.raw`(?:10|2[12]|235|24[0-3]|25[0-5]|3[07]|39\d\d|40[0-3]|42[0-7]|(?:70[0-4]|80[0-2])\d|9\d).+`;
/** The rest of a label after a field, or an unknown substitute for the separator. */
const REST = String.raw`(?:[\W_]|(?:${FIXED})*(?:${VARIABLE})?$)`;
/** The fields at a label's start that need no separator. A misprinted date is still one. */
const LEADING_FIELDS = new RegExp(String.raw`${FIXED}|1[1-9]\d{6}`, "gy");
const MEASURE = String.raw`3(?:1[015]|20)[0-6]\d{6}`;
const COUNT = String.raw`(?=0*[1-9])\d{1,8}`;

/** @param {string} data Tells whether it is a scanned element string that names goods. */
const isLabel = (data) =>
  !data.startsWith("(") && (inElements(data) !== undefined || hasCheckDigit(/^(?:00\d{18}\W?)?02(\d{14})/.exec(data)?.[1] ?? ""));

/**
 * A GS1 label with real separators in place of a scanner's substitutes. Any other code is returned as it is.
 * @param {string} code
 */
export function withSeparators(code) {
  const data = withoutSymbology(code).replace(GARBLED_PREFIX, "");
  const restored = data.includes(GROUP_SEPARATOR) ? data : data.replace(SUBSTITUTE, GROUP_SEPARATOR);
  return restored !== withoutSymbology(code) && isLabel(restored) ? restored : code;
}

/**
 * Tells whether a label has no separator, and would state another quantity if the scanner had dropped one. For example, `37241047` is
 * a count of 241,047, or a count of 24 and the lot 47.
 * @type {(code: string, unit?: import("./store-measures.js").Unit | null) => boolean}
 */
export function hasUncertainQuantity(code, unit) {
  const data = withoutSymbology(withSeparators(code));
  if (data.includes(GROUP_SEPARATOR) || !isLabel(data)) return false;
  const leading = data.match(LEADING_FIELDS) ?? [];
  const last = data.slice(leading.join("").length);
  const isWeighed = Boolean(unit && isMeasure(unit));
  // A weighed item's measure wins over any count.
  if (isWeighed && leading.some((field) => new RegExp(`^${MEASURE}`).test(field))) return false;
  if (/^3[07]/.test(last)) return new RegExp(String.raw`^3[07]\d{1,8}(?=.)${REST}`).test(last);
  const hidden = [`${inElements(data) ? "30" : "37"}${COUNT}`, ...(isWeighed ? [MEASURE] : [])];
  return new RegExp(`^.{3,}(?:${hidden.join("|")})${REST}`).test(last);
}
