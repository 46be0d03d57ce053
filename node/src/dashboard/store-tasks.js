// @ts-check
// The sheets that change stock: count, block, release, write off and receive.

import { ask, rowPath } from "./api.js";
import { count, h, number } from "./dom.js";
import { byteLength, findRow, hasOpenUnits, startCount } from "./store-api.js";
import { InvalidInput, checkboxField, openSheet, quantityField } from "./store-sheet.js";

const MAX_REASON_BYTES = 256;

/** @type {(qty: number, item: string) => string} */
export const units = (qty, item) => `${number(qty)} × ${item}`;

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
    /** @type {HTMLInputElement} */
    const reason = h("input", { id: "sheet-reason", name: "reason", value: "Damaged", autocomplete: "off" });
    const warning = h("p", { class: "aside", hidden: true }, "Some of these units are promised to customers, whose orders will be short.");
    const warn = () => (warning.hidden = row.reserved === row.blocked || (qty.peek() ?? 0) <= row.available);
    qty.input.addEventListener("input", warn);
    warn();
    function write() {
      const [lines, text] = [[{ storeId: store, itemId: item, qty: qty.read() }], reason.value.trim()];
      if (!text) throw new InvalidInput("Say why these units must not be sold.", reason);
      if (byteLength(text) > MAX_REASON_BYTES) throw new InvalidInput("The reason is too long. Shorten it.", reason);
      return { path: "/blocks", body: { lines, reason: text }, summary: `blocked ${units(qty.read(), item)}` };
    }
    const intro = h("p", {}, "Blocked units stay in the store but cannot be sold, until you release them or write them off.");
    return { body: [intro, qty.element, warning, h("div", { class: "s-field" }, h("label", { for: reason.id }, "Reason"), reason)], write };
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
    const qty = quantityField({ name: "qty", label: "Units", hint: `${number(reserved)} blocked: ${block.reason}`, value: reserved, min: 1, max: reserved });
    const write = () => ({
      path: `/blocks/${block.holdId}/${ending}`,
      body: { lines: [{ storeId, itemId, qty: qty.read() }] },
      summary: `${done} ${units(qty.read(), itemId)}`,
    });
    return { body: [h("p", {}, text), qty.element], write, isCurrent: () => hasOpenUnits(`/holds/${block.holdId}`, [line]) };
  }
  openSheet({ title, subject: itemId, submit, isDestructive: ending === "write-off", form });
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
      if (isShort() && close.input.checked) {
        const receipt = arrived > 0 ? [{ op: "receiveTransfer", transferId, qty: arrived }] : [];
        const commands = [...receipt, { op: "closeTransfer", transferId, reason: "did not arrive" }];
        return { path: "/batch", body: { atomic: true, commands }, summary: `${summary}, ${number(inTransit - arrived)} missing` };
      }
      if (arrived === 0) throw new InvalidInput("Enter how many arrived, or record them all as missing.", qty.input);
      return { path: `/transfers/${transferId}/receive`, body: { qty: arrived }, summary };
    }
    const isCurrent = async () => (await ask(`/transfers/${transferId}`)).inTransit === inTransit;
    return { body: [qty.element, close.element], write, isCurrent };
  }
  openSheet({ title: "Receive goods", subject: itemId, submit: "Receive", form });
}
