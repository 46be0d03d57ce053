// @ts-check
// The names and units of the items on the current screen, and searching for an item.

import { amountIn } from "../../shared/amounts.js";
import { hasUncertainQuantity, withSeparators } from "../../shared/gs1-separators.js";
import { canBeId } from "../../shared/ids.js";
import { isMeasure } from "../../shared/store-measures.js";
import { RequestError } from "../../shared/transport.js";
import { PAGE_SIZE, at, find, request } from "./client.js";
import { listOf } from "./sources.js";

/** @typedef {import("../../shared/api-types.d.ts").CatalogItem} CatalogItem */

/** This many ids of the greatest length, percent-encoded, fit in a request line. */
const IDS_PER_REQUEST = 50;

/** @type {Map<string, CatalogItem | null>} Null for an item without an entry. */
let known = new Map();

/** Each screen reads its own, so that it never shows a quantity in a unit that has changed. */
export const forgetItems = () => (known = new Map());

/** @param {CatalogItem[]} entries */
export const rememberItems = (entries) => entries.forEach((entry) => known.set(entry.itemId, entry));

/** @param {(string | null | undefined)[]} ids */
export async function loadItems(ids) {
  const [cache, missing] = [known, [...new Set(ids)].flatMap((id) => (id && !known.has(id) ? [id] : []))];
  for (let start = 0; start < missing.length; start += IDS_PER_REQUEST) {
    const itemId = missing.slice(start, start + IDS_PER_REQUEST);
    /** @type {CatalogItem[]} */
    const entries = (await request("/catalog", { itemId })).items;
    for (const id of itemId) cache.set(id, entries.find((entry) => entry.itemId === id) ?? null);
  }
}

/** @param {string} item */
export const entryOf = (item) => known.get(item) ?? null;

/** @param {string} item */
export const nameOf = (item) => entryOf(item)?.name ?? item;

/**
 * The item's unit, if it is weighed or measured.
 * @param {string} item
 */
export function unitOf(item) {
  const unit = entryOf(item)?.unit;
  return unit && isMeasure(unit) ? unit : undefined;
}

/** @param {string} item */
export const decimalsOf = (item) => unitOf(item)?.decimals ?? 0;

/** @type {(qty: number, item: string) => string} */
export const amount = (qty, item) => amountIn(qty, unitOf(item));

/** @type {(qty: number, item: string) => string} */
export const signed = (qty, item) => `${qty > 0 ? "+" : ""}${amount(qty, item)}`;

/** @param {CatalogItem} entry As filters and files write them. */
export const attributesOf = ({ attributes }) => Object.entries(attributes ?? {}).map(([name, value]) => `${name}=${value}`);

/** @type {() => Promise<string[]>} */
export const categoryNames = async () => (await request("/categories")).categories.map((/** @type {{ name: string }} */ { name }) => name);

/**
 * The item that a barcode or an id names, and the units of one scan. An item with rows is found even if it has no entry.
 * The units must not be used if they are uncertain.
 * @type {(typed: string) => Promise<{ entry: CatalogItem, qty: number, isUncertain?: boolean } | null>}
 */
export async function identify(typed) {
  for (const code of new Set([typed, typed.toUpperCase()])) {
    const page = await find("/catalog", { code: withSeparators(code) });
    const entry = page?.items[0] ?? (canBeId(code) ? await find(at`/catalog/${code}`) : null);
    if (!entry) continue;
    rememberItems([entry]);
    return { entry, qty: page?.codeQty ?? 1, isUncertain: hasUncertainQuantity(code, entry.unit) };
  }
  return null;
}

/** @type {(typed: string) => import("./sources.js").Source<CatalogItem>} */
export const itemsContaining = (typed) => listOf("/catalog", "items", { contains: typed.trim(), uncataloged: true });

/** @param {unknown} error The cluster refuses a text that is too long to be in any record. */
export function noMatches(error) {
  if (error instanceof RequestError && [400, 422].includes(error.status)) return { records: [], next: null };
  throw error;
}

/** @type {(typed: string, limit?: number) => Promise<CatalogItem[]>} The exact match comes first, and merged items are left out. */
export async function searchItems(typed, limit = PAGE_SIZE) {
  const [exact, page] = await Promise.all([identify(typed), itemsContaining(typed)(undefined, limit).catch(noMatches)]);
  const byName = page.records.filter((/** @type {CatalogItem} */ { itemId, mergedInto }) => !mergedInto && itemId !== exact?.entry.itemId);
  rememberItems(byName);
  return exact ? [exact.entry, ...byName] : byName;
}
