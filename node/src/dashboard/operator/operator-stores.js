// @ts-check
// Reads the pages of a store list that follow the first, and links each store to its store view.

import { ask } from "../api.js";
import { h } from "../dom.js";

/** The first page of the store list. Its size is the largest that the sync service allows. */
export const STORES_PATH = "/stores?limit=10000";

/**
 * @template {{ stores: unknown[], next: string | null }} Page
 * @param {Page} first
 * @param {string} [path] The path and query from which `first` was read.
 * @returns {Promise<Page>} That page, with the stores of all later pages.
 */
export async function withAllStores(first, path = STORES_PATH) {
  let all = first;
  while (all.next) {
    const page = await ask(`${path}&${new URLSearchParams({ after: all.next })}`);
    all = { ...all, stores: all.stores.concat(page.stores), next: page.next };
  }
  return all;
}

/**
 * @param {string} store A subscription to the whole chain has `*`.
 * @returns {HTMLElement}
 */
export function storeLink(store) {
  if (store === "*") return h("span", {}, "All stores (*)");
  const href = `#${new URLSearchParams({ view: "store", store })}`;
  return h("a", { href, "data-key": `store:${store}` }, h("bdi", {}, store));
}
