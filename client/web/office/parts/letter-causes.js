// @ts-check
// Words a dead letter or a notice by its `cause`. Its English `reason` is only displayed.

import { isReadable } from "../../shared/errors.js";
import { causes, receiptNotices, remedies } from "../messages/messages-office-causes.js";
import { inEnglish } from "./english.js";

/** Stored notices about doubtful receipts. A count of the item closes them. */
export const RECEIPT_NOTICES = new Set([
  "possible_double_receipt",
  "counted_before_receipt",
  "adjusted_before_receipt",
  "adjusted_after_receipt",
  "receipt_removed_by_import",
]);

/** Their bodies have a `lot` and an `expiresOn`. */
export const LOT_NOTICES = new Set(["stopped_lot_sold", "expired_lot_sold"]);

/** These notices come first in their list. */
export const MONEY_NOTICES = new Set([
  "refunded_and_charged_back",
  "refund_capped",
  "held_refund_paid",
  "withdrawn_refund_paid",
  "deposit_unsettled",
  "dispute_won",
]);

/** @param {string} cause Any sender can store a letter with a cause of its own. @returns {cause is keyof typeof causes} */
const isKnown = (cause) => Object.hasOwn(causes, cause);

/** @type {(cause: string) => string} */
export const causeLabel = (cause) => (isKnown(cause) ? causes[cause]() : cause);

/** @type {(cause: string) => string} */
export function remedyOf(cause) {
  if (RECEIPT_NOTICES.has(cause)) return receiptNotices.remedy();
  return Object.hasOwn(remedies, cause) ? remedies[/** @type {keyof typeof remedies} */ (cause)]() : remedies.other();
}

/** @type {(reason: string, cause?: string | null) => HTMLElement} */
export const detailsOf = (reason, cause) => inEnglish(reason.replace(`${cause}: `, ""));

/** @param {string} reason Why an event has failed again. It starts with its cause. */
export const reasonLabel = (reason) => (isReadable(reason) ? reason : causeLabel(/^\w+(?=: )/.exec(reason)?.[0] ?? "malformed"));
