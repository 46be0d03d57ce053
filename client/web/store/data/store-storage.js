// @ts-check
// Values in the browser's IndexedDB, which all tabs of the page share. `store-copy` and `store-outbox` keep their state here.

/** @typedef {"copy" | "outbox"} Table */

/** @type {Promise<IDBDatabase> | null} */
let database = null;

function open() {
  database ??= new Promise((resolve, reject) => {
    const opening = indexedDB.open("holdfast-store", 1);
    opening.onupgradeneeded = () => ["copy", "outbox"].forEach((table) => opening.result.createObjectStore(table));
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = () => reject(opening.error);
  });
  return database;
}

/**
 * Resolves once the transaction has committed. Only the outbox waits for an fsync: the copy can be read from the cluster again.
 * @type {(table: Table, mode: IDBTransactionMode, work: (values: IDBObjectStore) => IDBRequest) => Promise<any>}
 */
async function transact(table, mode, work) {
  try {
    const transaction = (await open()).transaction(table, mode, { durability: table === "outbox" ? "strict" : "relaxed" });
    const request = work(transaction.objectStore(table));
    return await new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    });
  } catch (error) {
    // Browsers close the connection of a page that was suspended.
    database = null;
    throw error;
  }
}

/** @type {(table: Table, key: string) => Promise<any>} */
export const load = (table, key) => transact(table, "readonly", (values) => values.get(key));

/** @param {string} prefix */
export const withPrefix = (prefix) => IDBKeyRange.bound(prefix, `${prefix}\uffff`);

/**
 * Reads the values whose keys start with `prefix` in one transaction, by the rest of their keys.
 * @type {(table: Table, prefix: string) => Promise<Map<string, any>>}
 */
export async function loadAll(table, prefix) {
  /** @type {IDBRequest} */
  let keys;
  /** @type {unknown[]} */
  const found = await transact(table, "readonly", (values) => {
    keys = values.getAllKeys(withPrefix(prefix));
    return values.getAll(withPrefix(prefix));
  });
  return new Map(found.map((value, index) => [keys.result[index].slice(prefix.length), value]));
}

/** @type {(table: Table, key: string, value: unknown) => Promise<void>} */
export const save = (table, key, value) => transact(table, "readwrite", (values) => values.put(value, key));

/** @type {(table: Table) => Promise<void>} */
export const clear = (table) => transact(table, "readwrite", (values) => values.clear());

/**
 * Passes a value to `write`, whose changes are part of the transaction that read it.
 * @type {(table: Table, key: string, write: (value: any, values: IDBObjectStore) => void) => Promise<unknown>}
 */
export const readThenWrite = (table, key, write) =>
  transact(table, "readwrite", (values) => {
    const reading = values.get(key);
    reading.onsuccess = () => write(reading.result, values);
    return reading;
  });

/**
 * Replaces a value with `change(value)`, atomically across tabs, and resolves to the result.
 * @template T
 * @param {Table} table
 * @param {string} key
 * @param {(value: T | undefined) => T} change
 * @returns {Promise<T>}
 */
export async function update(table, key, change) {
  let result;
  await readThenWrite(table, key, (value, values) => values.put((result = change(value)), key));
  return /** @type {T} */ (result);
}
