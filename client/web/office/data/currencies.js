// @ts-check
// The minor units of currencies, in which the cluster keeps amounts of money.

/**
 * The ISO 4217 currencies whose minor unit is not a hundredth, as in client/tools/files/src/money.rs. Browsers show fewer decimals for
 * some, such as the Colombian peso.
 * @type {[decimals: number, codes: string][]}
 */
const DECIMALS = [
  [0, "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF"],
  [3, "BHD IQD JOD KWD LYD OMR TND"],
  [4, "CLF UYW"],
];

/** @param {string} currency */
export const minorDigits = (currency) => DECIMALS.find(([, codes]) => codes.split(" ").includes(currency))?.[0] ?? 2;
