// @ts-check
// The units that convert into each other, as in cluster/model/src/types/values/unit.rs.

/** @typedef {{ name: string, decimals: number }} Unit With kg and 3 decimals, a quantity of 350 is 0.350 kg. */

/** Each size is in billionths of a gram, a millilitre or a millimetre. */
const MEASURES = [
  {
    names: "kg kgs kilo kilos kilogram kilograms kilogramo kilogramos quilo quilos quilograma quilogramas",
    of: "mass",
    size: 1_000_000_000_000n,
  },
  { names: "g gr grs gram grams gramo gramos grama gramas", of: "mass", size: 1_000_000_000n },
  { names: "lb lbs pound pounds libra libras", of: "mass", size: 453_592_370_000n },
  { names: "oz ounce ounces", of: "mass", size: 28_349_523_125n },
  { names: "l lt lts litre litres liter liters litro litros", of: "volume", size: 1_000_000_000_000n },
  { names: "ml", of: "volume", size: 1_000_000_000n },
  { names: "m mt mts metre metres meter meters metro metros", of: "length", size: 1_000_000_000_000n },
  { names: "cm", of: "length", size: 10_000_000_000n },
];

/** @param {Unit} unit */
const measureOf = ({ name }) => MEASURES.find(({ names }) => names.split(" ").includes(name.toLowerCase()));

/** @param {Unit} unit */
export const isMeasure = (unit) => unit.decimals > 0 || measureOf(unit) !== undefined;

/**
 * The nearest whole quantity in another unit, or 0 if that measures something else.
 * @type {(qty: number, from: Unit, to: Unit) => number}
 */
export function convert(qty, from, to) {
  const [stated, own] = [from, to].map((unit) => measureOf(unit) ?? { of: `in ${unit.name.toLowerCase()}`, size: 1n });
  const [times, over] = [stated.size * 10n ** BigInt(to.decimals), own.size * 10n ** BigInt(from.decimals)];
  return stated.of === own.of ? Number((times * BigInt(qty) + over / 2n) / over) : 0;
}
