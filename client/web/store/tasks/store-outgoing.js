// @ts-check
// The sheets for goods that leave without a sale: waste, and shipments to another store.

import { h } from "../../shared/elements.js";
import { MAX_ID_BYTES } from "../../shared/ids.js";
import { REASONS, reasonText, wasteReason } from "../../shared/store-reasons.js";
import { amount } from "../data/store-amounts.js";
import { hasOpenUnits } from "../data/store-api.js";
import { nameOf, units } from "../data/store-catalog.js";
import { isOnline, request } from "../data/store-connection.js";
import { changed, copy } from "../data/store-copy.js";
import { transfers } from "../data/store-records.js";
import { batch, dated, recordId } from "../data/store-write.js";
import { text } from "../messages/messages-goods.js";
import { notice } from "../store-dom.js";
import { InvalidInput, quantityField, stockPreview, textField } from "./store-fields.js";
import { openSheet } from "./store-sheet.js";
import { blockWithout, blockedUnitsField, onHandAfter } from "./store-tasks.js";

/**
 * @typedef {import("../data/store-api.js").Row} Row
 * @typedef {import("../data/store-api.js").Caller} Caller
 */

const MAX_WASTE_REASON_BYTES = 200;
const MAX_DESTINATIONS = 6;
const SHIPMENT_REFUSALS = {
  unknown_item: text.noSuchStore(),
  malformed: text.noSuchStore(),
  item_retired: text.retiredThere(),
  insufficient_stock: text.fewerToSend(),
};

/** @type {(row: Row, qty: number) => string | null} */
export const beyondAvailable = ({ available, itemId }, qty) =>
  qty > available ? text.beyondAvailable({ goods: units(Math.max(0, available), itemId), qty: amount(qty, itemId) }) : null;

/** @type {(row: Row, scanned?: number) => void} */
export function recordWaste(row, scanned) {
  const { storeId, itemId } = row;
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
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...batch({ op: "adjust", storeId, itemId, delta: -qty.read(), reason: wasteReason(reason.read()), ...dated() }),
      summary: text.wasted({ goods: units(qty.read(), itemId) }),
      items: [itemId],
    });
    return {
      body: [row.blocked > 0 && notice(text.useWriteOff()), qty.element, reason.element, preview.element],
      onInput: preview.update,
      question: () => preview.question() ?? beyondAvailable(row, qty.read()),
      write,
      saved: onHandAfter,
    };
  }
  openSheet({ title: text.wasteTitle(), subject: nameOf(itemId), submit: text.saveWaste(), isDestructive: true, form });
}

/**
 * A store's key cannot read other stores, and a dated shipment creates a missing row, even in a misspelled store. So this asks to send
 * more than a row can hold, and returns the code of the refusal. It is "insufficient_stock" if the destination is right.
 * @type {(itemId: string, toStoreId: string) => Promise<string>}
 */
function probeDestination(itemId, toStoreId) {
  const everything = () => ({
    op: "transfer",
    transferId: recordId("T"),
    itemId,
    qty: Number.MAX_SAFE_INTEGER,
    fromStoreId: copy.store,
    toStoreId,
  });
  const { path, body } = batch(everything(), everything());
  return request(path, { method: "POST", body }).catch((error) => error.problem?.failures?.[0].code ?? error.code);
}

/**
 * The field for the store that goods go to.
 * @param {Caller} caller
 * @param {string} itemId
 */
function destinationField(caller, itemId) {
  const senders = transfers().map(({ fromStoreId }) => fromStoreId);
  const known = [...new Set([...copy.notes.destinations, ...(caller.stores ?? []), ...senders])].filter(
    (store) => store && store !== copy.store,
  );
  const choices = known.slice(0, MAX_DESTINATIONS);
  const field = textField({
    name: "to",
    label: text.destination(),
    choices,
    maxBytes: MAX_ID_BYTES,
    ifEmpty: text.enterDestination(),
    ifTooLong: text.noSuchStore(),
  });
  field.input.setAttribute("autocapitalize", "off");
  let isChecked = false;
  function read() {
    const store = field.read().normalize("NFC");
    if (store === copy.store) throw new InvalidInput(text.sameStore(), field.input);
    return store;
  }
  return {
    element: field.element,
    read,
    /** @param {number} qty */
    command: (qty) => ({ op: "transfer", transferId: recordId("T"), itemId, qty, fromStoreId: copy.store, toStoreId: read(), ...dated() }),
    async question() {
      const refusal = !known.includes(read()) && isOnline() ? await probeDestination(itemId, read()) : "";
      if (["unknown_item", "malformed"].includes(refusal)) throw new Error(text.noSuchStore());
      isChecked = known.includes(read()) || refusal === "insufficient_stock";
      if (refusal === "item_retired") return text.retiredThere();
      return isChecked ? null : text.storeUnchecked({ store: read() });
    },
    saved() {
      if (isChecked) copy.notes.destinations = [...new Set([read(), ...copy.notes.destinations])];
      changed("notes");
      return "";
    },
  };
}

/** @type {(caller: Caller, row: Row, scanned?: number) => void} */
export function sendGoods(caller, row, scanned) {
  const { itemId } = row;
  function form() {
    const to = destinationField(caller, itemId);
    const qty = quantityField(itemId, { name: "qty", label: text.quantity(), scanned, value: 1, min: 1 });
    const reference = textField({ name: "reference", label: text.parcel() });
    const preview = stockPreview(itemId, row.onHand, () => -(qty.peek() ?? 0));
    const write = () => ({
      ...batch({ ...to.command(qty.read()), reference: reference.read() || undefined }),
      summary: text.sent({ goods: units(qty.read(), itemId), store: to.read() }),
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const question = async () =>
      [await to.question(), preview.question() ?? beyondAvailable(row, qty.read())].filter(Boolean).join(" ") || null;
    return {
      body: [qty.element, to.element, reference.element, preview.element],
      onInput: preview.update,
      question,
      write,
      saved: to.saved,
    };
  }
  openSheet({ title: text.sendTitle(), subject: nameOf(itemId), submit: text.send(), form });
}

/** @type {(caller: Caller, block: import("../data/store-api.js").Block, line: import("../data/store-api.js").Line) => void} */
export function sendBlock(caller, block, line) {
  const { itemId } = line;
  function form() {
    const to = destinationField(caller, itemId);
    const qty = blockedUnitsField(block, line);
    const write = () => ({
      ...batch({ ...to.command(qty.read()), fromBlockId: block.holdId }),
      effects: { blocks: [blockWithout(block, line, qty.read())] },
      summary: text.sent({ goods: units(qty.read(), itemId), store: to.read() }),
      items: [itemId],
      refusals: SHIPMENT_REFUSALS,
      hasOwnIds: true,
    });
    const intro = h("p", {}, text.sendBlockIntro());
    return {
      body: [intro, qty.element, to.element],
      question: to.question,
      write,
      saved: to.saved,
      isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]),
    };
  }
  openSheet({ title: text.sendTitle(), subject: nameOf(itemId), submit: text.send(), form });
}
