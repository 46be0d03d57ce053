// @ts-check
// Lots and their dates as text, as links and as the columns of a list.

import { badge, userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { canBeId } from "../../shared/ids.js";
import { calendarDate } from "../../shared/locale.js";
import { at } from "../data/client.js";
import { seesChain, seesCosts } from "../data/viewer.js";
import { text as catalog } from "../messages/messages-office-catalog.js";
import { lotStatuses, text } from "../messages/messages-office-lots.js";
import { text as common } from "../messages/messages-office.js";
import { balanceUrl, link, storeCell } from "./links.js";
import { itemColumns, quantityColumn, storeColumn } from "./table.js";
import { valueColumns } from "./total-columns.js";

/** @typedef {import("../../shared/api-types.d.ts").StoreLot} StoreLot */
/** @typedef {{ lot?: string | null, expiresOn?: string | null }} Lot */
/** @template T @typedef {import("./table.js").Column<T>} Column */

/** @param {Lot} lot Such as "Lot L7, expiry 31 Jan 2027". */
export function lotText({ lot, expiresOn }) {
  if (!expiresOn) return text.lotNamed({ lot: lot ?? "" });
  return lot ? text.lotAndDate({ lot, date: calendarDate(expiresOn) }) : text.dated({ date: calendarDate(expiresOn) });
}

/** @type {(item: string, lot: string) => string} */
export const lotUrl = (item, lot) => at`/items/${item}/lots/${lot}`;

/** @type {(item: string, lot: string, label?: string) => HTMLElement} A lot's page covers every store. */
export const lotLink = (item, lot, label = lot) => (seesChain() && canBeId(lot) ? link(lotUrl(item, lot), label) : userText(label));

/** @type {() => Column<Lot & { itemId: string }>} */
export const lotColumn = () => ({
  title: text.lot(),
  value: ({ lot }) => lot,
  show: ({ itemId, lot }) => (lot ? lotLink(itemId, lot) : "–"),
});

/** @type {() => Column<Lot>} */
export const expiryColumn = () => ({
  title: text.expiry(),
  value: ({ expiresOn }) => expiresOn,
  show: ({ expiresOn }) => (expiresOn ? h("time", { datetime: expiresOn }, calendarDate(expiresOn)) : "–"),
});

/** @type {(item: string) => Column<{ storeId: string }>} It leads to the item's balance, where its blocks are. */
export const balanceColumn = (item) => ({
  ...storeColumn(({ storeId }) => storeId),
  show: ({ storeId }) => storeCell(storeId, balanceUrl(storeId, item)),
});

/** @type {() => Column<{ itemId: string, likelyQty: number, maxQty: number, blockedQty?: number }>[]} */
export const leftColumns = () => [
  quantityColumn(text.likely(), ({ likelyQty }) => likelyQty),
  quantityColumn(text.atMost(), ({ maxQty }) => maxQty),
  quantityColumn(catalog.blocked(), ({ blockedQty }) => blockedQty ?? 0),
];

/** @param {StoreLot} lot */
const statusText = ({ status }) => status && (lotStatuses[/** @type {keyof typeof lotStatuses} */ (status)]?.() ?? status);

/**
 * The parts that all lists of stores' lots share. With `item`, they are all of that item.
 * @type {(item?: string) => Pick<import("../lists/list-card.js").List<StoreLot>, "columns" | "items">}
 */
export const lotList = (item) => ({
  items: ({ itemId }) => [itemId],
  columns: [
    ...itemColumns(
      (/** @type {StoreLot} */ { itemId }) => itemId,
      ({ storeId }) => storeId,
    ).filter(({ isHidden }) => isHidden || !item),
    item ? balanceColumn(item) : storeColumn(({ storeId }) => storeId),
    lotColumn(),
    expiryColumn(),
    {
      title: common.status(),
      value: statusText,
      show: (lot) => (lot.status ? badge(statusText(lot) ?? "", lot.status === "SHORT_DATED" ? "warn" : "bad") : null),
    },
    ...leftColumns(),
    ...(seesCosts() ? valueColumns(text.likelyAtCost(), (/** @type {StoreLot} */ { likelyValue }) => likelyValue) : []),
    ...(seesCosts() ? valueColumns(text.atMostAtCost(), (/** @type {StoreLot} */ { maxValue }) => maxValue) : []),
  ],
});
