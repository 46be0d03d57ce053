// @ts-check
// The reasons that the page records. Tasks name them by code, and each reader sees them in their own language.

import { reasons, text } from "./messages/messages-reasons.js";

/**
 * The `reason` of each code in requests and in the ledger. These are storage format and are never translated: reports group by them, and
 * `ReasonCode::of_reason` in the model reads them back.
 */
export const REASONS = {
  DAMAGED: "Damaged",
  DAMAGED_ON_DELIVERY: "Damaged on delivery",
  RETURNED_DAMAGED: "Returned damaged",
  OUT_OF_DATE: "Out of date",
  STORE_USE: "Store use",
  SHELF_COUNT: "shelf count",
  PICK_CHECK: "pick check",
  EMPTY_SHELF: "empty shelf",
  SHORT_PICK: "short pick",
  SUBSTITUTE: "substitute",
  DID_NOT_ARRIVE: "did not arrive",
  MISTAKE: "entered by mistake",
};

/** The reason of a count that is made from the count list. It has no `reasonCode`. */
export const COUNT_LIST = "count list";

/** The reason of a count by lot. It has no `reasonCode`. */
export const DATE_CHECK = "date check";

/** The reason of the leader's block of a recalled lot, and of its write-off. That of an expired lot is `REASONS.OUT_OF_DATE`. */
export const RECALLED = "Recalled";

/** The reason of an edit that states the real weight of a line. */
export const WEIGHED = "weighed";

/** The reason of the block of returned goods that must not be sold, such as recalled ones. */
export const RETURNED_UNSELLABLE = "returned unsellable";

/** The reason of the movements that make a paid order's units reserved again. */
export const PAYMENT_REVOKED = "the order's payment was revoked";

/** The reasons of the withdrawals that only hold a refund. */
export const HELD = { REFUND_HELD: "held until a person releases it", REFUND_AWAITS_CAPTURE: "held until its payment is captured" };

/** @type {Record<keyof typeof reasons, string>} Includes the reasons that the cluster and our other programs give by themselves. */
const STORED = {
  ...REASONS,
  WASTE: "waste",
  STOCKTAKE: "stocktake",
  VOIDED: "voided",
  REROUTED: "rerouted",
  CART_EDITED: "the hold's lines were replaced",
  ORDER_EDITED: "the order's lines were replaced",
  ...HELD,
  PAYMENT_REVOKED,
  LINE_UNCHANGED: "another line of the order changed",
  WEIGHED,
  DISMISSED: "dismissed",
  COUNT_LIST,
  DATE_CHECK,
  RECALLED,
  RETURNED_UNSELLABLE,
  SUPPLIER_RETURN: "supplier return",
  MATCHED: "matched with its document",
  HANDED_OVER_UNPAID: "handed over before payment",
  HANDED_OVER_ELSEWHERE: "handed over by the earlier store",
  HAND_OVER_UNDONE: "the earlier store's hand-over was taken back",
  ROW_RESTORED: "restored: a cancelled transfer had returned these units to a removed row",
  KIT_WITHOUT_STOCK: "a kit has no stock of its own",
  NEGATIVE_IMPORT: "import: negative balance",
  STORE_REMOVED: "store removed",
  CHANGED_IN_TILL: "changed in the till",
  LETTERS_IN_OPENING: "the opening stock includes earlier dead letters",
  MEDUSA_UNCOMMITTED: "not committed in Medusa",
  MEDUSA_NEGATIVE: "negative stock in Medusa",
};

const WASTE = "waste: ";
const SUPPLIER_RETURN = `${STORED.SUPPLIER_RETURN}: `;
const CODES = /** @type {(keyof typeof reasons)[]} */ (Object.keys(STORED));

/**
 * A stored reason in the page's language. Text that somebody typed stays as it is.
 * @param {string} stored
 * @returns {string}
 */
export function reasonText(stored) {
  if (stored.startsWith("undo of RUN-")) return text.undoOfRun();
  if (stored.startsWith(SUPPLIER_RETURN)) return `${reasons.SUPPLIER_RETURN()}: ${reasonText(stored.slice(SUPPLIER_RETURN.length))}`;
  const reason = stored.startsWith(WASTE) ? stored.slice(WASTE.length) : stored;
  const code = CODES.find((known) => STORED[known] === reason);
  return code ? reasons[code]() : reason.replace(" was merged into ", " → ");
}

/** The stored reasons that `reasonText` translates. */
export const standardReasons = () => Object.values(STORED).flatMap((reason) => [reason, WASTE + reason, SUPPLIER_RETURN + reason]);

/**
 * The inverse of `reasonText`, for the content of a field that offers reasons.
 * @param {string} shown
 */
export function storedReason(shown) {
  const code = CODES.find((known) => reasons[known]() === shown);
  return code ? STORED[code] : shown;
}

/** @param {string} shown */
export const wasteReason = (shown) => WASTE + storedReason(shown);

/** @param {string} shown It may be empty. */
export const supplierReturnReason = (shown) => (shown ? SUPPLIER_RETURN + storedReason(shown) : STORED.SUPPLIER_RETURN);
