// @ts-check
// Amounts of money, which the cluster keeps in a currency's minor unit.

import { number, parseNumber } from "../../shared/locale.js";
import { text } from "../messages/messages-office.js";
import { InputError, input } from "./fields.js";

/** Browsers show these without decimals, but ISO 4217 and payment providers give them a minor unit. */
const WITH_CENTS = ["AFN", "ALL", "COP", "HUF", "IDR", "IRR", "LAK", "LBP", "MGA", "MMK", "PKR", "RSD", "SOS", "SYP", "YER"];

/** @param {string} currency */
export function minorDigits(currency) {
  if (currency === "IQD") return 3;
  return WITH_CENTS.includes(currency)
    ? 2
    : (new Intl.NumberFormat("en", { style: "currency", currency }).resolvedOptions().maximumFractionDigits ?? 2);
}

/** @type {(priced: { amountMinor?: number | null, currency?: string | null }) => string | null} */
export const money = ({ amountMinor, currency }) =>
  typeof amountMinor === "number" && currency ? `${number(amountMinor, minorDigits(currency))} ${currency}` : null;

/**
 * @type {(isRequired: boolean) => { control: HTMLInputElement, set: (amountMinor: number, currency: string) => void,
 *   read: (currency: string) => number | undefined }}
 */
export function moneyInput(isRequired) {
  const control = input("amount", { inputmode: "decimal", required: isRequired });
  return {
    control,
    set: (amountMinor, currency) => void (control.value = number(amountMinor, minorDigits(currency), { isGrouped: false })),
    read(currency) {
      if (!control.value.trim()) return undefined;
      const [digits, amountMinor] = [minorDigits(currency), parseNumber(control.value, minorDigits(currency))];
      if (!amountMinor)
        throw new InputError(
          text.badAmount({ example: number(digits > 0 ? 125 * 10 ** (digits - 1) : 1250, digits, { isGrouped: false }) }),
          control,
        );
      return amountMinor;
    },
  };
}
