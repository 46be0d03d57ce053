// @ts-check
// Shows the screen that the URL names.

import { button, emptyState } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { matchPath, startNavigation, url, visit } from "../../shared/navigation.js";
import { pageZone } from "../../shared/time-zone.js";
import { RequestError } from "../../shared/transport.js";
import { forgetItems } from "../data/catalog.js";
import { chainZone, loadChainZone } from "../data/chain-zone.js";
import { SessionError } from "../data/credential.js";
import { failureText } from "../data/failures.js";
import { loadOffSale } from "../data/off-sale.js";
import { loadStoreNames } from "../data/stores.js";
import { text as month } from "../messages/messages-office-month.js";
import { text } from "../messages/messages-office.js";
import { banner } from "../parts/layout.js";

/**
 * @typedef {object} Place
 * @property {string[]} ids What the `*` of the route's pattern stand for.
 * @property {URLSearchParams} query
 * @property {AbortSignal} signal Aborts when the viewer goes elsewhere.
 * @typedef {{ title: string, content: import("../../shared/components.js").Child[] }} Page
 * @typedef {(place: Place) => Promise<Page>} Screen
 * @typedef {[pattern: string, screen: Screen, diagnosis?: (signal: AbortSignal) => Promise<HTMLElement>]} Route `diagnosis` is shown if
 *   the screen cannot be loaded.
 */

/** @type {Route[]} */
let routes = [];
/** @type {HTMLElement} */
let main;
let current = new AbortController();

/** @type {(known: Route[], element: HTMLElement) => void} */
export function startRouter(known, element) {
  [routes, main] = [known, element];
  startNavigation("/", { onLink: (link) => go(link.pathname + link.search), onTraverse: show });
  show({ keepsFocus: true });
}

/** @type {(target: string, options?: { replace?: boolean }) => Promise<void>} */
export function go(target, { replace = false } = {}) {
  visit(target, { replace });
  return show();
}

/** @param {string} target Another address of the screen that is loading, which may be in another section. */
export function relocate(target) {
  visit(target, { replace: true });
  document.dispatchEvent(new Event("office-navigate"));
}

/** Reads the current screen's records again. */
export const refresh = ({ keepsDialog = false } = {}) => show({ keepsScroll: true, keepsDialog });

/**
 * Goes to the current screen with other filters. An empty value removes one.
 * @param {Record<string, string>} changes
 */
export function filterBy(changes) {
  visit(withFilters(changes));
  return show({ keepsScroll: true });
}

/**
 * Puts filters that the screen has applied by itself into its address, and into the links to its other tabs.
 * @param {Record<string, string>} changes
 */
export function rememberFilters(changes) {
  visit(withFilters(changes), { replace: true });
  for (const tab of main.querySelectorAll(".o-tabs a")) {
    if (tab instanceof HTMLAnchorElement && tab.pathname === location.pathname)
      tab.href = url(tab.pathname, { ...Object.fromEntries(new URLSearchParams(tab.search)), ...changes });
  }
}

/** @param {Record<string, string>} changes */
export const withFilters = (changes) => url(location.pathname, { ...Object.fromEntries(new URLSearchParams(location.search)), ...changes });

/** @type {(signal: AbortSignal) => Promise<Page>} */
async function load(signal) {
  try {
    for (const [pattern, screen] of routes) {
      const [ids, query] = [matchPath(pattern, location.pathname), new URLSearchParams(location.search)];
      if (!ids) continue;
      await Promise.all([loadOffSale(signal), loadStoreNames(), loadChainZone()]);
      // A screen that starts after the viewer has left could not hear of it.
      if (signal.aborted) break;
      const page = await screen({ ids, query, signal });
      const zone = chainZone();
      if (zone && zone !== pageZone()) page.content.unshift(banner("bad", month.zoneUnknown({ zone })));
      return page;
    }
    return problemPage(text.notFound(), text.notFoundHint());
  } catch (error) {
    if (error instanceof URIError || (error instanceof RequestError && error.status === 404))
      return problemPage(text.notFound(), text.notFoundHint());
    if (!(error instanceof RequestError || error instanceof SessionError)) reportError(error);
    const isFinal = error instanceof RequestError && [400, 403, 422].includes(error.status);
    const problem = problemPage(text.cannotShow(), failureText(error), !isFinal && button(text.tryAgain(), () => refresh()));
    const diagnosis = routes.find(([pattern]) => pattern === location.pathname)?.[2];
    if (diagnosis) problem.content.push(await diagnosis(signal));
    return problem;
  }
}

/** @type {(title: string, detail: string, action?: import("../../shared/components.js").Child) => Page} */
const problemPage = (title, detail, action = null) => ({
  title,
  content: [h("h1", { tabindex: -1 }, title), h("div", { class: "o-card o-problem" }, emptyState("", detail), action)],
});

async function show({ keepsScroll = false, keepsFocus = false, keepsDialog = false } = {}) {
  current.abort();
  const { signal } = (current = new AbortController());
  if (!keepsDialog) for (const dialog of document.querySelectorAll("dialog")) dialog.remove();
  forgetItems();
  main.setAttribute("aria-busy", "true");
  document.dispatchEvent(new Event("office-navigate"));
  const { title, content } = await load(signal);
  if (signal.aborted) return;
  const focused = keepsScroll && document.activeElement?.getAttribute("name");
  main.replaceChildren(...content.filter((child) => child !== null && child !== false));
  main.removeAttribute("aria-busy");
  document.title = `${title} · Holdfast`;
  if (!keepsScroll) scrollTo(0, 0);
  /** @type {HTMLElement | null} */
  const target = (focused ? main.querySelector(`[name="${CSS.escape(focused)}"]`) : null) ?? main.querySelector("h1");
  // Somebody may have started the next search while this screen was loading.
  const isTyping = document.activeElement instanceof HTMLInputElement && document.activeElement.value !== "";
  if (!keepsFocus && !isTyping) target?.focus({ preventScroll: true });
}
