// A worker that loads catalogues in one language, and posts the placeholders of each message in the singular and the plural.

import assert from "node:assert/strict";
import { parentPort, workerData } from "node:worker_threads";
import { prefer } from "./language.js";
import { ROOT } from "./repository.js";

/** @type {(label: string, message: (values: object) => string, count: number) => string[]} */
function placeholdersOf(label, message, count) {
  const names = new Set();
  const text = message(new Proxy({}, { get: (_, name) => names.add(name) && count }));
  assert.ok(text.trim() && !/[{}]/.test(text), `${label}: ${text}`);
  return [...names].sort();
}

prefer([workerData.language]);
assert.equal((await import("../../shared/locale.js")).language, workerData.language);

/** @type {Record<string, string[][]>} */
const found = {};
for (const file of workerData.files) {
  for (const [part, messages] of Object.entries(await import(new URL(file, ROOT)))) {
    for (const [key, message] of Object.entries(messages)) {
      const label = `${file} ${part}.${key}`;
      found[label] = [1, 2].map((count) => placeholdersOf(label, message, count));
    }
  }
}
parentPort.postMessage(found);
