// @ts-check
// The router of the store view and the back office. It keeps the current screen in the address, so that Back, reload and bookmarks
// work. Each page maps addresses to its own screens: the store view by the fragment, and the back office by the path.

/** @typedef {Record<string, string | number | boolean | string[] | null | undefined>} Parameters */

/**
 * Calls `onLink` in place of loading a link that starts with `prefix`, and `onTraverse` after Back or Forward.
 * @param {string} prefix
 * @param {{ onLink: (link: HTMLAnchorElement) => void, onTraverse: () => void }} handlers
 */
export function startNavigation(prefix, { onLink, onTraverse }) {
  addEventListener("popstate", () => onTraverse());
  document.addEventListener("click", (event) => {
    const link = event.target instanceof Element ? event.target.closest("a") : null;
    const isPlain = event.button === 0 && !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
    if (!link?.getAttribute("href")?.startsWith(prefix) || !isPlain) return;
    event.preventDefault();
    onLink(link);
  });
}

export const rememberScroll = () => history.replaceState({ ...history.state, scrollY }, "");

/**
 * Changes the address without loading a page. Visiting the current address adds no entry to the history.
 * @param {string} target A fragment, or a path with its query.
 * @param {{ replace?: boolean, state?: object }} [options] `state` is added to `history.state`.
 */
export function visit(target, { replace = false, state } = {}) {
  const from = target.startsWith("#") ? location.hash : location.pathname + location.search;
  if (replace || target === from) {
    history.replaceState({ ...history.state, ...state }, "", target);
  } else {
    rememberScroll();
    history.pushState({ from, ...state }, "", target);
  }
}

/** @type {(path: string, parameters?: Parameters) => string} Leaves out empty parameters, and repeats those that are arrays. */
export function url(path, parameters = {}) {
  const query = new URLSearchParams();
  for (const [name, values] of Object.entries(parameters)) {
    for (const value of [values].flat()) if (value || value === 0) query.append(name, String(value));
  }
  return String(query) ? `${path}?${query}` : path;
}

/** @type {(pattern: string, path: string) => string[] | null} The ids that the pattern's `*` stand for, or null for another path. */
export function matchPath(pattern, path) {
  const wanted = pattern.split("/").filter(Boolean);
  const given = path.split("/").filter(Boolean);
  if (wanted.length !== given.length || wanted.some((part, at) => part !== "*" && part !== given[at])) return null;
  return given.filter((_, at) => wanted[at] === "*").map((id) => decodeURIComponent(id).normalize("NFC"));
}
