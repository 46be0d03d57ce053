// @ts-check
// The sheets for goods that arrive: a whole delivery, one item of it, and goods that nobody announced.

import { h } from "../../shared/elements.js";
import { around } from "../../shared/locale.js";
import { REASONS } from "../../shared/store-reasons.js";
import { amount, times, totalAmount } from "../data/store-amounts.js";
import { matchInCopy, nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy } from "../data/store-copy.js";
import { hasDates } from "../data/store-dates.js";
import { storeName } from "../data/store-directory.js";
import { isKnown, isSameLot, lotsFor, unitsIn } from "../data/store-lots.js";
import { waiting } from "../data/store-outbox.js";
import { transfers } from "../data/store-records.js";
import { allocate, othersOnly, withReport } from "../data/store-reports.js";
import { batch, BY_STAFF, dated, randomId } from "../data/store-write.js";
import { text } from "../messages/messages-receipts.js";
import { text as lotTexts } from "../messages/messages-shelf-life.js";
import { button, itemName, notice } from "../store-dom.js";
import { stopWarning } from "../store-warnings.js";
import { InvalidInput, checkboxField, quantityField, stockPreview, textField } from "./store-fields.js";
import { lotInputs, lotsField } from "./store-lot-fields.js";
import { noteDateField } from "./store-note-date.js";
import { questionAbout } from "./store-questions.js";
import { othersText, sameGoodsField } from "./store-same-goods.js";
import { openSheet } from "./store-sheet.js";
import { newBlock } from "./store-tasks.js";

/** @typedef {import("../data/store-api.js").Transfer} Transfer */
/** @typedef {import("../data/store-lots.js").Lot} Lot */
/** @typedef {import("../data/store-lots.js").LotUnits} LotUnits */
/** @typedef {import("../data/store-reports.js").Arrival & { lots?: LotUnits[] }} Arrival */

/** "Receive all" reads the histories of this many of its items. */
const MAX_HISTORIES = 20;

/** @param {Transfer} transfer */
export const sender = (transfer) => storeName(transfer.fromStoreId) || transfer.supplier || text.aSupplier();

/** @param {Transfer} transfer A supplier may be named like a store. */
export const senderId = ({ fromStoreId, supplier }) => (fromStoreId ? `store:${fromStoreId}` : `supplier:${supplier ?? ""}`);

/** @param {Transfer} transfer Each sender numbers its own deliveries. A transfer without a number stands alone. */
export const deliveryId = (transfer) =>
  transfer.reference ? JSON.stringify([transfer.reference, senderId(transfer)]) : transfer.transferId;

/** @param {Transfer[]} lines */
const unitsInTransit = (lines) => lines.reduce((sum, { inTransit }) => sum + inTransit, 0);

/** @param {Transfer} line A transfer between stores carries its lots. */
const needsDate = ({ fromStoreId, itemId }) => !fromStoreId && hasDates(itemId);

/** @type {(arrivals: Arrival[], lots: LotUnits[]) => Arrival[]} Gives the lots to the lines in order. */
function withLots(arrivals, lots) {
  const parts = arrivals.map(({ paired, added }) => ({ qty: paired + added }));
  return arrivals.map((arrival, at) => ({ ...arrival, lots: lotsFor(lots, parts[at].qty, unitsIn(parts.slice(0, at))) }));
}

/** @type {(arrival: Arrival, occurredAt?: string) => object} */
const receipt = ({ line, paired, added, lots }, occurredAt) => ({
  op: "receiveTransfer",
  transferId: line.transferId,
  qty: paired + added,
  lots,
  allowExcess: added > line.inTransit || undefined,
  ifOpenQty: line.inTransit + othersOnly(line),
  ...BY_STAFF,
  ...dated(occurredAt),
});

/** @type {(transfer: Transfer, missing: number, occurredAt?: string) => object} */
const closure = ({ transferId, version }, missing, occurredAt) => ({
  op: "closeTransfer",
  transferId,
  reason: REASONS.DID_NOT_ARRIVE,
  ifOpenQty: missing,
  ifVersion: version,
  occurredAt,
});

/**
 * The lines as they are now.
 * @param {Transfer[]} lines
 */
function latest(lines) {
  const open = new Map(transfers().map((line) => [line.transferId, line]));
  return lines.map((line) => open.get(line.transferId) ?? { ...line, inTransit: 0 });
}

/** @param {Transfer[]} lines Only the user can tell whether a colleague has just received the same goods or others. */
const haveChanged = (lines) => latest(lines).some(({ inTransit }, at) => inTransit !== lines[at].inTransit);

/** @param {string} item */
export const damagedField = (item) =>
  quantityField(item, { name: "damaged", label: text.damagedLabel(), hint: text.damagedHint(), value: 0, min: 0 });

/**
 * The block has a lot only if all of the goods are of one.
 * @type {(field: ReturnType<typeof quantityField>, item: string, arrived: number, reason: string, lots: LotUnits[]) =>
 *   (ReturnType<typeof newBlock> & { qty: number, text: string }) | null}
 */
export function readDamage(field, item, arrived, reason, lots) {
  const qty = field.read();
  if (qty > arrived) throw new InvalidInput(text.tooManyDamaged({ qty: amount(arrived, item) }), field.input);
  return qty > 0
    ? { ...newBlock(item, qty, reason, lots.length === 1 ? lots[0] : {}), qty, text: text.damaged({ qty: amount(qty, item) }) }
    : null;
}

/**
 * @type {(arrival: Arrival, isClosed: boolean, timeOf: (line: Transfer) => string | undefined) =>
 *   { commands: (object | false)[], after: Transfer }}
 */
function bookArrival(arrival, isClosed, timeOf) {
  const { line, paired, added } = arrival;
  const qty = paired + added;
  const rest = Math.max(0, line.inTransit - added);
  // The device cannot know the version that its own receipt gives the line, so a closure after that has only `ifOpenQty`.
  const after = {
    ...line,
    received: line.received + added,
    inTransit: isClosed ? 0 : rest,
    version: undefined,
    ...withReport(line, qty),
  };
  return {
    commands: [qty > 0 && receipt(arrival, timeOf(line)), isClosed && rest > 0 && closure(qty > 0 ? after : line, rest, timeOf(line))],
    after,
  };
}

/**
 * Receives the item of `transfer`, on all the lines that its delivery has of it.
 * @type {(transfer: Transfer, options?: { scanned?: number, label?: Lot, savesOnNextItem?: boolean }) => void}
 */
export function receiveGoods(transfer, { scanned, label, savesOnNextItem } = {}) {
  const { itemId } = transfer;
  const others = transfers().filter(
    (line) => line.transferId !== transfer.transferId && line.itemId === itemId && deliveryId(line) === deliveryId(transfer),
  );
  const lines = [transfer, ...others];
  const expected = unitsInTransit(lines);
  /** @param {number} qty */
  const some = (qty) => ({ qty: amount(qty, itemId) });
  function form() {
    const hint = text.expectedFrom({ ...some(expected), sender: sender(transfer) });
    const qty = quantityField(itemId, {
      name: "qty",
      label: text.arrived(),
      hint,
      scanned,
      value: transfer.inTransit,
      min: 0,
    });
    const same = sameGoodsField("goods", () => latest(lines), { same: text.sameGoods(), further: text.furtherGoods() });
    let isSuggested = scanned === undefined;
    qty.element.addEventListener("store-input", () => (isSuggested = false));
    same.element.addEventListener("change", () => {
      if (!isSuggested) return;
      qty.suggest(same.peek() || transfer.inTransit);
      isSuggested = true;
    });
    const all = button("", () => qty.set(expected + same.peek()), {
      class: "s-secondary",
      "data-action": "all-expected",
    });
    const lots = lotsField(itemId, qty, { label, isAsked: needsDate(transfer), isOffered: true });
    const damaged = damagedField(itemId);
    const close = checkboxField("close", text.closeRest());
    const excessNote = notice();
    const date = noteDateField(deliveryId(transfer));
    const ask = questionAbout(itemId);
    const excess = () => Math.max(0, (qty.peek() ?? expected) - same.peek()) - unitsInTransit(latest(lines));
    function onInput() {
      all.textContent = text.allExpected(some(expected + same.peek()));
      close.element.hidden = excess() >= 0;
      excessNote.hidden = excess() <= 0;
      excessNote.textContent = text.excessNote(some(excess()));
    }
    function write() {
      const arrived = qty.read();
      const known = arrived > 0 ? Math.min(arrived, same.read()) : 0;
      const missing = close.input.checked ? Math.max(0, -excess()) : 0;
      if (arrived === 0 && missing === 0) throw new InvalidInput(text.enterArrived(), qty.input);
      const damage = readDamage(damaged, itemId, arrived, REASONS.DAMAGED_ON_DELIVERY, lots.read());
      const filled = withLots(allocate(latest(lines), arrived, known > 0), lots.read())
        .map((arrival) => bookArrival(arrival, missing > 0, date.read))
        .filter(({ commands }) => commands.some(Boolean));
      const remarks = [
        known > 0 && text.alreadyBooked(some(known)),
        excess() > 0 && text.excess(some(excess())),
        missing > 0 && text.missing(some(missing)),
        damage?.text,
      ];
      return {
        ...batch(...filled.flatMap(({ commands }) => commands), damage?.command),
        effects: { transfers: filled.map(({ after }) => after), ...damage?.effects },
        summary: date.mark([text.received({ goods: units(arrived, itemId) }), ...remarks].filter(Boolean).join(", ")),
        items: [itemId],
      };
    }
    function question() {
      const goods = units(qty.read(), itemId);
      if (haveChanged(lines)) {
        // The copy drops a line that has ended, and with it who has reported its goods.
        const mayPair = same.peek() > 0 || latest(lines).some(({ inTransit }) => inTransit === 0);
        const change = text.changedMeanwhile({ ...some(unitsInTransit(latest(lines))), goods });
        return mayPair ? `${change} ${text.exceptReported()}` : change;
      }
      return qty.read() > 0
        ? ask({ kind: "receipt", qty: qty.read(), reference: transfer.reference, expected, occurredAt: date.read(transfer) })
        : null;
    }
    const blocked = lines.filter(({ fromBlockId }) => fromBlockId).length;
    const blockedNote = blocked > 0 && notice(blocked === lines.length ? text.arriveBlocked() : text.someArriveBlocked());
    const body = [
      stopWarning(itemId),
      blockedNote,
      same.element,
      qty.element,
      scanned !== undefined && all,
      close.element,
      excessNote,
      lots.element,
      blocked < lines.length && damaged.element,
      date.element,
    ];
    return { body, onInput, question, write, savesOnNextItem, saved: date.saved, done: date.done };
  }
  openSheet({ title: text.receiveTitle(), subject: nameOf(itemId), submit: text.receive(), form });
}

/**
 * One date for each item of a delivery that has had one, or whose label is scanned.
 * @param {Transfer[]} lines
 */
function deliveryDates(lines) {
  /** @type {Map<string, ReturnType<typeof lotInputs>>} */
  const fields = new Map();
  const element = h("div", { class: "s-stack s-lots", hidden: true }, h("small", {}, lotTexts.canSkip()));
  /** @param {string} item */
  function add(item) {
    const inputs = lotInputs(item, `lot-${fields.size}`);
    element.append(
      h("div", { class: "s-group", role: "group", "aria-label": nameOf(item) }, h("strong", {}, itemName(item)), inputs.element),
    );
    element.hidden = false;
    fields.set(item, inputs);
    return inputs;
  }
  /** @param {string} code */
  function onCode(code) {
    const { itemId, label } = matchInCopy(code) ?? {};
    if (!itemId || !label || !lines.some((line) => line.itemId === itemId)) return false;
    const inputs = fields.get(itemId) ?? add(itemId);
    if (isKnown(inputs.peek()) && !isSameLot(inputs.peek(), label)) throw new InvalidInput(lotTexts.severalLots({ name: nameOf(itemId) }));
    inputs.set(label);
    inputs.element.scrollIntoView({ block: "nearest" });
    return true;
  }
  for (const { itemId } of lines.filter(needsDate)) if (!fields.has(itemId)) add(itemId);
  return { element, onCode, lotsOf: (/** @type {Transfer} */ line) => [{ ...fields.get(line.itemId)?.read(), qty: line.inTransit }] };
}

/**
 * Receives the open lines of a delivery in full, or records them all as missing. A line that was received in part has been found short,
 * so its rest is received only on request.
 * @type {(reference: string, lines: Transfer[], ending: "received" | "missing") => void}
 */
export function endDelivery(reference, lines, ending) {
  const isReceived = ending === "received";
  const short = lines.filter(({ received }) => isReceived && received > 0);
  function form() {
    const rest = checkboxField(
      "rest",
      text.restArrived({ goods: short.map(({ inTransit, itemId }) => units(inTransit, itemId)).join("; ") }),
    );
    const dates = deliveryDates(isReceived ? lines : []);
    const isDatable = isReceived || Boolean(lines[0].fromStoreId);
    const date = noteDateField(isDatable ? deliveryId(lines[0]) : undefined);
    const chosen = () => lines.filter((line) => rest.input.checked || !short.includes(line));
    const total = () => text.total({ count: chosen().length, units: totalAmount(chosen(), (line) => line.inTransit) });
    const asks = new Map(lines.map((line, index) => [line, isReceived && questionAbout(line.itemId, index < MAX_HISTORIES)]));
    /** @param {Transfer} line */
    function questionOf(line) {
      const ask = asks.get(line);
      const qty = line.inTransit;
      const doubt = ask && ask({ kind: "receipt", qty, reference: line.reference, expected: qty, occurredAt: date.read(line) });
      return doubt ? `${nameOf(line.itemId)}: ${doubt}` : null;
    }
    const question = () => chosen().map(questionOf).find(Boolean) ?? null;
    const [totalText, list] = [h("strong"), h("ul", { class: "s-lines" })];
    function onInput() {
      totalText.textContent = total();
      list.replaceChildren(
        ...chosen().map(({ itemId, inTransit }) => h("li", {}, h("b", { class: "s-qty" }, times(inTransit, itemId)), itemName(itemId))),
      );
    }
    function write() {
      if (chosen().length === 0) throw new InvalidInput(text.onlyShortLeft(), rest.input);
      const arrivals = chosen().flatMap((line) => withLots(allocate([line], isReceived ? line.inTransit : 0, false), dates.lotsOf(line)));
      const ended = arrivals.map((arrival) => bookArrival(arrival, !isReceived, date.read));
      return {
        ...batch(...ended.flatMap(({ commands }) => commands)),
        effects: { transfers: ended.map(({ after }) => after) },
        summary: date.mark((isReceived ? text.receivedAll : text.missingAll)({ reference, total: total() })),
        items: chosen().map(({ itemId }) => itemId),
        isByLine: true,
      };
    }
    const body = [
      h(
        "p",
        {},
        around((sum) => (isReceived ? text.confirmArrived : text.confirmMissing)({ total: sum }), totalText),
      ),
      isReceived && lines.some(({ fromBlockId }) => fromBlockId) && notice(text.someArriveBlocked()),
      ...[...new Set(lines.map(({ itemId }) => itemId))].map((item) => isReceived && stopWarning(item)),
      list,
      ...short.filter(othersOnly).map((line) => notice(othersText([line]))),
      short.length > 0 && rest.element,
      dates.element,
      isDatable && date.element,
    ];
    const isCurrent = async () => !haveChanged(lines);
    return { body, onInput, onCode: dates.onCode, question, write, isCurrent, saved: date.saved, done: date.done };
  }
  const title = isReceived ? text.receiveAll() : text.recordMissing();
  openSheet({ title, subject: text.delivery({ reference, sender: sender(lines[0]) }), submit: title, isDestructive: !isReceived, form });
}

/**
 * `reference` is that of the delivery in which the item was scanned, although it is not listed there.
 * @type {(itemId: string, scanned?: number, reference?: string, label?: Lot) => void}
 */
export function receiveUnannounced(itemId, scanned, reference, label) {
  function form() {
    const [storeId, row] = [copy.store, copy.rows.get(itemId)];
    const qty = quantityField(itemId, { name: "qty", label: text.arrived(), scanned, value: 1, min: 1 });
    const lots = lotsField(itemId, qty, { label, isAsked: hasDates(itemId), isOffered: true });
    const damaged = damagedField(itemId);
    const announced = transfers().filter((transfer) => transfer.itemId === itemId);
    // The cluster matches a receipt by its reference, and would book it on another sender's delivery of that number.
    const isTaken = announced.some((transfer) => transfer.reference === reference);
    const paper = textField({ name: "reference", label: text.deliveryNote(), value: isTaken ? undefined : reference });
    const preview = stockPreview(itemId, row?.onHand ?? 0, qty.peek);
    const date = noteDateField();
    function write() {
      const damage = readDamage(damaged, itemId, qty.read(), REASONS.DAMAGED_ON_DELIVERY, lots.read());
      const fact = {
        op: "receive",
        storeId,
        itemId,
        kind: "DELIVERY",
        qty: qty.read(),
        lots: lotsFor(lots.read(), qty.read()),
        reference: paper.read() || undefined,
        eventId: randomId(),
        occurredAt: date.read() ?? now(),
        ...BY_STAFF,
      };
      // Of two arrivals of a new item, the second must not create the row again.
      const isNew = !copy.rows.has(itemId) && !waiting().some(({ items }) => items?.includes(itemId));
      return {
        ...batch(isNew && { op: "createSku", storeId, itemId, available: 0 }, fact, damage?.command),
        effects: damage?.effects,
        summary: date.mark([text.received({ goods: units(qty.read(), itemId) }), damage?.text].filter(Boolean).join(", ")),
        items: [itemId],
        hasOwnIds: !isNew,
      };
    }
    const ask = questionAbout(itemId);
    const question = () => ask({ kind: "receipt", qty: qty.read(), reference: paper.read(), occurredAt: date.read() });
    return {
      body: [
        stopWarning(itemId),
        announced.length > 0 && notice(text.isAnnounced({ qty: amount(unitsInTransit(announced), itemId) })),
        !row && notice(text.addsItem()),
        qty.element,
        lots.element,
        damaged.element,
        paper.element,
        preview.element,
        date.element,
      ],
      onInput: date.withPreview(preview),
      saved: date.saved,
      question,
      write,
    };
  }
  openSheet({ title: text.unannounced(), subject: nameOf(itemId), submit: text.receive(), form });
}
