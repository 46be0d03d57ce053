// @ts-check
// An order's held refunds, which are not due until a person releases them, and the dialogs that release and dismiss one.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { holdCauses, text } from "../../messages/messages-office-orders.js";
import { InputError, field } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { card, hint } from "../../parts/layout.js";
import { money, moneyInput } from "../../parts/money.js";
import { unpricedRefunds } from "./order-accounts.js";
import { currencyInput, leftToRefund } from "./order-fields.js";
import { mayChangeWhole } from "./order-status.js";
import { changeOrder } from "./order-writes.js";
import { openDecision, subjectOf, subjectText } from "./refund-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {import("../../parts/forms.js").Attempt} Attempt */
/** @typedef {import("../../../shared/api-types.d.ts").HeldRefund} HeldRefund */

/** @param {HeldRefund} held */
const causeText = ({ cause }) => holdCauses[/** @type {keyof typeof holdCauses} */ (cause)]?.() ?? cause;

/** @type {(order: Order, held: HeldRefund) => void} */
function openRelease(order, held) {
  const known = held.currency ? [held.currency] : [...new Set(order.payments.flatMap((payment) => payment.currency ?? []))];
  const currency = currencyInput(known, { isRequired: false });
  const refund = moneyInput(false);
  // A refund that is due without an amount blocks later ones. But two that are held with their goods block each other's amounts.
  const isBlocked = held.cause === "GOODS_LEFT" && unpricedRefunds(order).length > 1;
  const needsAmount = Boolean(held.refundId) && money(held) === null && !isBlocked;
  const unpricedNote = needsAmount ? leftToRefund(order) : text.emptyReleasesUnpriced();
  refund.control.addEventListener("input", () => (currency.control.required = refund.control.value.trim() !== ""));
  /** @param {Attempt} attempt */
  async function act(attempt) {
    const amountMinor = refund.read(currency.read());
    if (needsAmount && !amountMinor) throw new InputError(text.amountNeeded(), refund.control);
    const priced = amountMinor ? { amountMinor, currency: currency.read() } : {};
    await changeOrder(order, attempt, "held-refunds/release", { ...subjectOf(held), ...priced });
    return { message: text.refundReleased() };
  }
  const whole = money(held);
  // A payment that came too late to buy the order goes back as a whole.
  const takesAmount = Boolean(held.refundId) || order.payments.some(({ paymentId, partial }) => paymentId === held.paymentId && partial);
  const content = [
    hint(causeText(held)),
    h("p", {}, userText(subjectText(held))),
    takesAmount
      ? field(currency.label, refund.control, whole ? text.emptyReleasesAll({ amount: whole }) : unpricedNote)
      : h("b", {}, whole),
    takesAmount && currency.element,
  ];
  openDialog(text.releaseRefund(), { content, submit: text.releaseRefund(), act });
}

/** @type {(order: Order, held: HeldRefund) => void} */
function openDismissal(order, held) {
  const wording = { title: text.dismissRefund(), about: text.dismissRefundExplained(), done: text.refundDismissed() };
  openDecision(order, held, { ...wording, route: "held-refunds/dismiss" });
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
      mayChangeWhole(order) && dialogAction("release-refund", text.releaseRefund(), () => openRelease(order, held)),
      mayChangeWhole(order) && dialogAction("dismiss-refund", text.dismissRefund(), () => openDismissal(order, held)),
    );
  return card(text.heldRefunds(), h("ul", { class: "o-entries", "data-list": "held-refunds" }, order.heldRefunds.map(row)));
}
