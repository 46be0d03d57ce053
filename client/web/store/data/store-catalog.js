// @ts-check
// Items' names and codes: from the copy where possible, and otherwise from the cluster.

import { withSeparators } from "../../shared/gs1-separators.js";
import { codeKey } from "../../shared/store-barcode.js";
import { identify, readLot } from "../scan/store-labels.js";
import { times, unitOf } from "./store-amounts.js";
import { findCatalogItem, findRow, recover } from "./store-api.js";
import { request } from "./store-connection.js";
import { changed, copy, entryOf, isFollowed, putRows, redraw } from "./store-copy.js";

/** @typedef {import("../scan/store-labels.js").Match} Match */

/** @type {{ of: unknown, stopped?: unknown, codes: Map<string, Match>, words: Map<string, string> }} */
let index = { of: null, codes: new Map(), words: new Map() };

/** The store's own items are among the results too, so a common word may need a second one. */
const MAX_CATALOG_MATCHES = 50;
/** @type {{ query: string, items: import("./store-api.js").CatalogItem[] }} */
let search = { query: "", items: [] };

/** @param {string} item */
export const nameOf = (item) => entryOf(item)?.name || item;

/** @type {(qty: number, item: string) => string} */
export const units = (qty, item) => `${times(qty, item)} ${nameOf(item)}`;

/** @param {string} item */
export const isKit = (item) => (entryOf(item)?.components.length ?? 0) > 0;

/** @param {string} text */
const wordsOf = (text) =>
  text
    .normalize("NFD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u)
    .filter(Boolean);

function indexed() {
  if (index.of === copy.catalog && index.stopped === copy.stopped) return index;
  index = { of: copy.catalog, stopped: copy.stopped, codes: new Map(), words: new Map() };
  for (const { itemId, name, codes } of [...copy.stopped.values(), ...copy.catalog.items.values()]) {
    for (const { code, qty } of codes) index.codes.set(codeKey(code), { itemId, qty });
    index.words.set(itemId, ` ${wordsOf(name ?? "").join(" ")}`);
  }
  return index;
}

/** @param {import("./store-api.js").CatalogItem} entry */
export function putCatalogItem(entry) {
  const item = { ...entry, cost: undefined, exactCost: undefined, costHistory: undefined };
  if (isFollowed(item.itemId) || JSON.stringify(copy.catalog.items.get(item.itemId)) === JSON.stringify(item)) return;
  copy.catalog = { ...copy.catalog, items: copy.catalog.items.set(item.itemId, item) };
  changed("catalog");
}

/** @type {(match: Match | null, code: string) => Match | null} */
function withLabel(match, code) {
  const label = match && readLot(withSeparators(code));
  return label ? { ...match, label } : match;
}

/**
 * As in the cluster, an item's id wins over a code that is spelled like it.
 * @type {(code: string) => Match | null}
 */
export function matchInCopy(code) {
  const isItem = (/** @type {string} */ id) => copy.rows.has(id);
  if (isItem(code)) return { itemId: code, qty: 1 };
  if (copy.stopped.has(code)) return { itemId: copy.stopped.get(code)?.mergedInto ?? code, qty: 1 };
  const match = identify(withSeparators(code), { codes: indexed().codes, isItem, unitOf, scaleLabels: copy.catalog.scaleLabels ?? [] });
  return withLabel(match, code);
}

/** @type {(code: string) => Promise<Match | null>} */
export async function matchInCluster(code) {
  const byCode = request(`/catalog?${new URLSearchParams({ code: withSeparators(code) })}`).catch(recover([400, 404], { items: [] }));
  const [row, { items, codeQty }] = await Promise.all([findRow(copy.store, code), byCode]);
  if (row) {
    putRows([row]);
    return { itemId: code, qty: 1 };
  }
  if (items.length === 0) return null;
  putCatalogItem(items[0]);
  return withLabel({ itemId: items[0].itemId, qty: codeQty ?? 0 }, code);
}

/** @param {string} query Is looked for among the names of the whole catalog, of which the copy has only the store's part. */
export async function searchCatalog(query) {
  if (!/\p{L}/u.test(query)) return;
  const mine = (search = { query, items: catalogMatches(query) });
  const page = request(`/catalog?${new URLSearchParams({ q: query, limit: String(MAX_CATALOG_MATCHES) })}`);
  mine.items = (await page.catch(recover([400, 404], { items: [] }))).items;
  redraw();
}

/** @param {string} query Returns what `searchCatalog` has found, and the store has no row for. */
export const catalogMatches = (query) =>
  search.query === query ? search.items.filter(({ itemId, mergedInto }) => !copy.rows.has(itemId) && !mergedInto) : [];

/**
 * Reads an item's row and catalog entry into the copy, unless the stream brings them.
 * @param {string} item
 */
export async function readItem(item) {
  if (isFollowed(item)) return;
  const known = copy.rows.get(item);
  const [row, entry] = await Promise.all([findRow(copy.store, item), copy.catalog.items.has(item) ? null : findCatalogItem(item)]);
  if (entry) putCatalogItem(entry);
  if (row) putRows([row]);
  else if (known && copy.rows.get(item) === known && copy.rows.delete(item)) changed("rows", "status");
}

/**
 * A test for the items whose id starts with `text`, that have it as a code, or whose name has a word for each of its words.
 * @param {string} text
 * @returns {(item: string) => boolean}
 */
export function matcher(text) {
  const [prefix, starts, coded] = [text.toLowerCase(), wordsOf(text).map((word) => ` ${word}`), matchInCopy(text)?.itemId];
  const { words } = indexed();
  return (item) =>
    item === coded ||
    item.toLowerCase().startsWith(prefix) ||
    (starts.length > 0 && starts.every((start) => words.get(item)?.includes(start)));
}
