// @ts-check
// One of the lists that need attention, with tabs for the others.

import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { relocate } from "../../app/router.js";
import { requiredStore, seesChain } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office.js";
import { storeFilter } from "../../parts/fields.js";
import { page, tabs } from "../../parts/layout.js";
import { attentionLists } from "./attention-lists.js";

/** @param {import("./attention-lists.js").AttentionList[]} lists A list that cannot be read is skipped. */
async function firstWithEntries(lists) {
  const pages = await Promise.all(lists.map(({ source }) => source(undefined, 1).catch(() => null)));
  return lists.find((_, position) => pages[position]?.records.length) ?? lists[0];
}

/** @type {import("../../app/router.js").Screen} */
export async function attentionScreen({ ids: [name], query, signal }) {
  const lists = attentionLists(query);
  const list = name ? lists.find((known) => known.name === name) : await firstWithEntries(lists);
  if (!list) throw new RequestError(404);
  // The tab must stay when a filter changes or its last entry is resolved.
  if (!name && !signal.aborted) relocate(`/attention/${list.name}${location.search}`);
  const isRequired = ["letters", "notices"].includes(list.name) && !seesChain();
  const store = isRequired ? requiredStore(query) : (query.get("store") ?? "");
  const table = await listCard({ ...list, filters: list.hasStoreFilter ? [await storeFilter(store, { isRequired })] : undefined });
  return page(
    text.attention(),
    {},
    tabs(lists.map((one) => [url(`/attention/${one.name}`, { store: query.get("store") }), one.title, one === list])),
    table,
  );
}
