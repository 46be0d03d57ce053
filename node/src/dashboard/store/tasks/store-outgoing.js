// @ts-check
// The sheets for goods that leave without a sale: waste, and shipments to another store.

import { h } from "./dom.js";
import { amount } from "./store-amounts.js";
import { MAX_ID_BYTES, hasOpenUnits } from "./store-api.js";
import { nameOf, units } from "./store-catalog.js";
import { isOnline } from "./store-connection.js";
import { changed, copy } from "./store-copy.js";
import { notice } from "./store-dom.js";
import { InvalidInput, quantityField, stockPreview, textField } from "./store-fields.js";
import { transfers } from "./store-records.js";
import { openSheet } from "./store-sheet.js";
import { blockWithout, blockedUnitsField, onHandAfter } from "./store-tasks.js";
import { batch, dated, recordId } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-api.js").Caller} Caller
 */

/** Starts the reason of an adjustment that records waste. */
export const WASTE = "waste: ";
const MAX_WASTE_REASON_BYTES = 200;
const MAX_DESTINATIONS = 6;
const NO_SUCH_ROW = "No store with that id carries this item. Check the id: capital letters matter.";
const SAME_STORE = "That is this store. Enter the store that the units go to.";
const SHIPMENT_REFUSALS = {
  unknown_item: NO_SUCH_ROW,
  malformed: NO_SUCH_ROW,
  item_retired: "That store has taken this item off sale, and cannot receive it.",
  insufficient_stock: "The records have fewer units in the store. Send fewer, or count the shelf first.",
};

/** @type {(row: Row, qty: number) => string | null} */
export const beyondAvailable = ({ available, itemId }, qty) =>
  qty > available ? `The records have only ${units(Math.max(0, available), itemId)} that are not ordered or blocked, and this takes ${amount(qty, itemId)}.` : null;

/** @type {(row: Row, scanned: number) => void} */
export function recordWaste(row, scanned) {
  const { storeId, itemId } = row;
  function form() {
    const qty = quantityField(itemId, { name: "qty", label: "Units", value: scanned, min: 1 });
    const choices = ["Damaged", "Out of date", "Store use"];
    const reason = textField({ name: "reason", label: "Reason", value: choices[0], choices, maxBytes: MAX_WASTE_REASON_BYTES, ifEmpty: "Say why these units are waste." });
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...batch({ op: "adjust", storeId, itemId, delta: -qty.read(), reason: WASTE + reason.read(), ...dated() }),
      summary: `waste of ${units(qty.read(), itemId)}`,
      items: [itemId],
    });
    return {
      body: [row.blocked > 0 && notice("For units that are already blocked, use Write off instead."), qty.element, reason.element, preview.element],
      onInput: preview.update,
      question: () => preview.question() ?? beyondAvailable(row, qty.read()),
      write,
      saved: onHandAfter,
    };
  }
  openSheet({ title: "Record waste", subject: nameOf(itemId), submit: "Save waste", isDestructive: true, form });
}

/**
 * The field for the store that goods go to. A store's key cannot list the others, and a dated shipment creates a missing row, even in a
 * misspelled store. The first shipment to a store is therefore sent undated, which makes the cluster check it.
 * @param {Caller} caller
 */
function destinationField(caller) {
  const senders = transfers().map(({ fromStoreId }) => fromStoreId);
  const known = [...new Set([...copy.notes.destinations, ...(caller.stores ?? []), ...senders])].filter((store) => store && store !== copy.store);
  const choices = known.slice(0, MAX_DESTINATIONS);
  const field = textField({ name: "to", label: "To the store with this id", choices, maxBytes: MAX_ID_BYTES, ifEmpty: "Enter the store that the units go to.", ifTooLong: NO_SUCH_ROW });
  field.input.setAttribute("autocapitalize", "off");
  let isChecked = false;
  function read() {
    const store = field.read().normalize("NFC");
    if (store === copy.store) throw new InvalidInput(SAME_STORE, field.input);
    return store;
  }
  return {
    element: field.element,
    read,
    /** @type {(itemId: string, qty: number) => object} */
    command(itemId, qty) {
      isChecked = known.includes(read()) || isOnline();
      const when = known.includes(read()) || !isOnline() ? dated() : {};
      return { op: "transfer", transferId: recordId("T"), itemId, qty, fromStoreId: copy.store, toStoreId: read(), ...when };
    },
    question: () => (isChecked ? null : `Without a connection, it cannot be checked that the store's id is exactly “${read()}”.`),
    saved() {
      if (isChecked) copy.notes.destinations = [...new Set([read(), ...copy.notes.destinations])];
      changed("notes");
      return "";
    },
  };
}

/** @type {(caller: Caller, row: Row, scanned: number) => void} */
export function sendGoods(caller, row, scanned) {
  const { itemId } = row;
  function form() {
    const to = destinationField(caller);
    const qty = quantityField(itemId, { name: "qty", label: "Units", value: scanned, min: 1 });
    const reference = textField({ name: "reference", label: "Parcel number (optional)" });
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...batch({ ...to.command(itemId, qty.read()), reference: reference.read() || undefined }),
      summary: `sent ${units(qty.read(), itemId)} to ${to.read()}`,
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const question = () => [to.question(), preview.question() ?? beyondAvailable(row, qty.read())].filter(Boolean).join(" ") || null;
    return { body: [qty.element, to.element, reference.element, preview.element], onInput: preview.update, question, write, saved: to.saved };
  }
  openSheet({ title: "Send to another store", subject: nameOf(itemId), submit: "Send", form });
}

/** @type {(caller: Caller, block: import("./store-api.js").Block, line: import("./store-api.js").Line) => void} */
export function sendBlock(caller, block, line) {
  const { itemId } = line;
  function form() {
    const to = destinationField(caller);
    const qty = blockedUnitsField(block, line);
    const write = () => ({
      ...batch({ ...to.command(itemId, qty.read()), fromBlockId: block.holdId }),
      effects: { blocks: [blockWithout(block, line, qty.read())] },
      summary: `sent ${units(qty.read(), itemId)} to ${to.read()}`,
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const intro = h("p", {}, "The units leave this store's stock now, and are still blocked when they arrive.");
    return { body: [intro, to.element, qty.element], question: to.question, write, saved: to.saved, isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]) };
  }
  openSheet({ title: "Send to another store", subject: nameOf(itemId), submit: "Send", form });
}
