// @ts-check
// Finds the item, the quantity and the lot in a scan, as cluster/model/src/types/scans does. tests/data/barcodes.json holds both to the
// same results.

import { canBeId } from "../../shared/ids.js";
import { GROUP_SEPARATOR, codeKey, hasCheckDigit, inElements, inLink, withoutSymbology } from "../../shared/store-barcode.js";
import { convert, isMeasure } from "../../shared/store-measures.js";
import { isKnown, lotOf } from "../data/store-lots.js";

/**
 * @typedef {import("../../shared/store-measures.js").Unit} Unit
 * @typedef {{ pattern: string, unit?: Unit | null }} ScaleLabel
 * @typedef {import("../data/store-lots.js").Lot} Lot
 * @typedef {{ itemId: string, qty: number, label?: Lot }} Match An item, the units that one scan stands for, and the lot on its label.
 *   The units are 0 if it has to be weighed.
 * @typedef {{ codes: Map<string, Match>, isItem: (id: string) => boolean, unitOf: (id: string) => Unit | undefined,
 *   scaleLabels: ScaleLabel[] }} Index
 * @typedef {{ names: string[], measure?: { qty: number, unit: Unit }, pieces?: number, packs?: number, hasPrice?: boolean }} Reading
 */

/** An EAN-8 or a UPC-E without its leading zero. A shorter number is a shop's own, whose zeros may matter. */
const MIN_DIGITS = 7;
/** A GS1 field of a fixed length, or else the rest up to the next separator. */
const GS1_FIELD = /00.{18}|(?:0[12]|41).{14}|1[1-9].{6}|20.{2}|3[1-6].{8}|.+/g;
const GS1_MEASURES = [
  ["310", "kg"],
  ["320", "lb"],
  ["315", "l"],
  ["311", "m"],
];

/** @param {string} digits */
const withoutZeros = (digits) => digits.replace(/^0+/, "");

/**
 * A number, and each form of it with fewer leading zeros.
 * @type {(digits: string) => string[]}
 */
const droppingZeros = (digits) => [digits, ...(digits.startsWith("0") ? droppingZeros(digits.slice(1)) : [])];

/** @type {(text: string, index: Index) => Match | null} */
export function identify(text, index) {
  for (const reading of readings(text, index.scaleLabels)) {
    for (const name of reading.names) {
      const found = index.codes.get(codeKey(name)) ?? (index.isItem(name) ? { itemId: name, qty: 1 } : null);
      if (found) return { itemId: found.itemId, qty: perScan(reading, found.qty, index.unitOf(found.itemId)) };
    }
  }
  return null;
}

/** @type {(text: string, labels: ScaleLabel[]) => Reading[]} */
function readings(text, labels) {
  const data = withoutSymbology(text);
  const [literal, gs1] = [{ names: [text, data] }, readGs1(data)];
  const beforeAddOn = [13, 12]
    .map((length) => data.slice(0, length))
    .find((gtin) => hasCheckDigit(gtin) && /^[ +-]?(\d{2}|\d{5})$/.test(data.slice(gtin.length)));
  const respelled = { names: [data, beforeAddOn ?? ""].flatMap(spellings) };
  // The key of a GS1 label is its GTIN, so the literal reading would find the item and lose the weight.
  return [...(gs1?.packs ? [literal, gs1] : [gs1, literal]), respelled, ...labels.map((rule) => readScaleLabel(data, rule))].filter(
    (reading) => reading !== null,
  );
}

/** @type {(reading: Reading, perCode: number, unit?: Unit) => number} */
function perScan({ measure, pieces, packs, hasPrice }, perCode, unit) {
  const packed = perCode * (packs ?? 1);
  if (!unit || !isMeasure(unit)) return pieces ?? packed;
  if (measure) return convert(measure.qty, measure.unit, unit);
  return perCode === 1 && (hasPrice || pieces || packs) ? 0 : packed;
}

/** @param {string} number A GTIN, whose other spellings have other leading zeros or are its UPC-E. */
function spellings(number) {
  if (!/^\d{7,14}$/.test(number)) return [];
  const digits = withoutZeros(number);
  const other = expandUpcE(digits.padStart(8, "0")) ?? compressUpcA(digits.padStart(12, "0"));
  return (other ? [digits, other] : [digits])
    .flatMap((form) => droppingZeros(form.padStart(14, "0")))
    .filter(({ length }) => length >= MIN_DIGITS);
}

/** @param {string} code */
function expandUpcE(code) {
  if (!/^[01]\d{7}$/.test(code)) return undefined;
  const last = Number(code[6]);
  const data =
    last <= 2
      ? `${code.slice(0, 3)}${last}0000${code.slice(3, 6)}`
      : last <= 4
        ? `${code.slice(0, last + 1)}00000${code.slice(last + 1, 6)}`
        : `${code.slice(0, 6)}0000${last}`;
  return [data + code[7]].find(hasCheckDigit);
}

/** @param {string} code */
function compressUpcA(code) {
  const candidates = [
    code.slice(0, 3) + code.slice(8, 11) + code[3],
    `${code.slice(0, 4)}${code.slice(9, 11)}3`,
    `${code.slice(0, 5)}${code[10]}4`,
    code.slice(0, 6) + code[10],
  ];
  return candidates.map((data) => data + code.slice(11)).find((short) => expandUpcE(short) === code);
}

/** @type {(text: string) => string[]} Each application identifier, joined with its value. */
function gs1Fields(text) {
  if (inLink(text)) return (/^[^#?]*\?([^#]*)/.exec(text)?.[1] ?? "").replaceAll("=", "").split("&");
  if (text.startsWith("(")) return text.replaceAll(GROUP_SEPARATOR, "").replace(/[) ]/g, "").split("(");
  return text.split(GROUP_SEPARATOR).flatMap((fields) => fields.match(GS1_FIELD) ?? []);
}

/** @type {(text: string) => Reading | null} */
function readGs1(text) {
  const fields = gs1Fields(text).filter((field) => /^\d+$/.test(field));
  const value = (/** @type {string} */ id) => fields.find((field) => field.startsWith(id) && field !== id)?.slice(id.length) ?? "";
  const count = (/** @type {string} */ id) => (value(id).length <= 8 && Number(value(id))) || undefined;
  const gtin = inLink(text) ?? inElements(text);
  // A pallet or a carton names the goods that it contains, and their number.
  const packs = !gtin && (text.startsWith("(") || hasCheckDigit(value("02"))) ? count("37") : undefined;
  if (!gtin && !packs) return null;
  const stated = GS1_MEASURES.filter(([id]) => /^[0-6]\d{6}$/.test(value(id)));
  const [measure] = stated.map(([id, name]) => ({ qty: Number(value(id).slice(1)), unit: { name, decimals: Number(value(id)[0]) } }));
  return { names: spellings(gtin ?? value("02")), measure, pieces: count("30"), packs, hasPrice: value("39") !== "" };
}

/** @param {string} code The cluster would refuse a whole receipt for a code that is not printable, or has space at either end. */
export const isLotCode = (code) =>
  canBeId(code) &&
  code === code.trim() &&
  !/[\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb\ufffd\p{Noncharacter_Code_Point}]/u.test(code);

/** @param {string} [digits] `YYMMDD` in this century. The day `00` stands for the last of its month. */
function gs1Date(digits = "") {
  const [, year, month, day] = (/^(\d\d)(\d\d)(\d\d)$/.exec(digits) ?? []).map(Number);
  const date = new Date(Date.UTC(2000 + year, day === 0 ? month : month - 1, day));
  return date.getUTCMonth() === month - 1 ? date.toISOString().slice(0, 10) : undefined;
}

/** @type {(link: string, gtin: string, inQuery?: string) => string | undefined} */
function lotInLink(link, gtin, inQuery) {
  const path = link.slice(link.indexOf(gtin)).split(/[?#]/)[0].split("/");
  const code = path.find((_, at) => at % 2 === 0 && ["10", "lot"].includes(path[at - 1])) ?? inQuery;
  try {
    return code?.replace(/(%[\da-f]{2})+/gi, (bytes) => decodeURIComponent(bytes));
  } catch {
    return undefined;
  }
}

/** @type {(text: string) => Lot | undefined} The lot (application identifier 10) and the date (17, or else 15 or 16) on a GS1 label. */
export function readLot(text) {
  const data = withoutSymbology(text);
  if (!readGs1(data)) return undefined;
  const [fields, gtin] = [gs1Fields(data), inLink(data)];
  const value = (/** @type {string} */ id) => fields.find((field) => field.startsWith(id))?.slice(id.length);
  const code = (gtin ? lotInLink(data, gtin, value("10")) : value("10")) ?? "";
  const lot = lotOf({ lot: isLotCode(code) ? code : null, expiresOn: ["17", "15", "16"].map((id) => gs1Date(value(id))).find(Boolean) });
  return isKnown(lot) ? lot : undefined;
}

/** @type {(text: string, rule: ScaleLabel) => Reading | null} */
function readScaleLabel(text, { pattern, unit }) {
  const label = withoutZeros(text).padStart(13, "0");
  if (text.length < 12 || label.length !== 13 || !label.startsWith(pattern.replace(/\D.*/, "")) || !hasCheckDigit(label)) return null;
  const digits = (/** @type {string} */ symbol) => [...label].filter((_, at) => pattern[at] === symbol).join("");
  const head = label.slice(0, pattern.lastIndexOf("I") + 1);
  // Shops store such an item as a label with a value of zero, as the label's start, or as its number.
  const blank = [..."0123456789"].map((check) => head.padEnd(12, "0") + check).filter(hasCheckDigit);
  const names = [...blank.flatMap(spellings), head.padEnd(13, "0"), ...[head, digits("I")].flatMap(droppingZeros)];
  return digits("W")
    ? { names, measure: { qty: Number(digits("W")), unit: unit ?? { name: "kg", decimals: 3 } } }
    : { names, hasPrice: true };
}
