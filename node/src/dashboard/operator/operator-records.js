// @ts-check
// Renders an order, a hold, a transfer or a movement that `operator-search.js` has found.

import { tableHead, tableRow } from "../../../../client/web/shared/columns.js";
import { h, number, rowButton } from "../dom.js";
import { kindLabel, quantityLabel } from "./operator-movements.js";
import { itemName } from "./operator-names.js";

/**
 * @typedef {"granted" | "reserved" | "picked" | "backordered" | "confirmed" | "released" | "expired" | "returned" | "writtenOff"} Counter
 */
/** @typedef {Record<string, number>} Reported Each reporter's total. */
/** @typedef {{ storeId: string, itemId: string, expectedAt?: string, reported?: Reported } & Partial<Record<Counter, number>>} Line */
/** @typedef {{ storeId: string, itemId: string, qty: number }} Units */
/** @typedef {{ amountMinor?: number | null, maxAmountMinor?: number, currency?: string | null }} Amount */
/** @typedef {{ status: string, holdId: string, owner: string | null, expiresAt: string | null, lines: Line[] }} Reservation */
/** @typedef {Reservation & { kind?: string, reason?: string, orderId?: string }} Hold */
/**
 * @typedef {Reservation & { orderId: string, reference: string | null, refundDue: boolean, fulfillment?: string,
 *   payments: (Amount & { paymentId: string, status: string, partial?: boolean, chargedBack?: boolean, cause?: string })[],
 *   fulfillments?: { fulfillmentId: string, lines: unknown[] }[],
 *   refunds?: (Amount & { refundId: string, status: string, lines?: Units[] })[], returns?: { returnId: string, lines: unknown[] }[],
 *   createdAt?: string, heldRefunds?: (Amount & { refundId?: string, paymentId: string, cause: string })[],
 *   committedAt?: string, paidAt?: string, metadata?: Record<string, string>, ready?: { storeId: string, readyAt: string }[],
 *   edits?: { editId: string, added: Units[], removed: Units[] }[], cancellations?: { refundId: string, lines: Units[] }[],
 *   withdrawnRefunds?: { refundId: string }[], withdrawnPayments?: string[] }} Order
 */
/**
 * @typedef {{ transferId: string, status: string, kind?: string, supplier?: string, expectedAt?: string, itemId: string,
 *   fromStoreId: string, toStoreId: string, qty: number, received: number, inTransit: number, shortfall: number,
 *   returned: number, excess?: number, fromBlockId?: string, blockId?: string, reference?: string, reported?: Reported }} Transfer
 */
/**
 * @typedef {{ seq: number, at: string, kind: string, storeId: string, itemId: string, qty: number, actor?: string, staff?: string,
 *   reason?: string,
 *   holdId?: string, orderId?: string, transferId?: string, reversesSeq?: number, reversedKind?: string, alreadyCounted?: boolean,
 *   corrects?: number, runId?: string }} Movement
 */
/**
 * @typedef {{ type: "order", record: Order } | { type: "hold", record: Hold } | { type: "transfer", record: Transfer }
 *   | { type: "movement", record: Movement }} Found
 */
/** @typedef {[name: string, value: string | Node | null | undefined]} Fact */

/** @type {[Counter, string][]} */
const COUNTERS = [
  ["granted", "Granted"],
  ["reserved", "Reserved"],
  ["picked", "Picked"],
  ["backordered", "Backordered"],
  ["confirmed", "Sold"],
  ["released", "Released"],
  ["expired", "Expired"],
  ["returned", "Returned"],
  ["writtenOff", "Written off"],
];

/** @param {string} name */
const words = (name) => name.toLowerCase().replaceAll("_", " ");

/** @param {{ reported?: Reported }} line */
const reportedLabel = ({ reported = {} }) =>
  Object.entries(reported)
    .map(([reporter, qty]) => `${words(reporter)} ${number(qty)}`)
    .join(", ");

/** @param {string | null | undefined} time */
const dateTime = (time) => time && new Date(time).toLocaleString("en-GB");

/**
 * @param {Found} found
 * @returns {string} A key that is equal for two finds of one record.
 */
export function keyOf({ type, record }) {
  if (type === "order") return record.orderId;
  if (type === "hold") return record.holdId;
  return type === "transfer" ? record.transferId : `#${record.seq}`;
}

/**
 * @param {Found} found
 * @param {(id: string) => void} lookUp Opens a related record.
 * @returns {HTMLElement}
 */
export function recordCard(found, lookUp) {
  /** @param {string | undefined} id */
  const link = (id) => id && h("button", { type: "button", class: "link mono", onclick: () => lookUp(id) }, id);
  const id = keyOf(found);
  switch (found.type) {
    case "order": {
      const order = found.record;
      const isUnpaid = order.committedAt && !order.paidAt && order.status !== "CANCELLED";
      const status = [order.status, isUnpaid && "unpaid", order.refundDue && "refund due", order.heldRefunds?.length && "refund held"]
        .filter(Boolean)
        .join(", ");
      return card("Order", id, status, [...orderFacts(order), ["Hold", link(order.holdId)]], lineTable(order.lines, id));
    }
    case "hold": {
      const hold = found.record;
      /** @type {Fact[]} */
      const facts = [
        ["Owner", hold.owner],
        ["Reason", hold.reason],
        ["Expires", dateTime(hold.expiresAt)],
        ["Order", link(hold.orderId)],
      ];
      return card(hold.kind === "BLOCK" ? "Block" : "Hold", id, hold.status, facts, lineTable(hold.lines, id));
    }
    case "transfer":
      return card(found.record.kind === "DELIVERY" ? "Delivery" : "Transfer", id, found.record.status, transferFacts(found.record));
    case "movement": {
      const { at, storeId, itemId, actor, staff, reason, reversesSeq, corrects, runId } = found.record;
      return card("Movement", id, kindLabel(found.record), [
        ["Row", rowButton(storeId, itemId)],
        ["Quantity", quantityLabel(found.record)],
        ["Reverses", reversesSeq ? `#${reversesSeq}` : null],
        ["Corrects", corrects && !reversesSeq ? `#${corrects}` : null],
        ["Run", runId],
        ["Time", dateTime(at)],
        ["Actor", actor],
        ["Staff", staff],
        ["Reason", reason],
      ]);
    }
  }
}

/**
 * A reversal leaves a fulfillment or return on its order, without lines. So does a report of goods that were booked already.
 * @type {(id: string, lines: unknown[]) => string}
 */
const partLabel = (id, lines) => (lines.length === 0 ? `${id} (reversed or already booked)` : id);

/** @type {(lines: Units[], sign: string) => string[]} */
const unitLabels = (lines, sign) => lines.map(({ storeId, itemId, qty }) => `${sign}${number(qty)} ${storeId}/${itemId}`);

/** @type {(id: string, added: Units[], removed: Units[]) => string} */
const changeLabel = (id, added, removed) =>
  `${id} (${[...unitLabels(added, "+"), ...unitLabels(removed, "−")].join(", ") || "same units"})`;

/**
 * @param {Order} order
 * @returns {Fact[]}
 */
function orderFacts(order) {
  return [
    ["Reference", order.reference],
    ["Owner", order.owner],
    ["Placed", dateTime(order.createdAt)],
    ["Committed", dateTime(order.committedAt)],
    ["Paid", dateTime(order.paidAt)],
    ["Ready", order.ready?.map(({ storeId, readyAt }) => `${storeId} since ${dateTime(readyAt)}`).join("; ")],
    [
      "Expected",
      order.lines
        .flatMap(({ storeId, itemId, expectedAt }) => (expectedAt ? `${storeId}/${itemId} on ${dateTime(expectedAt)}` : []))
        .join("; "),
    ],
    ["Pay by", order.status === "PLACED" ? dateTime(order.expiresAt) : null],
    [
      "Payments",
      order.payments
        .map(({ paymentId, status, partial, chargedBack, cause }) => {
          const marks = [partial && "partial", chargedBack ? "charged back" : words(status), cause && words(cause)];
          return `${paymentId} (${marks.filter(Boolean).join(", ")})`;
        })
        .join(", "),
    ],
    ["Fulfillments", order.fulfillments?.map(({ fulfillmentId, lines }) => partLabel(fulfillmentId, lines)).join(", ")],
    ["Refunds", order.refunds?.map(({ refundId, status }) => `${refundId} (${words(status)})`).join(", ")],
    ["Held refunds", order.heldRefunds?.map(({ refundId, paymentId, cause }) => `${refundId ?? paymentId} (${words(cause)})`).join(", ")],
    [
      "Withdrawn refunds",
      [...(order.withdrawnRefunds ?? []).map(({ refundId }) => refundId), ...(order.withdrawnPayments ?? [])].join(", "),
    ],
    ["Returns", order.returns?.map(({ returnId, lines }) => partLabel(returnId, lines)).join(", ")],
    ["Edits", order.edits?.map(({ editId, added, removed }) => changeLabel(editId, added, removed)).join(", ")],
    ["Cancelled without a refund", order.cancellations?.map(({ refundId, lines }) => changeLabel(refundId, [], lines)).join(", ")],
    [
      "Metadata",
      Object.entries(order.metadata ?? {})
        .map(([key, value]) => `${key}: ${value}`)
        .join("; "),
    ],
  ];
}

/**
 * @param {Transfer} transfer
 * @returns {Fact[]}
 */
function transferFacts(transfer) {
  return [
    ["Reference", transfer.reference],
    ["From", transfer.fromStoreId ? rowButton(transfer.fromStoreId, transfer.itemId) : transfer.supplier],
    ["To", h("span", {}, rowButton(transfer.toStoreId, transfer.itemId), " ", itemName(transfer.itemId))],
    ["Expected", dateTime(transfer.expectedAt)],
    ["Quantity", number(transfer.qty)],
    ["In transit", number(transfer.inTransit)],
    ["Received", number(transfer.received)],
    ["Reported by", reportedLabel(transfer)],
    ["Excess", transfer.excess ? number(transfer.excess) : null],
    ["Shortfall", transfer.shortfall > 0 ? number(transfer.shortfall) : null],
    ["Returned", transfer.returned > 0 ? number(transfer.returned) : null],
    ["From block", transfer.fromBlockId],
    ["Arrived in block", transfer.blockId],
  ];
}

/**
 * @param {string} title
 * @param {string} id
 * @param {string} status
 * @param {Fact[]} facts Those without a value are left out.
 * @param {HTMLElement} [lines]
 * @returns {HTMLElement}
 */
function card(title, id, status, facts, lines) {
  const entries = facts
    .filter(([, value]) => value)
    .map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", { dir: "auto" }, value)));
  return h(
    "article",
    { class: "record", "data-id": id },
    h("div", { class: "found" }, h("h3", {}, title), h("span", { class: "mono" }, id), h("span", { class: "tag" }, words(status))),
    entries.length > 0 ? h("dl", {}, entries) : null,
    lines,
  );
}

/**
 * @param {Line[]} lines
 * @param {string} id
 * @returns {HTMLElement}
 */
function lineTable(lines, id) {
  const counters = COUNTERS.filter(([counter]) => counter === "granted" || lines.some((line) => line[counter]));
  /** @type {import("../../../../client/web/shared/columns.js").Column<Line>[]} */
  const columns = [{ title: "Row", cell: (line) => [rowButton(line.storeId, line.itemId), " ", itemName(line.itemId)] }];
  for (const [counter, title] of counters) columns.push({ title, isNumber: true, cell: (line) => number(line[counter] ?? 0) });
  if (lines.some(reportedLabel)) columns.push({ title: "Reported by", cell: reportedLabel });
  const rows = lines.map((line) => tableRow(columns, line));
  const table = h("table", {}, tableHead(columns), h("tbody", {}, rows));
  return h("div", { class: "scroll", role: "group", "aria-label": `Lines of ${id}` }, table);
}
