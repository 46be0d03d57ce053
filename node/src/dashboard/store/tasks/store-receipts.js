// @ts-check
// The sheets for goods that arrive: a whole delivery, one line of it, goods that nobody announced, and a customer's return.

import { count, h } from "./dom.js";
import { amount, times, totalAmount } from "./store-amounts.js";
import { nameOf, units } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { request } from "./store-connection.js";
import { copy, hasShopFloorFeatures } from "./store-copy.js";
import { itemName, notice } from "./store-dom.js";
import { InvalidInput, checkboxField, isLarge, quantityField, stockPreview, textField } from "./store-fields.js";
import { waiting } from "./store-outbox.js";
import { transfers } from "./store-records.js";
import { openSheet } from "./store-sheet.js";
import { newBlock } from "./store-tasks.js";
import { batch, conditions, dated, randomId } from "./store-write.js";

/** @typedef {import("./store-api.js").Transfer} Transfer */

/** A delivery often multiplies the stock, so only one of this size is queried. */
const LARGE_DELIVERY = 100;

/** @param {Transfer} transfer */
export const sender = (transfer) => transfer.fromStoreId || transfer.supplier || "a supplier";

/** @param {Transfer[]} lines */
const unitsInTransit = (lines) => lines.reduce((sum, { inTransit }) => sum + inTransit, 0);

/** @type {(transfer: Transfer, qty: number) => object} */
const receipt = ({ transferId, inTransit }, qty) => ({
  op: "receiveTransfer",
  transferId,
  qty,
  allowExcess: qty > inTransit || undefined,
  ...conditions({ ifOpenQty: inTransit }),
  ...dated(),
});

/** @type {(transfer: Transfer, missing: number) => object} */
const closure = ({ transferId }, missing) => ({ op: "closeTransfer", transferId, reason: "did not arrive", ...conditions({ ifOpenQty: missing }) });

/**
 * An older cluster takes no conditions, so its transfers are read again.
 * @param {Transfer[]} lines
 */
const areCurrent = (lines) => async () =>
  hasShopFloorFeatures() || (await Promise.all(lines.map(async ({ transferId, inTransit }) => (await request(`/transfers/${transferId}`)).inTransit === inTransit))).every(Boolean);

/** @param {Transfer} line */
const hasOtherLine = ({ transferId, itemId, reference }) =>
  Boolean(reference) && transfers().some((other) => other.transferId !== transferId && other.itemId === itemId && other.reference === reference);

/** @param {string} item */
const damagedField = (item) => quantityField(item, { name: "damaged", label: "Of these, damaged", hint: "They are blocked, and cannot be sold.", value: 0, min: 0 });

/** @type {(field: ReturnType<typeof quantityField>, item: string, arrived: number, reason: string) => (ReturnType<typeof newBlock> & { text: string }) | null} */
function readDamage(field, item, arrived, reason) {
  const qty = field.read();
  if (qty > arrived) throw new InvalidInput(`At most the ${amount(arrived, item)} that arrived can be damaged.`, field.input);
  return qty > 0 ? { ...newBlock(item, qty, reason), text: `${amount(qty, item)} damaged` } : null;
}

/** @param {Transfer} transfer */
export function receiveGoods(transfer) {
  const { itemId, inTransit } = transfer;
  function form() {
    const hint = `${amount(inTransit, itemId)} expected from ${sender(transfer)}`;
    const qty = quantityField(itemId, { name: "qty", label: "Units that arrived", hint, value: inTransit, min: 0, max: hasShopFloorFeatures() ? undefined : inTransit });
    const damaged = damagedField(itemId);
    const close = checkboxField("close", "The rest will never arrive: record it as missing");
    const excessNote = notice();
    const excess = () => (qty.peek() ?? inTransit) - inTransit;
    function onInput() {
      close.element.hidden = excess() >= 0;
      excessNote.hidden = excess() <= 0;
      excessNote.textContent = `${amount(excess(), itemId)} more than expected. All of them are added to the stock.`;
    }
    function write() {
      const arrived = qty.read();
      const missing = close.input.checked ? Math.max(0, -excess()) : 0;
      if (arrived === 0 && missing === 0) throw new InvalidInput("Enter how many arrived, or record them all as missing.", qty.input);
      // Receive all would book the same units again.
      if (excess() > 0 && hasOtherLine(transfer)) throw new InvalidInput(`This delivery has another line of this item. Receive ${amount(inTransit, itemId)} here, and the rest there.`, qty.input);
      const damage = readDamage(damaged, itemId, arrived, ARRIVALS.DELIVERY.damage);
      const after = { ...transfer, received: transfer.received + arrived, inTransit: Math.max(0, inTransit - arrived - missing) };
      const remarks = [excess() > 0 && `${amount(excess(), itemId)} more than expected`, missing > 0 && `${amount(missing, itemId)} missing`, damage?.text];
      return {
        ...batch(arrived > 0 && receipt(transfer, arrived), missing > 0 && closure(transfer, missing), damage?.command),
        effects: { transfers: [after], ...damage?.effects },
        summary: [`received ${units(arrived, itemId)}`, ...remarks].filter(Boolean).join(", "),
        items: [itemId],
      };
    }
    const question = () => (excess() > 0 && isLarge(inTransit, excess(), itemId) ? `This receives ${units(qty.read(), itemId)}, where ${amount(inTransit, itemId)} are expected.` : null);
    const blocked = transfer.fromBlockId ? notice("These units are blocked. Keep them off the shelf.") : null;
    return { body: [blocked, qty.element, close.element, excessNote, !blocked && damaged.element], onInput, question, write, isCurrent: areCurrent([transfer]) };
  }
  openSheet({ title: "Receive goods", subject: nameOf(itemId), submit: "Receive", form });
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
    const rest = checkboxField("rest", `The rest of what was short has arrived too: ${short.map(({ inTransit, itemId }) => units(inTransit, itemId)).join("; ")}`);
    const chosen = () => lines.filter((line) => rest.input.checked || !short.includes(line));
    const total = () => `${count(chosen().length, "line", "lines")} with ${totalAmount(chosen(), (line) => line.inTransit)}`;
    const [totalText, list] = [h("strong"), h("ul", { class: "s-lines" })];
    function onInput() {
      totalText.textContent = total();
      list.replaceChildren(...chosen().map(({ itemId, inTransit }) => h("li", {}, h("b", { class: "s-qty" }, times(inTransit, itemId)), itemName(itemId))));
    }
    function write() {
      if (chosen().length === 0) throw new InvalidInput("Only lines that were short are left. Tick the box if their rest has arrived.", rest.input);
      return {
        ...batch(...chosen().map((line) => (isReceived ? receipt : closure)(line, line.inTransit))),
        effects: { transfers: chosen().map((line) => ({ ...line, inTransit: 0 })) },
        summary: isReceived ? `received ${reference}, ${total()}` : `missing from ${reference}, ${total()}`,
        items: chosen().map(({ itemId }) => itemId),
        isByLine: true,
      };
    }
    const body = [
      h("p", {}, "Confirm that ", totalText, isReceived ? " arrived, complete and undamaged." : " will never arrive."),
      isReceived && lines.some(({ fromBlockId }) => fromBlockId) && notice("Some units are blocked. Keep them off the shelf."),
      list,
      short.length > 0 && rest.element,
    ];
    return { body, onInput, write, isCurrent: areCurrent(lines) };
  }
  openSheet({ title: isReceived ? "Receive all" : "Record as missing", subject: reference, submit: isReceived ? "Receive all" : "Record as missing", isDestructive: !isReceived, form });
}

const ARRIVALS = {
  DELIVERY: { title: "Unannounced delivery", submit: "Receive", label: "Units that arrived", paper: "Delivery note (optional)", done: "received", damage: "Damaged on delivery" },
  RETURN: { title: "Customer return", submit: "Take back", label: "Units returned", paper: "Receipt number (optional)", done: "took back", damage: "Returned damaged" },
};

/** The reasons of the blocks that are booked together with a receipt. */
export const DAMAGE_REASONS = Object.values(ARRIVALS).map(({ damage }) => damage);

/** @type {(match: import("./store-catalog.js").Match, kind: keyof typeof ARRIVALS, reference?: string) => void} */
export function receiveUnannounced({ itemId, qty: scanned }, kind, reference) {
  const words = ARRIVALS[kind];
  function form() {
    const [storeId, row] = [copy.store, copy.rows.get(itemId)];
    const qty = quantityField(itemId, { name: "qty", label: words.label, value: scanned, min: 1 });
    const damaged = damagedField(itemId);
    const paper = textField({ name: "reference", label: words.paper, value: reference });
    const preview = stockPreview(itemId, row?.onHand ?? 0, qty.peek);
    const expected = kind === "DELIVERY" ? unitsInTransit(transfers().filter((transfer) => transfer.itemId === itemId)) : 0;
    function write() {
      const damage = readDamage(damaged, itemId, qty.read(), words.damage);
      const fact = { op: "receive", storeId, itemId, kind, qty: qty.read(), reference: paper.read() || undefined, eventId: randomId(), occurredAt: now() };
      // Of two arrivals of a new item, the second must not create the row again.
      const isNew = !copy.rows.has(itemId) && !waiting().some(({ items }) => items?.includes(itemId));
      return {
        ...batch(isNew && { op: "createSku", storeId, itemId, available: 0 }, fact, damage?.command),
        effects: damage?.effects,
        summary: [`${words.done} ${units(qty.read(), itemId)}`, damage?.text].filter(Boolean).join(", "),
        items: [itemId],
        hasOwnIds: !isNew,
      };
    }
    return {
      body: [
        expected > 0 && notice(`${amount(expected, itemId)} of this item are announced. If these are those, cancel and receive them there, or they stay expected.`),
        !row && notice("This adds the item to the store."),
        qty.element,
        damaged.element,
        paper.element,
        preview.element,
      ],
      onInput: preview.update,
      question: () => (kind === "RETURN" || qty.read() >= LARGE_DELIVERY ? preview.question() : null),
      write,
    };
  }
  openSheet({ title: words.title, subject: nameOf(itemId), submit: words.submit, form });
}
