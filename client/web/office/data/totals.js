// @ts-check
// Sums values and quantities. Two currencies, or two units, are never added together.

/** @typedef {import("../../shared/api-types.d.ts").Money} Money */
/** @typedef {Omit<import("../../shared/api-types.d.ts").CategoryValue, "category">} StockValue */
/** @typedef {import("../../shared/api-types.d.ts").UnitTotal} UnitTotal */

/** @type {(values: Money[]) => Money[]} One sum for each currency, ordered by its code. */
export function sumByCurrency(values) {
  /** @type {Map<string, number>} */
  const sums = new Map();
  for (const { amountMinor, currency } of values) sums.set(currency, (sums.get(currency) ?? 0) + amountMinor);
  return [...sums]
    .map(([currency, amountMinor]) => ({ amountMinor, currency }))
    .sort((one, other) => one.currency.localeCompare(other.currency));
}

/** @param {UnitTotal} total Like the cluster, it takes "KG" and "kg" for one unit. */
export const unitKey = ({ unit }) => (unit ? `${unit.name.toLowerCase()} ${unit.decimals}` : "");

/** @type {(totals: UnitTotal[]) => UnitTotal[]} One sum for each unit, with pieces first. */
export function sumByUnit(totals) {
  /** @type {Map<string, UnitTotal>} */
  const sums = new Map();
  for (const total of totals) sums.set(unitKey(total), { unit: total.unit, qty: (sums.get(unitKey(total))?.qty ?? 0) + total.qty });
  return [...sums.values()].sort((one, other) => unitKey(one).localeCompare(unitKey(other)));
}

/** @type {(parts: StockValue[]) => StockValue} */
export function sumOfStock(parts) {
  /** @param {"items" | "itemsWithoutCost" | "negativeItems"} name */
  const count = (name) => parts.reduce((sum, part) => sum + part[name], 0);
  return {
    value: sumByCurrency(parts.flatMap(({ value }) => value)),
    negativeValue: sumByCurrency(parts.flatMap(({ negativeValue }) => negativeValue ?? [])),
    onHand: sumByUnit(parts.flatMap(({ onHand }) => onHand)),
    items: count("items"),
    itemsWithoutCost: count("itemsWithoutCost"),
    negativeItems: count("negativeItems"),
  };
}
