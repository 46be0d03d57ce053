// @ts-check
// Shows the documents that a search has found by their number.

import { h } from "../../shared/elements.js";
import { url } from "../../shared/navigation.js";
import { at } from "../data/client.js";
import { numberedDocuments } from "../data/numbered-documents.js";
import { listCard } from "../lists/list-card.js";
import { criteriaOf } from "../lists/list-criteria.js";
import { text as results } from "../messages/messages-office-order-history.js";
import { text } from "../messages/messages-office.js";
import { link } from "./links.js";
import { labelOf, occurredAt } from "./movement-list.js";
import { storeColumn, timeColumn } from "./table.js";

/** @typedef {import("../../shared/api-types.d.ts").Movement} Movement */

/** @param {Movement} movement The address of its document's lines. */
export const linesUrl = ({ transferId, storeId, reference }) =>
  transferId ? at`/transfers/${transferId}` : url("/movements", { store: storeId, reference });

/** @type {(documents: Movement[]) => import("../lists/list-card.js").List<Movement>} */
export const numberedList = (documents) => ({
  name: "numbered",
  title: results.documents(),
  source: documents,
  isPlain: true,
  isDownloadable: false,
  columns: [
    { title: text.reference(), show: (/** @type {Movement} */ movement) => link(linesUrl(movement), movement.reference ?? "") },
    { title: text.what(), value: labelOf },
    storeColumn((/** @type {Movement} */ { storeId }) => storeId),
    timeColumn(text.when(), occurredAt),
  ],
});

/**
 * Follows the search box of a list of transfers, which has neither supplier returns nor unannounced deliveries, and shows those.
 * @param {HTMLElement} card
 */
export async function documentsBeside(card) {
  const found = h("div");
  const typed = () => criteriaOf(card.dataset.list ?? "", new URLSearchParams(location.search)).q.trim();
  async function update() {
    const wanted = typed();
    const isShown = (/** @type {Movement} */ { transferId }) => transferId && card.querySelector("tbody tr");
    const documents = wanted ? (await numberedDocuments(wanted)).filter((movement) => !isShown(movement)) : [];
    const shown = documents.length > 0 ? [await listCard(numberedList(documents))] : [];
    if (wanted === typed()) found.replaceChildren(...shown);
  }
  card.addEventListener("list-change", update);
  await update();
  return found;
}
