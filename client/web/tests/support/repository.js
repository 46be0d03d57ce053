// Reads the repository's files. Paths are relative to its root.

import { readFileSync, readdirSync } from "node:fs";

export const ROOT = new URL("../../../../", import.meta.url);

/** @param {string} path */
export const read = (path) => readFileSync(new URL(path, ROOT), "utf8");

/** @type {(folder: string) => string[]} */
export const filesIn = (folder) =>
  readdirSync(new URL(folder, ROOT), { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
  );
