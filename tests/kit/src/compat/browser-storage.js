// Copies an origin's localStorage and IndexedDB to and from JSON. A browser profile would tie a record to one Chromium and one address.

const resultOf = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

async function exportStorage() {
  const databases = [];
  for (const { name, version } of await indexedDB.databases()) {
    const database = await resultOf(indexedDB.open(name));
    const tables = {};
    for (const table of database.objectStoreNames) {
      const store = database.transaction(table).objectStore(table);
      const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(resultOf));
      tables[table] = keys.map((key, index) => [key, values[index]]);
    }
    database.close();
    databases.push({ name, version, tables });
  }
  return JSON.stringify({ local: { ...localStorage }, databases }, (_, value) => (value instanceof Map ? { $map: [...value] } : value));
}

async function importStorage(text) {
  const { local, databases } = JSON.parse(text, (_, value) => (value?.$map ? new Map(value.$map) : value));
  Object.assign(localStorage, local);
  for (const { name, version, tables } of databases) {
    const opening = indexedDB.open(name, version);
    opening.onupgradeneeded = () => {
      for (const [table, entries] of Object.entries(tables)) {
        const store = opening.result.createObjectStore(table);
        for (const [key, value] of entries) store.put(value, key);
      }
    };
    (await resultOf(opening)).close();
  }
}
