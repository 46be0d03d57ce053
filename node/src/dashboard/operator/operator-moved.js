// @ts-check
// Opens the note on what the back office shows, for a bookmark of a panel that this page had up to release 0.5.

import { byId } from "../dom.js";

const FORMER_PANELS = /^#(attention|report|record|letters|store-states)/;

export function startMovedNote() {
  const note = /** @type {HTMLDetailsElement} */ (byId("moved"));
  function openForBookmark() {
    if (!FORMER_PANELS.test(location.hash)) return;
    note.open = true;
    scrollTo(0, 0);
  }
  addEventListener("hashchange", openForBookmark);
  openForBookmark();
}
