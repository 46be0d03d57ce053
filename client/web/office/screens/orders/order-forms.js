// @ts-check
// The dialogs that cancel, move and refund an order. Each write is conditional on the order that the page has shown.

import { h } from "../../../shared/elements.js";
import { newUuid } from "../../../shared/ids.js";
import { amount, nameOf } from "../../data/catalog.js";
import { at, request, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { allStores } from "../../data/stores.js";
import { hasVersion8, seesChain } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-orders.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, checkbox, choice, field, input, optional, quantityInput, select } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { hint } from "../../parts/layout.js";
import { orderName } from "../../parts/links.js";
import { money, moneyInput } from "../../parts/money.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {import("../../parts/forms.js").Attempt} Attempt */

/** A line offers this many of the stores with the most stock. */
const MOST_TARGETS = 100;

/** @param {Order} order */
const openLines = ({ lines }) => lines.filter(({ reserved }) => reserved > 0);

/** @param {Order} order */
export const isChangeable = (order) => ["PLACED", "PAID", "COMMITTED"].includes(order.status) && openLines(order).length > 0;

/** @param {Order} order */
export const refundablePayments = ({ payments }) => payments.filter(({ status, chargedBack }) => status === "ACCEPTED" && !chargedBack);

/**
 * The condition that the order is as shown. Below model version 8 the page compares it itself, a moment before the write.
 * @type {(order: Order, attempt: Attempt) => Promise<{ ifVersion?: number }>}
 */
export async function unchanged(order, { isRetry }) {
  if (hasVersion8() && typeof order.version === "number") return { ifVersion: order.version };
  const stateOf = (/** @type {Order} */ { status, holdId, lines, payments, refunds }) =>
    JSON.stringify([status, holdId, lines.map(({ reserved, confirmed }) => [reserved, confirmed]), payments, refunds]);
  if (!isRetry && stateOf(await request(at`/orders/${order.orderId}`)) !== stateOf(order)) throw staleError();
  return {};
}

/** @type {(order: Order, currency: string | null | undefined) => number} What is left to refund. It is NaN if an amount is unknown. */
function restMinor(order, currency) {
  const payments = refundablePayments(order).filter((payment) => !payment.currency || payment.currency === currency);
  const held = (order.heldRefunds ?? []).filter(({ cause }) => cause === "GOODS_LEFT");
  const refunds = [...(order.refunds ?? []), ...held].filter((refund) => payments.some(({ paymentId }) => paymentId === refund.paymentId));
  const [received, refunded] = [payments, refunds].map((entries) =>
    entries.reduce((total, { amountMinor }) => total + (amountMinor ?? NaN), 0),
  );
  return received - refunded;
}

/** @type {(order: Order, currency: string) => string | null} */
const rest = (order, currency) =>
  Number.isNaN(restMinor(order, currency)) ? null : money({ amountMinor: restMinor(order, currency), currency });

/** @param {Order} order */
export const isRefundable = (order) => refundablePayments(order).some(({ currency }) => restMinor(order, currency) !== 0);

/** @param {Order} order */
export function openCancel(order) {
  const [isPaid, reason] = [order.status === "PAID", input("reason", { maxlength: 200 })];
  // Before its payment, an order is cancelled as a whole.
  const lines =
    order.status === "PLACED"
      ? []
      : openLines(order).map((line) => ({ line, qty: quantityInput(line.itemId, line.reserved, nameOf(line.itemId)) }));
  const currency = isPaid && seesChain() ? refundablePayments(order).find((payment) => payment.currency)?.currency : null;
  const [refund, waived] = [moneyInput(false), checkbox("no-refund")];
  const left = currency ? rest(order, currency) : null;
  const isUntouched = order.lines.every(({ confirmed }) => confirmed === 0) && !order.cancellations?.length;
  const amountField =
    currency &&
    field(text.refundAmount({ currency }), refund.control, [
      left && text.leftToRefund({ amount: left }),
      " ",
      isUntouched && text.emptyRefundsAll(),
    ]);
  waived.addEventListener("change", () => amountField && (amountField.hidden = waived.checked));

  /** @param {Attempt} attempt */
  async function act(attempt) {
    const wanted = lines.map(({ line: { storeId, itemId, reserved }, qty }) => {
      if (qty.read(0) > reserved)
        throw new InputError(text.atMost({ item: nameOf(itemId), amount: amount(reserved, itemId) }), qty.control);
      return { storeId, itemId, qty: qty.read(0) };
    });
    const isWhole = wanted.every(({ qty }, position) => qty === lines[position].line.reserved);
    if (lines.length > 0 && wanted.every(({ qty }) => qty === 0)) throw new InputError(text.nothingToCancel(), lines[0].qty.control);
    const amountMinor = currency && !waived.checked ? refund.read(currency) : undefined;
    // A refund without an amount would block every later one until somebody prices it.
    if (left && !waived.checked && amountMinor === undefined && !(isWhole && isUntouched))
      throw new InputError(text.amountNeeded(), refund.control);
    const { status, heldRefunds = [] } = await write(attempt.key, "POST", at`/orders/${order.orderId}/cancel`, {
      ...(await unchanged(order, attempt)),
      // A viewer with a store scope is shown only some of the lines.
      ...(lines.length > 0 && {
        refundId: `office-${attempt.uuid()}`,
        lines: isWhole && seesChain() ? undefined : wanted.filter(({ qty }) => qty > 0),
      }),
      ...(amountMinor && { amountMinor, currency }),
      ...(waived.checked && { refund: false }),
      reason: optional(reason),
    });
    const message = status === "CANCELLED" ? text.orderCancelled() : text.unitsCancelled();
    return { message: heldRefunds.length > 0 ? `${message} ${text.refundIsHeld()}` : message };
  }
  const content = [
    hint(lines.length > 0 ? text.cancelExplained() : text.cancelUnpaid()),
    lines.map(({ line, qty }) =>
      field(nameOf(line.itemId), qty.element, text.openIn({ amount: amount(line.reserved, line.itemId), store: line.storeId })),
    ),
    amountField || null,
    isPaid && choice(waived, text.noRefund(), text.noRefundHint()),
    field(common.reasonOptional(), reason),
  ];
  openDialog(text.cancelOrder({ name: orderName(order) }), { content, submit: text.confirmCancel(), isDangerous: true, act });
}

/** @param {Order} order */
export async function openMove(order) {
  const [lines, storeIds] = [openLines(order), await allStores()];
  const itemIds = [...new Set(lines.map(({ itemId }) => itemId))];
  /** @type {import("../../../shared/api-types.d.ts").Availability} */
  const { items } = await write(newUuid(), "POST", "/availability", { itemIds, storeIds });
  const targets = lines.map(({ storeId, itemId, reserved }) => {
    const stores = (items[itemIds.indexOf(itemId)]?.stores ?? []).filter(
      (store) => store.storeId !== storeId && store.sellable >= reserved,
    );
    stores.sort((one, other) => Number(one.silent ?? false) - Number(other.silent ?? false) || other.sellable - one.sellable);
    /** @type {[string, string][]} */
    const options = stores
      .slice(0, MOST_TARGETS)
      .map((store) => [
        store.storeId,
        (store.silent ? text.silentTarget : text.target)({ store: store.storeId, amount: amount(store.sellable, itemId) }),
      ]);
    return select("target", [[storeId, text.stayIn({ store: storeId })], ...options]);
  });
  /** @param {Attempt} attempt */
  async function act(attempt) {
    if (lines.every(({ storeId }, position) => targets[position].value === storeId)) throw new InputError(text.nothingToMove(), targets[0]);
    const moved = lines.map(({ itemId, reserved }, position) => ({ storeId: targets[position].value, itemId, qty: reserved }));
    await write(attempt.key, "PUT", at`/orders/${order.orderId}/lines`, {
      ...(await unchanged(order, attempt)),
      holdId: `H-${attempt.uuid()}`,
      lines: moved,
    });
    return { message: text.orderMoved() };
  }
  const fields = lines.map(({ itemId, reserved, picked }, position) =>
    field(
      `${amount(reserved, itemId)} × ${nameOf(itemId)}`,
      targets[position],
      targets[position].length === 1 ? (seesChain() ? text.nowhereElse : text.noneOfYours)() : Boolean(picked) && text.alreadyPicked(),
    ),
  );
  openDialog(text.moveOrder({ name: orderName(order) }), {
    content: [hint(text.moveExplained()), fields],
    submit: text.confirmMove(),
    act,
  });
}

/** @param {string[]} known The currencies of the order's payments, if they state any. */
export function currencyInput(known, { isRequired = true } = {}) {
  const control =
    known.length > 0
      ? select(
          "currency",
          known.map((code) => [code, code]),
        )
      : input("currency", { required: isRequired, pattern: "[A-Za-z]{3}", placeholder: "EUR" });
  return {
    control,
    element: known.length !== 1 && field(text.currency(), control),
    label: known.length === 1 ? text.refundAmount({ currency: known[0] }) : text.amount(),
    read: () => control.value.toUpperCase(),
  };
}

/** @param {Order} order */
export function openRefund(order) {
  const known = [...new Set(refundablePayments(order).flatMap((payment) => payment.currency ?? []))];
  const [refund, currency, reason] = [moneyInput(true), currencyInput(known), input("reason", { maxlength: 200 })];
  // A viewer with a store scope is not shown the refunds of an order that other stores share.
  const left = seesChain() ? known.flatMap((code) => rest(order, code) ?? []).join(" + ") : "";
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const priced = { amountMinor: refund.read(currency.read()), currency: currency.read() };
    await write(attempt.key, "POST", at`/orders/${order.orderId}/refunds`, {
      ...(await unchanged(order, attempt)),
      ...priced,
      refundId: `office-${attempt.uuid()}`,
      reason: optional(reason),
    });
    return { message: text.refundRequested({ amount: money(priced) ?? "" }) };
  }
  const content = [
    hint(text.refundExplained()),
    !seesChain() && hint(text.refundNeedsEveryStore()),
    field(currency.label, refund.control, left && text.leftToRefund({ amount: left })),
    currency.element,
    field(common.reasonOptional(), reason),
  ];
  openDialog(text.refundOrder({ name: orderName(order) }), { content, submit: text.refundAction(), act });
}

/** @type {(order: Order, due: { paymentId: string, refundId?: string, amountMinor?: number | null, currency?: string | null }) => void} */
export function openRefundPaid(order, due) {
  const { refundId, paymentId } = due;
  const currency =
    refundId && money(due) === null && hasVersion8() ? order.payments.find((payment) => payment.paymentId === paymentId)?.currency : null;
  const refunded = moneyInput(true);
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const priced = currency && { amountMinor: refunded.read(currency), currency };
    await write(attempt.key, "POST", at`/orders/${order.orderId}/refund`, {
      ...(await unchanged(order, attempt)),
      ...(refundId ? { refundId } : { paymentId }),
      ...priced,
    });
    return { message: text.refundRecorded() };
  }
  const content = [
    h("p", {}, text.markRefundedExplained({ payment: paymentId })),
    money(due) ? h("b", {}, money(due)) : null,
    currency ? field(text.refundAmount({ currency }), refunded.control) : null,
  ];
  openDialog(text.markRefunded(), { content, submit: text.markRefunded(), act });
}

/** @type {(order: Order, paymentId: string) => void} */
export function openDisputeWon(order, paymentId) {
  /** @param {Attempt} attempt */
  async function act(attempt) {
    await write(attempt.key, "POST", at`/orders/${order.orderId}/chargebacks/reverse`, { ...(await unchanged(order, attempt)), paymentId });
    return { message: text.disputeRecorded() };
  }
  openDialog(text.disputeWon(), {
    content: [h("p", {}, text.disputeWonExplained({ payment: paymentId }))],
    submit: text.disputeWon(),
    act,
  });
}
