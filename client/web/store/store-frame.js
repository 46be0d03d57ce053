// @ts-check
// The store view's header and menu, which replace the operator's page, and the screen on which an operator chooses a store.

import { languageSwitch } from "../shared/components.js";
import { byId, h } from "../shared/elements.js";
import { language } from "../shared/locale.js";
import { text } from "../shared/messages/messages-view.js";
import { list } from "./data/store-api.js";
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
  const title = h("div", { class: "s-title" }, storeTitle(caller, store), h("small", { class: "s-as-of", id: "store-as-of" }));
  replacePage([title, ...status, menuButton, menu], ...content);
}

/** @type {(caller: Caller, store: string) => HTMLElement} */
function storeTitle({ stores }, store) {
  if (stores === null || stores.length < 2) return h("h1", { title: store }, userText(store || "Holdfast"));
  const options = stores.map((id) => h("option", { value: id, selected: id === store }, id));
  const select = h("select", { id: "store-switch", "aria-label": text.store() }, options);
  select.addEventListener("change", () => navigate(address({ store: select.value, tab: currentRoute().tab })));
  return h("h1", {}, select);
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
 * Lists the stores whose ids contain what has been typed.
 * @type {(element: HTMLElement, field: HTMLInputElement) => Promise<void>}
 */
async function offerStores(element, field) {
  /** @type {import("../shared/api-types.d.ts").StockedStore[]} */
  const stores = (await list("/inventory", "stores", {}, Infinity)).items;
  function show() {
    const typed = field.value.trim().toLowerCase();
    const matching = stores.filter(({ storeId }) => storeId.toLowerCase().includes(typed));
    const link = (/** @type {(typeof stores)[number]} */ { storeId, rows }) =>
      h(
        "a",
        { class: "s-row", href: address({ store: storeId }) },
        h("span", { class: "s-label" }, userText(storeId)),
        h("small", {}, text.storeItems({ count: rows })),
      );
    element.replaceChildren(...matching.map((store) => h("li", {}, link(store))));
    element.hidden = matching.length === 0;
  }
  field.addEventListener("input", show);
  show();
}
