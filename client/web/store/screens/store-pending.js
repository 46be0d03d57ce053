// @ts-check
// The outbox: changes that were refused or booked with a conflict, that wait to be sent, and that were entered with another key.

import { h } from "../../shared/elements.js";
import { dateTime } from "../../shared/locale.js";
import { storeName } from "../data/store-directory.js";
import { isOnline } from "../data/store-connection.js";
import { adopt, conflicts, delayReason, discard, foreign, refused, waiting } from "../data/store-outbox.js";
import { text } from "../messages/messages-outbox.js";
import { actions, button, emptyState, heading, moreButton, userText } from "../store-dom.js";
import { openSheet } from "../tasks/store-sheet.js";

/** @typedef {import("../data/store-outbox.js").Entry} Entry */

/** @param {Entry} entry */
const sentence = ({ summary, isNotice }) => (isNotice ? text.noticeOf({ summary }) : summary[0].toUpperCase() + summary.slice(1));

/** @param {Entry} entry */
function confirmDiscard(entry) {
  const warning = entry.attempts > 0 ? text.maybeSaved() : text.neverSent();
  openSheet({
    title: text.discardTitle(),
    subject: sentence(entry),
    submit: text.discard(),
    isDestructive: true,
    form: () => ({ body: [h("p", {}, warning)], write: () => null, done: () => discard([entry.id]) }),
  });
}

/** @type {(entry: Entry, inverse: import("../data/store-write.js").Write) => void} */
function confirmUndo(entry, inverse) {
  const form = () => ({ body: [h("p", {}, text.undoDuplicate())], write: () => inverse, done: () => discard([entry.id]) });
  openSheet({ title: text.undo(), subject: sentence(entry), submit: text.undo(), isDestructive: true, form });
}

/** @type {(label: string, action: string, entry: Entry, onClick: () => void) => HTMLElement} */
const entryButton = (label, action, entry, onClick) =>
  button(label, onClick, { class: "s-secondary", "data-action": action, "aria-label": `${label}: ${entry.summary}` });

/** @type {import("../store-route.js").Screen} */
export const pendingScreen = {
  render({ caller, route }) {
    /**
     * @type {(key: string, title: string, intro: string, entries: Entry[], control: (entry: Entry) => HTMLElement | null,
     *   all?: HTMLElement | false) => HTMLElement | null}
     */
    function section(key, title, intro, entries, control, all = false) {
      /** @param {Entry} entry */
      function item(entry) {
        const details = [
          dateTime(entry.createdAt),
          entry.staff,
          entry.isUndone && text.toBeUndone(),
          entry.store !== route.store && storeName(entry.store),
          key === "foreign" && entry.owner,
        ]
          .filter(Boolean)
          .join(" · ");
        const about = h(
          "div",
          {},
          h("span", { class: "s-label" }, userText(sentence(entry))),
          entry.refusal && h("p", { class: "s-refusal" }, entry.refusal),
          h("small", {}, userText(details)),
        );
        return h("li", { class: "s-row", "data-key": entry.id }, about, control(entry));
      }
      if (entries.length === 0) return null;
      const rows = h("ul", { class: "s-rows" }, entries.slice(0, route.shown).map(item));
      return h(
        "section",
        { class: "s-card", "data-key": key },
        h("h3", {}, title),
        h("small", {}, intro),
        rows,
        actions(all),
        moreButton(route, { hasMore: entries.length > route.shown }),
      );
    }
    const [failed, booked, queued] = [refused(), conflicts(), waiting()];
    // A key must not learn what was entered for a store that it cannot see.
    const others = foreign().filter(({ store }) => caller.stores?.includes(store) ?? true);
    const hidden = foreign().length - others.length;
    const ids = (/** @type {Entry[]} */ entries) => entries.map(({ id }) => id);
    const dismiss = (/** @type {Entry} */ entry) => entryButton(text.dismiss(), "dismiss", entry, () => discard([entry.id]));
    const drop = (/** @type {Entry} */ entry) =>
      entry.isNotice && !entry.refusal ? null : entryButton(text.discard(), "discard", entry, () => confirmDiscard(entry));
    /** @param {Entry} entry */
    function decide(entry) {
      const { inverse } = entry;
      return h(
        "div",
        { class: "s-decision" },
        dismiss(entry),
        inverse && entryButton(text.undo(), "undo", entry, () => confirmUndo(entry, inverse)),
      );
    }
    const dismissAll = (/** @type {Entry[]} */ entries) =>
      entries.length > 1 && button(text.dismissAll(), () => discard(ids(entries)), { class: "s-secondary", "data-action": "dismiss-all" });
    const why = isOnline() ? delayReason() || text.beingSent() : text.sentLater();
    return [
      heading(text.title()),
      failed.length + booked.length + queued.length + others.length === 0 && emptyState(text.allSaved(), text.allSavedHint()),
      section("refused", text.refused(), text.refusedIntro(), failed, dismiss, dismissAll(failed)),
      section("conflicts", text.conflicts(), text.conflictsIntro(), booked, decide, dismissAll(booked)),
      section("waiting", text.waiting(), why, queued, drop),
      section(
        "foreign",
        text.foreign(),
        text.foreignIntro(),
        others,
        drop,
        button(text.adopt(), () => adopt(ids(others)), { "data-action": "adopt" }),
      ),
      hidden > 0 && h("p", { class: "s-hint" }, text.otherStore({ count: hidden })),
    ];
  },
};
