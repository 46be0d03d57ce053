// @ts-check
// The panel in which an operator looks up an order, a hold or a transfer by id or reference.

import { byId, count, fill, h, note, number } from "../dom.js";
import { keyOf, recordCard } from "./operator-records.js";
import { MAX_MATCHES, search, searchLedger } from "./operator-search.js";

/** @typedef {import("./operator-records.js").Found} Found */
/**
 * @typedef {object} Results
 * @property {string} text
 * @property {Map<string, Found>} found
 * @property {boolean} isCut Whether some matches are not shown.
 * @property {boolean} isTrimmed Whether the search has reached the start of a trimmed ledger.
 * @property {number | null} ledgerUpto The newest ledger record that is not searched yet: null before the first window, 0 after the last.
 */

/**
 * The search that is shown. A response to an earlier one is dropped.
 * @type {Results | null}
 */
let current = null;

const input = () => /** @type {HTMLInputElement} */ (byId("record-text"));

export function startLookup() {
  byId("record-search")?.addEventListener("submit", (event) => {
    event.preventDefault();
    lookUp(input().value.trim());
  });
}

/**
 * Shows a record that another panel links to.
 * @param {string} id
 */
export function openRecord(id) {
  lookUp(id);
  input().focus({ preventScroll: true });
  input().closest("section")?.scrollIntoView();
}

/** @param {string} text */
function lookUp(text) {
  input().value = text;
  /** @type {Results} */
  const results = { text, found: new Map(), isCut: false, isTrimmed: false, ledgerUpto: 0 };
  current = results;
  if (!text) return show(results, "Enter an id, a reference, or an owner.");
  void run(results, async () => {
    const matches = await search(text);
    addMatches(results, matches);
    if (matches.isById) return;
    results.ledgerUpto = null;
    await searchOlder(results);
  });
}

/** @param {Results} results */
async function searchOlder(results) {
  try {
    const matches = await searchLedger(results.text, results.ledgerUpto);
    addMatches(results, matches);
    results.ledgerUpto = matches.olderUpto;
    results.isTrimmed = matches.isTrimmed;
  } catch (error) {
    // A key that is restricted to some stores may not read the whole ledger.
    if (/** @type {{ status?: number }} */ (error).status !== 403) throw error;
    results.ledgerUpto = 0;
  }
}

/**
 * @param {Results} results
 * @param {{ found: Found[], isCut: boolean }} matches
 */
function addMatches(results, { found, isCut }) {
  for (const one of found) results.found.set(keyOf(one), one);
  results.isCut ||= isCut;
}

/**
 * Runs a step of a search, and shows everything found so far even if the step fails.
 * @param {Results} results
 * @param {() => Promise<void>} step
 */
async function run(results, step) {
  show(results, "Searching…");
  try {
    await step();
    const summary = results.found.size === 0 ? "Nothing found." : `${count(results.found.size, "record", "records")} found.`;
    show(
      results,
      results.isCut ? `${summary} There are more: at most ${MAX_MATCHES} of each kind are shown.` : summary,
      ledgerFooter(results),
    );
  } catch (error) {
    show(results, "", note("The search failed", /** @type {Error} */ (error).message, "error"), ledgerFooter(results));
  }
}

/**
 * @param {Results} results
 * @returns {HTMLElement | null}
 */
function ledgerFooter(results) {
  if (results.isTrimmed) return h("p", { class: "more" }, "The ledger is trimmed. Find transfers and blocks from before its start by id.");
  if (!results.ledgerUpto) return null;
  const onclick = () => {
    input().focus({ preventScroll: true });
    void run(results, () => searchOlder(results));
  };
  const text = `Blocks, receipts and archived transfers up to ledger record ${number(results.ledgerUpto)} are not searched yet. `;
  return h(
    "p",
    { class: "more" },
    text,
    h("button", { type: "button", class: "quiet", id: "record-older", onclick }, "Search older records"),
  );
}

/**
 * @param {Results} results
 * @param {string} status
 * @param {(HTMLElement | null)[]} footer
 */
function show(results, status, ...footer) {
  if (results !== current) return;
  byId("record-status")?.replaceChildren(status);
  const cards = [...results.found.values()].map((found) => recordCard(found, lookUp));
  fill(byId("records"), cards, footer);
}
