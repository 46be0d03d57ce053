// @ts-check
// The one definition of low stock, for the home page's figure and for the lists.

import { at } from "./client.js";
import { listOf, readAll } from "./sources.js";

/** @typedef {import("../../shared/api-types.d.ts").Row} Row */

/** One page of the list asks at most this many stores. */
const STORES_PER_PAGE = 25;

async function storesWithLowStock() {
  /** @type {import("../../shared/api-types.d.ts").StockedStore[]} */
  const stores = await readAll(listOf("/inventory", "stores", { withLowOrSoldOut: true }), Infinity);
  return stores.filter(({ lowOrSoldOut }) => lowOrSoldOut).map(({ storeId }) => storeId);
}

/** @type {(store?: string) => Promise<import("./sources.js").Source<Row>>} The low rows of one store, or of all the viewer's stores. */
export async function lowStockRows(store) {
  const stores = store ? [store] : await storesWithLowStock();
  return async (cursor, limit) => {
    /** @type {[position: number, after?: string | number | null]} */
    let [position, after] = cursor === undefined ? [0] : JSON.parse(String(cursor));
    const end = Math.min(stores.length, position + STORES_PER_PAGE);
    /** @type {Row[]} */
    const records = [];
    while (position < end && records.length < limit) {
      const page = await listOf(at`/inventory/${stores[position]}/items`, "rows", { lowOrSoldOut: true })(
        after ?? undefined,
        limit - records.length,
      );
      records.push(...page.records);
      after = page.next;
      if (after === null) position++;
    }
    return { records, next: position < stores.length ? JSON.stringify([position, after]) : null };
  };
}
