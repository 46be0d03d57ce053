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

/** @type {(table: Table, key: string, value: unknown) => Promise<void>} */
export const save = (table, key, value) => transact(table, "readwrite", (values) => values.put(value, key));

/** @type {(table: Table) => Promise<void>} */
export const clear = (table) => transact(table, "readwrite", (values) => values.clear());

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
  await transact(table, "readwrite", (values) => {
    const reading = values.get(key);
    reading.onsuccess = () => values.put((result = change(reading.result)), key);
    return reading;
  });
  return /** @type {T} */ (result);
}
