// @ts-check
// Which corrections of stock deserve a second look, and in which order a stocktake's differences are reviewed.

/**
 * @typedef {object} Line What both pages know of a stocktake's line.
 * @property {string} itemId
 * @property {number | null} [expected]
 * @property {number | null} [counted]
 * @property {number | null} [variance]
 * @property {number} [moved] The net change between its first tally and its last.
 * @property {number} [onHand] The stock now, where `expected` is that at the time of the count.
 * @property {{ amountMinor: number, currency?: string } | null} [varianceValue]
 * @property {{ decimals: number } | null} [unit]
 */

/** Fewer pieces or whole units are routine, even if they are the whole stock. */
const FEW_UNITS = 10;
/** This many are large whatever the stock: more than two cases of most goods. */
const MANY_UNITS = 50;
/** In a currency's minor unit, so 1,000 euros or dollars. It catches a few expensive pieces. */
export const LARGE_VALUE_MINOR = 100_000;
/** A stray digit multiplies a count by ten. Half of that allows for books that were wrong too. */
const TYPO_FACTOR = 5;
/** A confirmation has room for this many lines by rank, and as many likely typos. */
const HEADLINE_LINES = 4;

/** @type {(change: number, decimals?: number) => boolean} */
export const isManyUnits = (change, decimals = 0) => Math.abs(change) >= MANY_UNITS * 10 ** decimals;

/** @type {(before: number, change: number, decimals?: number) => boolean} */
export const isLargeCorrection = (before, change, decimals = 0) =>
  isManyUnits(change, decimals) || Math.abs(change) >= Math.max(FEW_UNITS * 10 ** decimals, Math.abs(before) / 2);

/** @param {Line} line */
const wholeUnits = ({ variance, unit }) => Math.abs(variance ?? 0) / 10 ** (unit?.decimals ?? 0);

/** @param {Line} line */
export const isLargeLine = ({ expected, variance, unit }) => isLargeCorrection(expected ?? 0, variance ?? 0, unit?.decimals);

/** @param {Line} line */
export function isLikelyTypo(line) {
  const { counted, expected } = line;
  if (typeof counted !== "number" || typeof expected !== "number") return false;
  return isManyUnits(wholeUnits(line)) && Math.max(counted, expected) >= TYPO_FACTOR * Math.min(counted, expected);
}

/** @type {<T extends Line>(lines: T[]) => T[]} The largest first, whatever they cost. */
export const likelyTypos = (lines) => lines.filter(isLikelyTypo).sort((one, other) => wholeUnits(other) - wholeUnits(one));

/**
 * The largest values first, and then the lines without a cost by their whole units. A likely typo without a cost could be worth
 * anything, so it leads.
 * @type {<T extends Line>(lines: T[]) => T[]}
 */
export function rankDifferences(lines) {
  /** @param {Line} line */
  function value(line) {
    if (!line.varianceValue?.amountMinor && isLikelyTypo(line)) return Number.MAX_VALUE;
    return line.varianceValue ? Math.abs(line.varianceValue.amountMinor) : -1;
  }
  return [...lines].sort((one, other) => value(other) - value(one) || wholeUnits(other) - wholeUnits(one));
}

/** @type {<T extends Line>(lines: T[]) => T[]} What a confirmation names. Typos and high values each get half of the space. */
export function headlineLines(lines) {
  const ranked = rankDifferences(lines);
  const valued = ranked.filter(({ varianceValue }) => varianceValue?.amountMinor);
  return [...new Set([...likelyTypos(lines).slice(0, HEADLINE_LINES), ...valued.slice(0, HEADLINE_LINES), ...ranked])].slice(
    0,
    2 * HEADLINE_LINES,
  );
}

/** @param {Line[]} lines All that a posting changes. Gains and losses do not cancel out. */
export function isLargePosting(lines) {
  /** @type {Map<string | undefined, number>} */
  const values = new Map();
  for (const { amountMinor, currency } of lines.flatMap(({ varianceValue }) => varianceValue ?? []))
    values.set(currency, (values.get(currency) ?? 0) + Math.abs(amountMinor));
  const units = lines.reduce((sum, line) => sum + wholeUnits(line), 0);
  return isManyUnits(units) || [...values.values()].some((value) => value >= LARGE_VALUE_MINOR);
}

/**
 * Whether zeroing the uncounted lines would now remove more of some item than was confirmed. Sales only reduce what it removes, so a
 * store that keeps trading can still post.
 * @type {(confirmed: Line[], current: Line[]) => boolean}
 */
export function zeroesMore(confirmed, current) {
  const variances = new Map(confirmed.map(({ itemId, variance }) => [itemId, variance]));
  return current.some(({ itemId, variance }) => (variance ?? 0) < Math.min(0, variances.get(itemId) ?? 0));
}
