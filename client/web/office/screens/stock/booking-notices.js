// @ts-check
// The open notices that doubt one balance, and that its next count closes.

import { h } from "../../../shared/elements.js";
import { find } from "../../data/client.js";
import { text } from "../../messages/messages-office-stock.js";
import { banner } from "../../parts/layout.js";
import { BOOKING_TITLES, causeLabel } from "../../parts/letter-causes.js";
import { letterGroupUrl, link } from "../../parts/links.js";

/** @typedef {import("../../../shared/api-types.d.ts").DeadLetterGroup} Group */

/** @type {(storeId: string, itemId: string) => Promise<Group[]>} */
export async function noticesAwaitingCount(storeId, itemId) {
  /** @type {Group[]} */
  const groups = (await find("/dead-letter-groups", { storeId, itemId, letters: 1 }))?.groups ?? [];
  return groups.filter(({ cause }) => BOOKING_TITLES.has(cause));
}

/** @type {(storeId: string, itemId: string) => Promise<HTMLElement | false>} */
export async function bookingNoticeBanner(storeId, itemId) {
  const groups = await noticesAwaitingCount(storeId, itemId);
  const entries = groups.map((group) => h("li", {}, link(letterGroupUrl(group, storeId), causeLabel(group.cause))));
  return groups.length > 0 && banner("warn", h("p", {}, text.countNeeded()), h("ul", {}, entries));
}
