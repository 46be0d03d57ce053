// @ts-check
// The problems that exist, as a tile for each list of Needs attention that is not empty.

import { h } from "../../../shared/elements.js";
import { url } from "../../../shared/navigation.js";
import { storeName } from "../../data/stores.js";
import { viewer } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-home.js";
import { text as common } from "../../messages/messages-office.js";
import { banner } from "../../parts/layout.js";
import { attentionLists } from "../attention/attention-lists.js";
import { countText } from "./key-figures.js";
import { livePart } from "./live-part.js";

/** @typedef {import("../attention/attention-lists.js").AttentionList} AttentionList */

/** A tile counts this far, so that its cost does not grow with the chain. */
const MOST_COUNTED = 20;
/** A viewer with a store scope can read these lists only store by store, which is done for this many stores. */
const BY_STORE = ["letters", "notices"];
const MOST_STORES = 20;

/** @type {(href: string, figure: string, title: string, summary: string, isUrgent?: boolean) => HTMLElement} */
const tile = (href, figure, title, summary, isUrgent = false) =>
  h(
    "li",
    { "data-key": href },
    h("a", { href, "data-state": isUrgent && "warn" }, h("b", {}, figure), h("span", {}, title), h("small", {}, summary)),
  );

/** @type {(list: AttentionList, store?: string) => Promise<HTMLElement | null>} A list that cannot be read does not count as empty. */
async function tileOf({ name, title, summary, source, count, href: path, isUrgent = () => true }, store) {
  const href = path ?? url(`/attention/${name}`, { store });
  const found = await source(undefined, MOST_COUNTED).catch(() => null);
  if (!found?.records.length) return found?.next === null ? null : tile(href, "?", title, text.notChecked());
  const figure = countText(count?.(found.records) ?? found.records.length, found);
  return tile(href, figure, title, store ? storeName(store) : summary, found.records.some(isUrgent));
}

async function draw() {
  const stores = viewer.stores && viewer.stores.length > 1 ? viewer.stores : [];
  const isByStore = (/** @type {AttentionList} */ { name }) => stores.length > 0 && BY_STORE.includes(name);
  const lists = attentionLists(new URLSearchParams());
  const ofStore = (/** @type {string} */ store) => attentionLists(new URLSearchParams({ store })).filter(isByStore);
  const tiles = await Promise.all([
    ...stores.slice(0, MOST_STORES).flatMap((store) => ofStore(store).map((list) => tileOf(list, store))),
    ...lists.map((list) => {
      if (!isByStore(list)) return tileOf(list);
      return stores.length > MOST_STORES && tile(`/attention/${list.name}`, "?", list.title, text.notChecked());
    }),
  ]);
  if (!tiles.some(Boolean)) return [banner("good", text.noProblems())];
  return [h("h2", { class: "o-section-title" }, common.attention()), h("ul", { class: "o-tiles" }, tiles)];
}

/** @param {AbortSignal} signal */
export const problems = (signal) => livePart(h("section", { "data-list": "problems" }), draw, signal);
