// @ts-check
// The store view's header and menu, which replace the operator's page, and the screen on which an operator chooses a store.

import { languageSwitch, patch } from "../shared/components.js";
import { byId, h } from "../shared/elements.js";
import { language } from "../shared/locale.js";
import { text } from "../shared/messages/messages-view.js";
import { list } from "./data/store-api.js";
import { storeName } from "./data/store-directory.js";
import { emptyState, heading, icon, userText } from "./store-dom.js";
import { address, currentRoute, navigate } from "./store-route.js";

/** @typedef {import("./data/store-api.js").Caller} Caller */

/** @type {(header: (HTMLElement | SVGElement | null)[], ...content: HTMLElement[]) => void} */
export function replacePage(header, ...content) {
  for (const element of document.querySelectorAll("body > :is(.skip, header, main, footer)")) element.setAttribute("hidden", "");
  byId("store")?.remove();
  document.documentElement.lang = language;
  const logo = h("img", { src: "/dashboard/icon.svg", alt: "", width: 28, height: 28 });
  document.body.prepend(h("div", { id: "store" }, h("header", { class: "s-header" }, logo, header), ...content));
}

/**
 * The operator's account controls move into the menu.
 * @type {(caller: Caller, store: string, status: HTMLElement[], ...content: HTMLElement[]) => void}
 */
export function mount(caller, store, status, ...content) {
  const clusterLink = h("a", { href: caller.stores === null ? "#" : "#view=cluster", id: "store-to-cluster" }, text.clusterView());
  const otherStore = caller.stores === null && store ? h("a", { href: address({}) }, text.anotherStore()) : null;
  const pending = store ? h("a", { href: address({ store, tab: "pending" }) }, text.deviceChanges()) : null;
  const licences = h("a", { href: "/dashboard/zxing_licence.txt", target: "_blank" }, text.licences());
  const credit = language !== "en" && h("small", {}, text.modelWritten());
  const menu = h(
    "div",
    { class: "s-menu", id: "store-menu", popover: "auto" },
    byId("caller"),
    pending,
    otherStore,
    clusterLink,
    licences,
    languageSwitch(),
    credit,
    byId("theme"),
    byId("sign"),
  );
  document.addEventListener("store-navigate", () => menu.matches(":popover-open") && menu.hidePopover());
  const menuButton = h(
    "button",
    { type: "button", class: "s-menu-button", popovertarget: "store-menu", "aria-label": text.menu() },
    icon("menu"),
  );
  const title = h("div", { class: "s-title" }, h("h1", { id: "store-title" }), h("small", { class: "s-as-of", id: "store-as-of" }));
  replacePage([title, ...status, menuButton, menu], ...content);
  drawTitle(caller, store);
}

/** @type {(caller: Caller, store: string) => void} The names arrive after the page has opened, and can change. */
export function drawTitle({ stores }, store) {
  const title = store ? `${storeName(store)} · Holdfast` : "Holdfast";
  if (document.title !== title) document.title = title;
  const element = /** @type {HTMLElement} */ (byId("store-title"));
  if (stores === null || stores.length < 2) return patch(element, [userText(storeName(store) || "Holdfast")]);
  const options = stores.map((id) => h("option", { value: id, selected: id === store }, storeName(id)));
  const select = h("select", { id: "store-switch", "aria-label": text.store() }, options);
  select.addEventListener("change", () => navigate(address({ store: select.value, tab: currentRoute().tab })));
  patch(element, [select]);
}

/** @param {Caller} caller */
export function askForStore(caller) {
  const field = h("input", { id: "store-name", required: true, autocomplete: "off", autocapitalize: "off", spellcheck: "false" });
  const form = h(
    "form",
    { class: "s-card s-choose" },
    h("div", { class: "s-field" }, h("label", { for: field.id }, text.storeId()), field),
    h("button", {}, text.open()),
  );
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = address({ store: field.value.trim() });
  });
  const stores = h("ul", { class: "s-card s-flush s-rows s-choose", id: "store-list", hidden: true });
  const content = caller.stores === null ? [form, stores] : emptyState(text.noStore(), text.askForKey());
  // Without the list, as when the node cannot be reached, the id can still be typed.
  if (caller.stores === null) offerStores(stores, field).catch(() => {});
  mount(caller, "", [], h("main", {}, heading(text.openStore()), content));
  addEventListener("hashchange", () => location.reload());
}

/**
 * Lists the stores whose ids or names contain what has been typed.
 * @type {(element: HTMLElement, field: HTMLInputElement) => Promise<void>}
 */
async function offerStores(element, field) {
  /** @type {import("../shared/api-types.d.ts").StockedStore[]} */
  const stores = (await list("/inventory", "stores", {}, Infinity)).items;
  const { items } = await list("/store-directory", "stores", {}, Infinity).catch(() => ({ items: [] }));
  /** @type {Map<string, string>} */
  const names = new Map(items.map(({ storeId, name }) => [storeId, name]));
  function show() {
    const typed = field.value.trim().toLowerCase();
    const matching = stores.filter(({ storeId }) => [storeId, names.get(storeId)].some((it) => it?.toLowerCase().includes(typed)));
    const link = (/** @type {(typeof stores)[number]} */ { storeId, rows }) =>
      h(
        "a",
        { class: "s-row", href: address({ store: storeId }) },
        h("span", { class: "s-label" }, userText(names.get(storeId) || storeId)),
        h("small", {}, text.storeItems({ count: rows })),
      );
    element.replaceChildren(...matching.map((store) => h("li", {}, link(store))));
    element.hidden = matching.length === 0;
  }
  field.addEventListener("input", show);
  show();
}
