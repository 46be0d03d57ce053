// @ts-check
// Orders to pick: the list, and one order, whose lines are checked by scanning them. Backordered units are shown, and never picked.

import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { text as errors } from "../../shared/messages/messages-errors.js";
import { NOTHING, totalOf, withCount } from "../../shared/quantity.js";
import { reportedText } from "../../shared/reporters.js";
import { knownSpelling } from "../../shared/spelling.js";
import { PAYMENT_REVOKED } from "../../shared/store-reasons.js";
import { beep, notify, rejectScan } from "../../shared/store-toast.js";
import { awaitsGoods, isTooHeavy, ordered } from "../../shared/weights.js";
import { amount, times, totalAmount, unitOf } from "../data/store-amounts.js";
import { findRevokedOrder, openLines, unitsInStore } from "../data/store-api.js";
import { isKit, nameOf, units } from "../data/store-catalog.js";
import { copy, redraw } from "../data/store-copy.js";
import { orders } from "../data/store-records.js";
import { othersOnly } from "../data/store-reports.js";
import { stopOf, stoppedUnits } from "../data/store-stops.js";
import { text } from "../messages/messages-orders.js";
import {
  actions,
  backLink,
  badge,
  button,
  emptyState,
  heading,
  itemLink,
  linkButton,
  loading,
  moreButton,
  notice,
  userText,
} from "../store-dom.js";
import { openItem } from "../store-route.js";
import { lotText, orderWarnings, stopBadge, stopText } from "../store-warnings.js";
import { forgetPickChecks, pickCheck } from "../tasks/store-pick-check.js";
import {
  findOrder,
  handOver,
  isUnpaid,
  markReady,
  mayPick,
  openUnits,
  orderName,
  picked,
  readySince,
  shortPick,
  unitsToHandOver,
  withCurrentLine,
} from "../tasks/store-picking.js";
import { quantityPad, withScan } from "../tasks/store-quantity.js";
import { pickTotal, substitute, weigh } from "../tasks/store-substitutes.js";
import { pickChips } from "./store-sending.js";

/**
 * @typedef {import("../data/store-api.js").Order} Order
 * @typedef {import("../data/store-api.js").Line} Line
 * @typedef {import("../store-route.js").Context} Context
 * @typedef {import("../data/store-api.js").Caller} Caller
 * @typedef {import("../../shared/quantity.js").Quantity} Quantity
 */

/** The item of the open order for which the next scan is a substitute. */
let replaced = "";
/** @type {{ orderId: string, itemId: string, quantity: Quantity } | null} The line that was scanned last, which a keyed number goes to. */
let selected = null;
/** @type {{ orderId: string, revoked: Order | null } | null} What the cluster has said about an order that is not in the copy. */
let missing = null;

/** @param {string} code */
export function ordersWithCode(code) {
  const known = orders().map(({ reference }) => reference);
  const number = knownSpelling(code, known);
  return orders().filter(({ orderId, reference }) => reference === number || orderId === code);
}

/** @param {Order} order */
function badges(order) {
  const [lines, readyAt] = [openLines(order, copy.store), readySince(order)];
  let progress = lines.some((line) => picked(order, line) > 0) ? badge(text.partlyPicked()) : null;
  if (lines.every((line) => picked(order, line) === line.reserved)) progress = badge(text.notMarkedReady());
  if (readyAt) progress = badge(text.readySince({ time: dateTime(readyAt) }), "good");
  if (lines.some((line) => line.backordered)) progress = badge(text.waitingForGoods(), "bad");
  return (progress || isUnpaid(order)) && h("p", { class: "s-badges" }, progress, isUnpaid(order) && badge(text.unpaid(), "warn"));
}

/** @param {Line} line */
const lineNotes = ({ itemId, confirmed, backordered, expectedAt, reported }) => [
  stopBadge(itemId),
  confirmed > 0 && badge(text.qtyHandedOver({ qty: amount(confirmed, itemId) })),
  othersOnly({ reported }) > 0 && badge(reportedText({ itemId, reported }, amount), "warn"),
  copy.rows.get(itemId)?.oversold && badge(text.short(), "bad"),
  backordered
    ? h(
        "p",
        { class: "s-waiting" },
        expectedAt
          ? text.waitingUntil({ qty: amount(backordered, itemId), time: dateTime(expectedAt) })
          : text.waitingUndated({ qty: amount(backordered, itemId) }),
      )
    : null,
];

/** @param {Order} order */
function handOverButton(order) {
  const { parts, isPart } = unitsToHandOver(order);
  const label = isPart ? text.handOverPart() : text.handOver();
  const attributes = {
    class: readySince(order) ? undefined : "s-secondary",
    "data-action": "fulfil",
    "data-key": "fulfil",
    "aria-label": `${label} ${orderName(order)}`,
  };
  return parts.length > 0 && button(label, () => handOver(order), attributes);
}

/** @type {(context: Context, order: Order) => HTMLElement} */
function orderCard({ caller, route: { store } }, order) {
  const [lines, name] = [openLines(order, store), orderName(order)];
  /** @param {Line} line */
  const entry = (line) =>
    h(
      "li",
      { "data-key": line.itemId },
      h("b", { class: "s-qty" }, times(line.reserved, line.itemId)),
      itemLink(store, line.itemId),
      line.picked ? badge(text.qtyPicked({ qty: amount(picked(order, line), line.itemId) }), "good") : null,
      lineNotes(line),
    );
  const verb = readySince(order) ? text.open() : text.pick();
  const open = linkButton(
    verb,
    { store, tab: "pick", order: order.orderId },
    { class: readySince(order) ? "s-secondary" : undefined, "data-action": "pick", "data-key": "pick", "aria-label": `${verb} ${name}` },
  );
  return h(
    "li",
    { class: "s-card", "data-key": order.orderId },
    h(
      "div",
      { class: "s-card-top" },
      h("h3", { title: order.orderId }, userText(name)),
      h(
        "small",
        {},
        totalAmount(lines, (line) => line.reserved),
      ),
    ),
    badges(order),
    h("ul", { class: "s-lines" }, lines.map(entry)),
    mayPick(caller) && actions(handOverButton(order), open),
  );
}

/** @type {import("../store-route.js").Screen} */
export const pickScreen = {
  render(context) {
    const { store, q, shown } = context.route;
    // Orders that only wait for their customer must not bury those that still need work.
    const all = (q ? ordersWithCode(q) : orders()).toSorted((a, b) => Number(Boolean(readySince(a))) - Number(Boolean(readySince(b))));
    const none = copy.lists.orders ? emptyState(text.nothingToPick(), q ? text.noSuchOrder({ code: q }) : text.ordersAppear()) : loading();
    return [
      heading(text.ordersToPick(), text.oldestFirst()),
      pickChips(context.route),
      q ? backLink(text.allOrders(), { store, tab: "pick" }) : null,
      all.length === 0
        ? none
        : h(
            "ul",
            { class: "s-cards" },
            all.slice(0, shown).map((order) => orderCard(context, order)),
          ),
      moreButton(context.route, { hasMore: all.length > shown }),
    ];
  },
};

/** @param {string} item Empty to leave the substitution. */
function replace(item) {
  [replaced, selected] = [item, null];
  redraw();
}

/**
 * How the picks of the selected line were entered, unless something else has changed them since.
 * @type {(order: Order, line: Line) => Quantity | null}
 */
const entered = (order, line) =>
  selected?.orderId === order.orderId && selected.itemId === line.itemId && totalOf(selected.quantity) === picked(order, line)
    ? selected.quantity
    : null;

/** @type {(caller: Caller, order: Order, line: Line, quantity: Quantity) => void} */
function pick(caller, order, line, quantity) {
  const [{ itemId }, total] = [line, totalOf(quantity)];
  const [name, wanted] = [nameOf(itemId), amount(ordered(order, line), itemId)];
  const stopped = total > picked(order, line) && stopText(itemId);
  if (stopped) return rejectScan(stopped);
  if (!unitOf(itemId) && total > line.reserved) return rejectScan(text.tooMany({ goods: units(total, itemId), qty: wanted }));
  if (awaitsGoods(order, line) && total > unitsInStore(line)) return rejectScan(text.noMoreInRecords({ name }));
  if (isTooHeavy(order, line, total)) return weigh(caller, order, line, total);
  selected = { orderId: order.orderId, itemId, quantity };
  pickTotal(caller, order, line, total);
  notify(text.picked({ have: amount(total, itemId), wanted, name }), "good");
  beep("good");
  redraw();
}

/** @type {typeof pick} */
const pickCurrent = (caller, { orderId }, { itemId }, quantity) =>
  withCurrentLine(orderId, itemId, (order, line) => pick(caller, order, line, quantity));

/**
 * The keypad of the selected line. A weight has none, because each digit would change the order.
 * @type {(caller: Caller, order: Order, line: Line) => HTMLElement | null}
 */
function keypad(caller, order, line) {
  const quantity = entered(order, line);
  if (!quantity || unitOf(line.itemId) || line.reserved === 1) return null;
  /** @param {Quantity} next */
  const onChange = (next) => pickCurrent(caller, order, line, next);
  return h(
    "div",
    { class: "s-tally", "data-key": "keypad" },
    quantityPad(line.itemId, quantity, { onChange, onRemove: () => onChange(NOTHING) }),
  );
}

/** @type {(order: Order, line: Line) => boolean} */
const mayWeigh = (order, line) => unitsInStore(line) > 0 || !awaitsGoods(order, line);

/** @type {(caller: Caller, order: Order, line: Line, mayChange: boolean) => HTMLElement} */
function checkedLine(caller, order, line, mayChange) {
  const [have, name] = [picked(order, line), nameOf(line.itemId)];
  /** @type {(face: string, action: string, label: string, isPossible: boolean, onClick: () => void) => HTMLElement} */
  const control = (face, action, label, isPossible, onClick) =>
    button(face, onClick, {
      class: "s-secondary",
      "data-action": action,
      "aria-label": `${label} ${name}`,
      disabled: isPossible ? undefined : "",
    });
  const isWeighed = unitOf(line.itemId) !== undefined;
  const mayAdd = !stopOf(line.itemId);
  const controls = [
    control(text.substitute(), "substitute", text.substitute(), have < line.reserved, () => replace(line.itemId)),
    control("−", "unpick", isWeighed ? text.putBackAll() : text.putBackOne(), have > 0, () =>
      pickTotal(caller, order, line, isWeighed ? 0 : have - 1),
    ),
    isWeighed
      ? control(text.weigh(), "weigh", text.weigh(), mayAdd && mayWeigh(order, line), () => weigh(caller, order, line, have))
      : control("+", "pick-one", text.pickOne(), mayAdd && have < unitsInStore(line), () => pickTotal(caller, order, line, have + 1)),
  ];
  const progress = h(
    "b",
    { class: "s-qty", "data-state": have === line.reserved ? "done" : "open" },
    text.progress({ have: amount(have, line.itemId), wanted: amount(ordered(order, line), line.itemId) }),
  );
  const prompt = [h("p", { role: "status" }, text.scanSubstitute()), button(text.cancel(), () => replace(""), { class: "s-secondary" })];
  return h(
    "li",
    { class: "s-card", "data-key": line.itemId },
    h("div", { class: "s-line" }, progress, itemLink(line.storeId, line.itemId), lineNotes(line)),
    replaced === line.itemId
      ? h("div", { class: "s-banner", "data-key": "prompt" }, prompt)
      : mayChange && h("div", { class: "s-pick-controls" }, controls),
    have >= unitsInStore(line) && pickCheck(line.itemId),
    keypad(caller, order, line),
  );
}

/**
 * Pieces and weights do not add up, so a mixed order counts its complete lines.
 * @type {(order: Order, lines: Line[]) => string}
 */
function progressText(order, lines) {
  const isMixed = new Set(lines.map(({ itemId }) => amount(1, itemId))).size > 1;
  if (isMixed)
    return text.linesPicked({ have: lines.filter((line) => picked(order, line) === line.reserved).length, wanted: lines.length });
  return text.totalProgress({
    have: totalAmount(lines, (line) => picked(order, line), amount),
    wanted: totalAmount(lines, (line) => ordered(order, line)),
  });
}

/** @type {import("../store-route.js").Screen} */
export const orderScreen = {
  // An order that is handed over or cancelled leaves the screen without a request.
  follows: ({ movements }, { order }) =>
    findOrder(order) ? missing !== null : movements.some(({ orderId, reason }) => orderId === order && reason === PAYMENT_REVOKED),

  async refresh({ route: { store, order: orderId } }) {
    missing = findOrder(orderId) ? null : { orderId, revoked: await findRevokedOrder(store, orderId) };
  },

  deselect() {
    forgetPickChecks();
    replace("");
  },

  scan({ caller, route }, scan) {
    const { itemId, qty } = scan;
    const order = findOrder(route.order);
    if (!order || !mayPick(caller)) return openItem(scan);
    const [lines, name] = [openLines(order, route.store), nameOf(itemId)];
    const original = lines.find((line) => line.itemId === replaced && line.itemId !== itemId && picked(order, line) < line.reserved);
    const line = lines.find((other) => other.itemId === itemId);
    const before = line && entered(order, line);
    replace("");
    const stopped = stopText(itemId) ?? lotText(itemId, scan.label);
    if (stopped) return rejectScan(stopped);
    if (isKit(itemId)) return rejectScan(text.isKit({ name }));
    if (original) return copy.rows.has(itemId) ? substitute(caller, order, original, scan) : rejectScan(text.notCarried({ name }));
    if (!line) return rejectScan(text.notOnOrder({ name }));
    const have = picked(order, line);
    const isTooMuch = unitOf(itemId) ? isTooHeavy(order, line, have + qty) : have + qty > line.reserved;
    if (isTooMuch && have === line.reserved) return rejectScan(text.allPicked({ qty: amount(have, itemId), name }));
    if (isTooMuch && !unitOf(itemId))
      return rejectScan(text.packTooLarge({ goods: units(qty, itemId), qty: amount(line.reserved - have, itemId) }));
    if (qty === 0) return mayWeigh(order, line) ? weigh(caller, order, line, have, qty) : rejectScan(text.noMoreInRecords({ name }));
    pick(caller, order, line, withScan(before ?? withCount(NOTHING, have), { itemId, qty }));
    requestAnimationFrame(() =>
      document.querySelector(`#store-lines [data-key="${CSS.escape(itemId)}"]`)?.scrollIntoView({ block: "center" }),
    );
  },

  selection({ caller, route }) {
    const order = findOrder(route.order);
    const line = order && openLines(order, route.store).find((other) => entered(order, other));
    if (!line || !selected) return null;
    // Each digit of a weight would change the order.
    const max = unitOf(line.itemId) ? -1 : unitsInStore(line);
    return { ...selected, max, set: (next) => pickCurrent(caller, order, line, next) };
  },

  render({ caller, route }) {
    const order = findOrder(route.order);
    const back = backLink(text.ordersToPick(), { store: route.store, tab: "pick" });
    const revoked = !order && missing?.orderId === route.order && missing.revoked;
    if (revoked) return [back, heading(userText(orderName(revoked))), emptyState(text.paymentRevoked(), errors.paymentRevoked())];
    if (!order) return [back, heading(text.order()), copy.lists.orders ? emptyState(text.nothingLeft(), text.orderIsGone()) : loading()];
    const lines = openLines(order, route.store);
    const have = lines.reduce((sum, line) => sum + picked(order, line), 0);
    const items = lines.map(({ itemId }) => itemId);
    const isComplete = have === openUnits(lines) && !lines.some(stoppedUnits);
    const mayScan = mayPick(caller);
    const short = button(text.shortPick(), () => shortPick(caller, order), {
      class: "s-secondary",
      "data-action": "short-pick",
      "data-key": "short-pick",
    });
    const ready = button(text.markReady(), () => markReady(order), { "data-action": "ready", "data-key": "ready" });
    const first = isComplete ? !readySince(order) && ready : lines.some((line) => unitsInStore(line) > 0) && short;
    return [
      back,
      heading(userText(orderName(order)), progressText(order, lines)),
      ...orderWarnings(items),
      h(
        "div",
        { class: "s-progress", "data-key": "progress" },
        badges(order),
        mayScan && have === 0 && h("p", { class: "s-hint" }, text.scanEach()),
      ),
      h(
        "ul",
        { class: "s-cards", id: "store-lines" },
        lines.map((line) => checkedLine(caller, order, line, mayScan)),
      ),
      mayScan && isComplete && !readySince(order) && notice(text.pressReady()),
      mayScan && h("div", { class: "s-dock", "data-key": "dock" }, actions(handOverButton(order), first)),
    ];
  },
};
