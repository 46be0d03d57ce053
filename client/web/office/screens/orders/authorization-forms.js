// @ts-check
// The dialogs that record what became of an authorization, for a shop that has not reported it.

import { h } from "../../../shared/elements.js";
import { text as entryText } from "../../messages/messages-office-order-entry.js";
import { text } from "../../messages/messages-office-orders.js";
import { InputError, field } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { money, moneyInput } from "../../parts/money.js";
import { currencyInput } from "./order-fields.js";
import { mayChangeWhole } from "./order-status.js";
import { changeOrder } from "./order-writes.js";
import { owedBack } from "./payment-form.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {Order["payments"][number]} Payment */
/** @typedef {import("../../parts/forms.js").Attempt} Attempt */

/** @type {(order: Order, payment: Payment) => void} */
function openCapture(order, payment) {
  const { paymentId, partial } = payment;
  const currency = currencyInput(payment.currency ? [payment.currency] : []);
  const captured = moneyInput(true);
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const priced = { amountMinor: captured.read(currency.read()), currency: currency.read() };
    if (priced.amountMinor === undefined) throw new InputError(entryText.enterAmount(), captured.control);
    const paid = await changeOrder(order, attempt, "payment", {
      paymentId,
      outcome: "SUCCEEDED",
      partial,
      holdId: order.holdId,
      ...priced,
    });
    return owedBack(paid, paymentId) ?? { message: entryText.paymentRecorded({ amount: money(priced) ?? "" }) };
  }
  const content = [
    h("p", {}, text.captureExplained({ payment: paymentId })),
    field(entryText.amountReceived(), captured.control, text.authorizedAmount({ amount: money(payment) ?? text.noAmount() })),
    currency.element,
  ];
  openDialog(text.recordCapture(), { content, submit: text.recordCapture(), act });
}

/** @type {(order: Order, payment: Payment) => void} */
function openVoid(order, { paymentId, status }) {
  /** @param {Attempt} attempt */
  async function act(attempt) {
    // A payment that has bought nothing is due as a whole, and its void is its refund.
    if (status === "REFUND_DUE") await changeOrder(order, attempt, "refund", { paymentId });
    else await changeOrder(order, attempt, "payment", { paymentId, outcome: "REVOKED" });
    return { message: text.voidRecorded() };
  }
  openDialog(text.markVoided(), { content: [h("p", {}, text.voidExplained({ payment: paymentId }))], submit: text.markVoided(), act });
}

/**
 * An authorization is voided if it has bought nothing or its order is cancelled, and otherwise captured.
 * @type {(order: Order, payment: Payment) => HTMLElement | null}
 */
export function authorizationAction(order, payment) {
  if (!mayChangeWhole(order) || payment.captured !== false || !["AUTHORIZED", "REFUND_DUE"].includes(payment.status)) return null;
  return payment.status === "REFUND_DUE" || ["CANCELLED", "EXPIRED"].includes(order.status)
    ? dialogAction("void", text.markVoided(), () => openVoid(order, payment))
    : dialogAction("capture", text.recordCapture(), () => openCapture(order, payment));
}
