// @ts-check
// Turns a new quantity or an arrival of one item into commands on its lines. Each command requires that its line is as it was read.

import { REASONS } from "../../../shared/store-reasons.js";
import { isOnItsWay, isOpen, isRequested, totalOf } from "./transfer-document.js";

/**
 * @typedef {import("./transfer-document.js").Transfer} Transfer
 * @typedef {import("./transfer-document.js").ItemRow} ItemRow
 * @typedef {{ op: string } & Record<string, any>} Command
 */

/** @type {(op: string, line: Transfer, fields?: object) => Command} */
export const commandOn = (op, { transferId, version }, fields = {}) => ({ op, transferId, ifVersion: version ?? undefined, ...fields });

/** @type {(line: Transfer, occurredAt?: string) => Command} */
export const closure = (line, occurredAt) =>
  commandOn("closeTransfer", line, { ifOpenQty: line.inTransit, reason: REASONS.DID_NOT_ARRIVE, occurredAt });

/**
 * A line between stores has a fixed quantity, so it is amended by cancelling it and creating another.
 * @param {Transfer} line
 */
export const isAmendable = (line) => isOpen(line) && (!line.fromStoreId || (line.received === 0 && !line.fromBlockId));

/** @param {Transfer} line */
const removableUnits = (line) => (isRequested(line) ? line.qty : line.inTransit);

/** @param {ItemRow} row The least quantity to which it can be amended. */
export const leastQuantity = ({ qty, lines }) => qty - totalOf(lines.filter(isAmendable), removableUnits);

/** @type {(line: Transfer, qty: number) => Command[]} A shipment is corrected as of the time at which it left. */
function resize(line, qty) {
  const { itemId, expectedAt, shippedAt: occurredAt } = line;
  const cancellation = commandOn("cancelTransfer", line, { occurredAt });
  if (qty === 0) return [cancellation];
  if (!line.fromStoreId) return [commandOn("changeTransfer", line, { qty })];
  return [cancellation, { op: "transfer", itemId, qty, requested: isRequested(line) || undefined, expectedAt, occurredAt }];
}

/**
 * Sets an item's total to `qty`, which is not below `leastQuantity`. The caller gives each `transfer` command its id and its header.
 * @type {(row: ItemRow, qty: number) => Command[]}
 */
export function amendment(row, qty) {
  const newestFirst = row.lines.filter(isAmendable).reverse();
  // Goods that have not left yet are the first to change.
  const lines = [...newestFirst.filter(isRequested), ...newestFirst.filter(isOnItsWay)];
  if (qty > row.qty) {
    const added = qty - row.qty;
    // Shipped goods stay on their line, which pre-orders and phones that are offline rely on. Only a reference can join another to it.
    const grown = lines.find((line) => !line.fromStoreId || isRequested(line) || !line.reference);
    return grown ? resize(grown, grown.qty + added) : [{ op: "transfer", itemId: row.itemId, qty: added }];
  }
  let surplus = row.qty - qty;
  return lines.flatMap((line) => {
    const removed = Math.min(surplus, removableUnits(line));
    surplus -= removed;
    return removed > 0 ? resize(line, line.qty - removed) : [];
  });
}

/**
 * Adds a new date to an amendment. Each line gets one command, because its first changes its version. A request is replaced.
 * @type {(commands: Command[], lines: Transfer[], expectedAt: string | null) => Command[]}
 */
export function redated(commands, lines, expectedAt) {
  const changed = new Set(commands.map(({ transferId }) => transferId));
  const others = lines.filter((line) => isOpen(line) && !changed.has(line.transferId));
  const all = [...commands, ...others.flatMap((line) => (isRequested(line) ? resize(line, line.qty) : commandOn("changeTransfer", line)))];
  return all.map((command) => (command.op === "cancelTransfer" ? command : { ...command, expectedAt }));
}

/**
 * Adds a supplier's cost to the amendment of one item. Its open `lines` get the cost if it `isChanged`, and its new lines always do.
 * @type {(commands: Command[], lines: Transfer[], cost: Transfer["cost"], isChanged: boolean) => Command[]}
 */
export function priced(commands, lines, cost, isChanged) {
  const others = lines.filter((line) => isChanged && isOpen(line) && !commands.some(({ transferId }) => transferId === line.transferId));
  const all = [...commands, ...others.map((line) => commandOn("changeTransfer", line))];
  return all.map((command) =>
    command.op === "transfer" || (isChanged && command.op === "changeTransfer") ? { ...command, cost } : command,
  );
}

/** @param {Transfer} line The cluster books the largest reporter's total, so staff must repeat these units before theirs add any. */
const reportedOnlyByOthers = ({ reported }) => Math.max(0, Math.max(reported?.TILL ?? 0, reported?.SYSTEM ?? 0) - (reported?.STAFF ?? 0));

/**
 * Books `arrived` further units. The oldest line fills first, and the last takes any excess.
 * @type {(row: Pick<ItemRow, "lines">, arrived: number,
 *   options?: { closesRest?: boolean, timeOf?: (line: Transfer) => string | undefined, cost?: Transfer["cost"],
 *   lot?: { lot?: string, expiresOn?: string } }) => Command[]}
 */
export function receipt(row, arrived, { closesRest, timeOf, cost, lot } = {}) {
  const open = row.lines.filter(isOnItsWay);
  let left = arrived;
  return open.flatMap((line) => {
    const added = line === open.at(-1) ? left : Math.min(left, line.inTransit);
    left -= added;
    if (added === 0 && !closesRest) return [];
    const occurredAt = timeOf?.(line);
    if (added === 0) return [closure(line, occurredAt)];
    const paired = reportedOnlyByOthers(line);
    const rest = line.inTransit - added;
    const fields = {
      qty: paired + added,
      ifOpenQty: paired + line.inTransit,
      allowExcess: rest < 0 || undefined,
      reporter: "STAFF",
      occurredAt,
      ...(cost && { cost }),
      ...lot,
    };
    const closing = closesRest && rest > 0 ? [closure({ ...line, inTransit: rest, version: undefined }, occurredAt)] : [];
    return [commandOn("receiveTransfer", line, fields), ...closing];
  });
}

/**
 * Books `found` units of those that were closed as lost, which takes their loss back. The oldest line fills first.
 * @type {(row: Pick<ItemRow, "lines">, found: number, timeOf: (line: Transfer) => string | undefined) => Command[]}
 */
export function recovery({ lines }, found, timeOf) {
  let left = found;
  return lines.flatMap((line) => {
    const added = line.status === "RECEIVED" ? Math.min(left, line.shortfall) : 0;
    left -= added;
    if (added === 0) return [];
    return [commandOn("receiveTransfer", line, { qty: reportedOnlyByOthers(line) + added, reporter: "STAFF", occurredAt: timeOf(line) })];
  });
}
