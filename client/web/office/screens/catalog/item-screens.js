// @ts-check
// The catalog, and one item in every store.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { around } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { amount, loadItems, nameOf, rememberItems } from "../../data/catalog.js";
import { arrayOf, at, find, listOf } from "../../data/client.js";
import { fewStores } from "../../data/stores.js";
import { hasVersion8, may, viewer } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as common } from "../../messages/messages-office.js";
import { storeFilter, textFilter } from "../../parts/fields.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, card, facts, filterBar, page } from "../../parts/layout.js";
import { balanceUrl, itemLink, link } from "../../parts/links.js";
import { itemColumns, listCard } from "../../parts/table.js";
import { openAddToStore, openEditItem, openNewItem } from "./item-forms.js";
import { openMerge } from "./merge-form.js";
import { balanceColumns } from "./store-screens.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */
/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */

/** @param {CatalogItem} entry */
const badgesOf = ({ tracked, components, mergedInto }) => [
  tracked === false && badge(text.untracked()),
  components.length > 0 && badge(text.kit()),
  Boolean(mergedInto) && badge(text.merged()),
];

/**
 * @type {(source: import("../../data/client.js").Source<CatalogItem> | CatalogItem[]) => import("../../parts/table.js").List<CatalogItem>}
 */
export const catalogList = (source) => ({
  name: "items",
  title: common.items(),
  source,
  empty: text.noItems(),
  items: (entry) => (rememberItems([entry]), []),
  columns: [
    ...itemColumns((/** @type {CatalogItem} */ { itemId }) => itemId),
    { title: text.barcodes(), value: ({ codes }) => codes.map(({ code }) => code).join(" ") },
    { title: common.notes(), show: (entry) => [entry.unit ? badge(entry.unit.name) : null, ...badgesOf(entry)] },
  ],
});

/** @type {import("../../app/router.js").Screen} */
export async function itemsScreen({ query }) {
  const list = await listCard({ ...catalogList(listOf("/catalog", "items", { q: query.get("q") })), title: text.catalog() });
  const actions = [may.editCatalog() && dialogAction("add-item", common.addItem(), openNewItem, "primary")];
  return page(common.items(), { actions }, filterBar(textFilter("q", text.nameContains(), query, { type: "search" })), list);
}

/**
 * A viewer with a store scope may read an item's rows only one by one.
 * @type {(item: string) => import("../../data/client.js").Source<Row>}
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
  /** @type {[CatalogItem | null, Awaited<ReturnType<import("../../data/client.js").Source<Row>>>]} */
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
      hasVersion8() &&
      !isKit &&
      (!target || first.records.length > 0) &&
      dialogAction("merge", target ? text.finishMerge() : text.merge(), () => openMerge(entry)),
    may.editCatalog() && !target && dialogAction("edit", text.edit(), () => openEditItem(entry), "primary"),
  ];
  const code = (/** @type {CatalogItem["codes"][number]} */ { code: digits, qty }) =>
    h("div", {}, userText(digits), qty > 1 && h("small", {}, ` ${text.codeOf({ amount: amount(qty, itemId) })}`));
  const details = facts([
    [common.itemId(), userText(itemId)],
    [text.barcodes(), entry.codes.length > 0 ? entry.codes.map(code) : text.none()],
    [common.unit(), entry.unit?.name ?? text.pieces()],
    [
      text.components(),
      isKit &&
        entry.components.map((part) =>
          h("div", {}, `${amount(part.qty, part.itemId)} × `, link(at`/items/${part.itemId}`, nameOf(part.itemId))),
        ),
    ],
  ]);
  const store = query.get("store") ?? "";
  const filter = isStocked && (store !== "" || !(await fewStores())) && filterBar(await storeFilter(store));
  const stores =
    (isStocked || first.records.length > 0) &&
    (await listCard({
      name: "item-stores",
      title: text.inStores(),
      source: store ? [await find(at`/inventory/${store}/items/${itemId}`)].filter(Boolean) : rowsOf(itemId),
      empty: store ? text.notInStore({ store }) : text.inNoStore(),
      columns: [
        { title: common.store(), value: ({ storeId }) => storeId, show: ({ storeId }) => link(balanceUrl(storeId, itemId), storeId) },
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
    { back: ["/items", common.items()], badges: badgesOf(entry), actions },
    alias,
    card(common.details(), details),
    filter,
    stores,
  );
}
