// @ts-check
// The rules for lots, without the copy or the network. They follow cluster/model/src/types/stores/lot.rs.

import { addDays } from "../../shared/time-zone.js";

/**
 * @typedef {{ lot?: string, expiresOn?: string }} Lot A maker's code and a calendar date. Either may be unknown.
 * @typedef {Lot & { qty: number }} LotUnits
 * @typedef {Lot & { from: number }} LotMark The units of a running total from `from` on are of this lot.
 * @typedef {"RECALLED" | "EXPIRED" | "SHORT_DATED"} LotStatus
 */

/** The most lots that the cluster takes in one command. */
export const MAX_LOTS = 100;

/** @type {(record: { lot?: string | null, expiresOn?: string | null }) => Lot} Only the members that a request takes. */
export const lotOf = ({ lot, expiresOn }) => ({ ...(lot && { lot }), ...(expiresOn && { expiresOn }) });

/** @param {Lot} lot */
export const isKnown = ({ lot, expiresOn }) => Boolean(lot || expiresOn);

/** @param {Lot} lot People type codes in either case. */
const codeOf = ({ lot = "" }) => lot.replace(/[a-z]+/g, (letters) => letters.toUpperCase());

/** @type {(a: Lot, b: Lot) => boolean} */
export const hasSameCode = (a, b) => Boolean(a.lot) && codeOf(a) === codeOf(b);

/** @type {(a: Lot, b: Lot) => boolean} */
export const isSameLot = (a, b) => codeOf(a) === codeOf(b) && a.expiresOn === b.expiresOn;

/** @type {(a: Lot, b: Lot) => boolean} Whether nothing that is known of both tells them apart. */
export const mayBeSameLot = (a, b) =>
  (!a.lot || !b.lot || hasSameCode(a, b)) && (!a.expiresOn || !b.expiresOn || a.expiresOn === b.expiresOn);

/** @type {(lot: Lot, today: string, minShelfLifeDays?: number) => LotStatus | null} */
export function dateStatus({ expiresOn }, today, minShelfLifeDays = 0) {
  if (!expiresOn || expiresOn >= addDays(today, minShelfLifeDays)) return null;
  return expiresOn < today ? "EXPIRED" : "SHORT_DATED";
}

/** @param {{ qty: number }[]} lots */
export const unitsIn = (lots) => lots.reduce((sum, { qty }) => sum + qty, 0);

/** @type {(lots: LotUnits[]) => LotUnits[]} Adds up the entries of each lot. */
export const summed = (lots) =>
  lots
    .filter((lot, at) => lots.findIndex((other) => isSameLot(lot, other)) === at)
    .map((lot) => ({ ...lot, qty: unitsIn(lots.filter((other) => isSameLot(lot, other))) }));

/**
 * The `lots` of a command that books `qty` of these units, after the first `skipped`. Undefined if none of them has a lot.
 * @type {(lots: LotUnits[] | undefined, qty: number, skipped?: number) => LotUnits[] | undefined}
 */
export function lotsFor(lots = [], qty, skipped = 0) {
  const parts = lots.map((lot, at) => {
    const start = unitsIn(lots.slice(0, at));
    return { ...lot, qty: Math.min(start + lot.qty, skipped + qty) - Math.max(start, skipped) };
  });
  const named = parts.filter((part) => part.qty > 0 && isKnown(part));
  return named.length > 0 ? summed(named).slice(0, MAX_LOTS) : undefined;
}

/**
 * Like `lotsFor`, but only if every unit has a lot. A shipment that names none carries the lots that it may have taken, so a recall finds
 * it, whereas the units that `lots` leaves out have no lot.
 * @type {typeof lotsFor}
 */
export function shippedLots(lots, qty, skipped) {
  const named = lotsFor(lots, qty, skipped);
  return named && unitsIn(named) === qty ? named : undefined;
}

/** @type {(marks: LotMark[], total: number) => LotUnits[]} The parts of a running total, which may have been lowered since a mark. */
export const markedLots = (marks, total) =>
  [{ from: 0 }, ...marks].map((mark, at) => ({
    ...lotOf(/** @type {Lot} */ (mark)),
    qty: Math.max(0, Math.min(total, marks[at]?.from ?? total) - mark.from),
  }));

/**
 * Lots by their dates, with at most `onHand` units. Figures that were read earlier lose what has been sold since, the oldest first.
 * @type {(lots: LotUnits[], onHand: number) => LotUnits[]}
 */
export function leftOf(lots, onHand) {
  const sorted = lots.toSorted((a, b) => (a.expiresOn ?? "9999").localeCompare(b.expiresOn ?? "9999"));
  return sorted.map((lot, at) => ({ ...lot, qty: Math.max(0, Math.min(lot.qty, onHand - unitsIn(sorted.slice(at + 1)))) }));
}
