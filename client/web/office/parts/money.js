// @ts-check
// Amounts of money, which the cluster keeps in a currency's minor unit.

import { number, parseNumber } from "../../shared/locale.js";
import { minorDigits } from "../data/currencies.js";
import { text } from "../messages/messages-office.js";
import { InputError, input } from "./fields.js";

/** @type {(priced: { amountMinor?: number | null, currency?: string | null }) => string | null} */
export const money = ({ amountMinor, currency }) =>
  typeof amountMinor === "number" && currency ? `${number(amountMinor, minorDigits(currency))} ${currency}` : null;

/** @param {import("../../shared/api-types.d.ts").Money} value As a spreadsheet has it: 12.5 for 1250 cents. */
export const inMajorUnits = ({ amountMinor, currency }) => amountMinor / 10 ** minorDigits(currency);

/**
 * @type {(isRequired: boolean, options?: { allowsZero?: boolean }) => { control: HTMLInputElement,
 *   set: (amountMinor: number, currency: string) => void, read: (currency: string) => number | undefined }}
 */
export function moneyInput(isRequired, { allowsZero = false } = {}) {
  const control = input("amount", { inputmode: "decimal", required: isRequired });
  return {
    control,
    set: (amountMinor, currency) => void (control.value = number(amountMinor, minorDigits(currency), { isGrouped: false })),
    read(currency) {
      if (!control.value.trim()) return undefined;
      const [digits, amountMinor] = [minorDigits(currency), parseNumber(control.value, minorDigits(currency))];
      if (amountMinor === null || (amountMinor === 0 && !allowsZero))
        throw new InputError(
          (allowsZero ? text.badCost : text.badAmount)({
            example: number(digits > 0 ? 125 * 10 ** (digits - 1) : 1250, digits, { isGrouped: false }),
          }),
          control,
        );
      return amountMinor;
    },
  };
}
