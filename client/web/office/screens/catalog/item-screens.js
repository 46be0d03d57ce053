// @ts-check
// The catalog, and one item in every store.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { around, number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { filterBy } from "../../app/router.js";
import { amount, attributesOf, loadItems, nameOf, rememberItems } from "../../data/catalog.js";
import { at, find } from "../../data/client.js";
import { costText, exactCostOf } from "../../data/costs.js";
import { arrayOf, listOf } from "../../data/sources.js";
import { fewStores, storeName } from "../../data/stores.js";
import { may, seesCosts, viewer } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as homeText } from "../../messages/messages-office-home.js";
import { text as lists } from "../../messages/messages-office-lists.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text as common } from "../../messages/messages-office.js";
import { categoryFilter, checkbox, choice, storeFilter, textFilter } from "../../parts/fields.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, card, facts, filterBar, page, tabs } from "../../parts/layout.js";
import { balanceUrl, itemLink, link, marked, storeCell } from "../../parts/links.js";
import { stopBadge } from "../../parts/marks.js";
import { itemColumns, quantityColumn } from "../../parts/table.js";
import { costColumns } from "../../parts/total-columns.js";
import { expiringLots, itemLots, recallBanner, recallList } from "../lots/lot-lists.js";
import { recallAction } from "../lots/lot-screen.js";
import { costHistoryCard } from "./cost-history.js";
import { costLabel } from "./detail-fields.js";
import { openAddToStore, openEditItem, openNewItem } from "./item-forms.js";
import { launchAction, launchCard } from "./launch.js";
import { lowStockList } from "./low-stock-list.js";
import { openMerge } from "./merge-form.js";
import { removeItemAction } from "./removal-forms.js";
import { ordersLink, stopBanner, stopSaleAction } from "./stop-sale.js";
import { balanceColumns } from "./store-screens.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */
/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */

/** @param {CatalogItem} entry */
const badgesOf = ({ tracked, components, mergedInto, uncataloged }) => [
  Boolean(uncataloged) && badge(lists.uncataloged(), "warn"),
  tracked === false && badge(text.untracked()),
  components.length > 0 && badge(text.kit()),
  Boolean(mergedInto) && badge(text.merged()),
];

/** @returns {import("../../parts/table.js").Column<CatalogItem>[]} */
const detailColumns = () => [
  { title: common.category(), value: ({ category }) => category },
  { title: common.supplier(), value: ({ supplier }) => supplier },
  { title: text.attributes(), value: (entry) => attributesOf(entry).join("; "), isHidden: true },
  ...(seesCosts() ? costColumns(text.cost(), (/** @type {CatalogItem} */ entry) => exactCostOf(entry), common.currency()) : []),
  { title: common.saleStopped(), value: ({ stopSale }) => stopSale?.reason, isHidden: true },
];

/**
 * The download has no stock, because an upload would take that for one store's count.
 * @type {(source: import("../../data/sources.js").Source<CatalogItem> | CatalogItem[], showsStock?: boolean) =>
 *   import("../../lists/list-card.js").List<CatalogItem>}
 */
export const catalogList = (source, showsStock = false) => ({
  name: "items",
  title: common.items(),
  source,
  empty: text.noItems(),
  items: (entry) => (rememberItems([entry]), []),
  columns: [
    ...itemColumns((/** @type {CatalogItem} */ { itemId }) => itemId),
    showsStock && quantityColumn(common.onHand(), (/** @type {CatalogItem} */ { onHand }) => onHand),
    { title: text.barcodes(), value: ({ codes }) => codes.map(({ code }) => code).join(" ") },
    ...detailColumns(),
    { title: common.notes(), show: (entry) => [entry.unit ? badge(entry.unit.name) : null, ...badgesOf(entry)] },
  ],
});

/** @param {URLSearchParams} query */
async function detailFilters(query) {
  const stopped = checkbox("stopped", query.has("stopped"));
  stopped.addEventListener("change", () => filterBy({ stopped: stopped.checked ? "true" : "" }));
  return [
    await categoryFilter(query),
    textFilter("supplier", common.supplier(), query),
    textFilter("attribute", text.attribute(), query, { placeholder: text.attributeExample() }),
    choice(stopped, text.onlyStopped()),
  ];
}

/** @type {import("../../app/router.js").Screen} */
export async function itemsScreen({ query }) {
  const view = ["low", "expiring", "recalls"].find((known) => known === query.get("view"));
  const views = tabs([
    ["/items", text.catalog(), !view],
    ["/items?view=low", homeText.lowOrSoldOut(), view === "low"],
    ["/items?view=expiring", lots.expiring(), view === "expiring"],
    ["/items?view=recalls", lots.recalledLots(), view === "recalls"],
  ]);
  if (view === "expiring") return page(common.items(), {}, views, ...(await expiringLots(query)));
  if (view === "recalls") return page(common.items(), {}, views, await recallList());
  if (view === "low")
    return page(
      common.items(),
      { actions: [actionLink("/plan", homeText.planRestock())] },
      views,
      await lowStockList(query.get("store") ?? ""),
    );
  const [, name, value] = /^([^=]+?)\s*=\s*(.*)$/.exec(query.get("attribute") ?? "") ?? [];
  const source = listOf("/catalog", "items", {
    category: query.get("category"),
    supplier: query.get("supplier"),
    attribute: name && `${name}=${value}`,
    stopped: query.has("stopped"),
    uncataloged: true,
    withOnHand: true,
  });
  const list = await listCard({ ...catalogList(source, true), title: text.catalog(), filters: await detailFilters(query) });
  const actions = [may.editCatalog() && dialogAction("add-item", common.addItem(), openNewItem, "primary")];
  return page(common.items(), { actions }, views, query.has("attribute") && !name && banner("warn", text.badAttributeFilter()), list);
}

/**
 * A viewer with a store scope may read an item's rows only one by one.
 * @type {(item: string) => import("../../data/sources.js").Source<Row>}
 */
export function rowsOf(item) {
  if (viewer.stores === null) return listOf(at`/items/${item}`, "rows");
  const stores = arrayOf(viewer.stores);
  return async (cursor, limit) => {
    const { records, next } = await stores(cursor, Math.min(limit, 100));
    const rows = await Promise.all(records.map((store) => find(at`/inventory/${store}/items/${item}`)));
    return { records: rows.filter((row) => row?.itemId === item), next };
  };
}

/** @type {import("../../app/router.js").Screen} */
export async function itemScreen({ ids: [itemId], query }) {
  /** @type {[CatalogItem | null, Awaited<ReturnType<import("../../data/sources.js").Source<Row>>>]} */
  const [found, first] = await Promise.all([find(at`/catalog/${itemId}`), rowsOf(itemId)(undefined, viewer.stores?.length ?? 1)]);
  if (!found && first.records.length === 0 && first.next === null) throw new RequestError(404);
  const entry = found ?? { itemId, name: null, codes: [], components: [], version: 0 };
  rememberItems([entry]);
  await loadItems([entry.mergedInto, ...entry.components.map((part) => part.itemId)]);

  const [target, isKit] = [entry.mergedInto, entry.components.length > 0];
  const isStocked = !target && !isKit && entry.tracked !== false;
  const actions = [
    isStocked && may.stock() && dialogAction("add-to-store", text.addToStore(), () => openAddToStore(entry)),
    isStocked && may.floor() && actionLink(url("/transfers/new", { item: itemId }), common.newTransfer()),
    may.editCatalog() &&
      !isKit &&
      (!target || first.records.length > 0) &&
      dialogAction("merge", target ? text.finishMerge() : text.merge(), () => openMerge(entry)),
    launchAction(entry),
    isStocked && recallAction(itemId),
    stopSaleAction(entry),
    removeItemAction(entry),
    may.editCatalog() && !target && dialogAction("edit", text.edit(), () => openEditItem(entry), "primary"),
  ];
  const code = (/** @type {CatalogItem["codes"][number]} */ { code: digits, qty }) =>
    h("div", {}, userText(digits), qty > 1 && h("small", {}, ` ${text.codeOf({ amount: amount(qty, itemId) })}`));
  const details = facts([
    [common.itemId(), userText(itemId)],
    [text.barcodes(), entry.codes.length > 0 ? entry.codes.map(code) : text.none()],
    [common.unit(), entry.unit?.name ?? text.pieces()],
    [common.category(), entry.category && link(url("/items", { category: entry.category }), entry.category)],
    [common.supplier(), entry.supplier && link(url("/items", { supplier: entry.supplier }), entry.supplier)],
    [costLabel(entry.unit), costText(exactCostOf(entry))],
    [lots.minShelfLife(), entry.minShelfLifeDays ? number(entry.minShelfLifeDays) : null],
    [
      text.attributes(),
      entry.attributes &&
        attributesOf(entry).map((attribute) => h("div", {}, link(url("/items", { attribute }), attribute.replace("=", ": ")))),
    ],
    [
      text.components(),
      isKit &&
        entry.components.map((part) =>
          h(
            "div",
            {},
            `${amount(part.qty, part.itemId)} × `,
            marked(link(at`/items/${part.itemId}`, nameOf(part.itemId)), stopBadge(part.itemId)),
          ),
        ),
    ],
  ]);
  const store = query.get("store") ?? "";
  const lotCard = isStocked && first.records.length > 0 && itemLots(itemId, store);
  const filter = isStocked && (store !== "" || !(await fewStores())) && filterBar(await storeFilter(store));
  const stores =
    (isStocked || first.records.length > 0) &&
    (await listCard({
      name: "item-stores",
      title: text.inStores(),
      source: store ? [await find(at`/inventory/${store}/items/${itemId}`)].filter(Boolean) : rowsOf(itemId),
      empty: store ? text.notInStore({ store: storeName(store) }) : text.inNoStore(),
      columns: [
        { title: common.store(), value: ({ storeId }) => storeId, show: ({ storeId }) => storeCell(storeId, balanceUrl(storeId, itemId)) },
        ...itemColumns((/** @type {Row} */ row) => row.itemId).filter((column) => column.isHidden),
        ...balanceColumns(),
      ],
    }));
  const alias = target
    ? banner(
        "warn",
        around((item) => text.mergedInto({ item }), itemLink(target)),
      )
    : null;
  return page(
    nameOf(itemId),
    { back: ["/items", common.items()], badges: [stopBadge(itemId), ...badgesOf(entry)], actions },
    alias,
    await stopBanner(itemId),
    recallBanner(itemId),
    await launchCard(entry),
    card(common.details(), details, ordersLink(itemId)),
    filter,
    stores,
    await lotCard,
    await costHistoryCard(entry),
  );
}
