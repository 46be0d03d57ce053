// @ts-check
// The list of stores, and one store's till and stock.

import { badge } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { at, request } from "../../data/client.js";
import { isStopped } from "../../data/off-sale.js";
import { listOf } from "../../data/sources.js";
import { rememberStores, storeList, storeName } from "../../data/stores.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as homeText } from "../../messages/messages-office-home.js";
import { text as counts } from "../../messages/messages-office-stocktakes.js";
import { text as trading } from "../../messages/messages-office-trading.js";
import { text as common, tradingStates } from "../../messages/messages-office.js";
import { text as access } from "../../messages/setup/messages-office-access.js";
import { text as setup } from "../../messages/setup/messages-office-settings.js";
import { dialogAction } from "../../parts/forms.js";
import { inEnglish } from "../../parts/english.js";
import { actionLink, banner, page, tabs, withAside } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { storeBadge } from "../../parts/marks.js";
import { storeViewLink } from "../../parts/store-view-link.js";
import { itemColumns, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";
import { tillColumns } from "../../parts/till-status.js";
import { storeStockActions } from "../stock/stock-actions.js";
import { openNewStore } from "./store-forms.js";
import { tillCard } from "./till-card.js";
import { stayingOrders, tradingBanner, tradingCard } from "./trading-card.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {import("../../../shared/api-types.d.ts").StoreStatus} StoreStatus */
/** @typedef {import("../../../shared/api-types.d.ts").StockedStore & { status?: StoreStatus }} Store */

/** @param {Row} row */
export function rowBadges({ itemId, oversold, retired, sellable, onHand, lowStockAt, signalBasis }) {
  const isLow = !retired && typeof lowStockAt === "number" && (signalBasis === "SHELF" ? onHand : sellable) <= lowStockAt;
  return [
    oversold && badge(text.oversold(), "bad"),
    retired && badge(text.offSale()),
    !oversold && !retired && !isStopped(itemId) && (sellable <= 0 ? badge(text.soldOut(), "warn") : isLow && badge(text.low(), "warn")),
  ];
}

/** @returns {import("../../parts/table.js").Column<Row>[]} */
export const balanceColumns = () => [
  quantityColumn(common.onHand(), (row) => row.onHand),
  quantityColumn(text.reserved(), (row) => row.reserved),
  quantityColumn(text.forSale(), (row) => row.sellable),
  quantityColumn(text.incoming(), (row) => row.incoming),
  { title: common.status(), show: rowBadges },
];

/** @param {StoreStatus | undefined} status */
export const linkBadge = (status) =>
  !status?.monitored ? badge(text.notMonitored()) : status.silent ? badge(text.silent(), "bad") : badge(text.reporting(), "good");

/** @type {import("../../data/sources.js").Source<Store>} Both lists are in the order of the stores' ids. */
const storesWithStatus = async (cursor, limit) => {
  const [{ records, next }, { stores }] = await Promise.all([
    storeList(cursor, limit),
    request("/heartbeats", { after: cursor, limit: 2 * limit }),
  ]);
  const statuses = new Map(stores.map((/** @type {StoreStatus} */ status) => [status.storeId, status]));
  return { records: records.map((store) => ({ ...store, status: statuses.get(store.storeId) })), next };
};

/** @returns {import("../../parts/table.js").Column<Store>[]} The screen has the name and the state in the store's own column. */
const recordColumns = () => [
  { title: common.name(), value: ({ name }) => name, isHidden: true },
  { title: common.status(), value: ({ tradingState }) => tradingStates[tradingState ?? "OPEN"](), isHidden: true },
  { ...timeColumn(trading.pausedFrom(), (/** @type {Store} */ { pausedFrom }) => pausedFrom), isHidden: true },
  { ...timeColumn(trading.pausedUntil(), (/** @type {Store} */ { pausedUntil }) => pausedUntil), isHidden: true },
];

/** @type {import("../../app/router.js").Screen} */
export async function storesScreen() {
  const list = await listCard({
    name: "stores",
    title: common.allStores(),
    source: storesWithStatus,
    empty: text.noStores(),
    columns: [
      storeColumn((/** @type {Store} */ { storeId }) => storeId),
      ...recordColumns(),
      { title: common.items(), value: ({ rows }) => rows, isNumber: true },
      { title: text.tills(), show: ({ status }) => linkBadge(status) },
      { title: text.salesUntil(), value: ({ status }) => (status?.completeThrough ? new Date(status.completeThrough) : null) },
      ...tillColumns((/** @type {Store} */ { status }) => status),
    ],
  });
  const actions = [may.editCatalog() && dialogAction("add-store", trading.addStore(), openNewStore, "primary")];
  return page(common.stores(), { actions }, list);
}

/** @param {string} store It leads on from adding a store. */
function emptyStoreBanner(store) {
  const steps = [
    may.editCatalog() && dialogAction("add-store", trading.addStore(), openNewStore),
    may.stock(store) && actionLink("/upload", common.uploadFile()),
  ];
  return banner("good", setup.storeIsEmpty(), h("div", { class: "o-actions" }, steps));
}

/** @param {StoreStatus} status */
export const silenceBanner = ({ storeId, silent, completeThrough }) =>
  silent && banner("warn", text.silentSince({ store: storeName(storeId), time: completeThrough ? dateTime(completeThrough) : "" }));

/** @type {import("../../app/router.js").Screen} */
export async function storeScreen({ ids: [store], query }) {
  const [view, path] = [query.get("view") ?? "", at`/inventory/${store}/items`];
  /** @type {[string, string][]} */
  const views = [
    ["", text.allStock()],
    ["lowStock", homeText.lowOrSoldOut()],
    ["oversold", text.oversold()],
  ];
  const [filter, title] = views.find(([name]) => name === view) ?? views[0];
  const source = listOf(path, "rows", filter === "lowStock" ? { lowOrSoldOut: true } : { oversold: filter === "oversold" });
  /** @type {[StoreStatus, HTMLElement, { rows: Row[] }]} */
  const [status, list, any] = await Promise.all([
    request(at`/stores/${store}`),
    listCard({
      name: "stock",
      title,
      source,
      baselinesOf: may.stock() && store,
      items: ({ itemId }) => [itemId],
      columns: [
        { ...storeColumn((/** @type {Row} */ row) => row.storeId), isHidden: true },
        ...itemColumns(
          (/** @type {Row} */ row) => row.itemId,
          () => store,
        ),
        ...balanceColumns(),
      ],
    }),
    request(path, { limit: 1 }),
  ]);
  if (any.rows.length === 0 && !status.monitored && !status.tradingState) throw new RequestError(404);
  rememberStores([status]);
  const related = [
    ...[
      ["/orders", common.orders()],
      ["/transfers", common.transfers()],
      ["/supplier-orders", common.supplierOrders()],
      ["/stocktakes/count-list", counts.countList()],
      ["/movements", common.movements()],
      ["/reports", common.reports()],
    ].map(([href, label]) => link(url(href, { store }), label)),
    may.manageKeys() && link(url("/settings/devices", { store }), access.devices()),
    storeViewLink(store),
  ];
  const actions = [
    ...storeStockActions(store),
    // What a closed store still has must leave it.
    may.floor(store) &&
      actionLink(url("/transfers/new", { [status.tradingState === "CLOSED" ? "from" : "to"]: store }), common.newTransfer(), "primary"),
  ];
  return page(
    storeName(store),
    { back: ["/stores", common.stores()], badges: [storeBadge(store), linkBadge(status)], actions },
    h("div", { class: "o-actions o-related" }, related),
    any.rows.length === 0 && status.tradingState !== "CLOSED" && emptyStoreBanner(store),
    tradingBanner(status),
    silenceBanner(status),
    status.warning ? banner("warn", inEnglish(status.warning)) : null,
    status.tradingState === "CLOSED" && (await stayingOrders(store)),
    withAside(
      // On a phone, the differences would push a filtered list out of sight.
      [tradingCard(status), await tillCard(status, { showsDifferences: !filter })],
      tabs(views.map(([name, label]) => [url(at`/stores/${store}`, { view: name }), label, name === filter])),
      list,
    ),
  );
}
