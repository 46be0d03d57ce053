// @ts-check
// An order's held refunds, which are not due until a person releases them, and the dialogs that release and dismiss one.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { amount, nameOf } from "../../data/catalog.js";
import { at, write } from "../../data/client.js";
import { may } from "../../data/viewer.js";
import { holdCauses, text } from "../../messages/messages-office-orders.js";
import { field } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { card, hint } from "../../parts/layout.js";
import { money, moneyInput } from "../../parts/money.js";
import { currencyInput, unchanged } from "./order-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {import("../../../shared/api-types.d.ts").HeldRefund} HeldRefund */
/** @typedef {import("../../parts/forms.js").Attempt} Attempt */

/** @param {HeldRefund} held */
const causeText = ({ cause }) => holdCauses[/** @type {keyof typeof holdCauses} */ (cause)]?.() ?? cause;

/** @param {HeldRefund} held */
const subjectText = ({ lines = [], paymentId }) =>
  [...lines.map(({ itemId, qty }) => `${amount(qty, itemId)} × ${nameOf(itemId)}`), paymentId].join(" · ");

/** @type {(order: Order, held: HeldRefund, decision: "release" | "dismiss", attempt: Attempt, priced?: object) => Promise<void>} */
async function decide(order, { refundId, paymentId }, decision, attempt, priced = {}) {
  await write(attempt.key, "POST", at`/orders/${order.orderId}/held-refunds/${decision}`, {
    ...(await unchanged(order, attempt)),
    ...(refundId ? { refundId } : { paymentId }),
    ...priced,
  });
}

/** @type {(order: Order, held: HeldRefund) => void} */
function openRelease(order, held) {
  const known = held.currency ? [held.currency] : [...new Set(order.payments.flatMap((payment) => payment.currency ?? []))];
  const currency = currencyInput(known, { isRequired: false });
  const refund = moneyInput(false);
  refund.control.addEventListener("input", () => (currency.control.required = refund.control.value.trim() !== ""));
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const amountMinor = refund.read(currency.read());
    await decide(order, held, "release", attempt, amountMinor ? { amountMinor, currency: currency.read() } : {});
    return { message: text.refundReleased() };
  }
  const whole = money(held);
  // A payment that came too late to buy the order goes back as a whole.
  const takesAmount = Boolean(held.refundId) || order.payments.some(({ paymentId, partial }) => paymentId === held.paymentId && partial);
  const content = [
    hint(causeText(held)),
    h("p", {}, userText(subjectText(held))),
    takesAmount
      ? field(currency.label, refund.control, whole ? text.emptyReleasesAll({ amount: whole }) : text.emptyReleasesUnpriced())
      : h("b", {}, whole),
    takesAmount && currency.element,
  ];
  openDialog(text.releaseRefund(), { content, submit: text.releaseRefund(), act });
}

/** @type {(order: Order, held: HeldRefund) => void} */
function openDismissal(order, held) {
  /** @param {Attempt} attempt */
  async function act(attempt) {
    await decide(order, held, "dismiss", attempt);
    return { message: text.refundDismissed() };
  }
  const content = [
    hint(text.dismissRefundExplained()),
    h("p", {}, userText(subjectText(held))),
    h("b", {}, money(held) ?? text.noAmount()),
  ];
  openDialog(text.dismissRefund(), { content, submit: text.dismissRefund(), isDangerous: true, act });
}

/** @type {(order: Order) => HTMLElement | null} */
export function heldRefundsCard(order) {
  if (!order.heldRefunds?.length) return null;
  /** @param {HeldRefund} held */
  const row = (held) =>
    h(
      "li",
      {},
      h("span", { class: "o-item" }, causeText(held), h("small", {}, userText(subjectText(held)))),
      h("b", {}, money(held) ?? text.noAmount()),
      may.sell() && dialogAction("release-refund", text.releaseRefund(), () => openRelease(order, held)),
      may.sell() && dialogAction("dismiss-refund", text.dismissRefund(), () => openDismissal(order, held)),
    );
  return card(text.heldRefunds(), h("ul", { class: "o-entries", "data-list": "held-refunds" }, order.heldRefunds.map(row)));
}
