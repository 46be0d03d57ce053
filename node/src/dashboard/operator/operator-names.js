// @ts-check
// The names of items, which are read from the catalog as the operator's panels need them.

import { ask } from "../api.js";
import { h } from "../dom.js";

/** How long a name, or the lack of one, is cached. */
const CACHE_MS = 5 * 60_000;
/** A browser opens six connections to a node, and the other panels need some. */
const LANES = 2;

/** @type {Map<string, { name: string, expiresAt: number, loaded: Promise<void> }>} */
const cache = new Map();
const lanes = Array.from({ length: LANES }, () => Promise.resolve());
let requests = 0;

/**
 * @param {string} itemId
 * @returns {HTMLElement} The item's name. It is empty until the name is known, and if the item has none.
 */
export function itemName(itemId) {
  const entry = entryOf(itemId);
  const element = h("bdi", { class: "item-name" }, entry.name);
  void entry.loaded.then(() => (element.textContent = entry.name));
  return element;
}

/** @param {string} itemId */
function entryOf(itemId) {
  const cached = cache.get(itemId);
  if (cached && performance.now() < cached.expiresAt) return cached;
  const entry = { name: cached?.name ?? "", expiresAt: performance.now() + CACHE_MS, loaded: Promise.resolve() };
  const lane = requests++ % LANES;
  entry.loaded = lanes[lane] = lanes[lane].then(async () => {
    try {
      entry.name = (await ask(`/catalog/${encodeURIComponent(itemId)}?consistency=local`)).name ?? "";
    } catch (error) {
      // After any other failure the id alone is shown, and the next rendering retries.
      if (/** @type {{ status?: number }} */ (error).status === 404) entry.name = "";
      else entry.expiresAt = 0;
    }
  });
  cache.set(itemId, entry);
  return entry;
}
