// @ts-check
// Orders to pick: the list, and the sheets that fulfil an order in full or short. Backordered units are shown, and never fulfilled.

import { count, h, number, tail } from "./dom.js";
import { conditions, hasOpenUnits, hasRole, listOrdersToPick, listRows, openLines, startCount, unitsInStore } from "./store-api.js";
import { badge, button, dateTime, emptyState, heading, itemLink, moreButton, userText } from "./store-dom.js";
import { address } from "./store-route.js";
import { InvalidInput, checkboxField, openSheet, quantityField } from "./store-sheet.js";
import { units } from "./store-tasks.js";
import { randomId } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Order} Order
 * @typedef {import("./store-api.js").Line} Line
 * @typedef {import("./store-route.js").Context} Context
 */

/** Bounds the read that marks lines as short of stock. A store with more oversold items gets only some of the marks. */
const MAX_OVERSOLD_ROWS = 999;
/** A browser opens six connections to a host, and the feed holds one. */
const CONCURRENT_READS = 5;

/** @param {Order} order */
const orderName = (order) => order.reference || `Order ${tail(order.orderId)}`;

/** @type {(line: Line, qty: number) => { storeId: string, itemId: string, qty: number }} */
const part = ({ storeId, itemId }, qty) => ({ storeId, itemId, qty });

/** @param {Line[]} lines */
const openUnits = (lines) => lines.reduce((sum, line) => sum + line.reserved, 0);

/** @param {Order} order */
const isUnpaid = (order) => order.status === "COMMITTED";

/** @param {Order} order */
const unpaidNote = (order) => (isUnpaid(order) ? h("p", { class: "aside" }, "This order is not paid yet. Check how it is to be paid before the goods leave.") : null);

/** @param {Context} context */
export async function pickScreen(context) {
  const { store, q, shown } = context.route;
  const [orders, oversold] = await Promise.all([
    listOrdersToPick(store, q ? { reference: q } : {}, shown),
    listRows(store, { oversold: "true" }, MAX_OVERSOLD_ROWS),
  ]);
  const shortItems = new Set(oversold.items.map((row) => row.itemId));
  return [
    heading("Orders to pick", "Oldest first"),
    q ? h("a", { class: "s-back", href: address({ store, tab: "pick" }) }, "Show all orders") : null,
    orders.items.length === 0
      ? emptyState("Nothing to pick", q ? `No open order has the number ${q}.` : "Orders appear here as soon as they are paid or committed.")
      : h("ul", { class: "s-cards" }, orders.items.map((order) => orderCard(context, order, shortItems))),
    moreButton(context.route, orders),
  ];
}

/** @type {(order: Order, store: string, lines: Line[]) => HTMLElement | null} */
function progressBadge(order, store, lines) {
  if (lines.some((line) => line.backordered)) return badge("Waiting for goods", "bad");
  const ready = order.ready?.find(({ storeId }) => storeId === store);
  if (ready) return badge(`Ready since ${dateTime(ready.readyAt)}`, "good");
  return lines.some((line) => line.picked) ? badge("Partly picked") : null;
}

/** @type {(line: Line, isShort: boolean) => HTMLElement} */
function lineEntry({ storeId, itemId, reserved, confirmed, picked, backordered, expectedAt }, isShort) {
  const until = expectedAt ? `expected ${dateTime(expectedAt)}` : "no delivery date";
  return h(
    "li",
    { "data-key": itemId },
    h("b", { class: "s-qty" }, `${number(reserved)} ×`),
    itemLink(storeId, itemId),
    picked ? badge(`${number(picked)} picked`, "good") : null,
    confirmed > 0 ? badge(`${number(confirmed)} fulfilled`) : null,
    isShort ? badge("Short", "bad") : null,
    backordered ? h("p", { class: "s-waiting" }, `Waiting for ${number(backordered)}, ${until}`) : null,
  );
}

/** @type {(context: Context, order: Order, shortItems: Set<string>) => HTMLElement} */
function orderCard({ caller, route: { store } }, order, shortItems) {
  const lines = openLines(order, store);
  const name = orderName(order);
  const badges = [progressBadge(order, store, lines), isUnpaid(order) ? badge("Unpaid", "warn") : null].filter(Boolean);
  const inStore = lines.filter((line) => unitsInStore(line) > 0);
  const isWaiting = lines.some((line) => line.backordered);
  const verb = isWaiting ? "Fulfil part" : "Fulfil";
  const actions = h(
    "div",
    { class: "s-actions" },
    button("Short pick", () => shortPick(caller, order, inStore), { class: "s-secondary", "data-action": "short-pick", "aria-label": `Short pick ${name}` }),
    button(verb, () => fulfil(order, inStore, shortItems, isWaiting), { class: isWaiting ? "s-secondary" : undefined, "data-action": "fulfil", "aria-label": `${verb} ${name}` }),
  );
  return h(
    "li",
    { class: "s-card", "data-key": order.orderId },
    h("div", { class: "s-card-top" }, h("h3", { title: order.orderId }, userText(name)), h("small", {}, count(openUnits(lines), "unit", "units"))),
    badges.length > 0 ? h("p", { class: "s-badges" }, badges) : null,
    h("ul", { class: "s-lines" }, lines.map((line) => lineEntry(line, shortItems.has(line.itemId)))),
    inStore.length > 0 && (hasRole(caller, "stock") || hasRole(caller, "sell")) ? actions : null,
  );
}

/**
 * Fulfils the units of `lines` that are in the store. `isPart` tells that others are backordered.
 * @type {(order: Order, lines: Line[], shortItems: Set<string>, isPart: boolean) => void}
 */
function fulfil(order, lines, shortItems, isPart) {
  const short = lines.map((line) => line.itemId).filter((item) => shortItems.has(item));
  const form = () => ({
    isCurrent: () => hasOpenUnits(`/orders/${order.orderId}`, lines),
    body: [
      unpaidNote(order),
      short.length === 0 ? null : h("p", { class: "aside" }, "The store is short of ", userText(short.join(", ")), ". Fulfil only if you have found every unit."),
      h("p", {}, "Confirm that all of these are leaving the store, with the customer or in a parcel.", isPart ? " The rest stays on the order." : ""),
      h("ul", { class: "s-lines" }, lines.map((line) => h("li", {}, h("b", { class: "s-qty" }, `${number(unitsInStore(line))} ×`), userText(line.itemId)))),
    ],
    write: () => ({
      path: `/orders/${order.orderId}/fulfillments`,
      // Without lines, the request would also fulfil other stores' units.
      body: {
        fulfillmentId: randomId(),
        lines: lines.map((line) => part(line, unitsInStore(line))),
        ...conditions({ ifHoldId: order.holdId, ifOpenQty: openUnits(lines) }),
      },
      summary: `fulfilled ${isPart ? "part of " : ""}${orderName(order)}`,
    }),
  });
  openSheet({ title: isPart ? "Fulfil part of the order" : "Fulfil order", subject: orderName(order), submit: "Fulfil", form });
}

/**
 * The fields of one line of a short pick. `start` is absent if the caller may not count.
 * @param {Line} line
 * @param {number} index
 * @param {import("./store-api.js").CountStart | undefined} start
 */
function shortPickLine(line, index, start) {
  const { itemId, reserved } = line;
  const wanted = unitsInStore(line);
  const found = quantityField({ name: `found-${index}`, label: itemId, hint: `Units found, of ${number(wanted)}`, value: wanted, min: 0, max: wanted });
  // The picker may have some of these at hand, so no default is safe.
  const forOthers = (start?.row.committed ?? 0) - reserved;
  const otherOrders = forOthers > 0 ? ` Other paid orders have ${number(forOthers)}: include any that are picked.` : "";
  const others = quantityField({
    name: `others-${index}`,
    label: "Other units still in the store",
    hint: `Blocked, or set aside for other customers. The shelf is counted as empty.${otherOrders}`,
    value: forOthers > 0 ? undefined : (start?.row.blocked ?? 0),
    min: 0,
  });
  const isShort = () => (found.peek() ?? wanted) < wanted;
  others.element.hidden = true;
  found.input.addEventListener("input", () => (others.element.hidden = !start || !isShort()));
  return { line, start, found, others, isShort, element: h("div", { class: "s-group" }, found.element, others.element) };
}

/**
 * Counts the short items, fulfils the units found and optionally cancels the rest, in one atomic batch. Cancelling is offered only
 * together with the count, because the missing units would otherwise go back on sale.
 * @type {(caller: import("./store-api.js").Caller, order: Order, lines: Line[]) => void}
 */
function shortPick(caller, order, lines) {
  const { orderId, holdId: ifHoldId } = order;
  const mayCount = hasRole(caller, "stock");
  async function form() {
    /** @type {import("./store-api.js").CountStart[]} */
    const starts = [];
    for (let at = 0; mayCount && at < lines.length; at += CONCURRENT_READS) {
      starts.push(...(await Promise.all(lines.slice(at, at + CONCURRENT_READS).map((line) => startCount(line.storeId, line.itemId)))));
    }
    const entries = lines.map((line, index) => shortPickLine(line, index, starts[index]));
    const cancel = checkboxField("cancel", isUnpaid(order) ? "Cancel the missing units" : "Cancel the missing units and refund the customer");

    function write() {
      const foundSome = entries.filter(({ found }) => found.read() > 0);
      const picked = foundSome.map(({ line, found }) => part(line, found.read()));
      const short = entries.filter((entry) => entry.isShort());
      const firstInput = entries[0].found.input;
      if (short.length === 0) throw new InvalidInput("Lower the number for each item that is short. If you found everything, use Fulfil.", firstInput);
      if (picked.length === 0 && !mayCount) throw new InvalidInput("With nothing found, there is nothing that this key can record.", firstInput);
      const missing = short.map(({ line, found }) => part(line, unitsInStore(line) - found.read()));
      /** @type {object[]} */
      const commands = short.flatMap(({ line: { storeId, itemId }, start, found, others }) =>
        // The count dates from before the fulfillment, so it includes the units in the picker's hands.
        start ? [{ op: "count", storeId, itemId, counted: found.read() + others.read(), ...start.when, reason: "short pick" }] : [],
      );
      if (picked.length > 0) {
        const ifOpenQty = openUnits(foundSome.map(({ line }) => line));
        commands.push({ op: "fulfilOrder", orderId, fulfillmentId: randomId(), lines: picked, ...conditions({ ifHoldId, ifOpenQty }) });
      }
      if (cancel.input.checked) {
        // After the fulfillment, only the missing and the backordered units are open on these rows.
        const ifOpenQty = short.reduce((sum, { line, found }) => sum + line.reserved - found.read(), 0);
        commands.push({ op: "cancelOrder", orderId, refundId: randomId(), lines: missing, reason: "short pick", ...conditions({ ifHoldId, ifOpenQty }) });
      }
      const summary = `short pick of ${orderName(order)}, missing ${missing.map(({ qty, itemId }) => units(qty, itemId)).join(", ")}`;
      return { path: "/batch", body: { atomic: true, commands }, summary };
    }

    const intro = "The units that you found are fulfilled. Missing units stay on the order, so that another store can supply them.";
    const warning = "This key cannot correct the stock. Ask a colleague to count each short item, or the shop may keep selling it.";
    const body = [unpaidNote(order), h("p", {}, intro), mayCount ? null : h("p", { class: "aside" }, warning), ...entries.map((entry) => entry.element)];
    const isCurrent = () => hasOpenUnits(`/orders/${orderId}`, lines);
    return { body: [...body, mayCount && hasRole(caller, "sell") ? cancel.element : null], write, isCurrent };
  }
  openSheet({ title: "Short pick", subject: orderName(order), submit: "Save short pick", form });
}
