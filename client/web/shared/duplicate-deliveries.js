// @ts-check
// Finds goods that may be announced twice: under the number of their purchase order or plan, and under that of the supplier's note.
// A transfer is announced twice if both head office and the sending store enter it.

import { mayBeOneSupplier, spellingKey } from "./spelling.js";

/**
 * @typedef {{ transferId?: string, itemId: string, fromStoreId?: string, supplier?: string | null, reference?: string | null, qty: number,
 *   received?: number, inTransit?: number, createdAt?: string | null }} Line What both pages know of a transfer's line.
 */

/** A supplier's note follows its order within this time. */
const ORDER_TO_NOTE_MS = 14 * 86_400_000;
/** One page of a search. */
const SEARCHED_LINES = 1000;

/**
 * Two numbers of one series, such as ALB-91 and ALB-92, are two deliveries. Numbers without letters are told apart by their length.
 * @param {Line} line
 */
const seriesOf = ({ reference }) => spellingKey(reference).replace(/\P{L}/gu, "") || spellingKey(reference).length;

/** @type {(toStoreId: string, lines: Line[]) => Record<string, string>} The parameters of `GET /transfers` that find their duplicates. */
export function duplicatesQuery(toStoreId, lines) {
  const query = { toStoreId, order: "newest", limit: String(SEARCHED_LINES) };
  const [{ itemId, supplier }] = lines;
  if (lines.every((line) => line.itemId === itemId)) return { ...query, itemId };
  const contains = lines.every((line) => line.supplier === supplier) && supplier?.match(/[\p{L}\p{N}]+/u)?.[0];
  return contains ? { ...query, contains } : query;
}

/**
 * The lines of other deliveries that may be the same goods as `lines`: those that are open, and those that were received meanwhile.
 * @template {Line} L
 * @param {Line[]} lines Open or new lines for one store.
 * @param {L[]} open The store's open lines.
 * @param {L[]} latest What `duplicatesQuery` has found.
 */
export function possibleDuplicates(lines, open, latest) {
  const others = new Map([...open, ...latest].map((line) => [line.transferId, line]));
  /** @param {Line} line One that the search did not reach is older than all that it found. */
  const createdAtMs = ({ transferId, createdAt }) => Date.parse(createdAt ?? others.get(transferId)?.createdAt ?? "") || 0;

  /** @type {(line: Line, other: Line) => boolean} */
  function overlaps(line, other) {
    if (other.inTransit) return true;
    const leadMs = createdAtMs(line) - createdAtMs(other);
    return Boolean(other.received) && (leadMs <= 0 || (leadMs <= ORDER_TO_NOTE_MS && [other.qty, other.received].includes(line.qty)));
  }

  /** @type {(line: Line, other: Line) => boolean} */
  const mayDuplicate = (line, other) =>
    line.itemId === other.itemId &&
    (line.fromStoreId ?? "") === (other.fromStoreId ?? "") &&
    mayBeOneSupplier(line.supplier, other.supplier) &&
    seriesOf(line) !== seriesOf(other) &&
    overlaps(line, other);
  return [...others.values()].filter((other) => lines.some((line) => mayDuplicate(line, other)));
}
