// @ts-check
// The days of a report, and its figures as changes that add up.

/** @typedef {import("../../shared/api-types.d.ts").PeriodValue} PeriodValue */
/** @typedef {Omit<import("../../shared/api-types.d.ts").ItemMovements, "itemId">} Figures */

/** The cluster reports on this many days before today. */
export const MAX_AGE_DAYS = 365;

/** @type {(today: string, months: number, date: number) => string} The `date` of a month, counted from today's. 0 is the day before it. */
const dayOfMonth = (today, months, date) =>
  new Date(Date.UTC(Number(today.slice(0, 4)), Number(today.slice(5, 7)) - 1 + months, date)).toISOString().slice(0, 10);

/** @type {(today: string, monthsAgo: number) => { from: string, to: string }} The current month ends today. */
export const monthOf = (today, monthsAgo) => ({
  from: dayOfMonth(today, -monthsAgo, 1),
  to: monthsAgo === 0 ? today : dayOfMonth(today, 1 - monthsAgo, 0),
});

/** @type {(today: string, from: string | null, to: string | null) => boolean} A missing day has a default. */
export function isReportable(today, from, to) {
  const [first, oldest] = [from || to || today, dayOfMonth(today, 0, Number(today.slice(8)) - MAX_AGE_DAYS)];
  return first >= oldest && (!from || (from <= today && from <= (to || today)));
}

/**
 * The closed periods that have one of these days. The first has no `from`.
 * @type {<P extends { from?: string | null, through: string, status: string }>(periods: P[], days: { from: string, to: string }) => P[]}
 */
export const overlapping = (periods, { from, to }) =>
  periods.filter((period) => period.status === "CLOSED" && from <= period.through && (period.from ?? "") <= to);

/**
 * Takes opening stock out of `corrected`, and cancelled transfers out of `transferredIn`.
 * @param {Figures} figures
 */
export const separated = (figures) => ({
  ...figures,
  otherCorrections: figures.corrected - figures.openingStock,
  arrived: figures.transferredIn - figures.transferCancelled,
});

/** The lines between the opening and the closing value of the stores, in the order of a statement. */
export const STORE_CHANGES = /** @type {const} */ ([
  "earlierPeriods",
  "openingStock",
  "received",
  "priceVariance",
  "toSupplier",
  "sold",
  "returned",
  "lost",
  "found",
  "arrived",
  "transferredOut",
  "transferCancelled",
  "otherCorrections",
  "revaluation",
]);

/** The same for the goods in transit. */
export const TRANSIT_CHANGES = /** @type {const} */ (["inTransitEarlierPeriods", "netShipped", "lostInTransit", "inTransitRevaluation"]);

const BALANCES = /** @type {const} */ (["opening", "closing", "negativeClosing", "inTransitOpening", "inTransitClosing"]);

/** @typedef {(typeof STORE_CHANGES | typeof TRANSIT_CHANGES | typeof BALANCES)[number]} Line */
/** @typedef {Record<Line, number>} Statement In minor units. Goods that leave are negative. */

/** @type {(value: PeriodValue) => Statement} */
const statementOf = (value) => ({
  ...value,
  ...separated(value),
  priceVariance: -value.priceVariance,
  toSupplier: -value.toSupplier,
  sold: -value.sold,
  lost: -value.lost,
  transferredOut: -value.transferredOut,
  lostInTransit: -value.lostInTransit,
  // Goods in transit belong to their destination, so the shipments of the listed stores give this only for the whole chain.
  netShipped:
    value.inTransitClosing - value.inTransitOpening - value.inTransitEarlierPeriods - value.inTransitRevaluation + value.lostInTransit,
});

/** @type {(values: PeriodValue[], currency: string) => Statement} */
export function sumOfPeriod(values, currency) {
  const parts = values.filter((value) => value.currency === currency).map(statementOf);
  const lines = [...BALANCES, ...STORE_CHANGES, ...TRANSIT_CHANGES];
  return /** @type {Statement} */ (Object.fromEntries(lines.map((line) => [line, parts.reduce((sum, part) => sum + part[line], 0)])));
}
