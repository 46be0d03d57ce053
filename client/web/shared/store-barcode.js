// @ts-check
// Reduces the forms of a product's code to one key, so that a scan is resolved without a connection. It follows the cluster's rule in
// cluster/model/src/types/values/barcode.rs.

const GTIN = /^(\d{8}|\d{12,14})$/;
export const GROUP_SEPARATOR = "\u001d";
/** GS1 fields of a fixed length, which no separator follows: an SSCC, a date, a variant and a measure. */
const FIXED_FIELD = /^(00.{18}|1[123567].{6}|20.{2}|3[1-6].{8})/;

/** @param {string} code A scanner can prefix the symbology, as in `]E0`. */
export const withoutSymbology = (code) => code.replace(/^\][ -~]{2}/, "");

/** @param {string} gtin */
export const hasCheckDigit = (gtin) =>
  GTIN.test(gtin) && [...gtin].reverse().reduce((sum, digit, at) => sum + Number(digit) * (at % 2 === 0 ? 1 : 3), 0) % 10 === 0;

/**
 * The 14 digits of the GTIN that the code is or contains, and otherwise the code itself.
 * @param {string} code
 */
export function codeKey(code) {
  const data = withoutSymbology(code);
  const gtin = GTIN.test(data) ? data : (inLink(data) ?? inElements(data));
  return gtin?.padStart(14, "0") ?? code;
}

/** @param {string} text A GS1 Digital Link. */
export function inLink(text) {
  const segments = /^https?:\/\/([^?#]*)/i.exec(text)?.[1].split("/").slice(1) ?? [];
  return segments.find((value, at) => ["01", "gtin"].includes(segments[at - 1]) && GTIN.test(value));
}

/** @param {string} text A GS1 element string, with its application identifiers in parentheses or as it is scanned. */
export function inElements(text) {
  if (text.startsWith("(")) return [/\(01\)([^( ]*)/.exec(text)?.[1] ?? ""].find((value) => GTIN.test(value));
  for (let fields of text.split(GROUP_SEPARATOR)) {
    while (FIXED_FIELD.test(fields)) fields = fields.replace(FIXED_FIELD, "");
    const gtin = /^01(\d{14})/.exec(fields)?.[1];
    if (gtin && hasCheckDigit(gtin)) return gtin;
  }
  return undefined;
}
