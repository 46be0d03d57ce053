// @ts-check
// The items whose shelf was found empty, and that somebody has yet to look for in the back room. Only this device has the list.

import { nodeTimeMs } from "../data/store-clock.js";
import { changed, copy } from "../data/store-copy.js";

/** @typedef {import("../data/store-copy.js").Gap} Gap */

/** Refilling a shelf leaves no record, so a scan is trusted only for about one round of the store. */
const TRUSTED_MS = 2 * 3600_000;

/** The newest comes first. Notes that an older release stored have no list. */
export const gaps = () => (copy.notes.gaps ?? []).filter(({ itemId }) => copy.rows.has(itemId));

/** @type {(item: string, gap: Gap | null) => void} */
export function setGap(item, gap) {
  copy.notes.gaps = [...(gap ? [gap] : []), ...gaps().filter(({ itemId }) => itemId !== item)];
  changed("notes");
}

/** @param {Gap} gap */
export const addGap = ({ itemId, at, left }) => setGap(itemId, { itemId, at, left });

/** @type {(gap: Gap, left: number) => boolean} */
export const mayBeRefilled = (gap, left) => left !== gap.left || nodeTimeMs() - Date.parse(gap.at) > TRUSTED_MS;
