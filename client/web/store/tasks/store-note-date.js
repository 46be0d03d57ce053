// @ts-check
// The date of goods that arrived or left on an earlier day. It stays folded away, and every sheet starts at today.

import { h } from "../../shared/elements.js";
import { day } from "../../shared/locale.js";
import { text } from "../../shared/messages/messages-note-date.js";
import { url } from "../../shared/navigation.js";
import { countedRemark, noteDateInputs } from "../../shared/note-date.js";
import { nodeTimeMs } from "../data/store-clock.js";
import { request } from "../data/store-connection.js";
import { copy } from "../data/store-copy.js";
import { button } from "../store-dom.js";
import { InvalidInput } from "./store-fields.js";

/** By default the cluster refuses an event after 30 days. This leaves two of them for the outbox. */
const MAX_DAYS = 28;
/** The next line of a delivery follows within this time. After a longer pause, its goods may have come on another lorry. */
const SAME_NOTE_MS = 5 * 60_000;

/** @type {{ delivery: string, date: string, time: string, savedMs: number } | null} */
let previous = null;

/**
 * `read` returns nothing for today. `mark` adds the day to a write's summary, and the other functions serve a sheet's form.
 * @param {string} [delivery] Its lines are saved one by one, so its next sheet opens with the same date in view.
 */
export function noteDateField(delivery) {
  const inputs = noteDateInputs(nodeTimeMs, MAX_DAYS, copy.directory.timeZone);
  const { date, time } = inputs;
  /** @type {(input: HTMLInputElement, label: string, hint?: string) => HTMLElement} */
  function labelled(input, label, hint) {
    input.id = `sheet-${input.name}`;
    return h("div", { class: "s-field" }, h("label", { for: input.id }, label), hint && h("small", {}, hint), input);
  }
  const timeField = labelled(time, text.time(), text.timeHint());
  const update = () => (timeField.hidden = !inputs.isEarlier());
  const fields = h("div", { class: "s-group", hidden: true, oninput: update }, labelled(date, text.date()), timeField);
  const opener = button(text.otherDay(), () => (unfold(), date.focus()), { class: "s-other-day", "data-action": "other-day" });
  function unfold() {
    opener.hidden = true;
    fields.hidden = false;
    update();
  }
  if (previous && previous.delivery === delivery && Date.now() - previous.savedMs < SAME_NOTE_MS) {
    date.value = previous.date;
    time.value = previous.time;
    unfold();
  }
  /** @param {import("../../shared/note-date.js").Shipped} [line] */
  function read(line) {
    const { occurredAt, error } = inputs.read(line);
    if (error) throw new InvalidInput(error, date);
    return occurredAt;
  }
  /** @param {string} summary */
  function mark(summary) {
    const occurredAt = read();
    return occurredAt ? `${summary} (${day(occurredAt)})` : summary;
  }
  const storeId = copy.store;
  /** @param {import("../../shared/note-date.js").BatchResponse} response */
  const saved = (response) => (read() ? countedRemark(response, (page) => request(url("/movements", { storeId, ...page }))) : "");
  /** @param {ReturnType<typeof import("./store-fields.js").stockPreview>} preview It is hidden, as a later count may include the goods. */
  const withPreview = (preview) => () => {
    preview.update();
    preview.element.hidden = inputs.isEarlier();
  };
  function done() {
    previous = delivery && read() ? { delivery, date: date.value, time: time.value, savedMs: Date.now() } : null;
  }
  return { element: h("div", {}, opener, fields), read, mark, withPreview, saved, done };
}
