// @ts-check
// A movement in plain words.

import { text } from "./messages/messages-movements.js";

/** @typedef {import("./api-types.d.ts").Movement} Movement */

/**
 * Each kind's label, and the factor by which its `qty` changes the units on hand.
 * @type {Record<string, [string, number]>}
 */
const KINDS = {
  CREATED: [text.created(), 1],
  RESERVED: [text.held(), 0],
  CONFIRMED: [text.sold(), -1],
  RELEASED: [text.released(), 0],
  EXPIRED: [text.expired(), 0],
  EXTENDED: [text.extended(), 0],
  SOLD: [text.soldAtTill(), -1],
  RECEIVED: [text.received(), 1],
  ADJUSTED: [text.corrected(), 1],
  COUNTED: [text.counted(), 1],
  TRANSFER_OUT: [text.sent(), -1],
  TRANSFER_IN: [text.transferReceived(), 1],
  SHORTFALL: [text.shortfall(), 0],
  POLICY: [text.policy(), 0],
  RETIRED: [text.retired(), 0],
  REACTIVATED: [text.reactivated(), 0],
  COMMITTED: [text.committed(), 0],
  BLOCKED: [text.blocked(), 0],
  WRITTEN_OFF: [text.writtenOff(), -1],
  EXPECTED: [text.announced(), 0],
  REVERSED: [text.undone(), 1],
};

/**
 * The kinds that can be reversed, each with the label of its reversal.
 * @type {Record<string, string>}
 */
export const REVERSALS = {
  CONFIRMED: text.saleUndone(),
  SOLD: text.tillSaleUndone(),
  RECEIVED: text.receiptUndone(),
  ADJUSTED: text.correctionUndone(),
  TRANSFER_OUT: text.shipmentUndone(),
  TRANSFER_IN: text.transferReceiptUndone(),
  WRITTEN_OFF: text.writeOffUndone(),
};

/**
 * The reason codes that say more than their movement's kind.
 * @type {Record<string, string>}
 */
const REASON_CODES = {
  SALE_STOPPED: text.saleStopped(),
  SALE_RESUMED: text.saleResumed(),
  STORE_OPENED: text.storeOpened(),
  STORE_PAUSED: text.storePaused(),
  STORE_CLOSED: text.storeClosed(),
  SUPPLIER_RETURN: text.supplierReturn(),
};

/** @param {Pick<Movement, "kind" | "qty"> & Partial<Movement>} movement */
export function describe({ kind, qty, receiptKind, orderId, reversedKind, alreadyCounted, reasonCode, bookEntry, superseded, runId }) {
  const [label, factor] = KINDS[kind] ?? [kind.toLowerCase().replaceAll("_", " "), 0];
  if (alreadyCounted) return { label: text.alreadyCounted(), factor };
  if (reasonCode === "MATCHED") return { label: reversedKind ? text.replaced() : text.redated(), factor };
  if (reasonCode === "TRANSFER_REQUEST") return { label: kind === "RESERVED" ? text.setAside() : text.noLongerSetAside(), factor };
  if (reasonCode === "MERGED" && kind === "ADJUSTED") return { label: text.merged(), factor };
  // An import books a negative balance as a sale.
  if (runId && reversedKind === "SOLD") return { label: text.undone(), factor };
  if (bookEntry || (runId && kind === "SOLD")) return { label: text.bookEntry(), factor };
  if (superseded) return { label: text.superseded(), factor };
  if (kind === "ADJUSTED" && reasonCode === "WASTE") return { label: text.waste(), factor };
  if (reversedKind === "COUNTED") return { label: text.countUndone(), factor };
  if (reversedKind === "RECEIVED" && orderId) return { label: text.returnUndone(), factor };
  if (reversedKind) return { label: REVERSALS[reversedKind] ?? label, factor };
  // A block may have the reason of a supplier return too, although no goods have left yet.
  if (reasonCode && Object.hasOwn(REASON_CODES, reasonCode) && (kind === "POLICY" || factor * qty < 0))
    return { label: REASON_CODES[reasonCode], factor };
  if (kind === "RECEIVED" && (receiptKind === "RETURN" || orderId)) return { label: text.returned(), factor };
  if (kind === "EXPECTED" && qty === 0) return { label: text.deliveryUpdated(), factor };
  return { label: kind === "EXPECTED" && qty < 0 ? text.withdrawn() : label, factor };
}
