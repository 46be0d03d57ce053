// @ts-check
// The sheets for a look at the dates on a shelf: the date check of an item, and the search for a lot that the leader has blocked.

import { h } from "../../shared/elements.js";
import { DATE_CHECK, REASONS } from "../../shared/store-reasons.js";
import { amount } from "../data/store-amounts.js";
import { openLines } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { connectionChange, isOnline } from "../data/store-connection.js";
import { copy } from "../data/store-copy.js";
import { forgetLot, readLots, recordCheck, statusOf } from "../data/store-dates.js";
import { MAX_LOTS, hasSameCode, isKnown, isSameLot, leftOf, lotOf, mayBeSameLot, summed, unitsIn } from "../data/store-lots.js";
import { waiting } from "../data/store-outbox.js";
import { onHandWithUnsent } from "../data/store-unsent.js";
import { batch, dated } from "../data/store-write.js";
import { text } from "../messages/messages-shelf-life.js";
import { button } from "../store-dom.js";
import { lotName, taskWarning } from "../store-warnings.js";
import { InvalidInput, checkboxField, quantityField, stockPreview } from "./store-fields.js";
import { lotInputs } from "./store-lot-fields.js";
import { questionAbout } from "./store-questions.js";
import { openSheet } from "./store-sheet.js";
import { blockWithout, countCommand, onHandAfter } from "./store-tasks.js";

/** @typedef {import("../data/store-lots.js").Lot} Lot */

/**
 * The reason is that of the leader's blocks, without the prefix of other waste, so that the report of losses has one line for both.
 * @type {(itemId: string, part: import("../data/store-lots.js").LotUnits, reason: string) => object}
 */
const waste = (itemId, part, reason) => ({
  op: "adjust",
  storeId: copy.store,
  itemId,
  delta: -part.qty,
  reason,
  ...lotOf(part),
  ...dated(),
});

/**
 * Counts an item by lot. A recalled lot is only counted, because its block is a task of its own.
 * @type {(itemId: string, label?: Lot) => void}
 */
export function checkDates(itemId, label) {
  async function form() {
    // The cluster's figures lack the effects of writes that are still waiting.
    if (isOnline() && !waiting().some(({ items }) => items?.includes(itemId)))
      await Promise.race([readLots(itemId).catch(() => {}), connectionChange()]);
    const [onHand, startedAt] = [onHandWithUnsent(itemId), now()];
    const listed = leftOf(copy.dates.lots.get(itemId) ?? [], onHand);
    const unlisted = Math.max(0, onHand - unitsIn(listed));
    /** @type {{ peek: () => Lot, read: () => Lot, qty: ReturnType<typeof quantityField>, element: HTMLElement, likely?: number }[]} */
    const entries = [];
    const list = h("div", { class: "s-stack s-lots" });
    const undated = quantityField(itemId, { name: "undated", label: text.undated(), value: unlisted, min: 0 });
    let suggested = unlisted;

    /** @type {(lot: Lot, likely?: number, at?: number) => (typeof entries)[number]} Puts a lot at the end, or in place of another. */
    function put(lot, likely, at = entries.length) {
      const status = statusOf(itemId, lot);
      const qty = quantityField(itemId, {
        name: `lot-${at}-qty`,
        label: lotName(lot),
        hint: status ? text[status]() : "",
        value: likely,
        min: 0,
      });
      if (status) qty.element.dataset.state = "bad";
      if (entries[at]) entries[at].element.replaceWith(qty.element);
      else list.append(qty.element);
      return (entries[at] = { peek: () => lot, read: () => lot, qty, element: qty.element, likely });
    }
    function addDate() {
      const name = `lot-${entries.length}`;
      const { element, date, peek, read: readLot } = lotInputs(itemId, name);
      const qty = quantityField(itemId, { name: `${name}-qty`, label: text.withThisDate(), value: undated.peek() ?? 0, min: 0 });
      function readKnown() {
        if (qty.read() > 0 && !isKnown(readLot())) throw new InvalidInput(text.needsDate(), date);
        return readLot();
      }
      entries.push({ peek, read: readKnown, qty, element: list.appendChild(h("div", { class: "s-group" }, element, qty.element)) });
      onInput();
      date.focus();
    }
    /** @type {(lot: Lot, likely?: number) => HTMLInputElement} */
    function fieldOf(lot, likely) {
      // A label says more about a lot of which only the date or only the code was typed.
      const vague = entries.findIndex((it) => it.likely === it.qty.peek() && isSameLot({ ...lot, ...it.peek() }, lot));
      const same = entries.find((it) => isSameLot(it.peek(), lot));
      return (same ?? (vague < 0 ? put(lot, likely) : put(lot, entries[vague].likely, vague))).qty.input;
    }

    const found = () => entries.map(({ peek, qty }) => ({ ...peek(), qty: qty.peek() ?? 0 }));
    /** @param {import("../data/store-lots.js").LotUnits} part */
    const isOutOfDate = (part) => part.qty > 0 && ["EXPIRED", "SHORT_DATED"].includes(statusOf(itemId, part) ?? "");
    const writeOff = checkboxField("write-off", "");
    const writeOffText = writeOff.element.appendChild(h("span"));
    writeOff.input.checked = true;
    const isWasted = (/** @type {import("../data/store-lots.js").LotUnits} */ part) => writeOff.input.checked && isOutOfDate(part);
    const preview = stockPreview(itemId, onHand, () => unitsIn(found().filter((part) => !isWasted(part))) + (undated.peek() ?? 0) - onHand);
    function onInput() {
      // Units that get a date are no longer undated, unless the user has counted those.
      const rest = Math.max(0, Math.min(unlisted, onHand - unitsIn(found())));
      if (undated.peek() === suggested && rest !== suggested) undated.suggest((suggested = rest));
      const expired = unitsIn(found().filter(isOutOfDate));
      writeOff.element.hidden = expired === 0;
      writeOffText.textContent = text.writeOffExpired({ qty: amount(expired, itemId) });
      preview.update();
    }
    function read() {
      const lots = summed(entries.map((entry) => ({ ...entry.read(), qty: entry.qty.read() }))).filter(isKnown);
      if (lots.length === 0) throw new InvalidInput(text.needsOneDate());
      if (lots.length > MAX_LOTS) throw new InvalidInput(text.tooManyLots({ count: MAX_LOTS }));
      return { lots, counted: unitsIn(lots) + undated.read(), wasted: lots.filter(isWasted) };
    }
    function write() {
      const { lots, counted, wasted } = read();
      const summary = [
        text.checked({ goods: units(counted, itemId) }),
        wasted.length > 0 && text.wroteOffExpired({ qty: amount(unitsIn(wasted), itemId) }),
      ];
      return {
        ...batch(
          { ...countCommand(itemId, counted, startedAt, DATE_CHECK), lots },
          ...wasted.map((part) => waste(itemId, part, REASONS.OUT_OF_DATE)),
        ),
        summary: summary.filter(Boolean).join(", "),
        items: [itemId],
        hasOwnIds: wasted.length === 0,
      };
    }

    for (const lot of listed) put(lotOf(lot), lot.qty);
    if (label) fieldOf(label, listed.length === 0 ? unlisted : undefined);
    const ask = questionAbout(itemId);
    const wasChecked = copy.dates.checked.includes(itemId);
    return {
      body: [
        h("p", { class: "s-hint" }, text.checkIntro()),
        list,
        button(text.addDate(), addDate, { class: "s-secondary", "data-action": "add-lot" }),
        undated.element,
        writeOff.element,
        preview.element,
      ],
      /** @param {Lot} [scanned] */
      fieldFor(scanned) {
        if (!scanned) throw new InvalidInput(text.noDateInCode());
        return fieldOf(scanned);
      },
      onInput,
      question: () => ask({ kind: "count", qty: read().counted }),
      write,
      saved: onHandAfter,
      done() {
        const left = read().lots.filter((part) => part.qty > 0 && !isWasted(part));
        recordCheck(itemId, left);
      },
      undone: () => recordCheck(itemId, listed, wasChecked),
    };
  }
  openSheet({ title: text.checkTitle(), subject: nameOf(itemId), submit: text.saveCheck(), form });
}

/** @type {(task: import("../data/store-dates.js").LotTask, label: Lot) => boolean} A recall is of a code, whatever date was recorded. */
export const isOfTask = (task, label) => mayBeSameLot(task, label) || (task.isRecall && hasSameCode(task, label));

/**
 * Writes off what is found of a blocked lot. The release of the other units tells the cluster that none of the lot is left.
 * @type {(block: import("../data/store-api.js").Block, task: import("../data/store-dates.js").LotTask, scanned?: number) => void}
 */
export function clearLot(block, task, scanned) {
  const [{ holdId, reason }, [line], lot] = [block, openLines(block, copy.store), lotOf(task)];
  const { storeId, itemId, reserved } = line;
  function form() {
    const found = quantityField(itemId, { name: "found", label: text.found(), hint: text.foundHint(), scanned, min: 0 });
    const outcome = h("p", { class: "s-preview", "aria-live": "polite" });
    /** @param {number} qty */
    const parts = (qty) => ({ qty: amount(qty, itemId), rest: amount(Math.max(0, reserved - qty), itemId) });
    function onInput() {
      const qty = found.peek();
      outcome.textContent = qty === null ? text.blockedUnits(parts(reserved)) : text.outcome(parts(qty));
    }
    function write() {
      const qty = found.read();
      const lines = [{ storeId, itemId, qty: Math.min(qty, reserved) }];
      return {
        ...batch(
          qty > 0 && { op: "writeOff", holdId, lines, ifOpenQty: reserved, reason, ...lot, ...dated() },
          qty > reserved && waste(itemId, { ...lot, qty: qty - reserved }, reason),
          qty < reserved && { op: "releaseBlock", holdId },
        ),
        effects: { blocks: [blockWithout(block, line, reserved)] },
        summary: (qty > 0 ? text.cleared : text.noneFound)({ goods: units(qty, itemId), name: nameOf(itemId), lot: lotName(lot) }),
        // If nothing was found, a refusal leaves no difference between the records and the shelf.
        items: qty > 0 ? [itemId] : [],
        refusals: { hold_confirmed: text.doneByColleague() },
        isLotTask: true,
      };
    }
    /** @param {Lot} [label] */
    function fieldFor(label) {
      if (label && !isOfTask(task, label)) throw new InvalidInput(text.otherLot({ lot: lotName(label) }));
      return found.input;
    }
    const ask = questionAbout(itemId);
    const question = () => (found.read() > 0 ? ask({ kind: "loss", qty: found.read(), expected: reserved }) : null);
    const body = [h("div", { class: "s-lots" }, taskWarning(task)), found.element, outcome];
    return { body, fieldFor, onInput, question, write, done: () => forgetLot(task) };
  }
  openSheet({ title: text.taskTitle(), subject: nameOf(itemId), submit: text.saveTask(), form });
}
