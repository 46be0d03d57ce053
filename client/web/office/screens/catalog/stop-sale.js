// @ts-check
// Stops and resumes the sale of an item, and lists the orders whose buyers a recall has to reach.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { instantOf } from "../../../shared/time-zone.js";
import { entryOf, loadItems, nameOf } from "../../data/catalog.js";
import { at, writeOver } from "../../data/client.js";
import { isStopped } from "../../data/off-sale.js";
import { inKits } from "../../data/kit-orders.js";
import { listOf } from "../../data/sources.js";
import { may, seesChain } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text as orders } from "../../messages/messages-office-orders.js";
import { text } from "../../messages/messages-office-trading.js";
import { text as common } from "../../messages/messages-office.js";
import { actorName, loadAuthors } from "../../parts/authors.js";
import { InputError, field, input, optional, textFilter } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { actionLink, banner, filterBar, page } from "../../parts/layout.js";
import { itemUrl, link, orderName } from "../../parts/links.js";
import { itemColumns, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */
/** @typedef {import("../../../shared/api-types.d.ts").ItemOrder} ItemOrder */

/** @param {string} item */
const ordersUrl = (item) => at`/items/${item}/orders`;

/** @param {string} item The list covers every store. */
export const ordersLink = (item) => seesChain() && actionLink(ordersUrl(item), text.itsOrders());

/** @param {string} item */
function openStop(item) {
  const reason = input("reason", { required: true, maxlength: 120, spellcheck: "true" });
  openDialog(text.stopSaleOf({ item: nameOf(item) }), {
    content: [h("p", {}, text.stopExplained()), field(common.reason(), reason, text.reasonHint())],
    submit: text.stopSale(),
    isDangerous: true,
    async act(attempt) {
      if (!optional(reason)) throw new InputError(text.reasonNeeded(), reason);
      await writeOver(attempt, at`/catalog/${item}/stop-sale`, null, { reason: optional(reason) });
      return { message: text.stopped(), url: ordersUrl(item) };
    },
  });
}

/** @type {(item: string, stopSale: CatalogItem["stopSale"]) => void} */
const openResume = (item, stopSale) =>
  openDialog(text.resumeSale(), {
    content: [h("p", {}, text.resumeExplained({ item: nameOf(item) }))],
    submit: text.resumeSale(),
    async act(attempt) {
      await writeOver(attempt, at`/catalog/${item}/stop-sale`, stopSale);
      return { message: text.resumed() };
    },
  });

/** @param {CatalogItem} entry */
export function stopSaleAction({ itemId, stopSale, mergedInto }) {
  if (!may.editCatalog() || mergedInto) return null;
  return stopSale
    ? dialogAction("resume-sale", text.resumeSale(), () => openResume(itemId, stopSale))
    : dialogAction("stop-sale", text.stopSale(), () => openStop(itemId));
}

/** @param {string} item Its entry must be loaded. */
export async function stopBanner(item) {
  const { stopSale, components = [] } = entryOf(item) ?? {};
  if (!stopSale) return isStopped(item) && components.length > 0 && banner("bad", text.stoppedThroughPart());
  await loadAuthors(seesChain() ? [{ actor: stopSale.by }] : []);
  return banner(
    "bad",
    h(
      "p",
      {},
      h("strong", {}, text.stoppedSince({ time: dateTime(stopSale.since) })),
      stopSale.by && [" · ", userText(actorName(stopSale.by))],
    ),
    h("p", {}, userText(stopSale.reason)),
  );
}

/** @returns {import("../../parts/table.js").Column<ItemOrder>[]} */
const orderColumns = () => [
  {
    title: orders.order(),
    value: ({ reference }) => reference,
    show: ({ orderId, holdId, reference }) =>
      orderId ? link(at`/orders/${orderId}`, orderName({ orderId, reference })) : link(at`/holds/${holdId}`, common.hold()),
  },
  { title: orders.customer(), value: ({ owner }) => owner },
  storeColumn((/** @type {ItemOrder} */ { storeId }) => storeId),
  ...itemColumns((/** @type {ItemOrder} */ { itemId }) => itemId),
  quantityColumn(common.quantity(), (/** @type {ItemOrder} */ { qty }) => qty),
  { title: common.id(), value: ({ orderId, holdId }) => orderId ?? holdId, isHidden: true },
];

/**
 * The item's open and shipped orders, or only those that may have units of `lot`. Its entry must be loaded.
 * @type {(item: string, query: URLSearchParams, lot?: string) => Promise<(HTMLElement | null)[]>}
 */
export async function orderLists(item, query, lot) {
  const path = at`/catalog/${item}/orders`;
  const since = instantOf(`${query.get("since")}T00:00`).toJSON();
  /** @type {string | null | undefined} */
  let archivedUntil;
  const entry = entryOf(item);
  /** @param {import("../../../shared/api-types.d.ts").ItemOrderPage} found */
  function onPage(found) {
    archivedUntil ??= found.ledgerStartsAt;
    for (const order of found.orders) Object.assign(order, inKits(order, entry));
  }
  const items = (/** @type {ItemOrder} */ { itemId }) => [itemId];
  const subject = lot ? () => [item, lot] : undefined;
  const [open, shipped] = await Promise.all([
    listCard({
      name: "open-orders",
      title: (lot ? lots : text).openOrders(),
      empty: lot ? lots.noOrders() : text.noOpenOrders(),
      subject,
      source: listOf(path, "orders", { stage: "OPEN", lot }, "after", onPage),
      items,
      columns: orderColumns(),
    }),
    listCard({
      name: "shipped-orders",
      title: (lot ? lots : text).shippedOrders(),
      about: text.shippedAbout(),
      empty: lot ? lots.noOrders() : text.noShippedOrders(),
      subject,
      source: listOf(path, "orders", { stage: "SHIPPED", since, lot }, "after", onPage),
      items,
      columns: [
        ...orderColumns(),
        quantityColumn(orders.returned(), (/** @type {ItemOrder} */ { returned }) => returned ?? 0),
        timeColumn(text.shippedAt(), (/** @type {ItemOrder} */ { shippedAt }) => shippedAt),
      ],
    }),
  ]);
  return [
    open,
    filterBar(textFilter("since", text.shippedSince(), query, { type: "date" })),
    archivedUntil ? banner("warn", text.earlierArchived({ time: dateTime(archivedUntil) })) : null,
    shipped,
  ];
}

/** @type {import("../../app/router.js").Screen} */
export async function itemOrdersScreen({ ids: [item], query }) {
  await loadItems([item]);
  const entry = entryOf(item);
  const [notice, lists] = await Promise.all([stopBanner(item), orderLists(item, query)]);
  return page(
    text.ordersOf({ item: nameOf(item) }),
    { back: [itemUrl(item), nameOf(item)], actions: [entry && stopSaleAction(entry)] },
    notice,
    ...lists,
  );
}
