// @ts-check
// The warnings that goods must not be sold, and that the store takes no orders.

import { h } from "../shared/elements.js";
import { calendarDate, dateTime } from "../shared/locale.js";
import { nameOf } from "./data/store-catalog.js";
import { copy, entryOf } from "./data/store-copy.js";
import { recallOf, statusOf } from "./data/store-dates.js";
import { tradingStateOf } from "./data/store-directory.js";
import { stopOf, stoppedKitsAmong } from "./data/store-stops.js";
import { text as lots } from "./messages/messages-shelf-life.js";
import { text } from "./messages/messages-warnings.js";
import { badge, userText } from "./store-dom.js";

/** @type {(key: string, title: string, ...details: (HTMLElement | false)[]) => HTMLElement} */
const warning = (key, title, ...details) => h("div", { class: "s-stop", role: "alert", "data-key": key }, h("strong", {}, title), details);

/** @type {(item: string, stop: import("./data/store-stops.js").Stop) => string} */
function headline(item, { itemId }) {
  const isPart = itemId !== item && itemId !== entryOf(item)?.mergedInto;
  return isPart ? text.partStopped({ name: nameOf(item), part: nameOf(itemId) }) : text.stopped({ name: nameOf(itemId) });
}

/** @type {(item: string) => string | null} For a message after a scan. */
export function stopText(item) {
  const stop = stopOf(item);
  return stop && `${headline(item, stop)} ${text.reason({ reason: stop.reason })}`;
}

/** @type {(item: string, message: string) => string} A task's message about a scan, and the warning if the item is stopped. */
export const withStop = (item, message) => [message, stopText(item)].filter(Boolean).join(" ");

/** @type {(item: string, advice?: string) => HTMLElement | null} */
export function stopWarning(item, advice = text.keepOffShelf()) {
  const stop = stopOf(item);
  if (!stop) return null;
  const since = h("small", {}, text.since({ time: dateTime(stop.since) }), " ", advice);
  return warning(`stop-${item}`, headline(item, stop), h("p", {}, userText(stop.reason)), since);
}

/** @type {(item: string) => HTMLElement | null} */
export const stopBadge = (item) => stopOf(item) && badge(text.badge(), "bad");

/** @typedef {import("./data/store-lots.js").Lot} Lot */

/** @param {Lot} lot */
export const lotName = ({ lot, expiresOn }) => [expiresOn && calendarDate(expiresOn), lot && lots.lot({ lot })].filter(Boolean).join(" · ");

/** @type {(item: string, lot: Lot) => HTMLElement | null} */
export function lotBadge(item, lot) {
  const status = statusOf(item, lot);
  return status && badge(lots[status](), "bad");
}

/** @type {(item: string, lot?: Lot) => string | null} For a message after the scan of a label. */
export function lotText(item, lot = {}) {
  const [status, reason] = [statusOf(item, lot), recallOf(item, lot)?.reason];
  const details = [`${nameOf(item)}, ${lotName(lot)}.`, reason && text.reason({ reason })];
  return status && [lots.doNotSell({ status: lots[status]() }), ...details].filter(Boolean).join(" ");
}

/** @type {(status: import("./data/store-lots.js").LotStatus, lot: Lot, reason?: string) => HTMLElement} */
const offSaleLot = (status, lot, reason) =>
  warning(
    "lot",
    lots.doNotSell({ status: lots[status]() }),
    h("p", {}, userText(lotName(lot))),
    reason ? h("small", {}, userText(reason)) : false,
  );

/** @type {(item: string, lot: Lot) => HTMLElement | null} */
export function lotWarning(item, lot) {
  const status = statusOf(item, lot);
  return status && offSaleLot(status, lot, recallOf(item, lot)?.reason);
}

/** @param {import("./data/store-dates.js").LotTask} task The date list calls a lot within its item's minimum shelf life expired too. */
export const taskStatus = (task) =>
  task.isRecall ? "RECALLED" : statusOf(task.itemId, task) === "SHORT_DATED" ? "SHORT_DATED" : "EXPIRED";

/** @param {import("./data/store-dates.js").LotTask} task */
export const taskWarning = (task) => offSaleLot(taskStatus(task), task, task.reason);

/** @type {(items: string[]) => (HTMLElement | null)[]} The warnings for an order with these items. */
export const orderWarnings = (items) => [
  ...items.map((item) => stopWarning(item, text.notForOrder())),
  ...stoppedKitsAmong(items).map((kit) => stopWarning(kit, text.mayBeKit())),
];

export function tradingBanner() {
  const { record = {} } = copy.status;
  const state = tradingStateOf(record);
  const paused = record.pausedUntil ? text.pausedUntil({ time: dateTime(record.pausedUntil) }) : text.paused();
  const message = state === "CLOSED" ? text.closed() : paused;
  return state !== "OPEN" && h("div", { class: "s-banner", "data-key": "trading" }, h("p", {}, message));
}
