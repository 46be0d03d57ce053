// @ts-check
// The sheets that correct an item's stock: count, block, release and write off.

import { count, h } from "./dom.js";
import { amount } from "./store-amounts.js";
import { hasOpenUnits } from "./store-api.js";
import { nameOf, units } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { copy } from "./store-copy.js";
import { notice } from "./store-dom.js";
import { InvalidInput, quantityField, stockPreview, textField } from "./store-fields.js";
import { openSheet } from "./store-sheet.js";
import { FEWER_IN_RECORDS, batch, conditions, dated, randomId, recordId } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-api.js").Block} Block
 * @typedef {import("./store-api.js").Line} Line
 */

/** @type {(value: string, ifEmpty: string) => ReturnType<typeof textField>} */
export const reasonField = (value, ifEmpty) => textField({ name: "reason", label: "Reason", value, ifEmpty, ifTooLong: "The reason is too long. Shorten it." });

/** @type {(block: Block, line: Line) => ReturnType<typeof quantityField>} */
export const blockedUnitsField = ({ reason }, { itemId, reserved }) =>
  quantityField(itemId, { name: "qty", label: "Units", hint: `${amount(reserved, itemId)} blocked: ${reason}`, value: reserved, min: 1, max: reserved });

/** @type {(block: Block, line: Line, qty: number) => Block} */
export const blockWithout = (block, line, qty) => ({ ...block, lines: block.lines.map((other) => (other === line ? { ...line, reserved: line.reserved - qty } : other)) });

/** @type {(response: { outcomes: { body: Row }[] }) => string} */
export const onHandAfter = ({ outcomes }) => `${amount(outcomes[0].body.onHand, outcomes[0].body.itemId)} on hand.`;

/**
 * The command that blocks units, and the block that it creates.
 * @type {(itemId: string, qty: number, reason: string) => { command: object, effects: { blocks: Block[] } }}
 */
export function newBlock(itemId, qty, reason) {
  const [holdId, storeId] = [recordId("H"), copy.store];
  return {
    command: { op: "block", holdId, reason, lines: [{ storeId, itemId, qty }] },
    effects: { blocks: [{ holdId, reason, lines: [{ storeId, itemId, reserved: qty, confirmed: 0 }] }] },
  };
}

/**
 * A count has no `asOfSeq`: the copy may be minutes old, and the sales since then would be subtracted from a count that already lacks them.
 * @type {(itemId: string, counted: number, occurredAt: string, reason: string) => object}
 */
export const countCommand = (itemId, counted, occurredAt, reason) => ({ op: "count", storeId: copy.store, itemId, counted, occurredAt, eventId: randomId(), reason });

/** @param {Row} row */
export function countShelf({ itemId, onHand, reserved }) {
  function form() {
    const startedAt = now();
    const counted = quantityField(itemId, { name: "counted", label: "Units in the store", min: 0 });
    const preview = stockPreview(itemId, onHand, () => (counted.peek() === null ? null : counted.read() - onHand));
    const setAside = reserved > 0 ? ` The records have ${count(reserved, "such unit", "such units")}.` : "";
    return {
      body: [
        h("p", {}, "Count now, and include ", h("strong", {}, "held, committed and blocked"), ` units that are still in the store.${setAside}`),
        counted.element,
        preview.element,
        h("p", { class: "s-hint" }, "Sales and deliveries from now until you save are applied on top of your count."),
      ],
      onInput: preview.update,
      question: preview.question,
      write: () => ({ ...batch(countCommand(itemId, counted.read(), startedAt, "shelf count")), summary: `counted ${units(counted.read(), itemId)}`, items: [itemId], hasOwnIds: true }),
      saved: onHandAfter,
    };
  }
  openSheet({ title: "Count the shelf", subject: nameOf(itemId), submit: "Save count", form });
}

/** @param {Row} row */
export function blockGoods(row) {
  const { itemId } = row;
  function form() {
    const max = row.onHand - row.blocked;
    if (max < 1) throw new Error("The records show no units left to block. If there are some, count the shelf first.");
    const qty = quantityField(itemId, { name: "qty", label: "Units to block", value: 1, min: 1, max });
    const reason = reasonField("Damaged", "Say why these units must not be sold.");
    const warning = notice("Some of these units are promised to customers, whose orders will be short.");
    function write() {
      const { command, effects } = newBlock(itemId, qty.read(), reason.read());
      return { ...batch(command), effects, summary: `blocked ${units(qty.read(), itemId)}`, items: [itemId], hasOwnIds: true };
    }
    const intro = h("p", {}, "Blocked units stay in the store but cannot be sold, until you release them or write them off.");
    const onInput = () => (warning.hidden = row.reserved === row.blocked || (qty.peek() ?? 0) <= row.available);
    return { body: [intro, qty.element, warning, reason.element], onInput, write };
  }
  openSheet({ title: "Block damaged goods", subject: nameOf(itemId), submit: "Block", form });
}

const ENDINGS = {
  release: { op: "releaseBlock", title: "Put back on sale", submit: "Release", done: "released", text: "The units can be sold again at once." },
  "write-off": { op: "writeOff", title: "Write off", submit: "Write off", done: "wrote off", text: "The units leave the stock for good. Take them out of the store." },
};

/** @type {(block: Block, line: Line, ending: keyof typeof ENDINGS) => void} */
export function endBlock(block, line, ending) {
  const { storeId, itemId, reserved } = line;
  const { op, title, submit, done, text } = ENDINGS[ending];
  const isLoss = ending === "write-off";
  function form() {
    const qty = blockedUnitsField(block, line);
    const onHand = copy.rows.get(itemId)?.onHand ?? reserved;
    const preview = stockPreview(itemId, onHand, () => -(qty.peek() ?? 0));
    function write() {
      // The cluster does not check a dated write-off.
      if (isLoss && qty.read() > onHand) throw new InvalidInput(FEWER_IN_RECORDS, qty.input);
      return {
        ...batch({ op, holdId: block.holdId, lines: [{ storeId, itemId, qty: qty.read() }], ...conditions({ ifOpenQty: reserved }), ...(isLoss ? dated() : {}) }),
        effects: { blocks: [blockWithout(block, line, qty.read())] },
        summary: `${done} ${units(qty.read(), itemId)}`,
        items: [itemId],
      };
    }
    const isCurrent = () => hasOpenUnits(`/holds/${block.holdId}`, [line]);
    return { body: [h("p", {}, text), qty.element, isLoss && preview.element], onInput: preview.update, write, isCurrent };
  }
  openSheet({ title, subject: nameOf(itemId), submit, isDestructive: isLoss, form });
}
