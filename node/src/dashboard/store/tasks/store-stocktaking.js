// @ts-check
// The writes of a stocktake: open it, add and correct tallies, and post or cancel it.

import { count, h, number } from "./dom.js";
import { amount, totalAmount } from "./store-amounts.js";
import { MAX_ID_BYTES, listStocktakeLines, recover, stocktakePath } from "./store-api.js";
import { nameOf, units } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { copy } from "./store-copy.js";
import { dateTime, itemName, notice } from "./store-dom.js";
import { changeText, checkboxField, isLarge, textField } from "./store-fields.js";
import { enqueue, waiting } from "./store-outbox.js";
import { stocktakes } from "./store-records.js";
import { address, navigate } from "./store-route.js";
import { openSheet } from "./store-sheet.js";
import { catchUp } from "./store-sync.js";
import { rejectScan } from "./store-toast.js";
import { recordId } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Stocktake} Stocktake
 * @typedef {import("./store-api.js").StocktakeLine} StocktakeLine
 */

export const PLACES = { SALES_FLOOR: "Sales floor", BACK_ROOM: "Back room" };
/** The sheet that posts a stocktake names at most this many large corrections. The review lists them all. */
const MAX_NAMED = 8;

/** @param {string} place */
export const placeName = (place) => PLACES[/** @type {keyof typeof PLACES} */ (place)] ?? place;

/** @param {Stocktake} stocktake */
export const stocktakeName = ({ reference, openedAt }) => reference || `Stocktake, ${dateTime(openedAt)}`;

/** @param {StocktakeLine} line */
export const total = (line) => line.tallies.reduce((sum, { qty }) => sum + qty, 0);

/**
 * What the records had when the line was counted, and the change that posting makes. Until the cluster has seen a line, both are
 * estimated from the copy.
 * @param {StocktakeLine} line
 */
export function difference(line) {
  const expected = line.expected ?? copy.rows.get(line.itemId)?.onHand ?? 0;
  const change = line.result === "SUPERSEDED" ? 0 : (line.variance ?? total(line) - expected);
  return { expected, change, isLarge: isLarge(expected, change, line.itemId) };
}

export function startStocktake() {
  function form() {
    const stocktakeId = recordId("ST");
    const name = textField({ name: "reference", label: "Name, such as Aisle 4 (optional)" });
    const prefix = textField({ name: "prefix", label: "Only item ids that start with (optional)", maxBytes: MAX_ID_BYTES });
    prefix.input.setAttribute("autocapitalize", "off");
    function write() {
      const labels = { stocktakeId, reference: name.read() || undefined, prefix: prefix.read().normalize("NFC") || undefined };
      const stocktake = { ...labels, status: "OPEN", openedAt: now(), countedItems: 0, bookedItems: 0, failedItems: 0 };
      return { path: "/stocktakes", body: { ...labels, storeId: copy.store }, effects: { stocktakes: [stocktake] }, summary: `started ${stocktakeName(stocktake)}`, hasOwnIds: true };
    }
    const intro = h("p", {}, "Colleagues can join from their own phones. The stock changes only when you post the stocktake.");
    return { body: [intro, name.element, prefix.element], write, done: () => navigate(address({ store: copy.store, tab: "count", stocktake: stocktakeId })) };
  }
  openSheet({ title: "Start a stocktake", subject: "Scan to count", submit: "Start", form });
}

/** @param {import("./store-copy.js").ItemTally} tally A new tally, or a later revision of one. */
export function saveTally(tally) {
  const { stocktakeId, tallyId, itemId, qty, place, occurredAt, revision, withdrawn } = tally;
  const write = {
    path: `${stocktakePath(stocktakeId)}/tallies`,
    body: { tallyId, itemId, qty, place, occurredAt, revision, withdrawn },
    effects: { tally },
    summary: `${withdrawn ? "removed the tally of" : "tallied"} ${units(qty, itemId)}${place ? `, ${placeName(place).toLowerCase()}` : ""}`,
    slot: tallyId,
    hasOwnIds: true,
  };
  enqueue(write).stored.catch((error) => rejectScan(`${nameOf(itemId)} was not counted. ${error.message}`));
}

/**
 * The lines that posting would change, read from the cluster so that they include every phone's tallies.
 * @param {string} stocktakeId
 */
async function readCorrections(stocktakeId) {
  const { items } = await listStocktakeLines(stocktakeId, { filter: "variance" }, Infinity);
  return items.filter((line) => line.tallies.length > 0 && difference(line).change !== 0);
}

/** @param {StocktakeLine} line */
const added = ({ variance }) => Math.max(0, variance ?? 0);
/** @param {StocktakeLine} line */
const removed = ({ variance }) => Math.max(0, -(variance ?? 0));

/** @param {Stocktake} stocktake */
export function postStocktake(stocktake) {
  const { stocktakeId, prefix, scopeItems } = stocktake;
  async function form() {
    if (waiting().some(({ effects }) => effects?.tally?.stocktakeId === stocktakeId)) throw new Error("This phone has tallies that are not sent yet. Try again once they are.");
    // During an upgrade, a node may not know this filter yet.
    const readSuperseded = listStocktakeLines(stocktakeId, { filter: "superseded" }, Infinity).catch(recover([400], { items: [] }));
    const [lines, { items: superseded }] = await Promise.all([readCorrections(stocktakeId), readSuperseded, catchUp("stocktakes")]);
    const others = stocktakes().filter((other) => other.status === "OPEN" && other.stocktakeId !== stocktakeId);
    const unchanged = superseded.length > 0 ? "This corrects no counted item." : "Every count agrees with the records.";
    const large = lines.filter((line) => difference(line).isLarge).toSorted((a, b) => Math.abs(difference(b).change) - Math.abs(difference(a).change));
    const scope = prefix || scopeItems ? "of this stocktake" : "of the whole store";
    const zero = checkboxField("zero", `Set every uncounted item ${scope} to 0`);
    /** @param {StocktakeLine} line */
    const entry = (line) => h("li", {}, itemName(line.itemId), h("b", {}, changeText(difference(line).expected, difference(line).change, line.itemId)));
    const fingerprint = (/** @type {StocktakeLine[]} */ all) => JSON.stringify(all.map((line) => [line.itemId, total(line)]));
    async function question() {
      const emptied = zero.input.checked ? (await listStocktakeLines(stocktakeId, { filter: "uncounted" }, Infinity)).items.filter(({ variance }) => variance) : [];
      const texts = [
        large.length > 0 && `This makes ${count(large.length, "large correction", "large corrections")}.`,
        emptied.length > 0 && `This removes ${totalAmount(emptied, removed)} of ${count(emptied.length, "item", "items")} that nobody counted.`,
      ];
      return texts.filter(Boolean).join(" ") || null;
    }
    return {
      body: [
        h("p", {}, lines.length === 0 ? unchanged : h("strong", {}, `This corrects ${count(lines.length, "item", "items")}: it adds ${totalAmount(lines, added)} and removes ${totalAmount(lines, removed, amount)}.`)),
        large.length > 0 && h("ul", { class: "s-lines s-large", "aria-label": "Large corrections" }, large.slice(0, MAX_NAMED).map(entry)),
        large.length > MAX_NAMED && h("p", { class: "s-hint" }, `The review has ${number(large.length - MAX_NAMED)} more large corrections.`),
        superseded.length > 0 && notice(`${count(superseded.length, "item is", "items are")} superseded by a later count, which stands.`),
        others.length > 0 && notice(`Also open in this store: ${others.map(stocktakeName).join("; ")}. Tallies of different stocktakes do not add up: an item's later count stands.`),
        notice("Check that every phone has finished and shows Live. Tallies that arrive later are refused."),
        zero.element,
      ],
      question,
      write: () => ({
        path: `${stocktakePath(stocktakeId)}/post`,
        body: { uncounted: zero.input.checked ? "ZERO" : "KEEP" },
        effects: { stocktakes: [{ ...stocktake, status: "POSTING" }] },
        summary: `posted ${stocktakeName(stocktake)}`,
        hasOwnIds: true,
      }),
      isCurrent: async () => fingerprint(await readCorrections(stocktakeId)) === fingerprint(lines),
    };
  }
  openSheet({ title: "Post the stocktake", subject: stocktakeName(stocktake), submit: "Post", form });
}

/** @param {Stocktake} stocktake */
export function cancelStocktake(stocktake) {
  const form = () => ({
    body: [h("p", {}, "The tallies of all phones are thrown away, and the stock stays as it is.")],
    write: () => ({
      path: `${stocktakePath(stocktake.stocktakeId)}/cancel`,
      body: {},
      effects: { stocktakes: [{ ...stocktake, status: "CANCELLED" }] },
      summary: `discarded ${stocktakeName(stocktake)}`,
      hasOwnIds: true,
    }),
  });
  openSheet({ title: "Discard the stocktake", subject: stocktakeName(stocktake), submit: "Discard", isDestructive: true, form });
}
