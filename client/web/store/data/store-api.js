// @ts-check
// The store view's reads, and the types of the responses that it uses.

import { rowPath } from "../../../../node/src/dashboard/api.js";
import { canBeId } from "../../shared/ids.js";
import { isRevoked } from "../../shared/payments.js";
import { RequestError } from "../../shared/transport.js";
import { request } from "./store-connection.js";

/**
 * @typedef {{ name: string | null, roles: string[], limitedRoles?: string[], stores: string[] | null }} Caller
 * @typedef {{ storeId: string, itemId: string, onHand: number, reserved: number, committed: number, blocked: number,
 *   available: number, sellable: number, incoming: number, safetyStock: number, backorderLimit: number, lowStockAt?: number,
 *   preordered?: number, signalBasis?: string, oversold: boolean, retired: boolean, lastSeq: number }} Row
 * @typedef {{ itemId: string, name?: string | null, codes: { code: string, qty: number }[], components: { itemId: string, qty: number }[],
 *   mergedInto?: string, category?: string, stopSale?: { reason: string, since: string },
 *   tracked?: boolean, minShelfLifeDays?: number, unit?: import("../../shared/store-measures.js").Unit }} CatalogItem
 * @typedef {{ storeId: string, itemId: string, reserved: number, confirmed: number, picked?: number, backordered?: number,
 *   expectedAt?: string, reported?: Record<string, number>, stopped?: { itemId: string, reserved: number } }} Line
 * @typedef {{ orderId: string, holdId: string, status: string, reference?: string | null, createdAt?: string, lines: Line[],
 *   ready?: { storeId: string, readyAt: string }[], version?: number, rerouteGroupId?: string, withheld?: boolean,
 *   edits?: { editId: string, added: import("./store-write.js").Units[], removed: import("./store-write.js").Units[] }[],
 *   refunds?: { refundId: string, lines?: object[] }[],
 *   payments?: { paymentId: string, status: string, partial?: boolean, chargedBack?: boolean }[] }} Order
 * @typedef {{ holdId: string, reason: string, lines: Line[] }} Block
 * @typedef {{ transferId: string, itemId: string, fromStoreId: string, supplier?: string, expectedAt?: string, qty: number,
 *   received: number, inTransit: number, fromBlockId?: string, reference?: string, version?: number,
 *   reported?: Record<string, number>, shippedAt?: string }} Transfer
 * @typedef {{ transferId: string, status: string, itemId: string, toStoreId: string, qty: number, reference?: string,
 *   version?: number }} TransferRequest
 * @typedef {{ storeId: string, name?: string, tradingState: string, pausedFrom?: string, pausedUntil?: string }} StoreEntry
 * @typedef {{ seq: number, at: string, occurredAt?: string, kind: string, storeId: string, itemId: string, qty: number, onHand: number,
 *   available: number, reserved: number, committed?: number, blocked?: number, preordered?: number, actor?: string, reason?: string,
 *   reference?: string, orderId?: string, transferId?: string, receiptKind?: string, reversesSeq?: number, reversedKind?: string,
 *   alreadyCounted?: boolean, holdId?: string, reasonCode?: string, bookEntry?: boolean, superseded?: boolean, staff?: string,
 *   eventId?: string, version: number, lots?: import("./store-lots.js").LotUnits[],
 *   incoming?: { transferId: string, toStoreId: string, qty: number } }} Movement
 * @typedef {{ storeId: string, sellable: number }} StoreStock
 * @typedef {{ stocktakeId: string, status: string, reference?: string, prefix?: string, scopeItems?: number, openedAt: string,
 *   openedBy?: string, countedItems: number, bookedItems: number, failedItems: number, submitted?: boolean, heldItems?: number,
 *   version?: number, uncounted?: string, category?: string, blind?: boolean,
 *   counters?: { counterId: string, name?: string, by?: string, status: string, at: string }[] }} Stocktake
 * @typedef {{ tallyId: string, qty: number, place?: string, occurredAt: string, revision: number, by?: string, withdrawn?: boolean }} Tally
 * @typedef {{ itemId: string, name?: string, counted?: number | null, expected?: number, variance?: number, moved?: number,
 *   result?: string, varianceValue?: { amountMinor: number },
 *   onHand?: number, countedAt?: string, held?: boolean, tallies: Tally[] }} StocktakeLine
 * @typedef {{ cursor: string, resume: string, now: string, loading?: boolean, totalRows?: number, current?: boolean,
 *   catalogDigest?: string, requestsChanged?: boolean, storeChanged?: boolean,
 *   scaleLabels?: import("../scan/store-labels.js").ScaleLabel[],
 *   rows?: (Partial<Row> & Pick<Row, "itemId" | "lastSeq">)[], removedRows?: string[], items?: CatalogItem[], removedItems?: string[],
 *   orders?: Order[], removedOrders?: string[], transfers?: Transfer[], removedTransfers?: string[], blocks?: Block[],
 *   removedBlocks?: string[], stocktakes?: Stocktake[], movements?: Movement[] }} StoreChanges
 */

/**
 * @template T
 * @typedef {{ items: T[], hasMore: boolean }} Listing
 */

/** Keeps each response small enough to arrive within the request timeout on a slow connection. */
const MAX_PAGE_SIZE = 1000;
const ORDER_ID = /^O-[\da-f-]{36}$/;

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
    const page = await request(`${path}?${query}`);
    items.push(...page[field]);
    if (page.next === null) break;
    query.set(cursorName, page.next);
  }
  return { items: items.slice(0, wanted), hasMore: items.length > wanted };
}

/** @type {(store: string, item: string, wanted: number) => Promise<Listing<Movement>>} */
export const listHistory = (store, item, wanted) =>
  list(`${rowPath(store, item)}/movements`, "movements", {}, wanted, "before").catch(
    recover([400, 404, 410], { items: [], hasMore: false }),
  );

/** @type {(storeId: string, wanted: number) => Promise<Listing<Order>>} */
export const listOrdersToPick = (storeId, wanted) => list("/orders", "orders", { storeId, status: "AWAITING_FULFILLMENT" }, wanted);

/**
 * The store's order with this id or reference, if its payment was revoked. Such an order is not in the copy.
 * @type {(storeId: string, code: string) => Promise<Order | null>}
 */
export async function findRevokedOrder(storeId, code) {
  if (!canBeId(code)) return null;
  /** @type {Promise<Order[]>} */
  const found = ORDER_ID.test(code)
    ? request(`/orders/${code}`).then((order) => [order])
    : request(`/orders?${new URLSearchParams({ storeId, reference: code })}`).then(({ orders }) => orders);
  return (await found.catch(recover([400, 403, 404, 410], []))).find(isRevoked) ?? null;
}

/** @type {(stocktakeId: string) => string} */
export const stocktakePath = (stocktakeId) => `/stocktakes/${encodeURIComponent(stocktakeId)}`;

/** @type {(stocktakeId: string, filters: Record<string, string>, wanted: number) => Promise<Listing<StocktakeLine>>} */
export const listStocktakeLines = (stocktakeId, filters, wanted) => list(stocktakePath(stocktakeId), "lines", filters, wanted);

/**
 * A rejection handler that turns the given HTTP statuses into a value.
 * @template T
 * @param {number[]} statuses
 * @param {T} value
 * @returns {(error: unknown) => T}
 */
export function recover(statuses, value) {
  return (error) => {
    if (error instanceof RequestError && error.code !== "unreadable" && statuses.includes(error.status)) return value;
    throw error;
  };
}

/**
 * Null if the store has no such item, which includes text that is not a valid id.
 * @type {(store: string, item: string) => Promise<Row | null>}
 */
export const findRow = async (store, item) => (canBeId(item) ? request(rowPath(store, item)).catch(recover([400, 404], null)) : null);

/** @type {(item: string) => Promise<CatalogItem | null>} */
export const findCatalogItem = async (item) =>
  canBeId(item) ? request(`/catalog/${encodeURIComponent(item)}`).catch(recover([400, 404], null)) : null;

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
  return (await request("/availability", { method: "POST", body: { itemIds: [item], storeIds } })).items[0].stores;
}

/** @type {(caller: Caller, role: "floor" | "stock" | "sell") => boolean} */
export const hasRole = ({ roles, limitedRoles = [] }, role) =>
  [...roles, ...limitedRoles].some((held) => held === role || held === "admin" || (held === "stock" && role === "floor"));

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
export const hasOpenUnits = async (path, lines) => showsOpenUnits(await request(path), lines);

/** @type {(record: { lines: Line[] }, lines: Line[]) => boolean} */
export function showsOpenUnits(record, lines) {
  /** @type {(line: Line, seen: Line) => boolean} */
  const isAsSeen = (line, seen) =>
    line.itemId === seen.itemId && line.reserved === seen.reserved && unitsInStore(line) >= unitsInStore(seen);
  return lines.every((seen) => openLines(record, seen.storeId).some((line) => isAsSeen(line, seen)));
}
