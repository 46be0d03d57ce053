// @ts-check
// The results of the search box. A barcode, an id or a reference that names one record opens it.

import { emptyState } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { canBeId } from "../../shared/ids.js";
import { url } from "../../shared/navigation.js";
import { go } from "../app/router.js";
import { identify, searchItems } from "../data/catalog.js";
import { at, find } from "../data/client.js";
import { allStores, folded, storeName } from "../data/stores.js";
import { hasVersion9 } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { hint, page } from "../parts/layout.js";
import { itemUrl, link } from "../parts/links.js";
import { listCard, storeColumn } from "../parts/table.js";
import { catalogList } from "./catalog/item-screens.js";
import { transferList } from "./goods/transfer-screens.js";
import { orderList } from "./orders/order-screens.js";

/** @type {Record<string, string>} The screen of each kind of generated id. */
const SCREENS = { O: "orders", H: "holds", T: "transfers", ST: "stocktakes", RUN: "runs" };

/** @type {import("../app/router.js").Screen} */
export async function searchScreen({ query, signal }) {
  const typed = (query.get("q") ?? "").trim();
  const title = text.resultsFor({ text: typed });
  /** @param {string} target */
  function open(target) {
    if (!signal.aborted) go(target, { replace: true });
    return page(title, {});
  }
  const [, kind = "", uuid] = /^([a-z]+)-([\da-f-]{36})$/i.exec(typed) ?? [];
  if (Object.hasOwn(SCREENS, kind.toUpperCase()))
    return open(`/${SCREENS[kind.toUpperCase()]}/${kind.toUpperCase()}-${uuid.toLowerCase()}`);
  if (!typed) return open("/items");

  /** @type {(path: string, member: string, filter: string, more?: object) => Promise<any[]>} People rarely type a reference's capitals. */
  const exactly = async (path, member, filter, more) =>
    (await Promise.all([...new Set([typed, typed.toUpperCase()])].map((value) => find(path, { ...more, [filter]: value })))).flatMap(
      (found) => found?.[member] ?? [],
    );
  const [exact, items, byReference, byOwner, transfers, stores] = await Promise.all([
    identify(typed),
    searchItems(typed),
    exactly("/orders", "orders", "reference"),
    exactly("/orders", "orders", "owner"),
    Promise.all([
      hasVersion9() ? exactly("/transfers", "transfers", "reference", { status: "REQUESTED" }) : [],
      exactly("/transfers", "transfers", "reference"),
    ]).then((lists) => lists.flat()),
    // A barcode names no store, and the list of stores grows with the chain.
    /^\d{8,}$/.test(typed)
      ? []
      : allStores().then((ids) => ids.filter((id) => [id, storeName(id)].some((name) => folded(name).includes(folded(typed))))),
  ]);
  const orders = [...new Map([...byReference, ...byOwner].map((order) => [order.orderId, order])).values()];
  const total = items.length + orders.length + transfers.length + stores.length;
  if (total === 1 && items.length === 1) return open(itemUrl((exact?.entry ?? items[0]).itemId));
  if (total === 1)
    return open(
      orders[0] ? at`/orders/${orders[0].orderId}` : stores[0] ? at`/stores/${stores[0]}` : at`/transfers/${transfers[0].transferId}`,
    );

  const lists = await Promise.all([
    items.length > 0 && listCard({ ...catalogList(items), isDownloadable: false }),
    orders.length > 0 && listCard({ ...orderList(), title: text.orders(), source: orders, isDownloadable: false }),
    transfers.length > 0 && listCard({ ...transferList(), title: text.transfers(), source: transfers, isDownloadable: false }),
    stores.length > 0 &&
      listCard({
        name: "stores",
        title: text.stores(),
        source: stores,
        columns: [storeColumn((/** @type {string} */ id) => id)],
        isDownloadable: false,
      }),
  ]);
  const further = [
    items.length > 1 && link(url("/items", { q: typed }), text.allItemsNamed({ text: typed })),
    link(url("/movements", { reference: typed }), text.movementsWithReference({ text: typed })),
    canBeId(typed) && link(url("/activity", { who: typed }), text.whatTheyDid({ name: typed })),
  ];
  return page(
    title,
    {},
    total === 0 && h("div", { class: "o-card" }, emptyState(text.noResults(), text.noResultsHint())),
    ...lists,
    hint(further.flatMap((one) => (one ? [one, " · "] : [])).slice(0, -1)),
  );
}
