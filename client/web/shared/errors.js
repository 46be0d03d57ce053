// @ts-check
// Words a failed request for staff. The cluster's own messages are in English.

import { language } from "./locale.js";
import { text } from "./messages/messages-errors.js";

/** @type {[() => string, ...string[]][]} Each message, with the error codes that it stands for. */
const WORDINGS = [
  [text.unreachable, "unreachable", "unreadable", "request_timeout", "outcome_unknown"],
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
];

/**
 * @param {{ code?: unknown, message?: string, detail?: string }} error A failed request, or a problem from a response. An error without
 *   a code is the page's own, and is already in its language.
 */
export function errorText({ code, message, detail = message ?? "" }) {
  if (language === "en" || typeof code !== "string") return detail;
  return WORDINGS.find((wording) => wording.includes(code))?.[0]() ?? text.other({ detail });
}
