// @ts-check
// Words a dead letter or a notice by its `cause`. Its English `reason` is only displayed.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { text } from "../messages/messages-office-attention.js";
import { causes, remedies } from "../messages/messages-office-causes.js";

/** The notices about two bookings that may be of the same goods, with the title of each. A count of the item closes them. */
export const BOOKING_TITLES = new Map([
  ["possible_double_receipt", { first: text.firstReceipt, second: text.receivedLater }],
  ["counted_before_receipt", { first: text.countedSurplus, second: text.receivedLater }],
  ["adjusted_before_receipt", { first: text.adjustedIn, second: text.receivedLater }],
  ["adjusted_after_receipt", { first: text.receivedFirst, second: text.adjustedIn }],
  ["receipt_removed_by_import", { first: text.receivedFirst, second: text.removedByFile }],
]);

/** @type {(cause: string) => cause is keyof typeof causes} Any sender can store a letter with a cause of its own. */
const isKnown = (cause) => Object.hasOwn(causes, cause);

/** @type {(cause: string) => string} */
export const causeLabel = (cause) => (isKnown(cause) ? causes[cause]() : cause);

/** @type {(cause: string) => string} */
export const remedyOf = (cause) => remedies[isKnown(cause) ? cause : "other"]();

/** @type {(reason: string, cause?: string | null) => HTMLElement} */
export const detailsOf = (reason, cause) => h("span", { lang: "en" }, userText(reason.replace(`${cause}: `, "")));
