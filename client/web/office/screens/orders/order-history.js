// @ts-check
// An order's history, from its own times and from its records in the ledger.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { DISMISSED, reasonText } from "../../../shared/store-reasons.js";
import { find } from "../../data/client.js";
import { storeName } from "../../data/stores.js";
import { seesChain } from "../../data/viewer.js";
import { text as entryText } from "../../messages/messages-office-order-entry.js";
import { orderEvents, text } from "../../messages/messages-office-orders.js";
import { authorLinks, loadAuthors } from "../../parts/authors.js";
import { card, hint } from "../../parts/layout.js";
import { money } from "../../parts/money.js";
import { labelOf } from "../../parts/movement-list.js";
import { refundCauseOf } from "./order-accounts.js";
import { changesOf } from "./order-changes.js";
import { storesOf } from "./order-status.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {import("../../../shared/api-types.d.ts").OrderEvent} OrderEvent */

/** The history reads this many of an order's latest records, with one request each. */
const MOST_EVENTS = 20;
/** A dismissal is looked for in a store's latest page of records, and in this many pages after the refund was held. */
const SEARCHED_PAGES = 5;
const PAGE_RECORDS = 1000;

/** @param {OrderEvent} event */
const isWithdrawal = ({ kind, reason }) => kind === "ORDER_PAYMENT_REVOKED" || (kind === "ORDER_REFUND_WITHDRAWN" && reason === DISMISSED);

/**
 * The events that dismissed refunds or revoked payments. The order does not have their sequence numbers, so they are searched for.
 * @type {(order: Order) => Promise<OrderEvent[]>}
 */
async function withdrawals(order) {
  const revoked = order.payments.filter(({ status }) => status === "REVOKED");
  const standing = order.payments.filter((payment) => !payment.chargedBack && !revoked.includes(payment));
  const refunds = (order.withdrawnRefunds ?? []).filter((refund) => standing.some(({ paymentId }) => paymentId === refund.paymentId));
  // A payment whose refund is held or dismissed is listed as accepted.
  const payments = standing.filter((payment) => payment.status === "ACCEPTED" && refundCauseOf(payment));
  const expected = refunds.length + payments.length + revoked.length;
  if (!seesChain() || expected === 0) return [];
  /** @type {Map<number, OrderEvent>} */
  const found = new Map();
  /** @type {(range: { after?: number, before?: number }) => Promise<number | undefined>} Resolves to the next page's cursor. */
  async function search(range) {
    const parameters = { ...range, storeId: storesOf(order)[0], orderEvents: "true", limit: PAGE_RECORDS };
    const page = await find("/movements", parameters).catch(() => null);
    for (const record of page?.movements ?? []) if (record.orderId === order.orderId && isWithdrawal(record)) found.set(record.seq, record);
    return page?.next;
  }
  /** @type {number | undefined} */
  let after = refunds[0]?.seq;
  await search({ after, before: Number.MAX_SAFE_INTEGER });
  for (let pages = 0; after && pages < SEARCHED_PAGES && found.size < expected; pages++) after = await search({ after });
  return [...found.values()];
}

/** @param {Order} order The ledger's order events are open only to a viewer of all stores. */
export async function historyCard(order) {
  const parts = [order.fulfillments, order.refunds, order.withdrawnRefunds, order.returns, order.edits, order.cancellations].flatMap(
    (entries) => entries?.map(({ seq }) => seq) ?? [],
  );
  const [changes, withdrawn] = await Promise.all([changesOf(order), withdrawals(order)]);
  const others = parts.filter((seq) => !changes.some((change) => change.seq === seq));
  const seqs = seesChain() ? [...new Set(others)].sort((one, other) => one - other).slice(-MOST_EVENTS) : [];
  /** @type {OrderEvent[]} */
  const records = (await Promise.all(seqs.map((seq) => find("/movements", { before: seq + 1, limit: 1 }).catch(() => null)))).flatMap(
    (found) => found?.movements ?? [],
  );
  records.push(...withdrawn);
  await loadAuthors([...records, ...changes.map(({ movement }) => movement)]);
  const entries = [
    { at: order.createdAt, label: orderEvents.ORDER_PLACED() },
    // A payment or a commit that moves the order has the same time as its move.
    ...changes.map(({ label, movement }) => ({ at: movement.at, label, by: authorLinks(movement) })),
    { at: order.committedAt, label: orderEvents.ORDER_COMMITTED() },
    { at: order.paidAt, label: orderEvents.ORDER_PAID() },
    ...(order.ready ?? []).map(({ storeId, readyAt }) => ({ at: readyAt, label: text.readyIn({ store: storeName(storeId) }) })),
    ...records.map((record) => ({
      at: record.at,
      label: [labelOf(record), money(record), reasonText(record.reason ?? "")].filter(Boolean).join(" · "),
      by: authorLinks(record),
    })),
  ].flatMap((entry) => (entry.at ? [{ by: null, ...entry, at: entry.at }] : []));
  entries.sort((one, other) => one.at.localeCompare(other.at));
  return card(
    text.history(),
    !seesChain() && others.length > 0 && hint(entryText.partialHistory()),
    h(
      "ol",
      { class: "o-entries" },
      entries.map((entry) =>
        h(
          "li",
          {},
          h("span", { class: "o-item" }, userText(entry.label), entry.by && h("small", {}, entry.by)),
          h("time", { datetime: entry.at }, dateTime(entry.at)),
        ),
      ),
    ),
  );
}
