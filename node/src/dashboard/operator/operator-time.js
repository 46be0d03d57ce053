// @ts-check
// Times in the operator's panels, in the browser's time zone.

import { h } from "../dom.js";

const TIME = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

/** @param {string} at In RFC 3339. */
export const time = (at) => h("time", { datetime: at, title: at }, TIME.format(new Date(at)));
