// @ts-check
// The marks of a stopped item and of a store that is not open, for the screen and as plain text.

import { badge } from "../../shared/components.js";
import { isStopped, stateOfStore } from "../data/off-sale.js";
import { nameHasId, storeName } from "../data/stores.js";
import { text, tradingStates } from "../messages/messages-office.js";

/** @param {string} item */
export const stopBadge = (item) => isStopped(item) && badge(text.saleStopped(), "bad");

/** @param {import("../data/off-sale.js").TradingState} state */
export const tradingBadge = (state) => badge(tradingStates[state](), state === "OPEN" ? "good" : state === "PAUSED" ? "warn" : "bad");

/** @param {string} store */
export const storeBadge = (store) => stateOfStore(store) !== "OPEN" && tradingBadge(stateOfStore(store));

/** @param {string} store For a choice of stores, such as "Leeds Briggate (S17) · Paused". */
export function storeLabel(store) {
  const name = nameHasId(store) ? storeName(store) : `${storeName(store)} (${store})`;
  return stateOfStore(store) === "OPEN" ? name : `${name} · ${tradingStates[stateOfStore(store)]()}`;
}
