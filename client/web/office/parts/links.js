// @ts-check
// The URL of each kind of record, and links that show a name rather than an id.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { tail } from "../../shared/ids.js";
import { entryOf, nameOf } from "../data/catalog.js";
import { at, find } from "../data/client.js";
import { sees } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";

/** @type {(href: string, label: string) => HTMLElement} */
export const link = (href, label) => h("a", { href }, userText(label));

/** @param {string} item */
export const itemUrl = (item) => at`/items/${item}`;

/** @type {(store: string, item: string) => string} */
export const balanceUrl = (store, item) => at`/stores/${store}/items/${item}`;

/** @type {(item: string, store?: string) => HTMLElement} With a store, it leads to the item's balance there. */
export const itemLink = (item, store) =>
  h(
    "span",
    { class: "o-item" },
    link(store && sees(store) ? balanceUrl(store, item) : itemUrl(item), nameOf(item)),
    entryOf(item)?.name ? h("small", {}, userText(item)) : null,
  );

/** @param {string} store */
export const storeLink = (store) => (sees(store) ? link(at`/stores/${store}`, store) : userText(store));

/** @param {{ orderId: string, reference?: string | null }} order */
export const orderName = ({ orderId, reference }) => reference ?? tail(orderId);

/** @type {Map<string, string | null>} An order's reference never changes. */
const references = new Map();

/** @param {(string | null | undefined)[]} ids */
export async function loadOrderReferences(ids) {
  const missing = [...new Set(ids)].flatMap((id) => (id && !references.has(id) ? [id] : []));
  await Promise.all(missing.map(async (id) => references.set(id, (await find(at`/orders/${id}`))?.reference ?? null)));
}

/** @param {string} orderId */
export const orderLink = (orderId) =>
  link(at`/orders/${orderId}`, text.orderNamed({ name: orderName({ orderId, reference: references.get(orderId) }) }));
