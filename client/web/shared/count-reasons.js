// @ts-check
// Says why a row is on the count list.

import { day } from "./locale.js";
import { text } from "./messages/messages-count-reasons.js";

/** @typedef {{ code: string, qty?: number | null, usualQty?: number | null, at?: string | null }} Reason */

/**
 * Each code's sentence, and its sentence for a blind count. That one has no quantity, and does not say which way the books may be wrong.
 * @type {Map<string, [(values: { qty: string, usual: string, day: string }) => string, () => string]>}
 */
const SENTENCES = new Map([
  ["UNUSUAL_RECEIPT", [text.unusualReceipt, text.checkDelivery]],
  ["POSSIBLE_REPEAT", [text.possibleRepeat, text.checkDelivery]],
  ["UNUSUAL_COUNT", [text.unusualCount, text.checkCount]],
  ["OVERDUE_DELIVERY", [text.overdueDelivery, text.checkDelivery]],
  ["MISSING_RECEIPT", [text.missingReceipt, text.checkDelivery]],
  ["UNUSUAL_IMPORT", [text.unusualImport, text.checkImport]],
  ["NEGATIVE_STOCK", [text.negativeStock, text.checkRecords]],
  ["HIGH_STOCK", [text.highStock, text.checkRecords]],
  ["SALES_STOPPED", [text.salesStopped, text.salesStopped]],
  ["SHORT_PICK", [text.shortPick, text.notFound]],
  ["NOT_COUNTED", [text.notCounted, text.notCounted]],
]);

/**
 * One sentence for a reason. A later release can add codes, and those get a general one.
 * @type {(reason: Reason | undefined, amount: (qty: number) => string, isBlind?: boolean) => string}
 */
export function countReasonText(reason, amount, isBlind = false) {
  const [open, blind] = SENTENCES.get(reason?.code ?? "") ?? [text.checkRecords, text.checkRecords];
  if (isBlind || !reason) return blind();
  const { qty, usualQty, at } = reason;
  const values = { qty: amount(qty ?? 0), usual: amount(usualQty ?? 0), day: at ? day(at) : "" };
  return open === text.unusualReceipt && usualQty ? text.receiptAgainstUsual(values) : open(values);
}
