// @ts-check
// Explains one item's balance in one store: how it adds up, who holds the reserved units, and every movement that led to it.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { url } from "../../../shared/navigation.js";
import { reasonText } from "../../../shared/store-reasons.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { at, request } from "../../data/client.js";
import { isStopped } from "../../data/off-sale.js";
import { BULK_PAGE_SIZE, listOf, readAll } from "../../data/sources.js";
import { storeName } from "../../data/stores.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as orders } from "../../messages/messages-office-orders.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { text as common } from "../../messages/messages-office.js";
import { balanceChart } from "../../parts/balance-chart.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, card, hint, page, sideBySide } from "../../parts/layout.js";
import { itemUrl, link, loadReferences, orderLink } from "../../parts/links.js";
import { stopBadge } from "../../parts/marks.js";
import { movementList } from "../../parts/movement-list.js";
import { timeColumn } from "../../parts/table.js";
import { openBlockReturn } from "../goods/supplier-return.js";
import { transferList } from "../goods/transfer-screens.js";
import { itemLots, recallBanner } from "../lots/lot-lists.js";
import { missingUnits } from "../orders/affected-units.js";
import { holdName } from "../orders/hold-screen.js";
import { heldUnits } from "../stock/correction-forms.js";
import { balanceActions, blockActions } from "../stock/stock-actions.js";
import { stopBanner } from "./stop-sale.js";
import { rowBadges, silenceBanner } from "./store-screens.js";
import { tradingBanner } from "./trading-card.js";

/** @typedef {import("../../../shared/api-types.d.ts").Hold} Hold */
/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer */

/** The chart draws this many of the latest movements. */
const CHARTED_MOVEMENTS = 500;

/**
 * @param {Row} row
 * @param {number} requested The reserved units that other stores have requested.
 */
function sum(
  { itemId, onHand, reserved, committed, blocked, safetyStock, backorderLimit, sellable, incoming, retired, lowStockAt },
  requested,
) {
  /** @type {(label: string, qty: number, sign?: string) => HTMLElement | null} A term without a sign is a total. */
  const term = (label, qty, sign) =>
    sign && qty === 0
      ? null
      : h("div", { class: !sign && "s-total" }, h("dt", {}, label), h("dd", {}, sign ? `${sign} ` : "", amount(qty, itemId)));
  const terms = [
    term(common.onHand(), onHand),
    term(text.forOrders(), committed, "−"),
    term(text.forTransfers(), requested, "−"),
    term(text.inCarts(), reserved - committed - blocked - requested, "−"),
    term(text.blocked(), blocked, "−"),
    term(text.safetyStock(), safetyStock, "−"),
    term(text.backorders(), backorderLimit, "+"),
    isStopped(itemId) && term(common.saleStopped(), Math.max(0, onHand - reserved - safetyStock + backorderLimit), "−"),
    term(text.forSale(), sellable),
  ];
  return card(
    text.balance(),
    h("dl", { class: "s-sum" }, terms),
    retired && hint(text.offSaleHint()),
    typeof lowStockAt === "number" && hint(`${stock.lowStockLevel()}: ${amount(lowStockAt, itemId)}`),
    incoming > 0 && hint(text.onTheWay({ amount: amount(incoming, itemId) })),
  );
}

/** @param {Row} row */
async function holders(row) {
  const { storeId, itemId, blocked } = row;
  /** @type {import("../../../shared/api-types.d.ts").Order[]} */
  const atRisk = row.oversold
    ? await readAll(listOf(at`/inventory/${storeId}/items/${itemId}/orders-at-risk`, "orders"), BULK_PAGE_SIZE)
    : [];
  /** @param {Hold} hold */
  function shortBadge({ orderId }) {
    const line = atRisk.find((order) => order.orderId === orderId)?.lines.find((own) => own.storeId === storeId && own.itemId === itemId);
    return line && missingUnits(line) > 0 && badge(`${orders.missing()}: ${amount(missingUnits(line), itemId)}`, "bad");
  }
  const held = (/** @type {Hold} */ hold) => heldUnits(hold, row);
  /** @param {Hold} block */
  const returnAction = (block) =>
    may.stock(storeId) &&
    dialogAction("return-block", goods.returnToSupplier(), () => openBlockReturn(block, { storeId, itemId, qty: held(block) }));
  return listCard({
    name: "holders",
    title: text.whoHolds(),
    source: listOf("/holds", "holds", { storeId, itemId }),
    prepare: (/** @type {Hold[]} */ holds) => loadReferences(holds.map(({ orderId }) => orderId)),
    isDownloadable: false,
    columns: [
      { title: text.heldBy(), show: (hold) => (hold.orderId ? orderLink(hold.orderId) : link(at`/holds/${hold.holdId}`, holdName(hold))) },
      {
        title: common.details(),
        show: ({ owner, reason, kind }) =>
          userText([kind === "COMMITTED" && text.awaitsPick(), reason && reasonText(reason), owner].filter(Boolean).join(" · ")),
      },
      { title: common.quantity(), isNumber: true, show: (hold) => amount(held(hold), itemId) },
      atRisk.length > 0 && { title: orders.short(), show: shortBadge },
      timeColumn(text.until(), ({ expiresAt }) => expiresAt),
      may.floor(storeId) &&
        blocked > 0 && {
          title: common.actions(),
          show: (hold) => hold.kind === "BLOCK" && h("div", { class: "o-actions" }, blockActions(row, hold.holdId), returnAction(hold)),
        },
    ],
  });
}

/** @type {import("../../app/router.js").Screen} */
export async function balanceScreen({ ids: [store, named] }) {
  /** @type {Row} The id may be an alias of the row's item. */
  const row = await request(at`/inventory/${store}/items/${named}`);
  const item = row.itemId;
  await loadItems([item]);
  const history = listOf(at`/inventory/${store}/items/${item}/movements`, "movements", { before: row.lastSeq + 1 }, "before");
  /** @type {Transfer[]} */
  const requests = await readAll(listOf("/transfers", "transfers", { storeId: store, itemId: item, status: "REQUESTED" }), Infinity);
  const requested = requests.filter(({ fromStoreId }) => fromStoreId === store).reduce((total, { qty }) => total + qty, 0);
  const [status, { records }, movements, held, incoming, requestList, stop, lots] = await Promise.all([
    request(at`/stores/${store}`),
    history(row.lastSeq + 1, CHARTED_MOVEMENTS),
    // The table starts where the row was read, so that the two agree.
    listCard({
      ...movementList({ hasStore: false, hasItem: false }),
      name: "history",
      title: text.history(),
      source: history,
    }),
    row.reserved > requested && holders(row),
    row.incoming > 0 &&
      listCard({
        ...transferList(),
        title: text.incoming(),
        source: listOf("/transfers", "transfers", { toStoreId: store, itemId: item, status: "SHIPPED" }),
        isDownloadable: false,
      }),
    requests.length > 0 &&
      listCard({ ...transferList(), name: "requests", title: text.requests(), source: requests, isDownloadable: false }),
    stopBanner(item),
    itemLots(item, store),
  ]);
  const actions = [
    actionLink(itemUrl(item), text.inEveryStore()),
    may.stock(store) && actionLink(url("/supplier-orders/return", { item, store }), goods.returnToSupplier()),
    may.floor() && actionLink(url("/transfers/new", { item, to: store }), common.newTransfer()),
  ];
  const chart = card(text.onHandOverTime(), balanceChart(records, item) ?? hint(text.noChanges()));
  const top = sideBySide(sum(row, requested), chart);
  top.classList.add("o-narrow-wide");
  return page(
    nameOf(item),
    {
      back: [at`/stores/${store}`, storeName(store)],
      badges: [stopBadge(item), ...rowBadges(row)],
      detail: userText(item),
      actions,
    },
    stop,
    recallBanner(item),
    tradingBanner(status),
    silenceBanner(status),
    may.floor(store) && h("div", { class: "o-actions" }, balanceActions(row)),
    top,
    held,
    lots,
    requestList,
    incoming,
    movements,
  );
}
