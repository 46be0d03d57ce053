// @ts-check
// One item: what can be done with it, its balance as a sum, its blocks and incoming goods, other stores' stock, and its history.

import { h } from "../../shared/elements.js";
import { canBeId } from "../../shared/ids.js";
import { around } from "../../shared/locale.js";
import { amount } from "../data/store-amounts.js";
import { hasRole, listHistory, stockElsewhere } from "../data/store-api.js";
import { isKit, nameOf, readItem } from "../data/store-catalog.js";
import { isOnline } from "../data/store-connection.js";
import { copy, entryOf, redraw } from "../data/store-copy.js";
import { hasDates, readLots } from "../data/store-dates.js";
import { storeName } from "../data/store-directory.js";
import { waiting } from "../data/store-outbox.js";
import { blocks, transfers } from "../data/store-records.js";
import { stopOf } from "../data/store-stops.js";
import { reservedForRequests } from "../data/store-unsent.js";
import { text as lotTexts } from "../messages/messages-shelf-life.js";
import { text } from "../messages/messages-stock.js";
import { actions, button, card, emptyState, icon, itemLink, itemName, loading, moreButton, notice, userText } from "../store-dom.js";
import { address, scannedLabel, scannedUnits } from "../store-route.js";
import { lotName, lotWarning, stopWarning } from "../store-warnings.js";
import { checkDates } from "../tasks/store-lot-checks.js";
import { recordWaste, returnToSupplier, sendGoods } from "../tasks/store-outgoing.js";
import { receiveUnannounced } from "../tasks/store-receipts.js";
import { takeBack } from "../tasks/store-returns.js";
import { blockGoods, countShelf } from "../tasks/store-tasks.js";
import { lotsCard } from "./store-date-list.js";
import { transferCard } from "./store-deliveries.js";
import { blockCards, stockBadge } from "./store-lists.js";
import { movementList } from "./store-movements.js";

/**
 * @typedef {import("../data/store-api.js").Row} Row
 * @typedef {import("../store-route.js").Context} Context
 */

/** A chain can have hundreds of stores, so those with less stock are folded away. */
const TOP_STORES = 6;
let showsAllStores = false;

/**
 * What is read for the open item and not kept in the copy.
 * @type {{ itemId: string, history?: import("../data/store-api.js").Listing<import("../data/store-api.js").Movement>,
 *   elsewhere?: import("../data/store-api.js").StoreStock[] }}
 */
let details = { itemId: "" };

/** @type {import("../store-route.js").Screen} */
export const itemScreen = {
  follows: ({ items }, route) => items.includes(route.item),

  async refresh({ caller, route: { store, item, shown } }) {
    if (details.itemId !== item) details = { itemId: item };
    const mine = details;
    if (!canBeId(item)) return void (mine.history = { items: [], hasMore: false });
    const [history] = await Promise.all([listHistory(store, item, shown), readItem(item)]);
    mine.history = history;
    redraw();
    if (!copy.rows.has(item)) return;
    const hasLots = hasDates(item) || copy.dates.lots.has(item) || history.items.some(({ lots }) => lots);
    [mine.elsewhere] = await Promise.all([stockElsewhere(caller, store, item), hasLots && readLots(item)]);
  },

  render(context) {
    const { caller, route } = context;
    const { store, item: itemId } = route;
    const row = copy.rows.get(itemId);
    const { history, elsewhere } = details.itemId === itemId ? details : {};
    const back = h(
      "a",
      { class: "s-back", "data-back": true, href: address({ store, q: route.q, filter: route.filter }) },
      icon("back"),
      text.back(),
    );
    const id = nameOf(itemId) === itemId ? null : h("p", {}, userText(itemId));
    const title = h(
      "div",
      { class: "s-heading", id: row && "store-item" },
      h("h2", { tabindex: -1 }, itemName(itemId)),
      id,
      row && stockBadge(row),
    );
    const unsent = waiting().filter((entry) => entry.store === store && entry.items?.includes(itemId));
    const unsentNote =
      unsent.length > 0 &&
      notice(...around((changes) => text.unsent({ changes }), userText(unsent.map(({ summary }) => summary).join("; "))));
    const top = [back, title, stopWarning(itemId), labelNote(itemId)];
    if (!row) return [...top, unsentNote, ...(history || !isOnline() ? notCarried(context) : [loading()])];

    const blocked = blocks().flatMap((block) => blockCards(context, block));
    const incoming = transfers().filter((transfer) => transfer.itemId === itemId);
    /** @type {(key: string, label: string, cards: HTMLElement[]) => HTMLElement | null} */
    const group = (key, label, cards) =>
      cards.length > 0
        ? h("section", { class: "s-section", "data-key": key }, h("h3", {}, label), h("ul", { class: "s-cards" }, cards))
        : null;
    /** @param {import("../data/store-api.js").Movement} movement */
    const mayUndo = ({ actor }) => hasRole(caller, actor === caller.name ? "floor" : "stock") && unsent.length === 0;
    const movements = history?.items.length ? movementList(history.items, { mayUndo }) : h("small", {}, text.historyTrimmed());
    const left = [
      h(
        "section",
        { class: "s-card", "data-key": "balance", "aria-label": text.balance() },
        headline(row),
        hasRole(caller, "floor") && tasks(context, row),
        unsentNote,
        balance(row),
      ),
      group("blocks", text.blocked(), blocked),
      lotsCard(itemId),
      group(
        "incoming",
        text.onItsWay(),
        incoming.map((transfer) => transferCard(context, transfer)),
      ),
      elsewhere && caller.stores?.length !== 1 ? otherStores(elsewhere, route.item) : null,
    ];
    const right = card("history", text.history(), history ? movements : loading(), history ? moreButton(route, history) : null);
    return [...top, h("div", { class: "s-columns" }, h("div", {}, left), h("div", {}, right))];
  },
};

/** @param {string} item Shows the lot on the label that opened its screen. */
function labelNote(item) {
  const label = scannedLabel();
  if (!label) return null;
  return lotWarning(item, label) ?? h("p", { class: "s-hint", "data-key": "lot" }, userText(lotTexts.scanned({ lot: lotName(label) })));
}

/** @type {(label: string, action: string, onClick: () => void) => HTMLElement} */
const task = (label, action, onClick) => button(label, onClick, { class: "s-secondary", "data-action": action, "data-key": action });

/** @param {import("../store-route.js").Route} route */
const returnTask = (route) => task(text.takeBack(), "return", () => takeBack(route.item, scannedUnits()));

/** @param {import("../store-route.js").Route} route */
const arrivals = (route) => [task(text.delivery(), "delivery", () => receiveUnannounced(route.item, scannedUnits())), returnTask(route)];

/** @type {(context: Context, row: Row) => HTMLElement} */
function tasks({ route }, row) {
  const qty = scannedUnits();
  return h(
    "div",
    { class: "s-tasks" },
    button(text.countShelf(), () => countShelf(row, qty), { "data-action": "count" }),
    arrivals(route),
    task(text.waste(), "waste", () => recordWaste(row, qty)),
    task(text.sendAway(), "transfer", () => sendGoods(row, qty)),
    task(text.block(), "block", () => blockGoods(row, qty)),
    task(text.returnToSupplier(), "to-supplier", () => returnToSupplier(row, qty)),
    task(lotTexts.checkTitle(), "check-dates", () => checkDates(row.itemId, scannedLabel())),
  );
}

/** @param {Context} context */
function notCarried({ caller, route }) {
  const successor = entryOf(route.item)?.mergedInto;
  if (successor) return [notice(...around((name) => text.merged({ name }), itemLink(route.store, successor)))];
  // The parts of a recalled kit are still on sale, so only the kit's own return blocks them.
  if (isKit(route.item) && stopOf(route.item) && hasRole(caller, "floor")) return [actions(returnTask(route))];
  if (isKit(route.item)) return [emptyState(text.kit(), text.scanParts())];
  if (!entryOf(route.item)) return [emptyState(text.notHere(), text.notCarried())];
  return [emptyState(text.notHereYet(), text.howToAdd()), hasRole(caller, "floor") && actions(...arrivals(route))];
}

/** @param {Row} row */
function headline(row) {
  const [message, qty] = row.oversold
    ? [text.moreNeeded, -(row.available + row.backorderLimit)]
    : [text.canBeSold, Math.max(0, row.sellable)];
  return h(
    "p",
    { class: "s-headline", "data-state": row.oversold && "bad" },
    around((figure) => message({ figure }), h("b", {}, amount(qty, row.itemId))),
  );
}

/** @param {Row} row */
function balance(row) {
  /** @type {(key: string, sign: string, label: string, value: number, hint?: string) => HTMLElement} */
  const term = (key, sign, label, value, hint) =>
    h(
      "div",
      { "data-key": key, class: sign === "=" ? "s-total" : key === "incoming" ? "s-apart" : undefined },
      h("dt", {}, label, hint ? h("small", {}, ` ${hint}`) : null),
      h(
        "dd",
        { "data-state": value < 0 ? "bad" : value === 0 && sign !== "=" ? "quiet" : undefined },
        h("span", { class: "s-sign" }, `${sign} `),
        amount(value, row.itemId),
      ),
    );
  const ifOnSale = row.available - row.safetyStock + row.backorderLimit;
  const held = row.reserved - row.committed - row.blocked;
  // The row and the requests arrive separately.
  const requested = Math.max(0, Math.min(held, reservedForRequests(row.itemId)));
  const offSaleHint = row.retired ? text.offSaleHint() : stopOf(row.itemId) && text.stoppedHint();
  return h(
    "dl",
    { class: "s-sum", id: "store-balance" },
    term("onHand", "", text.onHand(), row.onHand, text.onHandHint()),
    term("held", "−", text.held(), held - requested, text.heldHint()),
    requested > 0 && term("requested", "−", text.requested(), requested, text.requestedHint()),
    term("committed", "−", text.committed(), row.committed, text.committedHint()),
    term("blocked", "−", text.blocked(), row.blocked, text.blockedHint()),
    term("available", "=", text.available(), row.available),
    term("safetyStock", "−", text.safetyStock(), row.safetyStock, text.safetyStockHint()),
    row.backorderLimit > 0 ? term("backorderLimit", "+", text.backorders(), row.backorderLimit, text.backordersHint()) : null,
    offSaleHint ? term("retired", ifOnSale < 0 ? "+" : "−", text.offSale(), Math.abs(ifOnSale), offSaleHint) : null,
    term("sellable", "=", text.sellable(), row.sellable),
    term("incoming", "", text.incoming(), row.incoming, text.incomingHint()),
  );
}

/** @type {(stores: import("../data/store-api.js").StoreStock[], item: string) => HTMLElement} */
function otherStores(stores, item) {
  const sorted = stores.toSorted((a, b) => b.sellable - a.sellable);
  /** @param {import("../data/store-api.js").StoreStock} stock */
  const entry = ({ storeId, sellable }) =>
    h(
      "li",
      { class: "s-row", "data-key": storeId },
      h("span", { class: "s-label" }, userText(storeName(storeId))),
      h(
        "div",
        { class: "s-figure" },
        h("b", { "data-state": sellable > 0 ? undefined : "quiet" }, amount(Math.max(0, sellable), item)),
        h("small", {}, text.toSell()),
      ),
    );
  function showAll() {
    showsAllStores = true;
    redraw();
  }
  const shown = showsAllStores ? sorted : sorted.slice(0, TOP_STORES);
  return card(
    "elsewhere",
    text.otherStores(),
    sorted.length === 0 ? h("small", {}, text.noOtherStore()) : h("ul", { class: "s-rows" }, shown.map(entry)),
    shown.length < sorted.length && button(text.showAllStores({ count: sorted.length }), showAll, { class: "s-secondary s-more" }),
  );
}
