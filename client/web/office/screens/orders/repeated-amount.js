// @ts-check
// Asks before an order gets a second payment or refund of the same amount, because a colleague may have recorded it already.

import { text } from "../../messages/messages-office-order-entry.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { money } from "../../parts/money.js";

/** @typedef {{ amountMinor?: number | null, currency?: string | null }} Amount */

const WORDING = {
  payment: { label: text.furtherPayment, refusal: text.paymentRepeated },
  refund: { label: text.furtherRefund, refusal: text.refundRepeated },
};

/**
 * `check` throws until the viewer has confirmed an amount that is among the `earlier` ones.
 * @type {(kind: keyof typeof WORDING, earlier: Amount[]) => { element: HTMLElement, check: (entered: Amount) => void }}
 */
export function repeatedAmountField(kind, earlier) {
  const { label, refusal } = WORDING[kind];
  const confirmation = checkbox(`further-${kind}`);
  const element = Object.assign(choice(confirmation, label()), { hidden: true });
  /** @param {Amount} entered */
  function check(entered) {
    element.hidden = !earlier.some(({ amountMinor }) => amountMinor === entered.amountMinor);
    if (!element.hidden && !confirmation.checked) throw new InputError(refusal({ amount: money(entered) ?? "" }), confirmation);
  }
  return { element, check };
}
