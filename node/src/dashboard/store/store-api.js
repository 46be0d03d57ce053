// @ts-check
// The store view's reads, and the types of the responses that it uses.

import { Failed, ask, asked, rowPath } from "./api.js";

/**
 * @typedef {{ name: string | null, roles: string[], stores: string[] | null }} Caller
 * @typedef {{ storeId: string, itemId: string, onHand: number, reserved: number, committed: number, blocked: number,
 *   available: number, sellable: number, incoming: number, safetyStock: number, backorderLimit: number, lowStockAt?: number,
 *   oversold: boolean, retired: boolean, lastSeq: number }} Row
 * @typedef {{ storeId: string, itemId: string, reserved: number, confirmed: number, picked?: number, backordered?: number,
 *   expectedAt?: string }} Line
 * @typedef {{ orderId: string, holdId: string, status: string, reference?: string | null, lines: Line[],
 *   ready?: { storeId: string, readyAt: string }[] }} Order
 * @typedef {{ holdId: string, reason: string, lines: Line[] }} Block
 * @typedef {{ transferId: string, itemId: string, fromStoreId: string, supplier?: string, expectedAt?: string, qty: number,
 *   received: number, inTransit: number, fromBlockId?: string }} Transfer
 * @typedef {{ seq: number, at: string, kind: string, itemId: string, qty: number, onHand: number, available: number, actor?: string,
 *   reason?: string, reference?: string, orderId?: string, receiptKind?: string, reversesSeq?: number, reversedKind?: string,
 *   alreadyCounted?: boolean }} Movement
 * @typedef {{ storeId: string, sellable: number }} StoreStock
 */

/**
 * @template T
 * @typedef {{ items: T[], hasMore: boolean }} Listing
 */

/** Keeps each response small enough to arrive within the request timeout on a slow connection. */
const MAX_PAGE_SIZE = 1000;
export const MAX_ID_BYTES = 128;
/** The model version that added conditions, reversals and transfers from a block. */
const SHOP_FLOOR_VERSION = 7;

let modelVersion = 0;

/**
 * Whether the page may use those features. It must not find out by trying: a request that uses one raises the model version as soon
 * as every node is upgraded, and the operator can then no longer roll back.
 */
export const hasShopFloorFeatures = () => modelVersion >= SHOP_FLOOR_VERSION;

/** Called before each screen loads. The version never falls, so it is read only until it is high enough. */
export async function refreshModelVersion() {
  if (hasShopFloorFeatures()) return;
  const status = await ask("/cluster");
  modelVersion = Math.max(modelVersion, status.modelVersion);
}

/**
 * The members of a request that make the cluster refuse it if its record has changed. An older cluster gets none.
 * @param {{ ifOpenQty: number, ifHoldId?: string }} expected
 */
export const conditions = (expected) => (hasShopFloorFeatures() ? expected : {});

/**
 * Reads the first `wanted` records of a list, across as many pages as that takes.
 * @param {string} path
 * @param {string} field The member of a page that holds the records.
 * @param {Record<string, string>} filters
 * @param {number} wanted
 * @param {string} cursorName
 * @returns {Promise<Listing<any>>}
 */
export async function list(path, field, filters, wanted, cursorName = "after") {
  const query = new URLSearchParams(filters);
  const items = [];
  // One extra record tells whether there are more, which a cursor does not.
  while (items.length <= wanted) {
    query.set("limit", String(Math.min(MAX_PAGE_SIZE, wanted + 1 - items.length)));
    const page = await ask(`${path}?${query}`);
    items.push(...page[field]);
    if (page.next === null) break;
    query.set(cursorName, page.next);
  }
  return { items: items.slice(0, wanted), hasMore: items.length > wanted };
}

/** @type {(store: string, filters: Record<string, string>, wanted: number) => Promise<Listing<Row>>} */
export const listRows = (store, filters, wanted) => list(`/inventory/${encodeURIComponent(store)}/items`, "rows", filters, wanted);

/** @type {(store: string, filters: Record<string, string>, wanted: number) => Promise<Listing<Order>>} */
export const listOrdersToPick = (storeId, filters, wanted) =>
  list("/orders", "orders", { storeId, status: "AWAITING_FULFILLMENT", ...filters }, wanted);

/** @type {(store: string, filters: Record<string, string>, wanted: number) => Promise<Listing<Transfer>>} */
export const listIncoming = (toStoreId, filters, wanted) => list("/transfers", "transfers", { toStoreId, status: "SHIPPED", ...filters }, wanted);

/** @type {(store: string, filters: Record<string, string>, wanted: number) => Promise<Listing<Block>>} */
export const listBlocks = (storeId, filters, wanted) => list("/holds", "holds", { storeId, kind: "BLOCK", ...filters }, wanted);

/** @type {(store: string, item: string, wanted: number) => Promise<Listing<Movement>>} */
export const listHistory = (store, item, wanted) =>
  list(`${rowPath(store, item)}/movements`, "movements", {}, wanted, "before").catch(recover([410], { items: [], hasMore: false }));

/**
 * A rejection handler that turns the given HTTP statuses into a value.
 * @template T
 * @param {number[]} statuses
 * @param {T} value
 * @returns {(error: unknown) => T}
 */
export function recover(statuses, value) {
  return (error) => {
    if (error instanceof Failed && statuses.includes(error.status)) return value;
    throw error;
  };
}

/** @param {string} text */
export const byteLength = (text) => new TextEncoder().encode(text).length;

/**
 * Null if the store has no such item, which includes text that is not a valid id.
 * @param {string} store
 * @param {string} item
 * @returns {Promise<Row | null>}
 */
export async function findRow(store, item) {
  // A browser resolves "." and ".." as path segments, even when they are percent-encoded.
  if (["", ".", ".."].includes(item) || byteLength(item) > MAX_ID_BYTES) return null;
  return ask(rowPath(store, item)).catch(recover([400, 404], null));
}

/**
 * The item's stock in the other stores that the caller may see.
 * @param {Caller} caller
 * @param {string} store
 * @param {string} item
 * @returns {Promise<StoreStock[]>}
 */
export async function stockElsewhere(caller, store, item) {
  if (caller.stores === null) {
    /** @type {Listing<Row>} */
    const rows = await list(`/items/${encodeURIComponent(item)}`, "rows", {}, Infinity);
    return rows.items.filter((row) => row.storeId !== store);
  }
  const storeIds = caller.stores.filter((other) => other !== store);
  if (storeIds.length === 0) return [];
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ itemIds: [item], storeIds }) };
  return (await ask("/availability", /** @type {object} */ (request))).items[0].stores;
}

/** @typedef {{ row: Row, when: { asOfSeq: number, occurredAt?: string } }} CountStart */

/**
 * Marks the moment at which a count starts. The cluster applies later changes on top of the count: `asOfSeq` orders the count among
 * the cluster's own movements, and `occurredAt` among sales that a till reports late.
 * @param {string} store
 * @param {string} item
 * @returns {Promise<CountStart>}
 */
export async function startCount(store, item) {
  const response = await asked(rowPath(store, item), /** @type {any} */ ({ signal: AbortSignal.timeout(6000) }));
  /** @type {Row} */
  const row = await response.json();
  const asOfSeq = Math.max(row.lastSeq, Number(response.headers.get("holdfast-applied-seq")));
  // The node's clock is used because a phone's may be wrong. The header has whole seconds, so the row's last movement can be later.
  const nodeTime = Date.parse(response.headers.get("date") ?? "");
  if (Number.isNaN(nodeTime)) return { row, when: { asOfSeq } };
  const history = await ask(`${rowPath(store, item)}/movements?before=${asOfSeq + 1}&limit=1`).catch(recover([410], { movements: [] }));
  const lastMoved = history.movements.length > 0 ? Date.parse(history.movements[0].at) + 1 : 0;
  return { row, when: { asOfSeq, occurredAt: new Date(Math.max(nodeTime, lastMoved)).toISOString() } };
}

/** @type {(caller: Caller, role: "stock" | "sell") => boolean} */
export const hasRole = (caller, role) => caller.roles.includes("admin") || caller.roles.includes(role);

/**
 * The lines of an order or block that still reserve stock in this store. A key with several stores also gets the others' lines.
 * @type {(record: { lines: Line[] }, store: string) => Line[]}
 */
export const openLines = (record, store) => record.lines.filter((line) => line.storeId === store && line.reserved > 0);

/**
 * The open units of a line for which the store has the goods.
 * @param {Line} line
 */
export const unitsInStore = (line) => line.reserved - (line.backordered ?? 0);

/**
 * Whether the hold or order at `path` still has exactly the open units that `lines` show, and no fewer goods for them.
 * @type {(path: string, lines: Line[]) => Promise<boolean>}
 */
export async function hasOpenUnits(path, lines) {
  /** @type {{ lines: Line[] }} */
  const record = await ask(path);
  /** @type {(line: Line, seen: Line) => boolean} */
  const isAsSeen = (line, seen) => line.itemId === seen.itemId && line.reserved === seen.reserved && unitsInStore(line) >= unitsInStore(seen);
  return lines.every((seen) => openLines(record, seen.storeId).some((line) => isAsSeen(line, seen)));
}
