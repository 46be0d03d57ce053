// @ts-check
// Opens a stocktake, and adds and corrects its tallies.

import { h } from "../../shared/elements.js";
import { MAX_ID_BYTES } from "../../shared/ids.js";
import { dateTime } from "../../shared/locale.js";
import { rejectScan } from "../../shared/store-toast.js";
import { stocktakePath } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy } from "../data/store-copy.js";
import { enqueue } from "../data/store-outbox.js";
import { stocktakes } from "../data/store-records.js";
import { recordId } from "../data/store-write.js";
import { text } from "../messages/messages-counting.js";
import { address, navigate } from "../store-route.js";
import { isLarge, textField } from "./store-fields.js";
import { openSheet } from "./store-sheet.js";

/**
 * @typedef {import("../data/store-api.js").Stocktake} Stocktake
 * @typedef {import("../data/store-api.js").StocktakeLine} StocktakeLine
 */

export const PLACES = { SALES_FLOOR: text.salesFloor(), BACK_ROOM: text.backRoom() };

/** @param {string} stocktakeId */
export const findStocktake = (stocktakeId) => stocktakes().find((stocktake) => stocktake.stocktakeId === stocktakeId);

/** @param {string} place */
export const placeName = (place) => PLACES[/** @type {keyof typeof PLACES} */ (place)] ?? place;

/** @param {Stocktake} stocktake */
export const stocktakeName = ({ reference, openedAt }) => reference || text.unnamed({ time: dateTime(openedAt) });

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
    const name = textField({ name: "reference", label: text.nameLabel() });
    const prefix = textField({ name: "prefix", label: text.prefixLabel(), maxBytes: MAX_ID_BYTES });
    prefix.input.setAttribute("autocapitalize", "off");
    function write() {
      const labels = { stocktakeId, reference: name.read() || undefined, prefix: prefix.read().normalize("NFC") || undefined };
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
      body: [intro, name.element, prefix.element],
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
