import assert from "node:assert/strict";
import { test } from "node:test";
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { filesIn } from "./support/repository.js";

/** @type {(folders: string[], language: string) => Promise<Record<string, string[][]>>} */
async function placeholders(folders, language) {
  const files = folders.flatMap((folder) => filesIn(`client/web/${folder}/messages`));
  const worker = new Worker(new URL("support/placeholders.js", import.meta.url), { workerData: { files, language } });
  const [found] = await once(worker, "message");
  return found;
}

for (const [page, folders, minimum] of [
  ["store view", ["shared", "store"], 300],
  ["back office", ["office"], 500],
]) {
  test(`every message of the ${page} has the same placeholders in every language`, async () => {
    const english = await placeholders(folders, "en");
    assert.ok(Object.keys(english).length > minimum);
    for (const language of ["es", "pt"]) assert.deepEqual(await placeholders(folders, language), english);
  });
}
