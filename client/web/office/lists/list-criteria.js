// @ts-check
// What a viewer asks of a list: words, days and an order, and how records compare with them.

import { addDays, instantOf } from "../../shared/time-zone.js";

/**
 * `from` and `to` are days in the chain's zone, both included. `sort` is a column's position from 1, negative for descending, or 0.
 * @typedef {{ q: string, from: string, to: string, sort: number }} Criteria
 * @typedef {string | number | Date | null | undefined} Value
 */

/** A date field reports the years 2, 20 and 202 while 2026 is typed. */
const DAY = /^(19[7-9]\d|[2-8]\d{3})-\d\d-\d\d$/;

/** @param {string | null} typed */
export const validDay = (typed) => (typed && DAY.test(typed) && !Number.isNaN(Date.parse(typed)) ? typed : "");

/** @type {(list: string, query: URLSearchParams) => Criteria} A screen can have several lists, so the parameters carry their names. */
export const criteriaOf = (list, query) => ({
  q: query.get(`${list}.q`)?.trim() ?? "",
  from: validDay(query.get(`${list}.from`)),
  to: validDay(query.get(`${list}.to`)),
  sort: Math.trunc(Number(query.get(`${list}.sort`))) || 0,
});

/** @type {(list: string, criteria: Criteria) => Record<string, string>} */
export const parametersOf = (list, criteria) =>
  Object.fromEntries(Object.entries(criteria).map(([name, value]) => [`${list}.${name}`, String(value || "")]));

/** @type {(criteria: Criteria) => { since?: Date, until?: Date }} `until` is the first instant after the period. */
export function periodOf({ from, to }) {
  const since = from ? instantOf(`${from}T00:00`) : undefined;
  const until = to ? instantOf(`${addDays(to, 1)}T00:00`) : undefined;
  // A period that ends before it starts is empty.
  return { since, until: since && until && until < since ? since : until };
}

/** @type {(time: Value, period: { since?: Date, until?: Date }) => boolean} */
export function isWithin(time, { since, until }) {
  if (!(time instanceof Date)) return !since && !until;
  return !(since && time < since) && !(until && time >= until);
}

/** @param {Value} value */
const isBlank = (value) => value === null || value === undefined || value === "";

/**
 * Texts sort as a person expects, with K-2 before K-10. Blank cells come last in both directions, and equal ones keep their order.
 * @type {<T>(records: T[], keyOf: (record: T) => Value, direction: number, language: string) => T[]}
 */
export function sorted(records, keyOf, direction, language) {
  const collator = new Intl.Collator(language, { numeric: true });
  /** @type {(one: Value, other: Value) => number} */
  function compare(one, other) {
    if (isBlank(one) || isBlank(other)) return Number(isBlank(one)) - Number(isBlank(other));
    if (typeof one === "string" || typeof other === "string") return direction * collator.compare(String(one), String(other));
    return direction * (Number(one) - Number(other));
  }
  const keyed = records.map((record) => ({ record, key: keyOf(record) }));
  return keyed.sort((one, other) => compare(one.key, other.key)).map(({ record }) => record);
}
