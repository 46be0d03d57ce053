// @ts-check
// Warns of a document's goods that may be in the stock already: received without its number or on another delivery, counted,
// or added with an adjustment.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { text as unreceived } from "../../../shared/messages/messages-unreceived.js";
import { SEARCHED_MOVEMENTS } from "../../../shared/recent-changes.js";
import { amount, nameOf } from "../../data/catalog.js";
import { at, find } from "../../data/client.js";
import { hasVersion9, sees } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-documents.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { balanceUrl, link } from "../../parts/links.js";
import { duplicatesBanner, readDuplicates } from "./duplicate-warning.js";
import { addedCorrections, isOpen, separateReceipts } from "./transfer-document.js";

/** @typedef {import("../../../shared/api-types.d.ts").Movement} Movement */
/** @typedef {Pick<import("./transfer-document.js").ItemRow, "itemId" | "lines">} Row */

/** It leaves the browser connections for the next screen. */
const CONCURRENT_READS = 4;

/** @type {(store: string, item: string) => Promise<Movement[]>} The latest movements, newest first. */
export const readHistory = async (store, item) =>
  (await find(at`/inventory/${store}/items/${item}/movements`, { limit: SEARCHED_MOVEMENTS }))?.movements ?? [];

/**
 * It takes one request for each item, and ends early if `signal` aborts.
 * @type {(store: string, items: { itemId: string }[], signal?: AbortSignal) => Promise<Movement[][]>}
 */
export async function readHistories(store, items, signal) {
  const histories = [];
  for (let start = 0; sees(store) && start < items.length && !signal?.aborted; start += CONCURRENT_READS)
    histories.push(...(await Promise.all(items.slice(start, start + CONCURRENT_READS).map(({ itemId }) => readHistory(store, itemId)))));
  return histories;
}

/**
 * @type {(store: string, rows: Row[], signal?: AbortSignal) => Promise<{ receipts: Movement[], corrections: Movement[],
 *   duplicates: import("./transfer-document.js").Transfer[] }>}
 */
async function readEarlierBookings(store, rows, signal) {
  const duplicates = await readDuplicates(
    store,
    rows.flatMap(({ lines }) => lines.filter(isOpen)),
  );
  const histories = await readHistories(store, rows, signal);
  const cluster = { now: Date.now(), matchesAnySpelling: hasVersion9() };
  const receipts = histories.flatMap((history, index) => separateReceipts(rows[index], history, cluster));
  const corrections = histories.flatMap((history, index) => addedCorrections(rows[index], history));
  return { receipts, corrections, duplicates };
}

/** @param {Movement[]} movements */
export function movementList(movements) {
  const entries = movements.map(({ storeId, itemId, qty, at: time, reference, staff, actor }) => {
    const details = [amount(qty, itemId), dateTime(time), reference, staff ?? actor].filter(Boolean).join(" · ");
    return h("li", {}, link(balanceUrl(storeId, itemId), nameOf(itemId)), ": ", userText(details));
  });
  return h("ul", {}, entries);
}

/** @param {Movement[]} receipts */
const separateReceiptsBanner = (receipts) =>
  banner("warn", h("p", {}, text.separateReceipts()), movementList(receipts), h("p", {}, text.separateRemedy()));

/** @param {Movement[]} corrections */
const correctionsBanner = (corrections) => banner("warn", h("p", {}, unreceived.raisedMeanwhile()), movementList(corrections));

/** @type {(store: string, rows: Row[], signal?: AbortSignal) => Promise<HTMLElement[]>} */
export async function earlierBookingWarnings(store, rows, signal) {
  const { receipts, corrections, duplicates } = await readEarlierBookings(store, rows, signal);
  return [
    ...(duplicates.length > 0 ? [await duplicatesBanner(duplicates)] : []),
    ...(receipts.length > 0 ? [separateReceiptsBanner(receipts)] : []),
    ...(corrections.length > 0 ? [correctionsBanner(corrections)] : []),
  ];
}

/** @param {string} store `check` throws until the viewer has confirmed each separate receipt of the arriving items. */
export function separateReceiptsField(store) {
  const element = h("div", { class: "o-stack" });
  const confirmation = checkbox("other-goods");
  let shown = new Set();
  /** @param {Row[]} arriving */
  async function check(arriving) {
    const { receipts, duplicates } = await readEarlierBookings(store, arriving);
    const received = duplicates.filter((line) => line.received > 0);
    const found = [...receipts.map(({ seq }) => seq), ...received.map(({ transferId }) => transferId)];
    if (found.every((id) => confirmation.checked && shown.has(id))) return true;
    shown = new Set(found);
    confirmation.checked = false;
    element.replaceChildren(
      ...(received.length > 0 ? [await duplicatesBanner(received)] : []),
      ...(receipts.length > 0 ? [separateReceiptsBanner(receipts)] : []),
      choice(confirmation, text.otherGoods()),
    );
    throw new InputError(text.separateUnconfirmed(), confirmation);
  }
  return { element, check };
}
