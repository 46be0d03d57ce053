// @ts-check
// The sheets that correct an item's stock: count, block, release, write off and return blocked goods to their supplier.

import { h } from "../../shared/elements.js";
import { around } from "../../shared/locale.js";
import { REASONS, reasonText, storedReason, supplierReturnReason } from "../../shared/store-reasons.js";
import { amount, unitsOf } from "../data/store-amounts.js";
import { hasOpenUnits } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy } from "../data/store-copy.js";
import { lotOf } from "../data/store-lots.js";
import { onHandWithUnsent, unsentRequestedUnits } from "../data/store-unsent.js";
import { batch, dated, randomId, recordId } from "../data/store-write.js";
import { text } from "../messages/messages-goods.js";
import { notice } from "../store-dom.js";
import { scannedUnits } from "../store-route.js";
import { quantityField, stockPreview, textField } from "./store-fields.js";
import { lotsField } from "./store-lot-fields.js";
import { noteDateField } from "./store-note-date.js";
import { questionAbout } from "./store-questions.js";
import { openSheet } from "./store-sheet.js";

/**
 * @typedef {import("../data/store-api.js").Row} Row
 * @typedef {import("../data/store-api.js").Block} Block
 * @typedef {import("../data/store-api.js").Line} Line
 */

/** Leaves space for the words that mark the return. */
const MAX_RETURN_REASON_BYTES = 200;

/** @type {(value: string, ifEmpty: string) => ReturnType<typeof textField>} */
export const reasonField = (value, ifEmpty) =>
  textField({ name: "reason", label: text.reason(), value, ifEmpty, ifTooLong: text.reasonTooLong() });

/**
 * The reason alone marks a return to the supplier, so it also holds when the write is sent as a store event.
 * @param {string} [value]
 */
export function supplierReturnFields(value) {
  const choices = [REASONS.DAMAGED, REASONS.OUT_OF_DATE].map(reasonText);
  const reason = textField({ name: "reason", label: text.optionalReason(), value, choices, maxBytes: MAX_RETURN_REASON_BYTES });
  const paper = textField({ name: "reference", label: text.returnNumber() });
  const read = () => ({ reason: supplierReturnReason(reason.read()), reference: paper.read() || undefined });
  return { elements: [reason.element, paper.element], read };
}

/** @type {(block: Block, line: Line) => ReturnType<typeof quantityField>} */
export const blockedUnitsField = ({ reason }, { itemId, reserved }) =>
  quantityField(itemId, {
    name: "qty",
    label: text.quantity(),
    hint: text.blockedFor({ qty: amount(reserved, itemId), reason: reasonText(reason) }),
    scanned: scannedUnits(),
    value: reserved,
    min: 1,
    max: reserved,
  });

/** @type {(block: Block, line: Line, qty: number) => Block} */
export const blockWithout = (block, line, qty) => ({
  ...block,
  lines: block.lines.map((other) => (other === line ? { ...line, reserved: line.reserved - qty } : other)),
});

/**
 * Words the balance after a batch's last command on a row. Commands on a block, an order or a delivery may follow that one.
 * @type {(response: { outcomes: { body: Row }[] }) => string}
 */
export function onHandAfter({ outcomes }) {
  const row = outcomes.findLast(({ body }) => "onHand" in body)?.body;
  return row ? text.onHandAfter({ qty: amount(row.onHand, row.itemId) }) : "";
}

/**
 * The command that blocks units, and the block that it creates.
 * @type {(itemId: string, qty: number, reason: string, lot?: import("../data/store-lots.js").Lot) =>
 *   { command: object, effects: { blocks: Block[] } }}
 */
export function newBlock(itemId, qty, reason, lot = {}) {
  const [holdId, storeId] = [recordId("H"), copy.store];
  return {
    command: { op: "block", holdId, reason, lines: [{ storeId, itemId, qty }], ...lotOf(lot) },
    effects: { blocks: [{ holdId, reason, lines: [{ storeId, itemId, reserved: qty, confirmed: 0 }] }] },
  };
}

/**
 * A count has no `asOfSeq`: the copy may be minutes old, and the sales since then would be subtracted from a count that already lacks them.
 * @type {(itemId: string, counted: number, occurredAt: string, reason: string) => object}
 */
export const countCommand = (itemId, counted, occurredAt, reason) => ({
  op: "count",
  storeId: copy.store,
  itemId,
  counted,
  occurredAt,
  eventId: randomId(),
  reason,
});

/**
 * A blind count shows no figure of the records until it is saved.
 * @type {(row: Row, scanned?: number, options?: { reason?: string, isBlind?: boolean }) => void}
 */
export function countShelf(row, scanned, { reason = REASONS.SHELF_COUNT, isBlind = false } = {}) {
  const { itemId } = row;
  function form() {
    const [onHand, reserved] = [onHandWithUnsent(itemId), row.reserved - unsentRequestedUnits(itemId)];
    const startedAt = now();
    const counted = quantityField(itemId, { name: "counted", label: text.inStore(), scanned, min: 0 });
    const preview = stockPreview(itemId, onHand, () => (counted.peek() === null ? null : counted.read() - onHand));
    const ask = questionAbout(itemId);
    const setAside = reserved > 0 && !isBlind ? text.recordsSetAside({ units: unitsOf(reserved, itemId) }) : "";
    return {
      body: [
        h(
          "p",
          {},
          around((kinds) => text.countNow({ kinds }), h("strong", {}, text.setAsideKinds())),
          " ",
          setAside,
        ),
        counted.element,
        !isBlind && preview.element,
        h("p", { class: "s-hint" }, text.countIsDated()),
      ],
      onInput: preview.update,
      question: () => ask({ kind: "count", qty: counted.read(), isBlind }),
      write: () => ({
        ...batch(countCommand(itemId, counted.read(), startedAt, reason)),
        summary: text.counted({ goods: units(counted.read(), itemId) }),
        items: [itemId],
        hasOwnIds: true,
      }),
      saved: onHandAfter,
    };
  }
  openSheet({ title: text.countShelf(), subject: nameOf(itemId), submit: text.saveCount(), form });
}

/** @type {(row: Row, scanned?: number) => void} */
export function blockGoods(row, scanned) {
  const { itemId } = row;
  function form() {
    const max = row.onHand - row.blocked;
    if (max < 1) throw new Error(text.nothingToBlock());
    const qty = quantityField(itemId, { name: "qty", label: text.toBlock(), scanned, value: 1, min: 1, max });
    const reason = reasonField(reasonText(REASONS.DAMAGED), text.whyBlocked());
    const warning = notice(text.promised());
    const lots = lotsField(itemId, qty);
    function write() {
      const blocks = lots.read().map((part) => newBlock(itemId, part.qty, storedReason(reason.read()), part));
      return {
        ...batch(...blocks.map(({ command }) => command)),
        effects: { blocks: blocks.flatMap(({ effects }) => effects.blocks) },
        summary: text.blocked({ goods: units(qty.read(), itemId) }),
        items: [itemId],
        hasOwnIds: true,
      };
    }
    const intro = h("p", {}, text.blockIntro());
    const onInput = () => (warning.hidden = row.reserved === row.blocked || (qty.peek() ?? 0) <= row.available);
    return { body: [intro, qty.element, warning, reason.element, lots.element], onInput, write };
  }
  openSheet({ title: text.blockTitle(), subject: nameOf(itemId), submit: text.block(), form });
}

const ENDINGS = {
  release: { op: "releaseBlock", title: text.releaseTitle(), submit: text.release(), done: text.released, intro: text.releaseIntro() },
  "write-off": { op: "writeOff", title: text.writeOff(), submit: text.writeOff(), done: text.wroteOff, intro: text.writeOffIntro() },
  supplier: {
    op: "writeOff",
    title: text.supplierTitle(),
    submit: text.saveSupplierReturn(),
    done: text.returnedToSupplier,
    intro: text.supplierIntro(),
  },
};

/** @type {(block: Block, line: Line, ending: keyof typeof ENDINGS) => void} */
export function endBlock(block, line, ending) {
  const { storeId, itemId, reserved } = line;
  const { op, title, submit, done, intro } = ENDINGS[ending];
  const isLeaving = ending !== "release";
  function form() {
    const qty = blockedUnitsField(block, line);
    const details = ending === "supplier" ? supplierReturnFields(reasonText(block.reason)) : null;
    const date = noteDateField();
    const onHand = copy.rows.get(itemId)?.onHand ?? reserved;
    const preview = stockPreview(itemId, onHand, () => -(qty.peek() ?? 0));
    function write() {
      return {
        ...batch({
          op,
          holdId: block.holdId,
          lines: [{ storeId, itemId, qty: qty.read() }],
          ifOpenQty: reserved,
          ...details?.read(),
          ...(isLeaving ? dated(date.read()) : {}),
        }),
        effects: { blocks: [blockWithout(block, line, qty.read())] },
        summary: date.mark(done({ goods: units(qty.read(), itemId) })),
        items: [itemId],
      };
    }
    const isCurrent = () => hasOpenUnits(`/holds/${block.holdId}`, [line]);
    const ask = questionAbout(itemId, isLeaving);
    const entry = () => ({ qty: qty.read(), expected: reserved, reference: details?.read().reference, occurredAt: date.read() });
    return {
      question: () => (isLeaving ? ask({ kind: "loss", ...entry() }) : null),
      body: [h("p", {}, intro), qty.element, ...(details?.elements ?? []), isLeaving && preview.element, isLeaving && date.element],
      onInput: date.withPreview(preview),
      saved: date.saved,
      write,
      isCurrent,
    };
  }
  openSheet({ title, subject: nameOf(itemId), submit, isDestructive: ending === "write-off", form });
}
