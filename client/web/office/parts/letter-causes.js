// @ts-check
// Words a dead letter or a notice by its `cause`. Its English `reason` is only displayed.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { text } from "../messages/messages-office-attention.js";
import { causes, remedies } from "../messages/messages-office-causes.js";

/** The notices about goods that may be booked twice, with the title of their first booking. A count of the item closes them. */
export const FIRST_BOOKINGS = new Map([
  ["possible_double_receipt", text.firstReceipt],
  ["counted_before_receipt", text.countedSurplus],
  ["adjusted_before_receipt", text.adjustedIn],
]);

/** @type {(cause: string) => cause is keyof typeof causes} Any sender can store a letter with a cause of its own. */
const isKnown = (cause) => Object.hasOwn(causes, cause);

/** @type {(cause: string) => string} */
export const causeLabel = (cause) => (isKnown(cause) ? causes[cause]() : cause);

/** @type {(cause: string) => string} */
export const remedyOf = (cause) => remedies[isKnown(cause) ? cause : "other"]();

/** @type {(reason: string, cause?: string | null) => HTMLElement} */
export const detailsOf = (reason, cause) => h("span", { lang: "en" }, userText(reason.replace(`${cause}: `, "")));
