// @ts-check
// Stores the parts of the copy that are only valid together with its position in the feed. Each save is one transaction.
//
// Tabs share the stored copy, but each has its own position. A tab therefore adds only to the revision that it has read or written. To
// take over from another tab, it writes every part.

import { loadAll, readThenWrite, withPrefix } from "./store-storage.js";

/** @typedef {import("./store-api.js").StoreChanges} StoreChanges */

/** A tab without the focus takes over once no other has saved for this long. A full disk is tried again after the same time. */
const LEASE_MS = 30_000;
const STAGED = "staged";

export class Checkpoint {
  /** @type {number | undefined} */
  #revision;
  /** @type {StoreChanges[]} The lines of an incomplete load that are stored, each under its own key so that it is written once. */
  #staged = [];
  #retryAt = 0;

  /** @param {string} scope The prefix of the keys. */
  constructor(scope) {
    this.scope = scope;
  }

  /** Everything that is stored under the scope, by name. A browser without storage has nothing. */
  async load() {
    const parts = await loadAll("copy", this.scope).catch(() => new Map());
    this.#revision = parts.get("status")?.revision;
    this.#staged = Array.from({ length: parts.get("status")?.stagedLines ?? 0 }, (_, index) => parts.get(STAGED + index));
    return { parts, staged: [...this.#staged] };
  }

  /**
   * @param {(isWhole: boolean) => { status: object, parts: [string, unknown][], staged: StoreChanges[] }} collect Returns what has changed,
   *   or all.
   */
  async save(collect) {
    if (performance.now() < this.#retryAt) return;
    try {
      await readThenWrite("copy", `${this.scope}status`, (stored, values) => {
        const isWhole = this.#revision === undefined || stored?.revision !== this.#revision;
        if (isWhole && Math.abs(Date.now() - stored?.savedAt) < LEASE_MS && !document.hasFocus()) return;
        const { status, parts, staged } = collect(isWhole);
        this.#revision = Math.random();
        const writes = parts.map(([name, value]) => values.put(value, this.scope + name));
        const kept = !isWhole && staged[0] === this.#staged[0] ? this.#staged.length : 0;
        if (kept === 0) writes.push(values.delete(withPrefix(this.scope + STAGED)));
        for (let index = kept; index < staged.length; index++) writes.push(values.put(staged[index], this.scope + STAGED + index));
        this.#staged = [...staged];
        writes.push(
          values.put({ ...status, stagedLines: staged.length, revision: this.#revision, savedAt: Date.now() }, `${this.scope}status`),
        );
        return Promise.all(writes);
      });
    } catch (error) {
      // The stored revision is now behind, so the next save writes every part.
      if (error instanceof DOMException && error.name === "QuotaExceededError") this.#retryAt = performance.now() + LEASE_MS;
    }
  }
}
