// @ts-check
// The references that our own programs write. Plans recognise their stocktakes by them, so they are stored in English.

import { text } from "./messages/messages-view.js";

/** @param {string | null | undefined} reference A stocktake's. */
export const referenceText = (reference) => reference?.replace(/^Planned counts(?= \d)/, text.plannedCounts());
