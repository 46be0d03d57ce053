// @ts-check
// Finds orders, holds and transfers by id or reference. `operator-lookup.js` shows the results.

import { ask } from "../api.js";

/** @typedef {import("./operator-records.js").Found} Found */
/** @typedef {import("./operator-records.js").Movement} Movement */
/** @typedef {{ found: Found[], isCut: boolean }} Matches */

/** The most records of one kind that a search shows. */
export const MAX_MATCHES = 50;
/** The number of ledger records that one step searches, which is as many as the node examines for one page. */
const LEDGER_WINDOW = 100_000;

/** The most movements that one step reads, which is the largest page. One block or order can have many. */
const MAX_MOVEMENTS = 10_000;

const ID = /^(?:([OHT])-)?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$/i;
const HOLD_STATUSES = ["HELD", "CONFIRMED", "RELEASED", "EXPIRED"];

/** @type {Record<string, { type: Found["type"], path: string }>} */
const BY_PREFIX = {
  O: { type: "order", path: "/orders" },
  H: { type: "hold", path: "/holds" },
  T: { type: "transfer", path: "/transfers" },
};

/**
 * @param {string} id An id with its prefix.
 * @returns {Promise<Found[]>} The record, or nothing if the cluster does not have it.
 */
async function byId(id) {
  const { type, path } = BY_PREFIX[id[0]];
  try {
    return [{ type, record: await ask(`${path}/${id}`) }];
  } catch (error) {
    if (/** @type {{ status?: number }} */ (error).status === 404) return [];
    throw error;
  }
}

/**
 * Reads a list until it ends or has more than `MAX_MATCHES` records. A page can be empty and still have a cursor.
 * @param {Found["type"]} type
 * @param {Record<string, string>} filter
 * @returns {Promise<Matches>}
 */
async function list(type, filter) {
  const query = new URLSearchParams({ ...filter, limit: String(MAX_MATCHES + 1) });
  /** @type {Found[]} */
  const found = [];
  for (;;) {
    const page = await ask(`/${type}s?${query}`);
    for (const record of page[`${type}s`]) found.push({ type, record });
    const isCut = found.length > MAX_MATCHES;
    if (isCut || page.next === null) return { found: found.slice(0, MAX_MATCHES), isCut };
    query.set("after", page.next);
  }
}

/**
 * @param {string} owner
 * @returns {Promise<Matches[]>} Nothing if the node rejects the text as an owner, because it may still be a reference.
 */
async function byOwner(owner) {
  try {
    return await Promise.all([list("order", { owner }), ...HOLD_STATUSES.map((status) => list("hold", { owner, status }))]);
  } catch (error) {
    if (/** @type {{ status?: number }} */ (error).status === 400) return [];
    throw error;
  }
}

/**
 * Searches by id, and otherwise by an order's or transfer's reference or by an owner. A reference may itself be a UUID.
 * @param {string} text
 * @returns {Promise<Matches & { isById: boolean }>}
 */
export async function search(text) {
  const [, prefix, uuid] = ID.exec(text) ?? [];
  if (uuid) {
    const prefixes = prefix ? [prefix.toUpperCase()] : Object.keys(BY_PREFIX);
    const found = (await Promise.all(prefixes.map((one) => byId(`${one}-${uuid.toLowerCase()}`)))).flat();
    if (found.length > 0) return { found, isCut: false, isById: true };
  }
  const lists = (await Promise.all([list("order", { reference: text }), list("transfer", { reference: text }), byOwner(text)])).flat();
  return { found: lists.flatMap((one) => one.found), isCut: lists.some((one) => one.isCut), isById: false };
}

/**
 * Searches one window of the ledger for a reference. Only the ledger has the references of blocks, receipts and archived transfers.
 * @param {string} reference
 * @param {number | null} upto The last sequence number to search, or null for the newest.
 * @returns {Promise<Matches & { olderUpto: number, isTrimmed: boolean }>} `olderUpto` is where the next window ends, or 0 if nothing
 *   older is retained.
 */
export async function searchLedger(reference, upto) {
  /** @type {number} */
  const last = upto ?? (await ask("/cluster")).appliedSeq;
  let olderUpto = Math.max(0, last - LEDGER_WINDOW);
  let isTrimmed = false;
  /** @param {number} after @returns {Promise<{ movements: Movement[], next: number | null }>} */
  const read = (after) => ask(`/movements?${new URLSearchParams({ reference, after: String(after), limit: String(MAX_MOVEMENTS) })}`);
  const page = await read(olderUpto).catch((error) => {
    if (error.code !== "cursor_compacted") throw error;
    [olderUpto, isTrimmed] = [0, true];
    return read(error.problem.oldestSeq - 1);
  });
  // Order events have no store, and `search` has found their orders.
  const movements = page.movements.filter((movement) => movement.storeId && (upto === null || movement.seq <= upto));
  const idOf = (/** @type {Movement} */ movement) => movement.transferId ?? movement.orderId ?? movement.holdId;
  const ids = [...new Set(movements.flatMap((movement) => idOf(movement) ?? []))];
  const records = await Promise.all(ids.slice(0, MAX_MATCHES).map(byId));
  /** @type {Found[]} */
  const plain = movements.filter((movement) => !idOf(movement)).map((record) => ({ type: "movement", record }));
  const isCut = Math.max(ids.length, plain.length) > MAX_MATCHES || page.movements.length === MAX_MOVEMENTS;
  return { found: [...records.flat(), ...plain.slice(0, MAX_MATCHES)], isCut, olderUpto, isTrimmed };
}
