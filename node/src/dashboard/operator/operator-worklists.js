// @ts-check
// What each list of `operator-attention.js` reads, how it is sorted, and which columns it has.

import { h, number, rowButton } from "../dom.js";
import { openRecord } from "./operator-lookup.js";
import { itemName } from "./operator-names.js";
import { storeLink } from "./operator-stores.js";
import { age, time } from "./operator-time.js";

/** @typedef {import("./operator-records.js").Order} Order */
/** @typedef {import("./operator-records.js").Transfer & { expectedAt: string, reference?: string }} Delivery */
/** @typedef {import("./operator-heartbeats.js").StoreStatus & { silentSince: string }} SilentStore */
/** @typedef {{ storeId: string, itemId: string, available: number, onHand: number, reserved: number, incoming: number }} Row */
/**
 * @template Item
 * @typedef {object} Worklist
 * @property {string} title
 * @property {string} hint What the list contains, and in which order.
 * @property {string} empty
 * @property {string} path
 * @property {string} field The member of a page that has the records.
 * @property {() => Record<string, string>} query
 * @property {string} [ageParameter] The query parameter that selects the records from before a time, if the operator may set it.
 * @property {number} [modelVersion] Below it there are no such records, and a node may not know the query.
 * @property {(item: Item) => number} rank The lowest comes first.
 * @property {import("./operator-table.js").Column<Item>[]} columns
 */

/** The most lines of one order that a list shows. The order's own view has all. */
const MAX_LINES = 3;
const HOUR_MS = 3_600_000;

/**
 * The currencies whose minor unit in ISO 4217 is smaller than the digits that browsers display for them.
 * @type {Record<string, number>}
 */
const ISO_DECIMALS = {
  ...Object.fromEntries("AFN ALL COP HUF IDR IRR KPW LAK LBP MGA MMK PKR RSD SLL SOS SYP YER".split(" ").map((code) => [code, 2])),
  IQD: 3,
};

/**
 * @param {string} id
 * @param {string | null | undefined} reference
 */
function recordButton(id, reference) {
  const label = reference ? h("bdi", {}, reference) : h("code", {}, id);
  return h("button", { type: "button", class: "link", title: id, "data-key": id, onclick: () => openRecord(id) }, label);
}

/** @param {Order} order */
const orderCell = (order) => [recordButton(order.orderId, order.reference), order.owner ? h("small", {}, h("bdi", {}, order.owner)) : null];

/** @param {{ itemId: string, qty: number }[]} lines */
function unitsCell(lines) {
  const shown = lines
    .slice(0, MAX_LINES)
    .map(({ itemId, qty }) => h("div", {}, `${number(qty)} × `, itemName(itemId), " ", h("bdi", { class: "item-id" }, itemId)));
  return [...shown, lines.length > MAX_LINES ? h("small", {}, `and ${number(lines.length - MAX_LINES)} more`) : null];
}

/** @param {string[]} stores */
const storesCell = (stores) => [...new Set(stores)].map((store) => h("div", {}, storeLink(store)));

/** @type {(amount: import("./operator-records.js").Amount) => string} */
function money({ amountMinor, maxAmountMinor, currency }) {
  if (typeof amountMinor !== "number")
    return maxAmountMinor === undefined
      ? "No amount stated"
      : `No amount stated, at most ${money({ amountMinor: maxAmountMinor, currency })}`;
  if (!currency) return `${number(amountMinor)} minor units`;
  const format = new Intl.NumberFormat("en", {
    style: "currency",
    currency,
    currencyDisplay: "code",
    minimumFractionDigits: ISO_DECIMALS[currency],
  });
  return format.format(amountMinor / 10 ** (format.resolvedOptions().maximumFractionDigits ?? 2));
}

/** @param {{ status: string }} entry */
const isDue = ({ status }) => status === "REFUND_DUE";

/** @param {Order} order */
function dueCell(order) {
  const entry = (/** @type {string} */ id, /** @type {string} */ amount) => h("div", {}, amount, h("small", {}, h("bdi", {}, id)));
  return [
    ...order.payments.filter(isDue).map((payment) => entry(payment.paymentId, money(payment))),
    ...(order.refunds ?? []).filter(isDue).map((refund) => entry(refund.refundId, money(refund))),
  ];
}

/**
 * The cancelled units that a refund is due for, or else the whole order.
 * @param {Order} order
 */
function refundedUnits(order) {
  const cancelled = (order.refunds ?? []).filter(isDue).flatMap((refund) => refund.lines ?? []);
  return cancelled.length > 0 ? cancelled : order.lines.map((line) => ({ ...line, qty: line.granted ?? 0 }));
}

/** @param {Order} order */
const readyStores = (order) => (order.ready ?? []).map(({ storeId }) => storeId);

/** @param {Order} order */
const readySince = (order) => (order.ready ?? []).map(({ readyAt }) => readyAt).sort()[0];

/** @param {Order} order */
function waitingUnits(order) {
  const stores = readyStores(order);
  return order.lines.flatMap(({ storeId, itemId, reserved }) => (reserved && stores.includes(storeId) ? { itemId, qty: reserved } : []));
}

/** @type {Worklist<Order>} */
const refunds = {
  title: "Refunds due",
  hint: "Orders with a refund that has not been recorded as paid, the oldest order first.",
  empty: "No refund is due",
  path: "/orders",
  field: "orders",
  query: () => ({ status: "REFUND_DUE" }),
  // The node lists them in the order of their creation.
  rank: () => 0,
  columns: [
    { title: "Order", cell: orderCell },
    { title: "Items", cell: (order) => unitsCell(refundedUnits(order)) },
    { title: "Store", cell: (order) => storesCell(refundedUnits(order).map(({ storeId }) => storeId)) },
    { title: "Placed", cell: ({ createdAt }) => createdAt && time(createdAt) },
    { title: "Due", cell: dueCell, isNumber: true },
  ],
};

/** @param {Order} order */
const heldCell = ({ heldRefunds = [] }) =>
  heldRefunds.map((refund) => h("div", {}, money(refund), h("small", {}, refund.cause.toLowerCase().replaceAll("_", " "))));

/** @type {Worklist<Order>} */
const held = {
  title: "Held refunds",
  hint: "Orders with a refund that waits to be released or dismissed in the back office or the CLI, the oldest order first.",
  empty: "No refund is held",
  path: "/orders",
  field: "orders",
  query: () => ({ status: "REFUND_HELD" }),
  modelVersion: 9,
  rank: () => 0,
  columns: [
    { title: "Order", cell: orderCell },
    { title: "Store", cell: ({ lines }) => storesCell(lines.map(({ storeId }) => storeId)) },
    { title: "Placed", cell: ({ createdAt }) => createdAt && time(createdAt) },
    { title: "Held", cell: heldCell, isNumber: true },
  ],
};

/** @type {Worklist<Row>} */
const oversold = {
  title: "Oversold rows",
  hint: "Rows in all stores with more promised than the store can supply, the lowest available quantity first.",
  empty: "No row is oversold",
  path: "/oversold",
  field: "rows",
  query: () => ({}),
  rank: (row) => row.available,
  columns: [
    { title: "Row", cell: (row) => rowButton(row.storeId, row.itemId) },
    { title: "Name", cell: (row) => itemName(row.itemId) },
    { title: "Available", cell: (row) => h("span", { class: "oversold" }, number(row.available)), isNumber: true },
    { title: "On hand", cell: (row) => number(row.onHand), isNumber: true },
    { title: "Reserved", cell: (row) => number(row.reserved), isNumber: true },
    { title: "Incoming", cell: (row) => number(row.incoming), isNumber: true },
  ],
};

/** @type {Worklist<Order>} */
const uncollected = {
  title: "Uncollected orders",
  hint: "Orders that a store has picked and not handed over, the longest wait first.",
  empty: "No such order is waiting",
  path: "/orders",
  field: "orders",
  query: () => ({ status: "READY" }),
  ageParameter: "readyBefore",
  rank: (order) => Date.parse(readySince(order)),
  columns: [
    { title: "Order", cell: orderCell },
    { title: "Items", cell: (order) => unitsCell(waitingUnits(order)) },
    { title: "Ready in", cell: (order) => storesCell(readyStores(order)) },
    { title: "Waiting for", cell: (order) => age(readySince(order)), isNumber: true },
  ],
};

/** @type {Worklist<Order>} */
const unpaid = {
  title: "Old unpaid orders",
  hint: "Orders that have reserved stock for over an hour without a payment, the oldest first.",
  empty: "No such order reserves stock",
  path: "/orders",
  field: "orders",
  query: () => ({ status: "PLACED", createdBefore: new Date(Date.now() - HOUR_MS).toISOString() }),
  ageParameter: "createdBefore",
  rank: ({ createdAt }) => (createdAt ? Date.parse(createdAt) : 0),
  columns: [
    { title: "Order", cell: orderCell },
    { title: "Items", cell: ({ lines }) => unitsCell(lines.map(({ itemId, reserved = 0 }) => ({ itemId, qty: reserved }))) },
    { title: "Expires", cell: ({ expiresAt }) => (expiresAt ? time(expiresAt) : "never") },
    { title: "Unpaid for", cell: ({ createdAt }) => (createdAt ? age(createdAt) : "unknown"), isNumber: true },
  ],
};

/** @type {Worklist<Delivery>} */
const overdue = {
  title: "Overdue deliveries",
  hint: "Deliveries and transfers with units in transit after their expected time, the most overdue first.",
  empty: "No delivery is overdue",
  path: "/transfers",
  field: "transfers",
  query: () => ({ status: "SHIPPED", expectedBefore: new Date().toISOString(), withReference: "true" }),
  rank: (delivery) => Date.parse(delivery.expectedAt),
  columns: [
    { title: "Delivery", cell: (delivery) => recordButton(delivery.transferId, delivery.reference) },
    { title: "In transit", cell: ({ itemId, inTransit }) => unitsCell([{ itemId, qty: inTransit }]) },
    { title: "From", cell: ({ fromStoreId, supplier }) => (fromStoreId ? storeLink(fromStoreId) : h("bdi", {}, supplier)) },
    { title: "To", cell: (delivery) => storeLink(delivery.toStoreId) },
    { title: "Overdue by", cell: (delivery) => age(delivery.expectedAt), isNumber: true },
  ],
};

/** @type {Worklist<SilentStore>} */
const silent = {
  title: "Silent stores",
  hint: "Stores whose sales may not have reached the cluster, the longest silence first.",
  empty: "No store is silent",
  path: "/heartbeats",
  field: "stores",
  query: () => ({ silent: "true" }),
  rank: (store) => Date.parse(store.silentSince),
  columns: [
    { title: "Store", cell: (store) => storeLink(store.storeId) },
    { title: "Last heartbeat", cell: (store) => time(store.lastHeartbeatAt) },
    { title: "Backlog", cell: (store) => number(store.backlog), isNumber: true },
    { title: "Silent for", cell: (store) => age(store.silentSince), isNumber: true },
  ],
};

export const WORKLISTS = { refunds, held, oversold, uncollected, unpaid, overdue, silent };
