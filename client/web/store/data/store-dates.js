// @ts-check
// What the device knows of lots. It reads the date list ahead of its use, so that it is there without a connection, and follows the date
// checks that tick it off.

import { url } from "../../shared/navigation.js";
import { RECALLED, REASONS } from "../../shared/store-reasons.js";
import { localDate } from "../../shared/time-zone.js";
import { nodeTimeMs } from "./store-clock.js";
import { isOnline, request } from "./store-connection.js";
import { changed, copy, entryOf } from "./store-copy.js";
import { dateStatus, hasSameCode, isSameLot, lotOf } from "./store-lots.js";
import { blocks } from "./store-records.js";
import { reread } from "./store-rereads.js";
import { syncState } from "./store-status.js";
import { isLeader } from "./store-tabs.js";

/**
 * @typedef {import("./store-lots.js").Lot} Lot
 * @typedef {import("./store-api.js").Block} Block
 * @typedef {Lot & { qty: number, maxQty?: number }} RowLot `qty` is the likely number of units.
 * @typedef {Lot & { holdId: string, itemId: string, isRecall: boolean, reason?: string }} LotTask
 * @typedef {{ lot: string | null, expiresOn: string | null }} ListedLot
 * @typedef {ListedLot & { likelyQty: number, maxQty: number }} StoreLot
 * @typedef {object} Dates
 * @property {number} readAt 0 until a list has been read.
 * @property {string} today
 * @property {string[]} listed The items whose dates are to be checked.
 * @property {string[]} checked The items whose dates were checked today.
 * @property {Map<string, RowLot[]>} lots Of the listed items, and of those that were opened today.
 * @property {Set<string>} dated The items that have had a date in any store.
 * @property {LotTask[]} tasks
 * @property {Set<string>} knownBlocks Of the blocks with a reason that the leader gives, those that the list must have seen.
 */

/** A list that nobody has begun is replaced after this time, so that it includes the morning's deliveries. */
const LIST_AGE_MS = 4 * 3600_000;
/** The pause after a read that failed. */
const RETRY_MS = 5 * 60_000;
/** The same, while a block may be a recall that staff cannot work on yet. */
const TASK_RETRY_MS = 20_000;

let failedAt = -Infinity;
/** @type {Promise<void> | null} */
let reading = null;

/** A lot's last day ends in the chain's time zone, wherever the device is. */
export const chainToday = () => localDate(nodeTimeMs(), copy.recalls.timeZone ?? "UTC");

/** @param {string} item */
const finalId = (item) => entryOf(item)?.mergedInto ?? item;

/** @param {string} item */
export const hasDates = (item) => copy.dates.dated.has(finalId(item));

/** @type {(item: string, lot: Lot) => (typeof copy.recalls.lots)[number] | undefined} */
export const recallOf = (item, lot) => copy.recalls.lots.find((stop) => stop.itemId === finalId(item) && hasSameCode(stop, lot));

/** @type {(item: string, lot: Lot) => import("./store-lots.js").LotStatus | null} Why a lot must not be sold. */
export const statusOf = (item, lot) =>
  recallOf(item, lot) ? "RECALLED" : dateStatus(lot, chainToday(), entryOf(finalId(item))?.minShelfLifeDays);

/** @param {Block} block */
export const taskOf = ({ holdId }) => copy.dates.tasks.find((task) => task.holdId === holdId);

/** The open blocks of lots, recalls first. The stream says how many units each still has. */
export const lotBlocks = () => {
  const open = new Map(copy.dates.tasks.length > 0 ? blocks().map((block) => [block.holdId, block]) : []);
  return copy.dates.tasks.flatMap(({ holdId }) => open.get(holdId) ?? []);
};

/** Staff may give a block the same reasons as the leader, and only the date list tells the two apart. */
const possibleTasks = () =>
  (copy.lists.blocks ?? []).filter(({ reason }) => reason === RECALLED || reason === REASONS.OUT_OF_DATE).map(({ holdId }) => holdId);

/** @param {string} holdId */
const isUnknown = (holdId) => !copy.dates.knownBlocks.has(holdId);

/** @param {Block} block Tells whether it may be a lot's block that the date list has yet to describe. */
export const awaitsTask = ({ holdId }) => isUnknown(holdId) && possibleTasks().includes(holdId);

/** The items to check, and then those that are done. */
export function todaysDates() {
  const { listed, checked } = copy.dates;
  const rows = listed.filter((item) => copy.rows.has(item)).map((itemId) => ({ itemId, isDone: checked.includes(itemId) }));
  return rows.sort((a, b) => Number(a.isDone) - Number(b.isDone));
}

/** @type {(lot: StoreLot) => RowLot} */
const rowLot = (lot) => ({ ...lotOf(lot), qty: lot.likelyQty, maxQty: lot.maxQty });

async function replaceList() {
  const [readAt, knownBlocks] = [nodeTimeMs(), new Set(possibleTasks())];
  /**
   * @type {{ today: string, rows: { itemId: string, lots: StoreLot[] }[], datedItemIds: string[],
   *   tasks: (ListedLot & { holdId: string, itemId: string, cause: string, reason?: string })[] } | null}
   */
  const list = await request(`/stores/${encodeURIComponent(copy.store)}/date-list`).catch(() => null);
  if (!list) return void (failedAt = readAt);
  const { today, rows } = list;
  const { checked, lots } = today === copy.dates.today ? copy.dates : { checked: /** @type {string[]} */ ([]), lots: new Map() };
  // The cluster's list refills as rows are checked, so one that has been begun stays for the day.
  const isBegun = copy.dates.listed.some((item) => checked.includes(item));
  // A check of this device may still be waiting in the outbox.
  for (const row of rows) if (!checked.includes(row.itemId)) lots.set(row.itemId, row.lots.map(rowLot));
  const listed = isBegun ? copy.dates.listed : rows.map(({ itemId }) => itemId);
  const tasks = list.tasks.map(({ holdId, itemId, cause, reason, ...lot }) => ({
    ...lotOf(lot),
    holdId,
    itemId,
    isRecall: cause === "RECALLED",
    reason,
  }));
  if (tasks.some((task) => task.isRecall && !recallOf(task.itemId, task))) reread("stops");
  copy.dates = { readAt, today, listed, checked, lots, dated: new Set(list.datedItemIds), tasks, knownBlocks };
  changed("dates");
}

/** If the read fails, the old list stays. */
export const readDateList = () => (reading ??= replaceList().finally(() => (reading = null)));

/** @param {string} itemId */
export async function readLots(itemId) {
  /** @type {{ lots: StoreLot[] }} */
  const { lots } = await request(url(`/stores/${encodeURIComponent(copy.store)}/lots`, { itemId }));
  copy.dates.lots.set(itemId, lots.map(rowLot));
  changed("dates");
}

/** @type {(item: string, lots: RowLot[], isChecked?: boolean) => void} Ticks an item off, or takes that back. */
export function recordCheck(item, lots, isChecked = true) {
  copy.dates.lots.set(item, lots);
  copy.dates.checked = [...copy.dates.checked.filter((other) => other !== item), ...(isChecked ? [item] : [])];
  changed("dates");
}

/** @param {LotTask} task Its lot must not be offered in a date check that follows without a connection. */
export function forgetLot(task) {
  const others = copy.dates.lots.get(task.itemId)?.filter((lot) => !isSameLot(lot, task));
  if (others) copy.dates.lots.set(task.itemId, others);
  changed("dates");
}

/** @param {import("./store-api.js").Movement} movement */
function followMovement({ itemId, kind, lots }) {
  const { listed, checked } = copy.dates;
  const found = lots?.filter(({ qty }) => qty > 0).map((lot) => ({ ...lotOf(lot), qty: lot.qty }));
  if (found && kind === "COUNTED" && listed.includes(itemId) && !checked.includes(itemId)) recordCheck(itemId, found);
  if (hasDates(itemId) || !lots?.some(({ expiresOn }) => expiresOn)) return;
  copy.dates.dated.add(itemId);
  changed("dates");
}

function readIfDue() {
  if (!syncState.isLive || !isOnline() || reading) return;
  const [now, { readAt }] = [nodeTimeMs(), copy.dates];
  const isOld = now - readAt > LIST_AGE_MS || localDate(readAt, copy.recalls.timeZone ?? "UTC") !== chainToday();
  const pauseMs = possibleTasks().some(isUnknown) ? TASK_RETRY_MS : isOld && isLeader() ? RETRY_MS : null;
  // Blocks that arrive during the read need another.
  if (pauseMs !== null && Math.abs(now - failedAt) > pauseMs) readDateList().then(readIfDue);
}

/** An idle stream still sends a line every few seconds, so this needs no timer. */
export function followDates() {
  document.addEventListener("store-changed", readIfDue);
  document.addEventListener("store-reported", (event) => /** @type {CustomEvent} */ (event).detail.movements.forEach(followMovement));
}
