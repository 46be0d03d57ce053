// Runs in every page of every browser test, and logs each text that no person should see. `Browser` reads the log when its test ends.
// The page may run it twice, and it must leave no name in the page's scope.
(() => {
  const INSTALLED = Symbol.for("screen guard");
  if (window[INSTALLED]) return;
  window[INSTALLED] = true;

  /** A value that was never worded, an unfilled placeholder, or the error of calling a message that does not exist. */
  const UNWORDED = /\b(undefined|NaN|null|Invalid Date|is not a function)\b|\[object \w+\]|\{[a-z]\w*\}/;
  /** Frequent English words that are neither Spanish nor Portuguese. One may be part of a name, so a text needs two. */
  const ENGLISH = new RegExp(
    `(?<![\\p{L}\\d_-])(${`the an is are was were be been have had not cannot must may needs does and or but of to in on at by with without
      from than this that these it its there which because only already such unknown invalid expected failed missing`
      .split(/\s+/)
      .join("|")})(?![\\p{L}\\d_-])`,
    "giu",
  );
  const ATTRIBUTES = ["title", "aria-label", "placeholder", "alt", "value"];
  /** Code and JSON are shown as they are. The rest is checked once it appears. */
  const UNCHECKED = "script, style, pre, code, [hidden], dialog:not([open])";
  const logged = new Set();

  /** @type {(text: string, element: Element) => string | null} */
  function faultOf(text, element) {
    if (UNWORDED.test(text)) return "not worded";
    // A `bdi` has text that users chose, in any language.
    if (!/^(es|pt)/.test(document.documentElement.lang) || element.closest("bdi:not([lang=en] *)")) return null;
    if (element.closest("[lang=en]")) return element.closest("details, option") ? null : "English that is not folded away";
    if (/model version/i.test(text)) return "not translated";
    return new Set(text.toLowerCase().match(ENGLISH)).size > 1 ? "not translated" : null;
  }

  /** @type {(text: string | null, element: Element | null) => void} */
  function check(text, element) {
    const fault = text?.trim() && element?.isConnected && faultOf(text, element);
    if (!fault || element.closest(UNCHECKED) || logged.has(text)) return;
    logged.add(text);
    console.error(`screen guard: ${fault}: ${text} (in ${element.localName} at ${location.pathname}${location.hash})`);
  }

  /** @param {Node} node */
  function scan(node) {
    if (node instanceof Text) check(node.data, node.parentElement);
    if (node instanceof Element)
      for (const name of ATTRIBUTES) check(name === "value" && node.type !== "text" ? null : node.getAttribute(name), node);
    for (let child = node.firstChild; child; child = child.nextSibling) scan(child);
  }

  new MutationObserver((changes) => {
    for (const change of changes) for (const node of change.type === "childList" ? change.addedNodes : [change.target]) scan(node);
  }).observe(document, { subtree: true, childList: true, characterData: true, attributeFilter: [...ATTRIBUTES, "hidden", "open"] });
  scan(document);
})();
