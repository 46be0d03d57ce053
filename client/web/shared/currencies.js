// @ts-check
// The minor units of currencies, in which the cluster keeps amounts of money.

/** Browsers show these without decimals, but ISO 4217 and payment providers give them a minor unit. */
const WITH_CENTS = ["AFN", "ALL", "COP", "HUF", "IDR", "IRR", "LAK", "LBP", "MGA", "MMK", "PKR", "RSD", "SOS", "SYP", "YER"];

/** @param {string} currency */
export function minorDigits(currency) {
  if (currency === "IQD") return 3;
  return WITH_CENTS.includes(currency)
    ? 2
    : (new Intl.NumberFormat("en", { style: "currency", currency }).resolvedOptions().maximumFractionDigits ?? 2);
}
