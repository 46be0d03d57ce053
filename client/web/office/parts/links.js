// @ts-check
// The URL of each kind of record, and links that show a name rather than an id.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { tail } from "../../shared/ids.js";
import { url } from "../../shared/navigation.js";
import { entryOf, nameOf } from "../data/catalog.js";
import { PAGE_SIZE, at, find } from "../data/client.js";
import { nameHasId, storeName } from "../data/stores.js";
import { sees } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { stopBadge, storeBadge } from "./marks.js";

/** @type {(href: string, label: string) => HTMLElement} */
export const link = (href, label) => h("a", { href }, userText(label));

/** @type {(element: HTMLElement, ...marks: (HTMLElement | false)[]) => HTMLElement} */
export const marked = (element, ...marks) => (marks.some(Boolean) ? h("span", { class: "o-badges" }, element, marks) : element);

/** @param {string} item */
export const itemUrl = (item) => at`/items/${item}`;

/** @type {(store: string, item: string) => string} */
export const balanceUrl = (store, item) => at`/stores/${store}/items/${item}`;

/** @type {(group: import("../../shared/api-types.d.ts").DeadLetterGroup, store: string) => string} */
export const letterGroupUrl = ({ cause, kind, direction, itemId, code }, store) =>
  url(at`/attention/letters/${cause}`, { kind, direction, item: itemId, code, store });

/** @type {(kind: string | null | undefined, store: string) => string} */
export const letterListUrl = (kind, store) => url(kind === "NOTICE" ? "/attention/notices" : "/attention/letters", { store });

/** @type {(item: string, store?: string) => HTMLElement} With a store, it leads to the item's balance there. */
export const itemLink = (item, store) =>
  h(
    "span",
    { class: "o-item" },
    marked(link(store && sees(store) ? balanceUrl(store, item) : itemUrl(item), nameOf(item)), stopBadge(item)),
    entryOf(item)?.name ? h("small", {}, userText(item)) : null,
  );

/** @type {(store: string, href?: string) => HTMLElement} For running text. A dead letter of a chain-wide subscription has `*`. */
export function storeLink(store, href = at`/stores/${store}`) {
  if (store === "*") return h("span", {}, `${text.allStores()} (*)`);
  return marked(sees(store) ? link(href, storeName(store)) : userText(storeName(store)), storeBadge(store));
}

/** @type {(store: string, href?: string) => HTMLElement} For a table. It adds the id, unless the name has it. */
export const storeCell = (store, href) =>
  nameHasId(store) ? storeLink(store, href) : h("span", { class: "o-item" }, storeLink(store, href), h("small", {}, userText(store)));

/** @param {{ orderId: string, reference?: string | null }} order */
export const orderName = ({ orderId, reference }) => reference ?? tail(orderId);

/** @type {Map<string, string | null>} The reference of an order or a transfer never changes. */
const references = new Map();

/** @param {string} id */
const documentPath = (id) => (id.startsWith("T-") ? at`/transfers/${id}` : at`/orders/${id}`);

/** @param {(string | null | undefined)[]} ids */
export async function loadReferences(ids) {
  const missing = [...new Set(ids)].flatMap((id) => (id && !references.has(id) ? [id] : []));
  while (missing.length > 0)
    await Promise.all(
      missing.splice(0, PAGE_SIZE).map(async (id) => references.set(id, (await find(documentPath(id)))?.reference ?? null)),
    );
}

/** @param {string | null | undefined} id */
export const referenceOf = (id) => references.get(id ?? "");

/** @param {string} orderId */
export const orderLink = (orderId) =>
  link(at`/orders/${orderId}`, text.orderNamed({ name: orderName({ orderId, reference: references.get(orderId) }) }));
