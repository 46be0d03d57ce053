// @ts-check
// Opens a stocktake, and adds and corrects its tallies.

import { isLikelyTypo } from "../../shared/differences.js";
import { h } from "../../shared/elements.js";
import { MAX_ID_BYTES } from "../../shared/ids.js";
import { dateTime } from "../../shared/locale.js";
import { referenceText } from "../../shared/references.js";
import { rejectScan } from "../../shared/store-toast.js";
import { decimalsOf } from "../data/store-amounts.js";
import { stocktakePath } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy, entryOf } from "../data/store-copy.js";
import { nameKey } from "../data/store-directory.js";
import { enqueue } from "../data/store-outbox.js";
import { stocktakes } from "../data/store-records.js";
import { recordId } from "../data/store-write.js";
import { text } from "../messages/messages-counting.js";
import { address, navigate } from "../store-route.js";
import { checkboxField, isLarge, textField } from "./store-fields.js";
import { openSheet } from "./store-sheet.js";

/**
 * @typedef {import("../data/store-api.js").Stocktake} Stocktake
 * @typedef {import("../data/store-api.js").StocktakeLine} StocktakeLine
 */

export const PLACES = { SALES_FLOOR: text.salesFloor(), BACK_ROOM: text.backRoom() };

/** @param {string} stocktakeId */
export const findStocktake = (stocktakeId) => stocktakes().find((stocktake) => stocktake.stocktakeId === stocktakeId);

/** @type {(stocktake: Stocktake) => boolean} Whether the figures of the records are hidden, by the stocktake or by this device. */
export const isBlind = ({ status, blind }) => status === "OPEN" && Boolean(blind || copy.notes.isStocktakeBlind);

/** @param {string} place */
export const placeName = (place) => PLACES[/** @type {keyof typeof PLACES} */ (place)] ?? place;

/** @param {Stocktake} stocktake */
export const stocktakeName = ({ reference, category, openedAt }) =>
  referenceText(reference) || (category ? `${category}, ${dateTime(openedAt)}` : text.unnamed({ time: dateTime(openedAt) }));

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

/**
 * Orders lines by how much their difference matters: by value, which only a supervisor's key gets, and then in pieces or whole units.
 * @type {(a: StocktakeLine, b: StocktakeLine) => number}
 */
export function bySignificance(a, b) {
  const value = (/** @type {StocktakeLine} */ line) => (difference(line).change === 0 ? 0 : Math.abs(line.varianceValue?.amountMinor ?? 0));
  const size = (/** @type {StocktakeLine} */ line) => Math.abs(difference(line).change) / 10 ** decimalsOf(line.itemId);
  /** @param {StocktakeLine} line It could be worth anything, so it leads. */
  function isUncostedTypo(line) {
    const { expected, change } = difference(line);
    const unit = { decimals: decimalsOf(line.itemId) };
    return value(line) === 0 && isLikelyTypo({ itemId: line.itemId, expected, counted: expected + change, variance: change, unit });
  }
  return Number(isUncostedTypo(b)) - Number(isUncostedTypo(a)) || value(b) - value(a) || size(b) - size(a);
}

/** @type {(item: string, category: string) => boolean} */
export const isInCategory = (item, category) => nameKey(entryOf(item)?.category ?? "") === nameKey(category);

/** @type {(stocktake: Stocktake) => string | null} */
export function scopeText({ category, prefix }) {
  if (category) return text.categoryScope({ category });
  return prefix ? text.prefixScope({ prefix }) : null;
}

/** The categories of the store's own items, which the device also knows offline. Null if there are none. */
function categoryField() {
  const names = new Set([...copy.rows.keys()].flatMap((item) => entryOf(item)?.category ?? []));
  const categories = [...new Map([...names].map((name) => [nameKey(name), name])).values()].sort((a, b) => a.localeCompare(b));
  if (categories.length === 0) return null;
  const options = categories.map((name) => h("option", { value: name }, name));
  /** @type {HTMLSelectElement} */
  const select = h("select", { id: "sheet-category", name: "category" }, h("option", { value: "" }, text.allCategories()), options);
  return { element: h("div", { class: "s-field" }, h("label", { for: select.id }, text.categoryLabel()), select), select };
}

export function startStocktake() {
  function form() {
    const stocktakeId = recordId("ST");
    const name = textField({ name: "reference", label: text.nameLabel() });
    const prefix = textField({ name: "prefix", label: text.prefixLabel(), maxBytes: MAX_ID_BYTES });
    prefix.input.setAttribute("autocapitalize", "off");
    const category = categoryField();
    const blind = checkboxField("blind", text.blindLabel());
    function write() {
      const scope = category?.select.value ? { category: category.select.value } : { prefix: prefix.read().normalize("NFC") || undefined };
      const labels = { stocktakeId, reference: name.read() || undefined, blind: blind.input.checked || undefined, ...scope };
      const stocktake = { ...labels, status: "OPEN", openedAt: now(), countedItems: 0, bookedItems: 0, failedItems: 0 };
      return {
        path: "/stocktakes",
        body: { ...labels, storeId: copy.store },
        effects: { stocktakes: [stocktake] },
        summary: text.started({ name: stocktakeName(stocktake) }),
        hasOwnIds: true,
      };
    }
    const intro = h("p", {}, text.startHint());
    return {
      body: [intro, name.element, category && category.element, prefix.element, blind.element],
      onInput: () => (prefix.element.hidden = Boolean(category?.select.value)),
      write,
      done: () => navigate(address({ store: copy.store, tab: "count", stocktake: stocktakeId })),
    };
  }
  openSheet({ title: text.startTitle(), subject: text.startSubject(), submit: text.start(), form });
}

/** @param {import("../data/store-copy.js").ItemTally} tally A new tally, or a later revision of one. */
export function saveTally(tally) {
  const { stocktakeId, tallyId, itemId, qty, place, occurredAt, revision, withdrawn } = tally;
  const write = {
    path: `${stocktakePath(stocktakeId)}/tallies`,
    body: { tallyId, itemId, qty, place, occurredAt, revision, withdrawn },
    effects: { tally },
    summary:
      (withdrawn ? text.withdrew : text.tallied)({ units: units(qty, itemId) }) + (place ? `, ${placeName(place).toLowerCase()}` : ""),
    slot: tallyId,
    hasOwnIds: true,
  };
  enqueue(write).stored.catch((error) => rejectScan(text.notStored({ name: nameOf(itemId), cause: error.message })));
}
