// @ts-check
// The outbox: changes that were refused, that wait to be sent, and that were entered with another key.

import { count, h } from "./dom.js";
import { isOnline } from "./store-connection.js";
import { actions, button, dateTime, emptyState, heading, moreButton, userText } from "./store-dom.js";
import { adopt, delayReason, discard, foreign, refused, waiting } from "./store-outbox.js";
import { openSheet } from "./store-sheet.js";

/** @typedef {import("./store-outbox.js").Entry} Entry */

/** @param {Entry} entry */
const sentence = ({ summary }) => summary[0].toUpperCase() + summary.slice(1);

/** @param {Entry} entry */
function confirmDiscard(entry) {
  const text = entry.attempts > 0 ? "This may have been saved already. Check the item's history afterwards." : "This will never be sent. Later changes that build on it may be refused.";
  const write = () => (discard([entry.id]), null);
  openSheet({ title: "Discard this change", subject: sentence(entry), submit: "Discard", isDestructive: true, form: () => ({ body: [h("p", {}, text)], write }) });
}

/** @type {(text: string, action: string, entry: Entry, onClick: () => void) => HTMLElement} */
const entryButton = (text, action, entry, onClick) => button(text, onClick, { class: "s-secondary", "data-action": action, "aria-label": `${text}: ${entry.summary}` });

/** @type {import("./store-route.js").Screen} */
export const pendingScreen = {
  render({ caller, route }) {
    /** @type {(key: string, title: string, intro: string, entries: Entry[], control: (entry: Entry) => HTMLElement, all?: HTMLElement | false) => HTMLElement | null} */
    function section(key, title, intro, entries, control, all = false) {
      /** @param {Entry} entry */
      function item(entry) {
        const details = [dateTime(entry.createdAt), entry.isUndone && "to be undone", entry.store !== route.store && entry.store, key === "foreign" && entry.owner].filter(Boolean).join(" · ");
        const text = h("div", {}, h("span", { class: "s-label" }, userText(sentence(entry))), entry.refusal && h("p", { class: "s-refusal" }, entry.refusal), h("small", {}, userText(details)));
        return h("li", { class: "s-row", "data-key": entry.id }, text, control(entry));
      }
      if (entries.length === 0) return null;
      const rows = h("ul", { class: "s-rows" }, entries.slice(0, route.shown).map(item));
      return h("section", { class: "s-card", "data-key": key }, h("h3", {}, title), h("small", {}, intro), rows, actions(all), moreButton(route, { hasMore: entries.length > route.shown }));
    }
    const [failed, queued] = [refused(), waiting()];
    // A key must not learn what was entered for a store that it cannot see.
    const others = foreign().filter(({ store }) => caller.stores?.includes(store) ?? true);
    const hidden = foreign().length - others.length;
    const ids = (/** @type {Entry[]} */ entries) => entries.map(({ id }) => id);
    const dismiss = (/** @type {Entry} */ entry) => entryButton("Dismiss", "dismiss", entry, () => discard([entry.id]));
    const drop = (/** @type {Entry} */ entry) => entryButton("Discard", "discard", entry, () => confirmDiscard(entry));
    const why = isOnline() ? delayReason() || "These are being sent, oldest first." : "These are sent by themselves when the connection is back. Leave this page open, or open it again then.";
    return [
      heading("Changes on this device"),
      failed.length + queued.length + others.length === 0 && emptyState("Everything is saved", "Changes wait here while there is no connection."),
      section("refused", "Refused", "These did not go through. Enter them again if they still apply.", failed, dismiss, failed.length > 1 && button("Dismiss all", () => discard(ids(failed)), { class: "s-secondary" })),
      section("waiting", "Waiting to be sent", why, queued, drop),
      section("foreign", "Entered with another key", "These wait until that key signs in again.", others, drop, button("Send them with this key", () => adopt(ids(others)), { "data-action": "adopt" })),
      hidden > 0 && h("p", { class: "s-hint" }, `This device also holds ${count(hidden, "change", "changes")} for another store.`),
    ];
  },
};
