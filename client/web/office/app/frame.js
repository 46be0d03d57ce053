// @ts-check
// What surrounds every screen: the navigation, the search box and the viewer's menu.

import { startTheme } from "../../../../node/src/dashboard/theme.js";
import { button, icon, languageSwitch, userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { language } from "../../shared/locale.js";
import { text as sessionText } from "../../shared/messages/messages-session.js";
import { text as viewText } from "../../shared/messages/messages-view.js";
import { url } from "../../shared/navigation.js";
import { translateScannerKeys } from "../../shared/scanner-keys.js";
import { toast } from "../../shared/store-toast.js";
import { pageZone } from "../../shared/time-zone.js";
import { signOut } from "../data/credential.js";
import { storeName } from "../data/stores.js";
import { may, seesChain, viewer } from "../data/viewer.js";
import { text as trading } from "../messages/messages-office-trading.js";
import { text } from "../messages/messages-office.js";
import { text as setup } from "../messages/setup/messages-office-settings.js";
import { clusterViewLink, storeViewLink } from "../parts/store-view-link.js";
import { rolesText } from "../screens/settings/key-parts.js";
import { go } from "./router.js";

/** @returns {[path: string, icon: import("../../shared/components.js").IconName, label: string, isShown?: boolean][]} */
const sections = () => [
  ["/", "home", text.home()],
  ["/attention", "alert", text.attention()],
  ["/items", "stock", text.items()],
  ["/stores", "store", text.stores()],
  ["/orders", "pick", text.orders()],
  ["/transfers", "transfer", text.transfers()],
  ["/supplier-orders", "receive", text.supplierOrders()],
  ["/stocktakes", "count", text.stocktakes()],
  ["/upload", "upload", text.upload(), may.stock()],
  ["/plan", "plan", text.planning()],
  ["/reports", "report", text.reports()],
  ["/activity", "person", text.activity()],
  ["/settings", "settings", setup.settings(), seesChain()],
];

export const brand = () => [h("img", { src: "/assets/icon.svg", alt: "", width: 28, height: 28 }), h("b", {}, "Holdfast")];

/** Returns the element that the screens fill. */
export function showFrame() {
  const main = h("main", { id: "main", tabindex: -1 });
  const skip = button(text.skip(), () => main.focus(), { class: "skip s-secondary" });
  const header = h(
    "header",
    { class: "o-top" },
    skip,
    h("a", { class: "o-brand", href: "/", "aria-label": "Holdfast" }, brand()),
    h("button", { type: "button", class: "o-nav-opener s-secondary", popovertarget: "sections" }, icon("menu"), viewText.menu()),
    searchBox(),
    viewerMenu(),
  );
  translateScannerKeys();
  document.body.replaceChildren(header, navigation(), main, toast);
  return main;
}

/** In a narrow window it is a popover behind the button "Menu". In a wide one, the styles always show it. */
function navigation() {
  const shown = sections().filter(([, , , isShown = true]) => isShown);
  /** @type {HTMLAnchorElement[]} */
  const links = shown.map(([path, name, label]) => h("a", { href: path }, icon(name), label));
  const nav = h("nav", { class: "o-nav", id: "sections", popover: "auto", "aria-label": text.sections() }, links);
  document.addEventListener("office-navigate", () => {
    nav.togglePopover(false);
    const section = `/${location.pathname.split("/")[1]}`;
    for (const link of links) link.ariaCurrent = link.pathname === section ? "page" : null;
  });
  return nav;
}

function searchBox() {
  /** @type {HTMLInputElement} */
  const field = h("input", {
    id: "search",
    type: "search",
    "aria-label": text.search(),
    placeholder: text.searchHint(),
    autocomplete: "off",
    spellcheck: "false",
  });
  const form = h("form", { class: "o-search", role: "search" }, icon("search"), field, h("kbd", { "aria-hidden": "true" }, "/"));
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    const q = field.value.trim();
    // The next scan must not be appended to this one.
    field.value = "";
    if (q) go(url("/search", { q }));
  });
  document.addEventListener("keydown", (event) => {
    if (event.key !== "/" || (event.target instanceof Element && event.target.closest("input, textarea, select, dialog"))) return;
    event.preventDefault();
    field.focus();
  });
  return form;
}

function viewerMenu() {
  const theme = h("button", { type: "button", class: "s-secondary" });
  startTheme(theme);
  const [rights, zone] = [h("small"), h("small")];
  // The stores' names and the time zone are read after the frame is drawn.
  function showRights() {
    const stores = viewer.stores?.map(storeName).join(", ") ?? text.allStores();
    rights.textContent = viewer.name === null ? text.securityOff() : `${rolesText(viewer)} · ${stores}`;
    zone.textContent = trading.timesIn({ zone: pageZone() });
  }
  const menu = h(
    "div",
    { class: "o-menu", id: "viewer-menu", popover: "auto", onbeforetoggle: showRights },
    rights,
    zone,
    storeViewLink(),
    clusterViewLink(),
    languageSwitch(),
    language !== "en" && h("small", {}, viewText.modelWritten()),
    theme,
    viewer.name !== null && button(sessionText.signOut(), signOut, { class: "s-secondary", "data-action": "sign-out" }),
  );
  const opener = h(
    "button",
    { type: "button", class: "o-viewer", popovertarget: "viewer-menu" },
    icon("person"),
    userText(viewer.displayName ?? viewText.menu()),
  );
  return [opener, menu];
}
