// @ts-check
// The sheets for goods that leave without a sale: waste, returns to a supplier, and shipments to another store.

import { h } from "../../shared/elements.js";
import { REASONS, reasonText, wasteReason } from "../../shared/store-reasons.js";
import { hasOpenUnits } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { copy } from "../data/store-copy.js";
import { storeName } from "../data/store-directory.js";
import { lotOf, shippedLots } from "../data/store-lots.js";
import { batch, dated, recordId } from "../data/store-write.js";
import { text } from "../messages/messages-goods.js";
import { notice } from "../store-dom.js";
import { destinationField } from "./store-destination.js";
import { quantityField, stockPreview, textField } from "./store-fields.js";
import { lotsField } from "./store-lot-fields.js";
import { noteDateField } from "./store-note-date.js";
import { questionAbout } from "./store-questions.js";
import { openSheet } from "./store-sheet.js";
import { blockWithout, blockedUnitsField, onHandAfter, supplierReturnFields } from "./store-tasks.js";

/** @typedef {import("../data/store-api.js").Row} Row */

const MAX_WASTE_REASON_BYTES = 200;
const SHIPMENT_REFUSALS = {
  unknown_item: text.noSuchStore(),
  malformed: text.noSuchStore(),
  item_retired: text.retiredThere(),
  insufficient_stock: text.fewerToSend(),
};

/** @type {(row: Row, lots: ReturnType<typeof lotsField>, members: object) => ReturnType<typeof batch>} An adjustment names one lot. */
const removal = ({ storeId, itemId }, lots, members) =>
  batch(...lots.read().map((part) => ({ op: "adjust", storeId, itemId, delta: -part.qty, ...lotOf(part), ...members })));

/** @type {(row: Row, scanned?: number) => void} */
export function recordWaste(row, scanned) {
  const { itemId } = row;
  function form() {
    const qty = quantityField(itemId, { name: "qty", label: text.quantity(), scanned, value: 1, min: 1 });
    const choices = [REASONS.DAMAGED, REASONS.OUT_OF_DATE, REASONS.STORE_USE].map(reasonText);
    const reason = textField({
      name: "reason",
      label: text.reason(),
      value: choices[0],
      choices,
      maxBytes: MAX_WASTE_REASON_BYTES,
      ifEmpty: text.whyWaste(),
    });
    const lots = lotsField(itemId, qty);
    const date = noteDateField();
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...removal(row, lots, { reason: wasteReason(reason.read()), ...dated(date.read()) }),
      summary: date.mark(text.wasted({ goods: units(qty.read(), itemId) })),
      items: [itemId],
    });
    const ask = questionAbout(itemId);
    return {
      body: [row.blocked > 0 && notice(text.useWriteOff()), qty.element, reason.element, lots.element, preview.element, date.element],
      onInput: date.withPreview(preview),
      question: () => ask({ kind: "loss", qty: qty.read(), occurredAt: date.read() }),
      write,
      saved: async (/** @type {any} */ response) => (await date.saved(response)) || onHandAfter(response),
    };
  }
  openSheet({ title: text.wasteTitle(), subject: nameOf(itemId), submit: text.saveWaste(), isDestructive: true, form });
}

/** @type {(row: Row, scanned?: number) => void} */
export function returnToSupplier(row, scanned) {
  const { itemId } = row;
  function form() {
    const qty = quantityField(itemId, { name: "qty", label: text.quantity(), scanned, value: 1, min: 1 });
    const details = supplierReturnFields();
    const lots = lotsField(itemId, qty);
    const date = noteDateField();
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...removal(row, lots, { ...details.read(), ...dated(date.read()) }),
      summary: date.mark(text.returnedToSupplier({ goods: units(qty.read(), itemId) })),
      items: [itemId],
    });
    const ask = questionAbout(itemId);
    return {
      body: [
        h("p", {}, text.supplierIntro()),
        row.blocked > 0 && notice(text.useBlockReturn()),
        qty.element,
        ...details.elements,
        lots.element,
        preview.element,
        date.element,
      ],
      onInput: date.withPreview(preview),
      question: () => ask({ kind: "loss", qty: qty.read(), reference: details.read().reference, occurredAt: date.read() }),
      write,
      saved: async (/** @type {any} */ response) => (await date.saved(response)) || onHandAfter(response),
    };
  }
  openSheet({ title: text.supplierTitle(), subject: nameOf(itemId), submit: text.saveSupplierReturn(), form });
}

/** @type {(itemId: string, qty: number, toStoreId: string) => object} */
const transferCommand = (itemId, qty, toStoreId) => ({
  op: "transfer",
  transferId: recordId("T"),
  itemId,
  qty,
  fromStoreId: copy.store,
  toStoreId,
  ...dated(),
});

/** @type {(row: Row, scanned?: number) => void} */
export function sendGoods(row, scanned) {
  const { itemId } = row;
  function form() {
    const to = destinationField();
    const qty = quantityField(itemId, { name: "qty", label: text.quantity(), scanned, value: 1, min: 1 });
    const reference = textField({ name: "reference", label: text.parcel() });
    const lots = lotsField(itemId, qty);
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...batch({
        ...transferCommand(itemId, qty.read(), to.read()),
        reference: reference.read() || undefined,
        lots: shippedLots(lots.read(), qty.read()),
      }),
      summary: text.sent({ goods: units(qty.read(), itemId), store: storeName(to.read()) }),
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const ask = questionAbout(itemId);
    const question = async () =>
      [await to.question(), ask({ kind: "shipment", qty: qty.read(), reference: reference.read() })].filter(Boolean).join(" ") || null;
    return {
      body: [qty.element, to.element, reference.element, lots.element, preview.element],
      onInput: preview.update,
      question,
      write,
      done: to.done,
    };
  }
  openSheet({ title: text.sendTitle(), subject: nameOf(itemId), submit: text.send(), form });
}

/** @type {(block: import("../data/store-api.js").Block, line: import("../data/store-api.js").Line) => void} */
export function sendBlock(block, line) {
  const { itemId } = line;
  function form() {
    const to = destinationField();
    const qty = blockedUnitsField(block, line);
    const write = () => ({
      ...batch({ ...transferCommand(itemId, qty.read(), to.read()), fromBlockId: block.holdId }),
      effects: { blocks: [blockWithout(block, line, qty.read())] },
      summary: text.sent({ goods: units(qty.read(), itemId), store: storeName(to.read()) }),
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const intro = h("p", {}, text.sendBlockIntro());
    const ask = questionAbout(itemId);
    return {
      body: [intro, qty.element, to.element],
      question: async () => (await to.question()) || ask({ kind: "shipment", qty: qty.read(), expected: line.reserved }),
      write,
      done: to.done,
      isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]),
    };
  }
  openSheet({ title: text.sendTitle(), subject: nameOf(itemId), submit: text.send(), form });
}
