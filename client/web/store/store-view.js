// @ts-check
// Runs the store view: draws the screen that the address names, refreshes it, and passes it the user's scans. `main.js` starts it.

import { byId, h } from "../shared/elements.js";
import { errorText } from "../shared/errors.js";
import { around, dateTime, isToday, timeOfDay } from "../shared/locale.js";
import { text } from "../shared/messages/messages-view.js";
import { rememberScroll, startNavigation } from "../shared/navigation.js";
import { hideToast, notify, toast } from "../shared/store-toast.js";
import { deviceBanners, staffButton } from "./app/store-device.js";
import { hasNewVersion, install } from "./app/store-install.js";
import { catalogMatches, nameOf, putCatalogItem, searchCatalog } from "./data/store-catalog.js";
import { now } from "./data/store-clock.js";
import { Backoff, isOnline, isOutage, isTransient } from "./data/store-connection.js";
import { copy, openCopy } from "./data/store-copy.js";
import { storeName } from "./data/store-directory.js";
import { foreign, openOutbox, refused, waiting } from "./data/store-outbox.js";
import { syncState } from "./data/store-status.js";
import { startSync } from "./data/store-sync.js";
import { isApplyingRelay } from "./data/store-tabs.js";
import { Camera } from "./scan/store-camera.js";
import { keyQuantity } from "./scan/store-keyed.js";
import { Scans, scanInto } from "./scan/store-scans.js";
import { searchForm } from "./scan/store-search.js";
import { countingScreen } from "./screens/store-counting.js";
import { datesScreen, recallBanner } from "./screens/store-date-list.js";
import { deliveryScreen, receiveScreen } from "./screens/store-deliveries.js";
import { gapsScreen } from "./screens/store-gaps.js";
import { itemScreen } from "./screens/store-item.js";
import { blockedScreen, noMatches, searchRows, stockScreen } from "./screens/store-lists.js";
import { activityScreen } from "./screens/store-movements.js";
import { pendingScreen } from "./screens/store-pending.js";
import { orderScreen, pickScreen } from "./screens/store-pick.js";
import { requestScreen, requestsScreen } from "./screens/store-sending.js";
import { reviewScreen, stocktakesScreen } from "./screens/store-stocktakes.js";
import { todayScreen } from "./screens/store-today.js";
import { button, emptyState, icon, linkButton, loading, patch, userText } from "./store-dom.js";
import { askForStore, drawTitle, mount } from "./store-frame.js";
import { address, currentRoute, isStoreView, navigate } from "./store-route.js";
import { guardTaps, trackShifts } from "./store-taps.js";
import { tradingBanner } from "./store-warnings.js";

/**
 * @typedef {import("./data/store-api.js").Caller} Caller
 * @typedef {import("./store-route.js").Route} Route
 * @typedef {import("./store-route.js").Screen} Screen
 */

/** Limits the reads that a busy store's feed causes. */
const REFRESH_DELAY_MS = 400;
const SLOW_REFRESH_DELAY_MS = 10_000;
const MAX_SUGGESTIONS = 8;
/** Tabs may share one thread. A follower spends about this share of its time on redraws, so that a busy store cannot starve the leader. */
const RELAY_DRAW_SHARE = 0.05;
const MAX_RELAY_DRAW_DELAY_MS = 3000;

const TABS = /** @type {const} */ ([
  { tab: "stock", label: text.stockTab(), screen: stockScreen },
  { tab: "pick", label: text.pickTab(), screen: pickScreen },
  { tab: "receive", label: text.receiveTab(), screen: receiveScreen },
  { tab: "count", label: text.countTab(), screen: stocktakesScreen },
  { tab: "blocked", label: text.blockedTab(), screen: blockedScreen },
  { tab: "activity", label: text.activityTab(), screen: activityScreen },
]);

/** @type {(route: Route) => Screen} */
function screenOf(route) {
  if (route.item) return itemScreen;
  if (route.order) return orderScreen;
  if (route.delivery) return deliveryScreen;
  if (route.request) return requestScreen;
  if (route.tab === "pick" && route.filter === "transfers") return requestsScreen;
  if (route.stocktake) return route.filter === "review" ? reviewScreen : countingScreen;
  if (route.tab === "count" && route.filter === "gaps") return gapsScreen;
  if (route.tab === "count" && route.filter === "today") return todayScreen;
  if (route.tab === "count" && route.filter === "dates") return datesScreen;
  return route.tab === "pending" ? pendingScreen : (TABS.find(({ tab }) => tab === route.tab) ?? TABS[0]).screen;
}

/** @param {Route} route */
const subjectOf = ({ item, order, delivery, sender, request, stocktake }) =>
  JSON.stringify([item, order, delivery, sender, request, stocktake]);

/**
 * A load brings the rows first, and then at most one name for each.
 * @param {NonNullable<typeof syncState.progress>} progress
 */
function progressBanner({ rows, names, totalRows }) {
  const done = names || rows;
  const message = (names > 0 ? text.loadingNames : text.loadingStock)({
    progress: totalRows ? text.progress({ done, total: totalRows }) : done,
  });
  const bar = h("progress", { "aria-label": text.loadingStore(), ...(totalRows ? { max: 2 * totalRows, value: rows + names } : {}) });
  return h("div", { class: "s-banner", "data-key": "progress", "aria-live": "off" }, h("p", {}, message), bar);
}

/** @param {Caller} caller */
export async function startStoreView(caller) {
  const asked = currentRoute();
  const isAllowed = caller.stores === null || caller.stores.includes(asked.store);
  const store = isAllowed ? asked.store : (caller.stores?.[0] ?? "");
  history.replaceState(history.state, "", address(isAllowed || !asked.store ? { ...asked, store } : { store }));
  history.scrollRestoration = "manual";
  if (!store) return askForStore(caller);
  await openCopy(caller, store);
  await openOutbox(caller);
  new StoreView(caller, store);
  install(caller);
  if (asked.store && !isAllowed) notify(text.wrongStore({ asked: storeName(asked.store), store: storeName(store) }), "bad");
}

class StoreView {
  /** @type {HTMLElement} */
  #screen = h("div", { id: "store-screen" });
  /** @type {HTMLElement} */
  #banners = h("div", { class: "s-banners", role: "status" });
  /** @type {HTMLElement} */
  #tabs = h("nav", { class: "s-tabs", "aria-label": text.tasks() });
  /** @type {HTMLElement} */
  #live = h("a", { class: "s-live", id: "store-live" });
  #route = currentRoute();
  /** Text that is typed on a screen that takes scans. Choosing one of its matches is like scanning that item. */
  #suggestFor = "";
  /** What the screen's elements were drawn for. They are never reused for another subject, so a touch cannot end on the wrong one. */
  #drawnFor = "";
  #isDrawDue = false;
  #relayDrawTimer = 0;
  #lastDrawMs = 0;
  /** Numbers the refreshes, so that only the latest one reports an error. */
  #generation = 0;
  #isRefreshing = false;
  #isStale = false;
  #refreshError = "";
  #refreshTimer = 0;
  #refreshDueAt = Infinity;
  #refreshBackoff = new Backoff();

  /**
   * @param {Caller} caller
   * @param {string} store
   */
  constructor(caller, store) {
    this.caller = caller;
    this.store = store;
    this.scans = new Scans({ current: () => this.#current(), showMatches: (query) => this.#showMatches(query) });
    this.search = searchForm({
      onKeyed: (typed, hasEnded) => this.#onKeyed(typed, hasEnded),
      onCode: (code, isScan) => this.#onCode(code, isScan),
      onText: (query) => this.#showMatches(query),
    });
    this.camera = new Camera(
      (code) => this.#onCode(code.normalize("NFC"), true),
      (message) => notify(message, "bad"),
    );
    this.search.form.append(this.camera.button, this.camera.element);
    this.#live.setAttribute("href", address({ store, tab: "pending" }));
    mount(caller, store, [this.#live, staffButton()], this.#tabs, h("main", {}, this.search.form, this.#banners, this.#screen, toast));
    this.#listen();
    this.#arrive({});
    startSync();
  }

  #current() {
    return { screen: screenOf(this.#route), context: { caller: this.caller, route: this.#route } };
  }

  #listen() {
    guardTaps();
    /** @type {(name: string, handler: (detail: any) => void) => void} */
    const on = (name, handler) => document.addEventListener(name, (event) => handler(/** @type {CustomEvent} */ (event).detail));
    on("store-navigate", (detail) => this.#arrive(detail));
    on("store-scan", (code) => this.#onCode(code, true));
    for (const name of ["store-changed", "store-connection", "store-delayed"]) on(name, () => this.#drawSoon());
    for (const name of ["store-connection", "visibilitychange"]) on(name, () => this.#refreshSoon());
    on("store-refresh", (delayMs) => this.#refreshSoon(delayMs ?? REFRESH_DELAY_MS));
    on("store-reported", (change) => {
      const screen = screenOf(this.#route);
      if (screen.follows?.(change, this.#route)) this.#refreshSoon();
      else if (screen.followsSlowly?.(change, this.#route)) this.#refreshSoon(SLOW_REFRESH_DELAY_MS);
    });
    addEventListener("pagehide", rememberScroll);
    startNavigation("#view=store", {
      onTraverse: () => this.#arrive({}),
      onLink(link) {
        hideToast();
        if (link.hasAttribute("data-back") && history.state?.from) history.back();
        else navigate(link.getAttribute("href") ?? "");
      },
    });
  }

  /** @type {(code: string, isScan: boolean) => void} */
  #onCode(code, isScan) {
    this.search.endKeying();
    this.#suggestFor = "";
    if (screenOf(this.#route).scan) this.search.reset("");
    this.scans.add(code, isScan);
    if (!screenOf(this.#route).scan) this.camera.close();
  }

  /** @type {(typed: string, hasEnded: boolean) => boolean} */
  #onKeyed(typed, hasEnded) {
    const { screen, context } = this.#current();
    if (!keyQuantity(this.scans.lookingUp === null ? screen.selection?.(context) : null, typed, hasEnded)) return false;
    this.#suggestFor = "";
    this.#drawSoon();
    return true;
  }

  /** @param {string} query */
  #showMatches(query) {
    const screen = screenOf(this.#route);
    if (screen.scan) {
      this.#suggestFor = query;
      // Without the catalog, the store's own items are still offered.
      if (isOnline() && !searchRows(query, MAX_SUGGESTIONS).hasMore) searchCatalog(query).catch(() => {});
      return this.#draw();
    }
    const isListing = screen === stockScreen;
    navigate(address({ store: this.store, q: query, filter: isListing ? this.#route.filter : "" }), { replace: isListing, byTyping: true });
  }

  /** @param {{ byTyping?: boolean }} how */
  #arrive({ byTyping = false }) {
    const [previous, route] = [this.#route, currentRoute()];
    // A page load serves one view of one store, so that no feed, copy or late response outlives its store.
    if (!isStoreView(this.caller) || route.store !== this.store) return location.reload();
    if (!byTyping) this.search.endKeying();
    this.scans.abandon();
    const isNewScreen = screenOf(route) !== screenOf(previous) || subjectOf(route) !== subjectOf(previous);
    if (isNewScreen) screenOf(previous).deselect?.();
    [this.#route, this.#suggestFor, this.#refreshError] = [route, "", ""];
    if (!byTyping) this.search.reset(route.q);
    if (!screenOf(route).scan) this.camera.close();
    const active = route.item ? "stock" : route.tab;
    patch(
      this.#tabs,
      TABS.map(({ tab, label }) =>
        h(
          "a",
          { href: address({ store: this.store, tab }), "data-key": tab, "aria-current": tab === active ? "page" : undefined },
          icon(tab),
          label,
        ),
      ),
    );
    this.#draw();
    if (isNewScreen || route.q !== previous.q || this.#generation === 0) scrollTo(0, (!byTyping && history.state?.scrollY) || 0);
    if (isNewScreen && document.activeElement === document.body) this.#screen.querySelector("h2")?.focus({ preventScroll: true });
    this.#refresh();
  }

  #drawSoon() {
    if (this.#isDrawDue) return;
    if (isApplyingRelay()) {
      this.#relayDrawTimer ||= setTimeout(() => this.#draw(), Math.min(this.#lastDrawMs / RELAY_DRAW_SHARE, MAX_RELAY_DRAW_DELAY_MS));
      return;
    }
    this.#isDrawDue = true;
    queueMicrotask(() => {
      this.#isDrawDue = false;
      this.#draw();
    });
  }

  #draw() {
    clearTimeout(this.#relayDrawTimer);
    this.#relayDrawTimer = 0;
    const startedAt = performance.now();
    const code = this.scans.lookingUp;
    const subject = JSON.stringify([this.#route.tab, subjectOf(this.#route), code, this.#suggestFor !== ""]);
    trackShifts(() => {
      if (subject !== this.#drawnFor) this.#screen.replaceChildren();
      this.#drawnFor = subject;
      patch(
        this.#screen,
        code === null
          ? this.#content()
          : [
              h(
                "p",
                { class: "s-loading", id: "store-lookup" },
                around((slot) => text.lookingUp({ code: slot }), userText(code)),
              ),
            ],
      );
      this.#drawStatus();
    });
    this.#lastDrawMs = performance.now() - startedAt;
  }

  #content() {
    // Nothing can be dated before the node's clock has been read once.
    if (copy.status.seenAt === 0) return [syncState.failure ? emptyState(text.cannotOpen(), syncState.failure) : loading()];
    const { screen, context } = this.#current();
    return this.#suggestFor ? this.#suggestions() : screen.render(context);
  }

  #suggestions() {
    const close = () => {
      this.#suggestFor = "";
      this.search.reset("");
      this.#drawSoon();
    };
    const others = catalogMatches(this.#suggestFor);
    /** @param {string} itemId */
    const choose = (itemId) => {
      const { screen, context } = this.#current();
      close();
      others.filter((entry) => entry.itemId === itemId).forEach(putCatalogItem);
      scanInto(screen, context, { itemId, qty: 1, at: now(), isByName: true });
    };
    const cancel = () => {
      screenOf(this.#route).deselect?.();
      close();
    };
    const own = searchRows(this.#suggestFor, MAX_SUGGESTIONS).items.map(({ itemId }) => ({ itemId, name: nameOf(itemId) }));
    const entries = [...own, ...others].map(({ itemId, name }) => {
      const choice = button("", () => choose(itemId), { class: "s-row s-choice" });
      choice.append(h("div", {}, h("span", { class: "s-label" }, userText(name || itemId)), h("small", {}, userText(itemId))));
      return h("li", { "data-key": itemId }, choice);
    });
    const found =
      entries.length > 0
        ? h("div", { class: "s-card s-flush" }, h("ul", { class: "s-rows", id: "store-suggestions" }, entries))
        : noMatches(this.#suggestFor);
    return [found, button(text.backToTask(), cancel, { class: "s-secondary s-more" })];
  }

  #drawStatus() {
    drawTitle(this.caller, this.store);
    const [unsent, failed] = [waiting().length, refused().length];
    const [status, state] = !isOnline() ? [text.offline(), "warn"] : syncState.isLive ? [text.live(), "good"] : [text.connecting(), ""];
    patch(this.#live, [
      h("span", { role: "status" }, status),
      unsent > 0 && h("span", { class: "s-unsent" }, h("span", {}, " · "), text.waiting({ count: unsent })),
    ]);
    this.#live.dataset.state = state;
    const { seenAt } = copy.status;
    patch(/** @type {HTMLElement} */ (byId("store-as-of")), [
      !isOnline() && seenAt > 0 && text.asOf({ time: isToday(seenAt) ? timeOfDay(seenAt) : dateTime(seenAt) }),
    ]);
    /** @type {(key: string, message: string, action: HTMLElement | null) => HTMLElement} */
    const banner = (key, message, action) => h("div", { class: "s-banner", "data-key": key }, h("p", {}, message), action);
    const look = () => linkButton(text.look(), { store: this.store, tab: "pending" }, { class: "s-secondary" });
    const isElsewhere = screenOf(this.#route) !== pendingScreen;
    const hasForeign = foreign().some(({ store }) => store === this.store);
    patch(this.#banners, [
      syncState.progress && progressBanner(syncState.progress),
      syncState.failure !== "" && copy.status.seenAt > 0 && banner("sync", text.outOfDate({ cause: syncState.failure }), null),
      isElsewhere && failed > 0 && !document.querySelector("dialog[open]") && banner("refused", text.refused({ count: failed }), look()),
      isElsewhere && hasForeign && banner("foreign", text.foreignChanges(), look()),
      this.#refreshError !== "" &&
        banner(
          "error",
          this.#refreshError,
          button(text.retry(), () => this.#refresh(), { class: "s-secondary" }),
        ),
      recallBanner(this.#route),
      tradingBanner(),
      ...deviceBanners(this.#route),
      hasNewVersion() &&
        banner(
          "version",
          text.newVersion(),
          button(text.reload(), () => location.reload(), { class: "s-secondary" }),
        ),
    ]);
  }

  async #refresh() {
    const generation = ++this.#generation;
    const { screen, context } = this.#current();
    clearTimeout(this.#refreshTimer);
    [this.#isRefreshing, this.#isStale, this.#refreshDueAt] = [true, false, Infinity];
    const failure = isOnline()
      ? await screen.refresh?.(context).then(
          () => null,
          (/** @type {Error} */ error) => error,
        )
      : null;
    if (generation !== this.#generation) return;
    this.#isRefreshing = false;
    this.#refreshError = failure && !isOutage(failure) ? text.outOfDate({ cause: errorText(failure) }) : "";
    this.#drawSoon();
    if (isTransient(failure)) this.#refreshSoon(this.#refreshBackoff.nextMs());
    else this.#refreshBackoff.reset();
    if (this.#isStale) this.#refreshSoon();
  }

  /** A refresh waits for the one in flight. Superseding it would starve the screen in a busy store on a slow connection. */
  #refreshSoon(delayMs = REFRESH_DELAY_MS) {
    const dueAt = performance.now() + delayMs;
    if (dueAt >= this.#refreshDueAt) return;
    this.#refreshDueAt = dueAt;
    clearTimeout(this.#refreshTimer);
    this.#refreshTimer = setTimeout(() => {
      [this.#isStale, this.#refreshDueAt] = [true, Infinity];
      if (!this.#isRefreshing && !document.hidden) this.#refresh();
    }, delayMs);
  }
}
