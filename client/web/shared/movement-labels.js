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

/** @param {number} factor */
export const kindsWithFactor = (factor) => Object.keys(KINDS).filter((kind) => KINDS[kind][1] === factor);

/**
 * A rule applies if each field is one of the listed values, or is set where it says true. `sign` is that of `qty`, and
 * `isWholeBalance` says that `qty` is all that is available afterwards.
 * @typedef {{ when: Record<string, true | unknown[]>, text: string }} LabelRule
 */

/** @type {(when: LabelRule["when"], label: string) => LabelRule} */
const rule = (when, label) => ({ when, text: label });

/** The first rule that applies gives a movement's label. They are data, so that a download's job can apply them too. */
export const LABEL_RULES = [
  rule({ alreadyCounted: true }, text.alreadyCounted()),
  rule({ reason: ["another line of the order changed"], orderId: true }, text.keptForOrder()),
  rule({ reason: ["weighed"], kind: ["COMMITTED"] }, text.weighed()),
  rule({ reasonCode: ["MATCHED"], reversedKind: true }, text.replaced()),
  rule({ reasonCode: ["MATCHED"] }, text.redated()),
  rule({ reasonCode: ["TRANSFER_REQUEST"], kind: ["RESERVED"] }, text.setAside()),
  rule({ reasonCode: ["TRANSFER_REQUEST"] }, text.noLongerSetAside()),
  rule({ reasonCode: ["MERGED"], kind: ["ADJUSTED"] }, text.merged()),
  rule({ reasonCode: ["TRANSFER_CANCELLED"] }, text.transferCancelled()),
  rule({ reasonCode: ["LOTS"] }, text.lotsNoted()),
  rule({ kind: ["CREATED"], sign: [1] }, text.openingStock()),
  // An upload and the store view create an empty row, and then count it.
  rule({ kind: ["COUNTED"], version: [2], sign: [1], isWholeBalance: true }, text.openingStock()),
  // An import books a negative balance as a sale.
  rule({ runId: true, reversedKind: ["SOLD"] }, text.undone()),
  rule({ runId: true, kind: ["SOLD"] }, text.bookEntry()),
  rule({ bookEntry: true }, text.bookEntry()),
  rule({ superseded: true }, text.superseded()),
  rule({ kind: ["ADJUSTED"], reasonCode: ["WASTE"] }, text.waste()),
  rule({ kind: ["ADJUSTED"], reason: ["Out of date", "Recalled"], sign: [-1] }, text.waste()),
  rule({ reversedKind: ["COUNTED"] }, text.countUndone()),
  rule({ reversedKind: ["RECEIVED"], orderId: true }, text.returnUndone()),
  ...Object.entries(REVERSALS).map(([kind, label]) => rule({ reversedKind: [kind] }, label)),
  rule({ reversedKind: true }, text.undone()),
  // A block may have the reason of a supplier return too, although no goods have left yet.
  ...Object.entries(REASON_CODES).flatMap(([code, label]) => [
    rule({ reasonCode: [code], kind: ["POLICY"] }, label),
    ...[1, -1].map((factor) => rule({ reasonCode: [code], kind: kindsWithFactor(factor), sign: [-factor] }, label)),
  ]),
  rule({ kind: ["RECEIVED"], receiptKind: ["RETURN"] }, text.returned()),
  rule({ kind: ["RECEIVED"], orderId: true }, text.returned()),
  rule({ kind: ["SHORTFALL"], sign: [-1] }, text.lossTakenBack()),
  rule({ kind: ["EXPECTED"], sign: [0] }, text.deliveryUpdated()),
  rule({ kind: ["EXPECTED"], sign: [-1] }, text.withdrawn()),
  ...Object.entries(KINDS).map(([kind, [label]]) => rule({ kind: [kind] }, label)),
];

/** @param {Pick<Movement, "kind" | "qty"> & Partial<Movement>} movement */
export function describe(movement) {
  /** @type {Record<string, unknown>} */
  const fields = { ...movement, sign: Math.sign(movement.qty), isWholeBalance: movement.qty === movement.available };
  const found = LABEL_RULES.find(({ when }) =>
    Object.entries(when).every(([name, wanted]) => (wanted === true ? fields[name] : wanted.includes(fields[name]))),
  );
  return { label: found?.text ?? movement.kind.toLowerCase().replaceAll("_", " "), factor: KINDS[movement.kind]?.[1] ?? 0 };
}
