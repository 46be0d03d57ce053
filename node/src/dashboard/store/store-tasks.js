// @ts-check
// The sheets that change stock: count, block, release, write off, send, receive and undo.

import { ask, rowPath } from "./api.js";
import { count, h, number } from "./dom.js";
import { MAX_ID_BYTES, conditions, findRow, hasOpenUnits, startCount } from "./store-api.js";
import { InvalidInput, checkboxField, openSheet, quantityField, textField } from "./store-sheet.js";

const MAX_REASON_BYTES = 256;

/** @type {(qty: number, item: string) => string} */
export const units = (qty, item) => `${number(qty)} × ${item}`;

/** @type {(value: string, ifEmpty: string) => ReturnType<typeof textField>} */
const reasonField = (value, ifEmpty) =>
  textField({ name: "reason", label: "Reason", value, maxBytes: MAX_REASON_BYTES, ifEmpty, ifTooLong: "The reason is too long. Shorten it." });

/** @type {(block: import("./store-api.js").Block, line: import("./store-api.js").Line) => ReturnType<typeof quantityField>} */
const blockedUnitsField = ({ reason }, { reserved }) =>
  quantityField({ name: "qty", label: "Units", hint: `${number(reserved)} blocked: ${reason}`, value: reserved, min: 1, max: reserved });

/** @type {(store: string, item: string) => void} */
export function countShelf(store, item) {
  async function form() {
    const { row, when } = await startCount(store, item);
    const counted = quantityField({ name: "counted", label: "Units in the store", min: 0 });
    const setAside = row.reserved > 0 ? ` The records have ${count(row.reserved, "such unit", "such units")}.` : "";
    return {
      body: [
        h("p", {}, "Count now, and include ", h("strong", {}, "held, committed and blocked"), ` units that are still in the store.${setAside}`),
        counted.element,
        h("p", { class: "s-hint" }, "Sales and deliveries from now until you save are applied on top of your count."),
      ],
      write: () => ({
        path: `${rowPath(store, item)}/count`,
        body: { counted: counted.read(), ...when, reason: "shelf count" },
        summary: `counted ${units(counted.read(), item)}`,
      }),
      /** @param {import("./store-api.js").Row} after */
      saved: (after) =>
        after.onHand === counted.peek()
          ? `Count saved: ${number(after.onHand)} on hand.`
          : `Count saved. With the changes since you started, ${number(after.onHand)} on hand.`,
    };
  }
  openSheet({ title: "Count the shelf", subject: item, submit: "Save count", form });
}

/** @type {(store: string, item: string) => void} */
export function blockGoods(store, item) {
  async function form() {
    const row = await findRow(store, item);
    const max = row ? row.onHand - row.blocked : 0;
    if (!row || max < 1) throw new Error("The records show no units left to block. If there are some, count the shelf first.");
    const qty = quantityField({ name: "qty", label: "Units to block", value: 1, min: 1, max });
    const reason = reasonField("Damaged", "Say why these units must not be sold.");
    const warning = h("p", { class: "aside", hidden: true }, "Some of these units are promised to customers, whose orders will be short.");
    const warn = () => (warning.hidden = row.reserved === row.blocked || (qty.peek() ?? 0) <= row.available);
    qty.input.addEventListener("input", warn);
    warn();
    function write() {
      const lines = [{ storeId: store, itemId: item, qty: qty.read() }];
      return { path: "/blocks", body: { lines, reason: reason.read() }, summary: `blocked ${units(qty.read(), item)}` };
    }
    const intro = h("p", {}, "Blocked units stay in the store but cannot be sold, until you release them or write them off.");
    return { body: [intro, qty.element, warning, reason.element], write };
  }
  openSheet({ title: "Block damaged goods", subject: item, submit: "Block", form });
}

const ENDINGS = {
  release: { title: "Put back on sale", submit: "Release", done: "released", text: "The units can be sold again at once." },
  "write-off": { title: "Write off", submit: "Write off", done: "wrote off", text: "The units leave the stock for good. Take them out of the store." },
};

/**
 * @param {import("./store-api.js").Block} block
 * @param {import("./store-api.js").Line} line
 * @param {keyof typeof ENDINGS} ending
 */
export function endBlock(block, line, ending) {
  const { storeId, itemId, reserved } = line;
  const { title, submit, done, text } = ENDINGS[ending];
  function form() {
    const qty = blockedUnitsField(block, line);
    const write = () => ({
      path: `/blocks/${block.holdId}/${ending}`,
      body: { lines: [{ storeId, itemId, qty: qty.read() }], ...conditions({ ifOpenQty: reserved }) },
      summary: `${done} ${units(qty.read(), itemId)}`,
    });
    return { body: [h("p", {}, text), qty.element], write, isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]) };
  }
  openSheet({ title, subject: itemId, submit, isDestructive: ending === "write-off", form });
}

/**
 * @param {import("./store-api.js").Block} block
 * @param {import("./store-api.js").Line} line
 */
export function sendBlock(block, line) {
  const { storeId, itemId } = line;
  const noSuchRow = "No store with that id carries this item. Check the id: capital letters matter.";
  const refusals = {
    unknown_item: noSuchRow,
    malformed: noSuchRow,
    same_store: "That is this store. Enter the store that the units go to.",
    item_retired: "That store has taken this item off sale, and cannot receive it.",
    insufficient_stock: "The records have fewer units in the store. Send fewer, or count the shelf first.",
  };
  function form() {
    const to = textField({ name: "to", label: "Store id", maxBytes: MAX_ID_BYTES, ifEmpty: "Enter the store that the units go to.", ifTooLong: noSuchRow });
    to.input.setAttribute("autocapitalize", "off");
    const qty = blockedUnitsField(block, line);
    const write = () => ({
      path: "/transfers",
      body: { itemId, fromStoreId: storeId, toStoreId: to.read(), qty: qty.read(), fromBlockId: block.holdId },
      summary: `sent ${units(qty.read(), itemId)} to ${to.read()}`,
      refusals,
    });
    const intro = h("p", {}, "The units leave this store's stock now, and are still blocked when they arrive.");
    return { body: [intro, to.element, qty.element], write, isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]) };
  }
  openSheet({ title: "Send to another store", subject: itemId, submit: "Send", form });
}

/**
 * @param {import("./store-api.js").Movement} movement
 * @param {string} description The movement as the history shows it.
 */
export function undoMovement({ seq, itemId }, description) {
  function form() {
    const reason = reasonField("", "Say what the mistake was.");
    const effects = "The stock is corrected, unless a later count has already done that. An order, delivery or block is open again.";
    return {
      body: [h("p", {}, h("strong", {}, description)), h("p", {}, `Undo this only if it never happened. ${effects}`), reason.element],
      write: () => ({ path: `/movements/${seq}/reverse`, body: { reason: reason.read() }, summary: `undid “${description}” for ${itemId}` }),
      /** @param {import("./store-api.js").Row} after */
      saved: (after) => `Undone: ${number(after.onHand)} on hand.`,
    };
  }
  openSheet({ title: "Undo a mistake", subject: itemId, submit: "Undo", isDestructive: true, form });
}

/** @param {import("./store-api.js").Transfer} transfer */
export const sender = (transfer) => transfer.fromStoreId || transfer.supplier || "a supplier";

/** @param {import("./store-api.js").Transfer} transfer */
export function receiveGoods(transfer) {
  const { transferId, itemId, inTransit } = transfer;
  function form() {
    const hint = `${number(inTransit)} expected from ${sender(transfer)}`;
    const qty = quantityField({ name: "qty", label: "Units that arrived", hint, value: inTransit, min: 0, max: inTransit });
    const close = checkboxField("close", "The rest will never arrive: record it as missing");
    const isShort = () => (qty.peek() ?? inTransit) < inTransit;
    close.element.hidden = true;
    qty.input.addEventListener("input", () => (close.element.hidden = !isShort()));
    function write() {
      const arrived = qty.read();
      const summary = `received ${units(arrived, itemId)}`;
      const body = { qty: arrived, ...conditions({ ifOpenQty: inTransit }) };
      if (isShort() && close.input.checked) {
        const receipt = arrived > 0 ? [{ op: "receiveTransfer", transferId, ...body }] : [];
        const commands = [...receipt, { op: "closeTransfer", transferId, reason: "did not arrive", ...conditions({ ifOpenQty: inTransit - arrived }) }];
        return { path: "/batch", body: { atomic: true, commands }, summary: `${summary}, ${number(inTransit - arrived)} missing` };
      }
      if (arrived === 0) throw new InvalidInput("Enter how many arrived, or record them all as missing.", qty.input);
      return { path: `/transfers/${transferId}/receive`, body, summary };
    }
    const isCurrent = async () => (await ask(`/transfers/${transferId}`)).inTransit === inTransit;
    const notice = transfer.fromBlockId ? h("p", { class: "aside" }, "These units are blocked. Keep them off the shelf.") : null;
    return { body: [notice, qty.element, close.element], write, isCurrent };
  }
  openSheet({ title: "Receive goods", subject: itemId, submit: "Receive", form });
}
