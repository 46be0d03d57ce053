// @ts-check
// Times in the operator's panels, in the browser's time zone.

import { h, span } from "../dom.js";

const TIME = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

/** @param {string} at In RFC 3339. */
export const time = (at) => h("time", { datetime: at, title: at }, TIME.format(new Date(at)));

/**
 * How long ago something happened, above its time.
 * @param {string} at In RFC 3339.
 */
export const age = (at) => [span(Date.now() - Date.parse(at)), h("small", {}, time(at))];
