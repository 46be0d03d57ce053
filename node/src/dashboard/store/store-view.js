// @ts-check
// The store view's frame: header, navigation and messages, and the loading and refreshing of the current screen. `main.js` starts it.

import { Failed } from "./api.js";
import { byId, h } from "./dom.js";
import { refreshModelVersion } from "./store-api.js";
import { button, emptyState, heading, icon, patch, userText } from "./store-dom.js";
import { followStore } from "./store-feed.js";
import { itemScreen } from "./store-item.js";
import { blockedScreen, receiveScreen, stockScreen } from "./store-lists.js";
import { activityScreen } from "./store-movements.js";
import { pickScreen } from "./store-pick.js";
import { address, currentRoute, isStoreView, navigate } from "./store-route.js";
import { searchForm } from "./store-search.js";
import { openUnconfirmed } from "./store-sheet.js";
import { startWrites, unconfirmed } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Caller} Caller
 * @typedef {import("./store-route.js").Route} Route
 */

/** Limits the reads that a busy store's feed causes. */
const REFRESH_DELAY_MS = 400;
/** Shipments to this store and other stores' stock are not in its feed, so the screen is also polled. */
const POLL_MS = 10_000;
const TOAST_MS = 6000;

const TABS = /** @type {const} */ ([
  { tab: "stock", label: "Stock", screen: stockScreen },
  { tab: "pick", label: "Pick", screen: pickScreen },
  { tab: "receive", label: "Receive", screen: receiveScreen },
  { tab: "blocked", label: "Blocked", screen: blockedScreen },
  { tab: "activity", label: "Activity", screen: activityScreen },
]);

/** @param {Route} route */
const tabOf = (route) => TABS.find(({ tab }) => tab === route.tab && !route.item) ?? TABS[0];

/** @param {Caller} caller */
export function startStoreView(caller) {
  const asked = currentRoute();
  const isAllowed = caller.stores === null || caller.stores.includes(asked.store);
  const store = isAllowed ? asked.store : (caller.stores?.[0] ?? "");
  history.replaceState(history.state, "", address(isAllowed || !asked.store ? { ...asked, store } : { store }));
  history.scrollRestoration = "manual";
  document.title = store ? `${store} · Holdfast` : "Holdfast";
  startWrites(caller);
  if (!store) return askForStore(caller);
  const view = new StoreView(caller, store);
  if (asked.store && !isAllowed) view.notify(`This key is not for ${asked.store}, so ${store} is shown.`, "bad");
}

/**
 * Replaces the operator's page, whose account controls move into the menu.
 * @type {(caller: Caller, store: string, status: HTMLElement | null, ...content: HTMLElement[]) => void}
 */
function mount(caller, store, status, ...content) {
  const clusterLink = h("a", { href: caller.stores === null ? "#" : "#view=cluster", id: "store-to-cluster" }, "Cluster view");
  const otherStore = caller.stores === null && store ? h("a", { href: address({}) }, "Another store") : null;
  const menu = h("div", { class: "s-menu", id: "store-menu", popover: "auto" }, byId("caller"), otherStore, clusterLink, byId("theme"), byId("sign"));
  const header = h(
    "header",
    { class: "s-header" },
    h("img", { src: "/dashboard/icon.svg", alt: "", width: 28, height: 28 }),
    storeTitle(caller, store),
    status,
    h("button", { type: "button", class: "s-menu-button", popovertarget: "store-menu", "aria-label": "Menu" }, icon("menu")),
    menu,
  );
  for (const element of document.querySelectorAll("body > :is(.skip, header, main, footer)")) element.setAttribute("hidden", "");
  document.body.prepend(h("div", { id: "store" }, header, ...content));
}

/** @type {(caller: Caller, store: string) => HTMLElement} */
function storeTitle({ stores }, store) {
  if (stores === null || stores.length < 2) return h("h1", { title: store }, userText(store || "Holdfast"));
  const options = stores.map((id) => h("option", { value: id, selected: id === store }, id));
  const select = h("select", { id: "store-switch", "aria-label": "Store" }, options);
  select.addEventListener("change", () => navigate(address({ store: select.value, tab: currentRoute().tab })));
  return h("h1", {}, select);
}

/** @param {Caller} caller */
function askForStore(caller) {
  const field = h("input", { id: "store-name", required: true, autocomplete: "off", autocapitalize: "off", spellcheck: "false" });
  const form = h("form", { class: "s-card s-choose" }, h("div", { class: "s-field" }, h("label", { for: field.id }, "Store id"), field), h("button", {}, "Open"));
  form.addEventListener("submit", (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = address({ store: field.value.trim() });
  });
  const content = caller.stores === null ? form : emptyState("This key has no store", "Ask an administrator for a key to your store.");
  mount(caller, "", null, h("main", {}, heading("Open a store"), content));
  addEventListener("hashchange", () => location.reload());
}

class StoreView {
  /** @type {HTMLElement} */
  #screen = h("div", { id: "store-screen" });
  /** @type {HTMLElement} */
  #banners = h("div", { class: "s-banners", role: "status" });
  /** @type {HTMLElement} */
  #toast = h("div", { class: "s-toast", id: "store-toast", role: "status" });
  /** @type {HTMLElement} */
  #tabs = h("nav", { class: "s-tabs", "aria-label": "Tasks" });
  /** @type {HTMLElement} */
  #live = h("span", { class: "s-live", id: "store-live", role: "status" }, "Connecting");
  #route = currentRoute();
  /** Numbers the loads, so that only the latest one is shown. */
  #generation = 0;
  #isLoading = false;
  #isStale = false;
  #loadError = "";
  #refreshTimer = 0;
  #toastTimer = 0;
  /** @type {(() => void) | null} Runs once the screen that was navigated to is shown. */
  #onArrival = null;

  /**
   * @param {Caller} caller
   * @param {string} store
   */
  constructor(caller, store) {
    this.caller = caller;
    this.store = store;
    this.search = searchForm(store, (text, state) => this.notify(text, state));
    mount(caller, store, this.#live, this.#tabs, h("main", {}, this.search.form, this.#banners, this.#screen, this.#toast));
    this.#listen();
    this.#arrive({ isFirst: true });
    followStore(
      store,
      (movements) => movements.some(({ itemId }) => !this.#route.item || itemId === this.#route.item) && this.#refreshSoon(),
      (isLive) => this.#showConnection(isLive),
    );
    setInterval(() => this.#refreshSoon(), POLL_MS);
  }

  #listen() {
    /** @type {(name: string, handler: (detail: any) => void) => void} */
    const on = (name, handler) => document.addEventListener(name, (event) => handler(/** @type {CustomEvent} */ (event).detail));
    on("store-navigate", (detail) => this.#arrive(detail));
    on("store-saved", (text) => this.notify(text, "good"));
    on("store-failed", (text) => this.notify(text, "bad"));
    for (const name of ["store-saved", "store-failed", "store-sheet-closed", "store-refresh"]) on(name, () => this.#load());
    on("visibilitychange", () => this.#refreshSoon());
    addEventListener("popstate", () => this.#arrive({}));
    addEventListener("pagehide", () => history.replaceState({ ...history.state, scrollY }, ""));
    document.addEventListener("click", (event) => {
      const link = event.target instanceof Element ? event.target.closest("a[href^='#view=store']") : null;
      if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      if (link.hasAttribute("data-back") && history.state?.from) history.back();
      else navigate(link.getAttribute("href") ?? "");
    });
  }

  /** @param {{ isFirst?: boolean, byTyping?: boolean }} how */
  #arrive({ isFirst = false, byTyping = false }) {
    const [previous, route] = [this.#route, currentRoute()];
    // A page load serves one view of one store, so that no feed, cache or late response outlives its store.
    if (!isStoreView(this.caller) || route.store !== this.store) return location.reload();
    this.#route = route;
    if (!byTyping) this.search.reset(route.q);
    const current = tabOf(route);
    patch(
      this.#tabs,
      TABS.map(({ tab, label }) => h("a", { href: address({ store: this.store, tab }), "data-key": tab, "aria-current": tab === current.tab ? "page" : undefined }, icon(tab), label)),
    );
    const isNewScreen = isFirst || current !== tabOf(previous) || route.item !== previous.item;
    if (isNewScreen) {
      // The previous item's buttons must not stay on screen while the next one loads.
      this.#screen.replaceChildren(h("p", { class: "s-loading" }, "Loading…"));
      this.#loadError = "";
      const top = history.state?.scrollY ?? 0;
      this.#onArrival = () => {
        scrollTo(0, top);
        if (!isFirst && document.activeElement === document.body) this.#screen.querySelector("h2")?.focus({ preventScroll: true });
      };
    } else if (route.q !== previous.q) {
      scrollTo(0, 0);
    }
    this.#load();
  }

  async #load() {
    const generation = ++this.#generation;
    const route = this.#route;
    [this.#isLoading, this.#isStale] = [true, false];
    this.#showBanners();
    const screen = route.item ? itemScreen : tabOf(route).screen;
    const result = await refreshModelVersion()
      .then(() => screen({ caller: this.caller, route }))
      .catch((/** @type {Error} */ error) => error);
    if (generation !== this.#generation) return;
    this.#isLoading = false;
    if (result instanceof Error) {
      const isTransient = result instanceof Failed && (result.status === 0 || result.status >= 500);
      this.#loadError = isTransient ? "No connection. What you see may be out of date." : `This cannot be shown. ${result.message}`;
    } else {
      this.#loadError = "";
      patch(this.#screen, result);
      this.#onArrival?.();
      this.#onArrival = null;
    }
    this.#showBanners();
    if (this.#isStale) this.#refreshSoon();
  }

  /** A refresh waits for the load in flight. Superseding it would starve the screen in a busy store on a slow connection. */
  #refreshSoon() {
    this.#isStale = true;
    if (this.#refreshTimer) return;
    this.#refreshTimer = setTimeout(() => {
      this.#refreshTimer = 0;
      if (this.#isStale && !this.#isLoading && !document.hidden) this.#load();
    }, REFRESH_DELAY_MS);
  }

  /** @param {boolean} isLive */
  #showConnection(isLive) {
    patch(this.#live, [isLive ? "Live" : "Reconnecting"]);
    this.#live.dataset.state = isLive ? "good" : "bad";
    this.#refreshSoon();
  }

  #showBanners() {
    const attempt = document.querySelector("dialog[open]") ? null : unconfirmed();
    /** @type {(key: string, text: string, action: HTMLElement) => HTMLElement} */
    const banner = (key, text, action) => h("div", { class: "s-banner", "data-key": key }, h("p", {}, text), action);
    patch(this.#banners, [
      attempt && banner("unconfirmed", `Not confirmed: ${attempt.summary}.`, button("Check", openUnconfirmed, { class: "s-secondary" })),
      this.#loadError !== "" && banner("error", this.#loadError, button("Retry", () => this.#load(), { class: "s-secondary" })),
    ]);
  }

  /** @type {(text: string, state: "good" | "bad") => void} */
  notify(text, state) {
    clearTimeout(this.#toastTimer);
    this.#toast.replaceChildren(h("p", { "data-state": state }, text));
    this.#toastTimer = setTimeout(() => this.#toast.replaceChildren(), TOAST_MS);
  }
}
