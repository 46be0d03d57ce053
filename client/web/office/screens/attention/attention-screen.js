// @ts-check
// One of the lists that need attention, with tabs for the others.

import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { requiredStore, seesChain } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office.js";
import { storeFilter } from "../../parts/fields.js";
import { page, tabs } from "../../parts/layout.js";
import { attentionLists } from "./attention-lists.js";

/** @type {import("../../app/router.js").Screen} */
export async function attentionScreen({ ids: [name], query }) {
  const lists = attentionLists(query);
  const list = name ? lists.find((known) => known.name === name) : lists[0];
  if (!list) throw new RequestError(404);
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
