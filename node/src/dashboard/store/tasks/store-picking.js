// @ts-check
// What a picker records for an order: picked units, readiness, a short pick, a substitute, and the hand-over.

import { h, tail } from "./dom.js";
import { amount, times } from "./store-amounts.js";
import { hasOpenUnits, hasRole, openLines, unitsInStore } from "./store-api.js";
import { nameOf, units } from "./store-catalog.js";
import { now } from "./store-clock.js";
import { changed, copy, hasShopFloorFeatures } from "./store-copy.js";
import { basisOf } from "./store-decision.js";
import { itemName, notice, userText } from "./store-dom.js";
import { InvalidInput, checkboxField, quantityField, stockPreview } from "./store-fields.js";
import { enqueue, waiting } from "./store-outbox.js";
import { beyondAvailable } from "./store-outgoing.js";
import { openSheet } from "./store-sheet.js";
import { countCommand } from "./store-tasks.js";
import { notify, rejectScan } from "./store-toast.js";
import { batch, conditions, dated, randomId, recordId, takesBlockedUnits } from "./store-write.js";

/**
 * @typedef {import("./store-api.js").Order} Order
 * @typedef {import("./store-api.js").Line} Line
 * @typedef {import("./store-api.js").Caller} Caller
 */

const PICK_REFUSALS = { record_changed: "Somebody else has picked or changed this order in the meantime. Compare what is packed with the order, and scan what is not recorded." };

/** @param {Order} order */
export const orderName = (order) => order.reference || `Order ${tail(order.orderId)}`;

/** @param {Line[]} lines */
export const openUnits = (lines) => lines.reduce((sum, line) => sum + line.reserved, 0);

/** @param {Order} order */
export const isUnpaid = (order) => order.status === "COMMITTED";

/** @param {Order} order */
export const readySince = (order) => order.ready?.find(({ storeId }) => storeId === copy.store)?.readyAt;

/** @param {Caller} caller */
export const mayPick = (caller) => hasRole(caller, "stock") || hasRole(caller, "sell");

/**
 * The picked units of a line, including the last one, which only this device knows of: see `setPicked`. That unit lapses if the picks
 * before it are refused or changed.
 * @type {(order: Order, line: Line) => number}
 */
export function picked(order, line) {
  const recorded = line.picked ?? 0;
  const hasDraft = copy.notes.picks[order.orderId]?.get(line.itemId) === recorded + 1;
  return Math.min(line.reserved, recorded + Number(hasDraft));
}

/** @type {(line: Line, qty: number) => { storeId: string, itemId: string, qty: number }} */
const part = ({ storeId, itemId }, qty) => ({ storeId, itemId, qty });

/**
 * A pick states a total, so it must be refused if another phone has changed the total that it builds on.
 * @type {(line: Line, qty: number) => import("./store-write.js").Units & { ifPicked: number }}
 */
const pickLine = (line, qty) => ({ ...part(line, qty), ifPicked: line.picked ?? 0 });

/**
 * A line for `hasOpenUnits`, which then asks for the goods of only `qty` units.
 * @type {(line: Line, qty: number) => Line}
 */
const needing = (line, qty) => ({ ...line, backordered: line.reserved - qty });

/** @param {Order} order */
const unpaidNote = (order) => (isUnpaid(order) ? notice("This order is not paid yet. Check how it is to be paid before the goods leave.") : null);

/**
 * The order as it is once this store's open lines have changed.
 * @type {(order: Order, change: (line: Line) => Partial<Line>) => Order}
 */
function withLines(order, change) {
  const own = openLines(order, copy.store);
  const lines = order.lines.map((line) => (own.includes(line) ? { ...line, ...change(line) } : line));
  const isReady = openLines({ lines }, copy.store).every((line) => line.picked === line.reserved);
  return { ...order, lines, ready: isReady ? [{ storeId: copy.store, readyAt: readySince(order) ?? now() }] : [] };
}

/** @type {(order: Order, lines: object[]) => object | false} */
const pickCommand = ({ orderId, holdId }, lines) => hasShopFloorFeatures() && { op: "pickOrder", orderId, lines, ifHoldId: holdId };

/** @param {Order} order */
function forgetDraft(order) {
  delete copy.notes.picks[order.orderId];
  changed("notes");
}

/**
 * Resolves to whether the pick is stored. A picker looks at the goods, so a refusal also sounds.
 * @type {(order: Order, write: import("./store-write.js").Write) => Promise<boolean>}
 */
async function savePick(order, write) {
  forgetDraft(order);
  const { stored, outcome } = enqueue({ ...write, refusals: PICK_REFUSALS });
  outcome.then((result) => result.state === "refused" && rejectScan(`Refused: ${write.summary}. ${result.message}`));
  try {
    await stored;
    return true;
  } catch (error) {
    rejectScan(`Nothing was saved. ${/** @type {Error} */ (error).message}`);
    return false;
  }
}

/**
 * Records the total that is picked of a line. The cluster announces an order as ready once all of it is picked, so the unit that would
 * complete it stays on the device until `markReady`.
 * @type {(order: Order, line: Line, qty: number) => void}
 */
export function setPicked(order, line, qty) {
  const own = openLines(order, copy.store);
  const total = (/** @type {Line} */ other) => (other === line ? qty : picked(order, other));
  if (own.every((other) => total(other) === other.reserved)) {
    if (qty - 1 > (line.picked ?? 0)) setPicked(order, line, qty - 1);
    (copy.notes.picks[order.orderId] ??= new Map()).set(line.itemId, qty);
    return changed("notes");
  }
  const lines = own.filter((other) => other === line || total(other) !== (other.picked ?? 0)).map((other) => pickLine(other, total(other)));
  const write = {
    ...batch(pickCommand(order, lines)),
    effects: { orders: [withLines(order, (other) => ({ picked: total(other) }))] },
    summary: `picked ${units(qty, line.itemId)} for ${orderName(order)}`,
    slot: `${order.orderId} ${JSON.stringify(lines.map(({ itemId }) => itemId))}`,
  };
  savePick(order, write);
}

/** @param {Order} order */
export async function markReady(order) {
  const lines = openLines(order, copy.store).map((line) => pickLine(line, line.reserved));
  const effects = { orders: [withLines(order, (line) => ({ picked: line.reserved }))] };
  const summary = `marked ${orderName(order)} as ready`;
  const isStored = await savePick(order, { ...batch(pickCommand(order, lines)), effects, summary });
  if (isStored) notify(`Marked ${orderName(order)} as ready. Hand it over when it is collected.`, "good");
}

/**
 * What a hand-over gives out: the picked units once picking has begun, and otherwise all that are in the store.
 * @param {Order} order
 */
export function unitsToHandOver(order) {
  const own = openLines(order, copy.store);
  const isPicked = own.some((line) => picked(order, line) > 0);
  const parts = own.map((line) => ({ line, qty: Math.min(unitsInStore(line), isPicked ? picked(order, line) : Infinity) })).filter(({ qty }) => qty > 0);
  return { parts, isPicked, isPart: parts.reduce((sum, { qty }) => sum + qty, 0) < openUnits(own) };
}

/** @param {Order} order */
export function handOver(order) {
  const { orderId, holdId } = order;
  const { parts, isPicked, isPart } = unitsToHandOver(order);
  const lines = parts.map(({ line }) => line);
  const items = lines.map(({ itemId }) => itemId);
  const short = items.filter((item) => copy.rows.get(item)?.oversold);
  /** @param {{ line: Line, qty: number }} wanted */
  function takesBlocked({ line: { itemId }, qty }) {
    const row = copy.rows.get(itemId);
    return row !== undefined && row.blocked > 0 && qty > row.onHand - row.blocked && !waiting().some((entry) => entry.items?.includes(itemId));
  }
  function write() {
    // The cluster does not check a dated fulfillment.
    const blocked = parts.filter(takesBlocked).map(({ line }) => line.itemId);
    if (blocked.length > 0) throw new InvalidInput(takesBlockedUnits(blocked));
    /** @param {Line} line */
    function rest(line) {
      const qty = parts.find((given) => given.line === line)?.qty ?? 0;
      return { reserved: line.reserved - qty, confirmed: line.confirmed + qty, picked: Math.max(0, picked(order, line) - qty) };
    }
    // Without lines, the command would also fulfil other stores' units.
    const given = parts.map(({ line, qty }) => part(line, qty));
    return {
      ...batch({ op: "fulfilOrder", orderId, fulfillmentId: randomId(), lines: given, ...conditions({ ifHoldId: holdId, ifOpenQty: openUnits(lines) }), ...dated() }),
      effects: { orders: [withLines(order, rest)] },
      summary: `handed over ${isPart ? "part of " : ""}${orderName(order)}`,
      items,
      hasOwnIds: true,
      isPacked: isPicked,
    };
  }
  const form = () => ({
    body: [
      unpaidNote(order),
      short.length > 0 && !isPicked && notice("The store is short of ", userText(short.map(nameOf).join(", ")), ". Go on only if you have found every unit."),
      h("p", {}, isPicked ? "" : "Nothing of this order has been scanned. ", "Confirm that all of these are leaving the store, with the customer or in a parcel.", isPart ? " The rest stays on the order." : ""),
      h("ul", { class: "s-lines" }, parts.map(({ line, qty }) => h("li", {}, h("b", { class: "s-qty" }, times(qty, line.itemId)), itemName(line.itemId)))),
    ],
    write,
    isCurrent: () => hasOpenUnits(`/orders/${orderId}`, parts.map(({ line, qty }) => needing(line, qty))),
    done: () => forgetDraft(order),
  });
  openSheet({ title: isPart ? "Hand over part of the order" : "Hand over the order", subject: orderName(order), submit: "Hand over", form });
}

/**
 * The units of an item that this device has handed over, and that its row still includes.
 * @param {string} item
 */
function unsentHandOvers(item) {
  const commands = waiting().flatMap(({ body, isUndone }) => (isUndone ? [] : (body.commands ?? [])));
  const lines = commands.flatMap((command) => (command.op === "fulfilOrder" ? command.lines : []));
  return lines.reduce((sum, { storeId, itemId, qty }) => sum + (storeId === copy.store && itemId === item ? qty : 0), 0);
}

/**
 * The offer to count an item of which a picker found too few. It is off until the picker says that the store has no more.
 * @param {Line} line
 * @param {number} index
 * @param {() => number | null} found
 */
function emptyShelfFields({ itemId, reserved }, index, found) {
  const startedAt = now();
  const row = copy.rows.get(itemId) ?? { onHand: 0, committed: 0, blocked: 0 };
  const gone = unsentHandOvers(itemId);
  const [onHand, committed, blocked] = [row.onHand - gone, row.committed - gone, row.blocked];
  const isEmpty = checkboxField(`empty-${index}`, `There are no more to sell. Correct the stock, which shows ${amount(onHand, itemId)}.`);
  // The picker may have some of these at hand, so no default is safe.
  const forOthers = committed - reserved;
  const hint = `Blocked, or set aside for other customers.${forOthers > 0 ? ` Other paid orders have ${amount(forOthers, itemId)}: include any that are picked.` : ""}`;
  const others = quantityField(itemId, { name: `others-${index}`, label: "Other units still in the store", hint, value: forOthers > 0 ? undefined : blocked, min: 0 });
  const preview = stockPreview(itemId, onHand, () => (others.peek() === null ? null : (found() ?? 0) + others.read() - onHand));
  /** @type {HTMLElement} */
  const element = h("div", { class: "s-stack" }, isEmpty.element, others.element, preview.element);
  const isOn = () => !element.hidden && isEmpty.input.checked;
  return {
    element,
    isOn,
    checkbox: isEmpty.input,
    /** @param {boolean} isOffered */
    update(isOffered) {
      element.hidden = !isOffered;
      others.element.hidden = preview.element.hidden = !isOn();
      preview.update();
    },
    question: () => (isOn() ? preview.question() : null),
    // Picked units are in the store until they are handed over, so the count includes them.
    command: () => isOn() && countCommand(itemId, (found() ?? 0) + others.read(), startedAt, "short pick"),
    summary: () => isOn() && `counted ${units((found() ?? 0) + others.read(), itemId)} in place of ${amount(onHand, itemId)}`,
  };
}

/**
 * Records the units found as picked, and optionally counts the short items and cancels the missing units, in one atomic batch.
 * Cancelling needs the count, because the missing units would otherwise go back on sale.
 * @type {(caller: Caller, order: Order) => void}
 */
export function shortPick(caller, order) {
  const { orderId, holdId: ifHoldId } = order;
  const mayCount = hasRole(caller, "stock");
  const lines = openLines(order, copy.store).filter((line) => unitsInStore(line) > 0);
  const hasBegun = lines.some((line) => picked(order, line) > 0);
  function form() {
    const entries = lines.map((line, index) => {
      const wanted = unitsInStore(line);
      const value = hasBegun ? Math.min(wanted, picked(order, line)) : wanted;
      const found = quantityField(line.itemId, { name: `found-${index}`, label: nameOf(line.itemId), hint: `Units found, of ${amount(wanted, line.itemId)}`, value, min: 0, max: wanted });
      return { line, found, missing: () => wanted - (found.peek() ?? wanted), shelf: emptyShelfFields(line, index, found.peek) };
    });
    const cancel = checkboxField("cancel", isUnpaid(order) ? "Cancel the missing units" : "Cancel the missing units and refund the customer");

    function write() {
      const picks = entries.map(({ line, found }) => pickLine(line, found.read()));
      const short = entries.filter((entry) => entry.missing() > 0);
      const firstInput = entries[0].found.input;
      if (short.length === 0) throw new InvalidInput("Lower the number for each item that is short.", firstInput);
      const uncounted = short.find(({ shelf }) => !shelf.isOn());
      if (cancel.input.checked && uncounted) throw new InvalidInput("Correct the stock too, or the cancelled units go back on sale.", uncounted.shelf.checkbox);
      const isNews = hasShopFloorFeatures() && entries.some(({ line, found }) => found.read() !== (line.picked ?? 0));
      if (!isNews && !hasBegun && short.every(({ shelf }) => !shelf.isOn())) throw new InvalidInput("This changes nothing: no units are recorded as picked, and no stock is corrected.", firstInput);
      const missing = short.map((entry) => part(entry.line, entry.missing()));
      const ifOpenQty = openUnits(short.map(({ line }) => line));
      const cancellation = cancel.input.checked && { op: "cancelOrder", orderId, refundId: randomId(), lines: missing, reason: "short pick", ...conditions({ ifHoldId, ifOpenQty }) };
      /** @param {Line} line */
      function after(line) {
        const entry = entries.find((other) => other.line === line);
        return entry ? { picked: entry.found.read(), reserved: line.reserved - (cancellation ? entry.missing() : 0) } : {};
      }
      const missingText = `short pick of ${orderName(order)}, missing ${missing.map(({ qty, itemId }) => units(qty, itemId)).join(", ")}`;
      const basis = cancellation ? basisOf(order, copy.store) : undefined;
      // The first command that changes the order checks its version, because it also raises it.
      const [first, ...rest] = [(isNews || !basis) && pickCommand(order, picks), cancellation].filter(Boolean);
      return {
        ...batch(...short.map(({ shelf }) => shelf.command()), basis ? { ...first, ifVersion: order.version } : first, ...rest),
        basis,
        effects: { orders: [withLines(order, after)] },
        summary: [missingText, ...short.map(({ shelf }) => shelf.summary())].filter(Boolean).join("; "),
        items: short.map(({ line }) => line.itemId),
      };
    }

    const intro = h("p", {}, "The units that you found are set aside until you hand them over. Missing units stay on the order.");
    const warning = !mayCount && notice("This key cannot correct the stock. Ask a colleague to count each short item, or the shop may keep selling it.");
    const groups = entries.map(({ found, shelf }) => h("div", { class: "s-group" }, found.element, shelf.element));
    return {
      body: [intro, warning, ...groups, mayCount && hasRole(caller, "sell") && cancel.element],
      onInput: () => entries.forEach(({ shelf, missing }) => shelf.update(mayCount && missing() > 0)),
      question: () => entries.map(({ shelf }) => shelf.question()).filter(Boolean).join(" ") || null,
      write,
      isCurrent: () => hasOpenUnits(`/orders/${orderId}`, lines.map((line) => needing(line, 0))),
      done: () => forgetDraft(order),
    };
  }
  openSheet({ title: "Short pick", subject: orderName(order), submit: "Save short pick", form });
}

/**
 * Replaces the units of `line` that are not picked with another item, which the picker has in hand.
 * @type {(caller: Caller, order: Order, line: Line, itemId: string) => void}
 */
export function substitute(caller, order, line, itemId) {
  const { storeId } = line;
  const [found, mayCount] = [picked(order, line), hasRole(caller, "stock")];
  const missing = line.reserved - found;
  function form() {
    const qty = quantityField(itemId, { name: "qty", label: `Units of ${nameOf(itemId)}`, hint: `In place of ${units(missing, line.itemId)}`, value: missing, min: 1 });
    const shelf = emptyShelfFields(line, 0, () => found);
    /** @type {number | undefined} */
    let pendingDraft;
    function write() {
      const holdId = recordId("H");
      const known = order.lines.some((other) => other.storeId === storeId && other.itemId === itemId);
      const lines = [...order.lines, ...(known ? [] : [{ storeId, itemId, reserved: 0, confirmed: 0 }])].map((other) => {
        if (other === line) return { ...line, reserved: found, picked: found, backordered: 0 };
        const isSubstitute = other.storeId === storeId && other.itemId === itemId;
        return isSubstitute ? { ...other, reserved: other.reserved + qty.read(), picked: picked(order, other) + qty.read() } : other;
      });
      const edited = { ...order, holdId, lines, ready: [] };
      const own = openLines(edited, storeId);
      // As in `setPicked`, the unit that completes the order waits for the picker to mark it as ready.
      const draft = own.every((other) => other.picked === other.reserved) ? own.find((other) => other.itemId === itemId) : undefined;
      pendingDraft = draft?.picked;
      if (draft) draft.picked = draft.reserved - 1;
      // The goods are in the picker's hands, whatever the records say.
      const restated = lines.filter(({ reserved }) => reserved > 0).map((other) => ({ ...part(other, other.reserved), force: (mayCount && other.storeId === storeId) || undefined }));
      const edit = { op: "replaceOrderLines", orderId: order.orderId, editId: randomId(), holdId, lines: restated, reason: "substitute", ifHoldId: order.holdId, ifVersion: order.version };
      const basis = basisOf(order, storeId);
      // An edit restates the open units and takes no `ifOpenQty`. Without a version, this pick refuses it if picked units have been handed over since.
      const stillOpen = !basis && pickCommand(order, openLines(order, storeId).map((other) => pickLine(other, other.picked ?? 0)));
      return {
        ...batch(stillOpen, edit, shelf.command(), pickCommand(edited, own.map((other) => part(other, other.picked ?? 0)))),
        basis,
        effects: { orders: [edited] },
        summary: [`${units(qty.read(), itemId)} in place of ${units(missing, line.itemId)} for ${orderName(order)}`, shelf.summary()].filter(Boolean).join("; "),
        items: [itemId, line.itemId],
      };
    }
    function done() {
      copy.notes.picks[order.orderId] = new Map(pendingDraft ? [[itemId, pendingDraft]] : []);
      changed("notes");
    }
    function unavailable() {
      const row = copy.rows.get(itemId);
      const shortage = row && beyondAvailable(row, qty.read());
      return shortage && `${shortage} Do not take units that are set aside. If the records are wrong, count the item first.`;
    }
    const larger = () => (qty.read() > 2 * missing + 2 ? `This gives ${units(qty.read(), itemId)} for ${units(missing, line.itemId)}.` : null);
    return {
      body: [qty.element, h("div", { class: "s-group" }, h("strong", {}, itemName(line.itemId)), shelf.element), h("p", { class: "s-hint" }, "The customer's payment does not change.")],
      onInput: () => shelf.update(mayCount),
      question: () => [unavailable(), larger(), shelf.question()].filter(Boolean).join(" ") || null,
      write,
      isCurrent: () => hasOpenUnits(`/orders/${order.orderId}`, openLines(order, storeId).map((other) => needing(other, 0))),
      done,
    };
  }
  openSheet({ title: "Substitute", subject: orderName(order), submit: "Substitute", form });
}
