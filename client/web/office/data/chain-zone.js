// @ts-check
// The chain's time zone. Each screen reads it anew, so that no tab sends dates in a zone that has been replaced.

import { isKnownZone, setPageZone } from "../../shared/time-zone.js";
import { request } from "./client.js";

/** @type {string | null} */
let zone = null;

/** Null until an administrator has set it. */
export const chainZone = () => zone;

/** @param {string | null} name */
function adopt(name) {
  zone = name;
  setPageZone(name && isKnownZone(name) ? name : "UTC");
}

adopt(null);

export const loadChainZone = async () => adopt((await request("/time-zone")).timeZone);
