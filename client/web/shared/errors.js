// @ts-check
// Words a failed request for staff. The cluster's own messages are in English.

import { language } from "./locale.js";
import { text } from "./messages/messages-errors.js";

/** @type {[() => string, ...string[]][]} Each message, with the error codes that it stands for. */
const WORDINGS = [
  [text.unreachable, "unreachable", "unreadable", "request_timeout", "outcome_unknown", "office_unavailable"],
  [
    text.busy,
    "no_leader",
    "stopped",
    "overloaded",
    "rate_limited",
    "storage_low",
    "ledger_rebuilding",
    "key_table_full",
    "event_table_full",
    "dead_letters_full",
  ],
  [text.unauthenticated, "unauthenticated"],
  [text.forbidden, "forbidden"],
  [text.unknownItem, "unknown_item", "unknown_code"],
  [text.unknownRecord, "unknown_order", "unknown_hold", "unknown_transfer", "unknown_stocktake"],
  [text.retired, "item_retired"],
  [text.insufficient, "insufficient_stock", "below_zero"],
  [text.tooOld, "event_too_old"],
  [text.irreversible, "not_reversible"],
  [text.outOfRange, "quantity_out_of_range"],
  [text.invalid, "malformed", "invalid_catalog_item", "invalid_tally", "invalid_scale_label", "ttl_out_of_range", "setting_out_of_range"],
  [text.tooMany, "too_large", "too_many_lines", "too_many_stores", "too_many_payments", "too_many_pairs", "group_size", "stocktake_limit"],
  [text.exists, "sku_exists", "order_exists", "payment_exists", "refund_exists", "transfer_exists", "stocktake_exists", "api_key_exists"],
  [text.ended, "hold_expired", "hold_released", "hold_confirmed", "stocktake_closed", "already_reversed"],
  [text.exceeds, "exceeds_hold", "exceeds_order", "over_receipt", "over_return"],
  [text.blocked, "stock_blocked"],
  [text.periodClosed, "period_closed"],
  [text.periodConflict, "period_conflict"],
  [text.needsUpgrade, "model_version", "unknown_route"],
];

/** These do not say what to correct, so a reader of English gets the cluster's message instead. */
const VAGUE = [text.invalid, text.tooMany, text.outOfRange, text.irreversible, text.forbidden, text.periodConflict];
const GENERATED_ID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/;

/** @type {Record<string, () => string>} A problem's `cause` tells what its code does not. */
const CAUSES = {
  SALE_STOPPED: text.saleStopped,
  STORE_PAUSED: text.storePaused,
  STORE_CLOSED: text.storeClosed,
  UNKNOWN_STORE: text.unknownStore,
  NOT_SHIPPED: text.notShipped,
  BEFORE_SHIPMENT: text.beforeShipment,
  PAYMENT_REVOKED: text.paymentRevoked,
  NOT_STARTED: text.notStarted,
  OWNER_LIMIT: text.ownerLimit,
  OWNER_REQUIRED: text.ownerRequired,
  TOO_MANY_OWNERS: text.tooManyOwners,
};

/** @param {string} english A text of the cluster or of a command. Model versions mean nothing to a shopkeeper. */
export const isReadable = (english) => language === "en" && !/model.version/.test(english);

/** @type {(cause: unknown) => string | null} */
export const causeText = (cause) => (typeof cause === "string" && Object.hasOwn(CAUSES, cause) ? CAUSES[cause]() : null);

/** @typedef {{ cause?: unknown, existingStoreId?: unknown }} Explained */

/** @type {(problem: Explained) => string | null} */
export const explanationOf = ({ cause, existingStoreId: existing }) =>
  typeof existing === "string" ? text.lookAlikeStore({ existing }) : causeText(cause);

/**
 * @param {{ code?: unknown, message?: string, detail?: string, problem?: Explained } & Explained} error A failed request, or a problem from
 *   a response. An error without a code is the page's own, and is already in its language.
 */
export function errorText({ code, message, detail = message ?? "", problem, ...members }) {
  if (typeof code !== "string") return detail;
  const wording = WORDINGS.find((entry) => entry.includes(code))?.[0];
  const isDetailBetter = (!wording || VAGUE.includes(wording)) && isReadable(detail) && !GENERATED_ID.test(detail);
  return explanationOf({ ...problem, ...members }) ?? ((isDetailBetter && detail) || (wording?.() ?? text.other({ code })));
}
