// @ts-check
// Words a dead letter or a notice by its `cause`. Its English `reason` is only displayed.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { causes, remedies } from "../messages/messages-office-causes.js";

/** @type {(cause: string) => cause is keyof typeof causes} Any sender can store a letter with a cause of its own. */
const isKnown = (cause) => Object.hasOwn(causes, cause);

/** @type {(cause: string) => string} */
export const causeLabel = (cause) => (isKnown(cause) ? causes[cause]() : cause);

/** @type {(cause: string) => string} */
export const remedyOf = (cause) => remedies[isKnown(cause) ? cause : "other"]();

/** @type {(reason: string, cause?: string | null) => HTMLElement} */
export const detailsOf = (reason, cause) => h("span", { lang: "en" }, userText(reason.replace(`${cause}: `, "")));
