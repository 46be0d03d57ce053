// @ts-check
// Values in the browser's IndexedDB, which all tabs of the page share. `store-copy` and `store-outbox` keep their state here.

import { openDB } from "../vendor/idb.js";
import { sleep } from "./store-connection.js";

/**
 * @typedef {"copy" | "outbox"} Table
 * @typedef {{ [Name in "get" | "getAll" | "getAllKeys" | "put" | "delete" | "clear"]: (...args: Parameters<IDBObjectStore[Name]>) =>
 *   Promise<any> } & Pick<IDBObjectStore, "transaction">} Values An object store as `idb` wraps it.
 */

/** A browser that is still closing or erasing the database refuses to open it, so that is tried again after these pauses. */
const REOPEN_DELAYS_MS = [50, 250, 1000];
const TRANSIENT_ERRORS = ["AbortError", "UnknownError"];

/** @type {ReturnType<typeof openDB> | null} */
let database = null;

async function connect() {
  // The browser may have erased the database too, so the listeners store again what they have in memory.
  function onClosed() {
    connection.close();
    database = null;
    document.dispatchEvent(new CustomEvent("store-storage-closed"));
  }
  /** @param {IDBDatabase} created */
  const upgrade = (created) => ["copy", "outbox"].forEach((table) => created.createObjectStore(table));
  const connection = await openDB("holdfast-store", 1, { upgrade, blocking: onClosed, terminated: onClosed });
  return connection;
}

/** Transactions wait for this together, which keeps them in order. */
async function open() {
  for (const delayMs of REOPEN_DELAYS_MS) {
    try {
      return await connect();
    } catch (error) {
      if (!(error instanceof DOMException && TRANSIENT_ERRORS.includes(error.name))) throw error;
      await sleep(delayMs);
    }
  }
  return connect();
}

/**
 * Resolves once the transaction has committed. Only the outbox waits for an fsync: the copy can be read from the cluster again.
 * @type {(table: Table, mode: IDBTransactionMode, work: (values: Values) => Promise<unknown>) => Promise<any>}
 */
async function attempt(table, mode, work) {
  database ??= open();
  const used = database;
  let connection;
  try {
    connection = await used;
    const transaction = connection.transaction(table, mode, { durability: table === "outbox" ? "strict" : "relaxed" });
    const [result] = await Promise.all([work(transaction.store), transaction.done]);
    return result;
  } catch (error) {
    if (database === used) database = null;
    connection?.close();
    throw error;
  }
}

/**
 * Browsers close the connection of a page that was suspended, not always with an event. A failed transaction is therefore repeated once on
 * a new connection, and `work` may run twice.
 * @type {typeof attempt}
 */
const transact = (table, mode, work) =>
  attempt(table, mode, work).catch((error) => (error?.name === "QuotaExceededError" ? Promise.reject(error) : attempt(table, mode, work)));

/** @type {(table: Table, key: string) => Promise<any>} */
export const load = (table, key) => transact(table, "readonly", (values) => values.get(key));

/** @param {string} prefix */
export const withPrefix = (prefix) => IDBKeyRange.bound(prefix, `${prefix}\uffff`);

/**
 * Reads the values whose keys start with `prefix` in one transaction, by the rest of their keys.
 * @type {(table: Table, prefix: string) => Promise<Map<string, any>>}
 */
export async function loadAll(table, prefix) {
  const range = withPrefix(prefix);
  /** @type {[string[], unknown[]]} */
  const [keys, found] = await transact(table, "readonly", (values) => Promise.all([values.getAllKeys(range), values.getAll(range)]));
  return new Map(keys.map((key, index) => [key.slice(prefix.length), found[index]]));
}

/** @type {(table: Table, key: string, value: unknown) => Promise<void>} */
export const save = (table, key, value) => transact(table, "readwrite", (values) => values.put(value, key));

/** @type {(table: Table) => Promise<void>} */
export const clear = (table) => transact(table, "readwrite", (values) => values.clear());

/** @type {(table: Table, prefix: string) => Promise<void>} Removes the values whose keys do not start with `prefix`. */
export const keepOnly = (table, prefix) =>
  transact(table, "readwrite", (values) => {
    const { lower, upper } = withPrefix(prefix);
    return Promise.all([values.delete(IDBKeyRange.upperBound(lower, true)), values.delete(IDBKeyRange.lowerBound(upper, true))]);
  });

/**
 * Passes a value to `write`, whose changes are part of the transaction that read it. If `write` throws, none of them is stored.
 * @type {(table: Table, key: string, write: (value: any, values: Values) => Promise<unknown> | undefined) => Promise<any>}
 */
export const readThenWrite = (table, key, write) =>
  transact(table, "readwrite", async (values) => {
    const value = await values.get(key);
    try {
      return write(value, values);
    } catch (error) {
      values.transaction.abort();
      throw error;
    }
  });

/**
 * Replaces a value with `change(value)`, atomically across tabs, and resolves to the result.
 * @template T
 * @param {Table} table
 * @param {string} key
 * @param {(value: T | undefined) => T} change
 * @returns {Promise<T>}
 */
export const update = (table, key, change) =>
  readThenWrite(table, key, (value, values) => {
    const result = change(value);
    return values.put(result, key).then(() => result);
  });
