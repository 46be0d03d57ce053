// @ts-check
// The store view's place, which is kept in the address so that Back, reload and bookmarks work.

import { visit } from "../shared/navigation.js";

/**
 * `q` is the search text, and `shown` the length to which the screen's list was extended.
 * @typedef {{ store: string, tab: string, q: string, filter: string, item: string, order: string, delivery: string, sender: string,
 *   request: string, stocktake: string, shown: number }} Route
 * @typedef {{ caller: import("./data/store-api.js").Caller, route: Route }} Context
 * @typedef {{ itemId: string, qty: number, at: string, label?: Lot, isByName?: boolean }} Scan
 * @typedef {import("./data/store-lots.js").Lot} Lot
 */

/**
 * @typedef {object} Screen
 * @property {(context: Context) => import("./store-dom.js").Child[]} render Draws the screen from the copy. It never waits, so what is
 *   on screen always belongs to the address.
 * @property {(context: Context) => Promise<unknown>} [refresh] Reads what the screen shows and the stream does not bring.
 * @property {(change: import("./data/store-copy.js").Change, route: Route) => boolean} [follows] Whether a change calls for a refresh.
 * @property {(change: import("./data/store-copy.js").Change, route: Route) => boolean} [followsSlowly] The same, for changes that are too
 *   frequent to refresh after each.
 * @property {(context: Context, scan: Scan) => void} [scan] Takes scans of items, which otherwise open the item.
 * @property {(context: Context) => import("./scan/store-keyed.js").Selection | null} [selection] What a typed number goes to.
 * @property {() => void} [deselect] Forgets the item that input applies to, once the user has turned to something else.
 */

export const PAGE_SIZE = 50;
const DEFAULTS = {
  store: "",
  tab: "stock",
  q: "",
  filter: "",
  item: "",
  order: "",
  delivery: "",
  sender: "",
  request: "",
  stocktake: "",
  shown: PAGE_SIZE,
};

/** The operator's page rewrites the address without `view`, so a store's key that chose that page is remembered for a reload. */
const CHOSE_CLUSTER = "holdfast-cluster-view";

const parameters = () => new URLSearchParams(location.hash.slice(1));

export const addressNamesStoreView = () => parameters().get("view") === "store";

/**
 * Whether the current address shows the store view to this caller.
 * @param {import("./data/store-api.js").Caller | null} caller Null if nobody is signed in.
 */
export function isStoreView(caller) {
  if (caller === null) return false;
  if (caller.stores === null) return addressNamesStoreView();
  const view = parameters().get("view");
  const isCluster = view === "cluster" || (view === null && location.hash !== "" && sessionStorage.getItem(CHOSE_CLUSTER) !== null);
  if (isCluster) sessionStorage.setItem(CHOSE_CLUSTER, "1");
  else sessionStorage.removeItem(CHOSE_CLUSTER);
  return !isCluster;
}

/** @returns {Route} */
export function currentRoute() {
  const given = parameters();
  // The cluster returns ids in NFC, and they are compared with these.
  const text = (/** @type {string} */ name) => (given.get(name) ?? "").normalize("NFC");
  const shown = Number(text("shown"));
  return {
    store: text("store"),
    tab: text("tab") || DEFAULTS.tab,
    q: text("q"),
    filter: text("filter"),
    item: text("item"),
    order: text("order"),
    // A reference is free text, which the cluster does not normalize.
    delivery: given.get("delivery") ?? "",
    sender: given.get("sender") ?? "",
    request: given.get("request") ?? "",
    stocktake: text("stocktake"),
    shown: Number.isSafeInteger(shown) && shown > PAGE_SIZE ? shown : PAGE_SIZE,
  };
}

/** @param {Partial<Route>} route */
export function address(route) {
  const query = new URLSearchParams({ view: "store" });
  for (const [name, fallback] of Object.entries(DEFAULTS)) {
    const value = route[/** @type {keyof Route} */ (name)] ?? fallback;
    if (value !== fallback) query.set(name, String(value));
  }
  return `#${query}`;
}

/**
 * Goes to a place in the store view. Unlike a change of `location.hash`, this takes effect before the next key press.
 * @param {string} target An `address`.
 * @param {{ replace?: boolean, byTyping?: boolean, scan?: { qty: number, label?: Lot } }} options `byTyping` leaves the search field's
 *   text and focus alone.
 */
export function navigate(target, { replace = false, byTyping = false, scan } = {}) {
  visit(target, { replace, state: { scannedUnits: scan?.qty, scannedLabel: scan?.label, isScanSaved: false } });
  document.dispatchEvent(new CustomEvent("store-navigate", { detail: { byTyping } }));
}

/** @param {{ itemId: string, qty: number, label?: Lot }} scan */
export const openItem = (scan) => navigate(address({ store: currentRoute().store, item: scan.itemId }), { scan });

/** @returns {Lot | undefined} The lot on the label that opened the item's screen. */
export const scannedLabel = () => history.state?.scannedLabel;

/** @returns {number | undefined} What the scan that opened the item's screen stands for. */
export const scannedUnits = () => history.state?.scannedUnits;

/** Whether a sheet has booked that scan, which must not count twice. */
export const isScanSaved = () => scannedUnits() !== undefined && history.state.isScanSaved;

export const markScanSaved = () => visit(location.hash, { state: { isScanSaved: true } });
