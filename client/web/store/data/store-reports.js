// @ts-check
// The arithmetic of goods that several systems report, without storage or network. The cluster books the largest of the totals that the
// till, the shop and staff have reported for a line. Units that were booked without a reporter are in no total, and a report adds to them.

/**
 * @typedef {{ reported?: Record<string, number> }} Reported An order's line or a transfer, with each reporter's total.
 * @typedef {import("./store-api.js").Transfer} Transfer
 * @typedef {import("./store-write.js").Units} Units
 * @typedef {{ line: Transfer, paired: number, added: number }} Arrival The report is the sum, of which only `added` changes the stock.
 */

/** @type {(line?: Reported) => number} */
const staffTotal = (line) => line?.reported?.STAFF ?? 0;

/** @type {(line?: Reported) => number} */
const othersTotal = (line) => Math.max(line?.reported?.TILL ?? 0, line?.reported?.SYSTEM ?? 0);

/** @type {(line?: Reported) => number} The units that only others have reported. Staff's next report pairs with these first. */
export const othersOnly = (line) => Math.max(0, othersTotal(line) - staffTotal(line));

/** @type {(line: Reported | undefined, qty: number) => Reported} The totals after staff have reported `qty` more. */
export const withReport = (line, qty) => ({ reported: { ...line?.reported, STAFF: staffTotal(line) + qty } });

/** @type {(command: { reporter?: string }, qty: number, after?: Reported) => number} How many of a report's units change the stock. */
export const addedBy = ({ reporter }, qty, after) => (reporter ? Math.max(0, qty - othersOnly(withReport(after, -qty))) : qty);

/** @type {(record: { lines: Omit<Units, "qty">[] } | undefined, units: Omit<Units, "qty">) => any} */
export const lineOf = (record, { storeId, itemId }) => record?.lines.find((line) => line.storeId === storeId && line.itemId === itemId);

/**
 * Fills an item's lines in order. The last one takes any excess. `isSame` says that `arrived` includes what others have reported.
 * @type {(lines: Transfer[], arrived: number, isSame: boolean) => Arrival[]}
 */
export function allocate(lines, arrived, isSame) {
  const known = lines.reduce((sum, line) => sum + othersOnly(line), 0);
  let toPair = isSame ? Math.min(arrived, known) : 0;
  let toAdd = arrived - toPair;
  return lines.map((line) => {
    const added = line === lines.at(-1) ? toAdd : Math.min(toAdd, line.inTransit);
    const same = Math.min(toPair, othersOnly(line));
    toAdd -= added;
    toPair -= same;
    return { line, paired: added > 0 ? othersOnly(line) : same, added };
  });
}

/**
 * The booked units that a report of staff would add to: their own, and those in no total, such as an older page's. A cancelled
 * line shows staff's units only in their total.
 * @type {(booked: number, line?: Reported) => number}
 */
const bookedByStaff = (booked, line) => Math.max(staffTotal(line), booked - othersOnly(line));

/** @type {(booked: number, line?: Reported) => number} Likewise for a write without `reporter`, which adds to the shop's units too. */
function bookedWithoutTill(booked, line) {
  const { TILL = 0, STAFF = 0, SYSTEM = 0 } = line?.reported ?? {};
  return booked - Math.max(0, TILL - Math.max(STAFF, SYSTEM));
}

/**
 * The units that colleagues have handed over since the device saw a line. `expected` is the line as the write would have left it.
 * @type {(command: { reporter?: string }, qty: number, expected: Reported & { confirmed: number },
 *   now?: Reported & { confirmed: number }) => number}
 */
export function duplicateHandOvers({ reporter }, qty, expected, now) {
  if (reporter) return bookedByStaff(now?.confirmed ?? 0, now) - (bookedByStaff(expected.confirmed, expected) - qty);
  return bookedWithoutTill(now?.confirmed ?? 0, now) - bookedWithoutTill(expected.confirmed - qty, expected);
}

/**
 * Likewise for a receipt. Colleagues may share a delivery, so units that still fit it are no duplicates, unless both receipts repeat the
 * same report of the till or the shop.
 * @type {(command: { reporter?: string, qty: number, ifOpenQty?: number }, expected: Transfer, now: Transfer | null) => number}
 */
export function duplicateReceipts({ reporter, qty, ifOpenQty = qty }, expected, now) {
  if (!now) return 0;
  if (!reporter)
    return qty > now.inTransit ? bookedWithoutTill(now.received, now) - bookedWithoutTill(expected.qty - ifOpenQty, expected) : 0;
  const byColleagues = bookedByStaff(now.received, now) - (bookedByStaff(expected.received, expected) - qty);
  const paired = qty - addedBy({ reporter }, qty, expected);
  const repeated = Math.min(byColleagues, Math.max(0, paired - othersOnly(now)));
  return qty - repeated > now.inTransit + othersOnly(now) ? byColleagues : repeated;
}
