// @ts-check
// Warns of goods that are also on another document from their sender, and leads to that document.

import { userText } from "../../../shared/components.js";
import { duplicatesQuery, possibleDuplicates } from "../../../shared/duplicate-deliveries.js";
import { h } from "../../../shared/elements.js";
import { text as unreceived } from "../../../shared/messages/messages-unreceived.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { request } from "../../data/client.js";
import { listOf, readAll } from "../../data/sources.js";
import { storeName } from "../../data/stores.js";
import { hasVersion9, sees } from "../../data/viewer.js";
import { banner } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { numberOf, statusOf } from "./transfer-labels.js";
import { documentUrl } from "./transfer-records.js";

/** @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer */
/** @typedef {import("../../../shared/duplicate-deliveries.js").Line} Line */

const MAX_LISTED_LINES = 10;
/** A preview waits for two requests for each store. */
const MAX_PREVIEWED_STORES = 20;

/** @type {(toStoreId: string, lines: Line[]) => Promise<Transfer[]>} */
export async function readDuplicates(toStoreId, lines) {
  if (lines.length === 0 || !sees(toStoreId)) return [];
  const [open, latest] = await Promise.all([
    readAll(listOf("/transfers", "transfers", { toStoreId, status: "SHIPPED", withReference: true }), Infinity),
    hasVersion9() ? request("/transfers", duplicatesQuery(toStoreId, lines)) : { transfers: [] },
  ]);
  return possibleDuplicates(lines, open, latest.transfers);
}

/** @param {Transfer[]} duplicates Those that are in the stock already come first. */
export async function duplicatesBanner(duplicates) {
  const listed = [...duplicates].sort((one, other) => Math.sign(other.received) - Math.sign(one.received)).slice(0, MAX_LISTED_LINES);
  await loadItems(listed.map(({ itemId }) => itemId));
  const entries = listed.map((line) => {
    const { itemId, toStoreId, received, inTransit } = line;
    const details = [nameOf(itemId), amount(received + inTransit, itemId), storeName(toStoreId), statusOf([line])[0]];
    return h("li", {}, link(documentUrl(line.transferId), numberOf(line)), ": ", userText(details.join(" · ")));
  });
  const explanation = unreceived.alsoOnOtherDelivery({ count: duplicates.length });
  return banner("warn", h("p", {}, explanation), h("ul", {}, entries), h("p", {}, unreceived.receiveOnlyOne()));
}

/** @param {(Line & { toStoreId?: string })[]} lines The lines of a file, before it is applied. */
export async function newLinesWarning(lines) {
  const createdAt = new Date().toISOString();
  const duplicates = [];
  const stores = [...new Set(lines.flatMap(({ toStoreId }) => toStoreId ?? []))];
  for (const store of stores.slice(0, MAX_PREVIEWED_STORES)) {
    const ofStore = lines.filter(({ toStoreId }) => toStoreId === store).map((line) => ({ ...line, createdAt }));
    duplicates.push(...(await readDuplicates(store, ofStore)));
  }
  return duplicates.length > 0 && duplicatesBanner(duplicates);
}
