// @ts-check
// A quantity as people read it: 350 of an item in kg with 3 decimals is 0.350 kg.

import { number } from "./locale.js";

/** @type {(qty: number, unit: import("./api-types.d.ts").Unit | undefined) => string} */
export const amountIn = (qty, unit) => (unit ? `${number(qty, unit.decimals)} ${unit.name}` : number(qty));
