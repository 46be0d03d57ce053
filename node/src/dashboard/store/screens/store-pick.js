// @ts-check
// Orders to pick: the list, and one order, whose lines are checked by scanning them. Backordered units are shown, and never picked.

import { h } from "./dom.js";
import { amount, times, totalAmount, unitOf } from "./store-amounts.js";
import { openLines, unitsInStore } from "./store-api.js";
import { isKit, nameOf } from "./store-catalog.js";
import { copy, hasShopFloorFeatures, redraw } from "./store-copy.js";
import { actions, backLink, badge, button, dateTime, emptyState, heading, itemLink, linkButton, loading, moreButton, notice, userText } from "./store-dom.js";
import { handOver, isUnpaid, markReady, mayPick, openUnits, orderName, picked, readySince, setPicked, shortPick, substitute, unitsToHandOver } from "./store-picking.js";
import { pollList } from "./store-poll.js";
import { orders } from "./store-records.js";
import { address, navigate } from "./store-route.js";
import { beep, notify, rejectScan } from "./store-toast.js";

/**
 * @typedef {import("./store-api.js").Order} Order
 * @typedef {import("./store-api.js").Line} Line
 * @typedef {import("./store-route.js").Context} Context
 */

/** The item of the open order for which the next scan is a substitute. */
let replaced = "";

/** @param {string} code */
export const ordersWithCode = (code) => orders().filter(({ orderId, reference }) => reference === code || orderId === code);

/** @param {string} orderId */
const findOrder = (orderId) => orders().find((order) => order.orderId === orderId);

/**
 * Any movement of an ordered item can change who gets the goods.
 * @param {import("./store-copy.js").Change} change
 */
const follows = ({ items }) => orders().some(({ lines }) => lines.some((line) => items.includes(line.itemId)));

/** @param {Order} order */
function badges(order) {
  const [lines, readyAt] = [openLines(order, copy.store), readySince(order)];
  let progress = lines.some((line) => picked(order, line) > 0) ? badge("Partly picked") : null;
  if (lines.every((line) => picked(order, line) === line.reserved)) progress = badge("Picked, not marked ready");
  if (readyAt) progress = badge(`Ready since ${dateTime(readyAt)}`, "good");
  if (lines.some((line) => line.backordered)) progress = badge("Waiting for goods", "bad");
  return (progress || isUnpaid(order)) && h("p", { class: "s-badges" }, progress, isUnpaid(order) && badge("Unpaid", "warn"));
}

/** @param {Line} line */
const lineNotes = ({ itemId, confirmed, backordered, expectedAt }) => [
  confirmed > 0 && badge(`${amount(confirmed, itemId)} handed over`),
  copy.rows.get(itemId)?.oversold && badge("Short", "bad"),
  backordered ? h("p", { class: "s-waiting" }, `Waiting for ${amount(backordered, itemId)}, ${expectedAt ? `expected ${dateTime(expectedAt)}` : "no delivery date"}`) : null,
];

/** @param {Order} order */
function handOverButton(order) {
  const { parts, isPart } = unitsToHandOver(order);
  const text = isPart ? "Hand over part" : "Hand over";
  const attributes = { class: readySince(order) ? undefined : "s-secondary", "data-action": "fulfil", "data-key": "fulfil", "aria-label": `${text} ${orderName(order)}` };
  return parts.length > 0 && button(text, () => handOver(order), attributes);
}

/** @type {(context: Context, order: Order) => HTMLElement} */
function orderCard({ caller, route: { store } }, order) {
  const [lines, name] = [openLines(order, store), orderName(order)];
  /** @param {Line} line */
  const entry = (line) =>
    h("li", { "data-key": line.itemId }, h("b", { class: "s-qty" }, times(line.reserved, line.itemId)), itemLink(store, line.itemId), line.picked ? badge(`${amount(line.picked, line.itemId)} picked`, "good") : null, lineNotes(line));
  const verb = readySince(order) ? "Open" : "Pick";
  const open = linkButton(verb, { store, tab: "pick", order: order.orderId }, { class: readySince(order) ? "s-secondary" : undefined, "data-action": "pick", "data-key": "pick", "aria-label": `${verb} ${name}` });
  return h(
    "li",
    { class: "s-card", "data-key": order.orderId },
    h("div", { class: "s-card-top" }, h("h3", { title: order.orderId }, userText(name)), h("small", {}, totalAmount(lines, (line) => line.reserved))),
    badges(order),
    h("ul", { class: "s-lines" }, lines.map(entry)),
    mayPick(caller) && actions(handOverButton(order), open),
  );
}

/** @type {import("./store-route.js").Screen} */
export const pickScreen = {
  follows,
  refresh: () => pollList("orders"),
  render(context) {
    const { store, q, shown } = context.route;
    // Orders that only wait for their customer must not bury those that still need work.
    const all = (q ? ordersWithCode(q) : orders()).toSorted((a, b) => Number(Boolean(readySince(a))) - Number(Boolean(readySince(b))));
    const none = copy.lists.orders ? emptyState("Nothing to pick", q ? `No open order has the number ${q}.` : "Orders appear here as soon as they are paid or committed.") : loading();
    return [
      heading("Orders to pick", "Oldest first, ready ones last"),
      q ? backLink("All orders", { store, tab: "pick" }) : null,
      all.length === 0 ? none : h("ul", { class: "s-cards" }, all.slice(0, shown).map((order) => orderCard(context, order))),
      moreButton(context.route, { hasMore: all.length > shown }),
    ];
  },
};

/** @param {string} item Empty to leave the substitution. */
function replace(item) {
  replaced = item;
  redraw();
}

/** @type {(order: Order, line: Line, mayChange: boolean) => HTMLElement} */
function checkedLine(order, line, mayChange) {
  const [have, name] = [picked(order, line), nameOf(line.itemId)];
  /** @type {(text: string, action: string, label: string, isPossible: boolean, onClick: () => void) => HTMLElement} */
  const control = (text, action, label, isPossible, onClick) => button(text, onClick, { class: "s-secondary", "data-action": action, "aria-label": `${label} ${name}`, disabled: isPossible ? undefined : "" });
  const isWeighed = unitOf(line.itemId) !== undefined;
  const controls = [
    control("Substitute", "substitute", "Substitute", have < line.reserved, () => replace(line.itemId)),
    control("−", "unpick", isWeighed ? "Put back all" : "Put back one", have > 0, () => setPicked(order, line, isWeighed ? 0 : have - 1)),
    control("+", "pick-one", isWeighed ? "Pick all" : "Pick one", have < unitsInStore(line), () => setPicked(order, line, isWeighed ? unitsInStore(line) : have + 1)),
  ];
  const progress = h("b", { class: "s-qty", "data-state": have === line.reserved ? "done" : "open" }, `${amount(have, line.itemId)} of ${amount(line.reserved, line.itemId)}`);
  const prompt = [h("p", { role: "status" }, "Scan the substitute, or type its name above."), button("Cancel", () => replace(""), { class: "s-secondary" })];
  return h(
    "li",
    { class: "s-card", "data-key": line.itemId },
    h("div", { class: "s-line" }, progress, itemLink(line.storeId, line.itemId), lineNotes(line)),
    replaced === line.itemId ? h("div", { class: "s-banner", "data-key": "prompt" }, prompt) : mayChange && h("div", { class: "s-pick-controls" }, controls),
  );
}

/** @type {import("./store-route.js").Screen} */
export const orderScreen = {
  follows,
  refresh: () => pollList("orders"),
  deselect: () => replace(""),

  scan({ caller, route }, { itemId, qty }) {
    const order = findOrder(route.order);
    if (!order || !mayPick(caller) || !hasShopFloorFeatures()) return navigate(address({ store: route.store, item: itemId }), { scannedUnits: qty });
    const [lines, name] = [openLines(order, route.store), nameOf(itemId)];
    if (isKit(itemId)) return rejectScan(`${name} is a kit. Scan its parts.`);
    const original = lines.find((line) => line.itemId === replaced && line.itemId !== itemId && picked(order, line) < line.reserved);
    replace("");
    if (original) return copy.rows.has(itemId) ? substitute(caller, order, original, itemId) : rejectScan(`This store does not carry ${name}.`);
    const line = lines.find((other) => other.itemId === itemId);
    if (!line) return rejectScan(`${name} is not on this order.`);
    const [have, total] = [picked(order, line), picked(order, line) + qty];
    if (have === line.reserved) return rejectScan(`All ${amount(have, itemId)} of ${name} are already picked.`);
    if (qty === 0) return rejectScan(`This code has no weight. Weigh ${name}, and tap + if it is all there.`);
    if (total > line.reserved) return rejectScan(`That is a pack of ${times(qty, itemId)} ${name}, and only ${amount(line.reserved - have, itemId)} more are needed.`);
    if (total > unitsInStore(line)) return rejectScan(`The records have no more ${name} for this order. Receive its delivery or count it first.`);
    setPicked(order, line, total);
    notify(`Picked ${amount(total, itemId)} of ${amount(line.reserved, itemId)}: ${name}.`, "good");
    beep("good");
    document.querySelector(`#store-lines [data-key="${CSS.escape(itemId)}"]`)?.scrollIntoView({ block: "center" });
  },

  render({ caller, route }) {
    const order = findOrder(route.order);
    const back = backLink("Orders to pick", { store: route.store, tab: "pick" });
    if (!order) return [back, heading("Order"), copy.lists.orders ? emptyState("Nothing left to pick", "This order has been handed over, moved or cancelled.") : loading()];
    const lines = openLines(order, route.store);
    const have = lines.reduce((sum, line) => sum + picked(order, line), 0);
    const isComplete = have === openUnits(lines);
    const mayScan = mayPick(caller) && hasShopFloorFeatures();
    const short = button("Short pick", () => shortPick(caller, order), { class: "s-secondary", "data-action": "short-pick", "data-key": "short-pick" });
    const ready = button("Mark ready", () => markReady(order), { "data-action": "ready", "data-key": "ready" });
    const first = isComplete ? !readySince(order) && ready : lines.some((line) => unitsInStore(line) > 0) && short;
    return [
      back,
      heading(userText(orderName(order)), `${totalAmount(lines, (line) => picked(order, line), amount)} of ${totalAmount(lines, (line) => line.reserved)} picked`),
      h("div", { class: "s-progress", "data-key": "progress" }, badges(order), mayScan && have === 0 && h("p", { class: "s-hint" }, "Scan each unit as you pick it.")),
      h("ul", { class: "s-cards", id: "store-lines" }, lines.map((line) => checkedLine(order, line, mayScan))),
      mayScan && isComplete && !readySince(order) && notice("Press Mark ready. Until then, other phones show the last unit as not picked."),
      mayPick(caller) && h("div", { class: "s-dock", "data-key": "dock" }, actions(handOverButton(order), first)),
    ];
  },
};
