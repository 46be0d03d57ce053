// @ts-check
// The cluster's lists that grow with the chain: how each is searched, limited to some days, and downloaded.

import { matchPath } from "../../shared/navigation.js";
import { chained, listOf } from "../data/sources.js";
import { text } from "../messages/messages-office-lists.js";
import { catalogColumns, itemReportColumns, movementColumns, orderColumns, stockColumns, transferColumns } from "./download-columns.js";
import { periodOf } from "./list-criteria.js";

/** @typedef {import("../data/sources.js").Endpoint} Endpoint */
/** @typedef {import("./list-criteria.js").Criteria} Criteria */

/**
 * @typedef {object} ListRoute
 * @property {string} pattern
 * @property {string} name Its name in a download's description.
 * @property {(filters: Endpoint["filters"]) => import("./download-columns.js").DownloadColumn[]} columns
 * @property {() => string} [searches] Names the fields that `contains` searches.
 * @property {"created" | "booked"} [dates] The time by which the cluster can select records.
 */

/** @type {ListRoute[]} */
const ROUTES = [
  { pattern: "/catalog", name: "catalog", columns: catalogColumns, searches: text.searchesItems },
  { pattern: "/inventory/*/items", name: "stock", columns: stockColumns, searches: text.searchesItems },
  { pattern: "/items/*", name: "itemStock", columns: stockColumns },
  { pattern: "/oversold", name: "oversold", columns: stockColumns },
  { pattern: "/report/items", name: "itemReport", columns: itemReportColumns },
  { pattern: "/movements", name: "movements", columns: movementColumns, dates: "booked" },
  { pattern: "/inventory/*/items/*/movements", name: "history", columns: movementColumns, dates: "booked" },
  { pattern: "/orders", name: "orders", columns: orderColumns, searches: text.searchesOrders, dates: "created" },
  { pattern: "/transfers", name: "transfers", columns: transferColumns, searches: text.searchesTransfers, dates: "created" },
];

/** @type {(source: { endpoints?: Endpoint[] }) => ListRoute | undefined} */
export const routeOf = ({ endpoints }) =>
  endpoints && ROUTES.find(({ pattern }) => endpoints.every(({ path }) => matchPath(pattern, path)));

/**
 * The sequence before which the list's records were booked before `time`. The ledger is in the order of booking, so this bisects it.
 * @type {(endpoint: Endpoint, time: Date) => Promise<number>}
 */
async function firstSequenceAt({ path, member, filters }, time) {
  /** @type {import("../data/sources.js").Source<{ seq: number, at: string }>} */
  const ledger = listOf(path, member, { storeId: filters.storeId }, "before");
  /** @param {number} seq */
  async function latestBefore(seq) {
    let page = await ledger(seq, 1);
    while (page.records.length === 0 && page.next !== null) page = await ledger(page.next, 1);
    return page.records.at(0);
  }
  let low = 1;
  let high = ((await latestBefore(Number.MAX_SAFE_INTEGER))?.seq ?? 0) + 1;
  for (let probe = high; low < high; probe = Math.ceil((low + high) / 2)) {
    const latest = await latestBefore(probe);
    if (latest && Date.parse(latest.at) >= time.getTime()) high = latest.seq;
    else low = probe;
  }
  return low;
}

/** @type {(route: ListRoute, endpoint: Endpoint, criteria: Criteria) => Promise<import("../data/client.js").Parameters>} */
async function filtersFor(route, endpoint, criteria) {
  const { since, until } = periodOf(criteria);
  const filters = { ...endpoint.filters };
  if (route.searches && criteria.q) filters.contains = criteria.q;
  if (route.dates === "created") Object.assign(filters, { since: since?.toISOString(), until: until?.toISOString() });
  if (route.dates === "booked" && since) filters.after = (await firstSequenceAt(endpoint, since)) - 1 || undefined;
  if (route.dates === "booked" && until) filters.before = await firstSequenceAt(endpoint, until);
  return filters;
}

/**
 * The filter for a searched text that is a document's number. The ledger's index finds that at any age, which reading the list does not.
 * @type {(endpoint: Endpoint, typed: string) => Promise<import("../data/client.js").Parameters | false>}
 */
async function knownNumber({ path, member, filters, direction }, typed) {
  if (!typed || filters.reference || filters.documentNumber) return false;
  const found = await listOf(path, member, { ...filters, documentNumber: typed }, direction)(undefined, 1).catch(() => null);
  return Boolean(found?.records.length) && { documentNumber: typed };
}

/**
 * Gives the cluster the criteria that it can apply. `rest` has those that the page must apply itself.
 * @template T
 * @param {import("../data/sources.js").Source<T>} source
 * @param {Criteria} criteria
 * @returns {Promise<{ source: import("../data/sources.js").Source<T>, rest: Criteria }>}
 */
export async function narrow(source, criteria) {
  const route = routeOf(source);
  if (!route || !source.endpoints) return { source, rest: criteria };
  /** @type {import("../data/sources.js").Source<T>[]} */
  const parts = [];
  const number = route.name === "movements" && (await knownNumber(source.endpoints[0], criteria.q.trim()));
  for (const endpoint of source.endpoints) {
    const filters = { ...number, ...(await filtersFor(route, endpoint, criteria)) };
    parts.push(listOf(endpoint.path, endpoint.member, filters, endpoint.direction, endpoint.onPage));
  }
  const rest = { ...criteria, ...((route.searches || number) && { q: "" }), ...(route.dates && { from: "", to: "" }) };
  const records = parts.reduce((first, second) => chained(first, second));
  return { source: source.regroup?.(records) ?? records, rest };
}
