// @ts-check
// The sheet that undoes a movement from an item's history, together with what was booked with it.

import { h } from "../../shared/elements.js";
import { RETURNED_UNSELLABLE } from "../../shared/store-reasons.js";
import { unitOf, unitsOf } from "../data/store-amounts.js";
import { listHistory, openLines, recover } from "../data/store-api.js";
import { nameOf } from "../data/store-catalog.js";
import { request } from "../data/store-connection.js";
import { repickCommand } from "../data/store-inverse.js";
import { batch, recordId } from "../data/store-write.js";
import { text } from "../messages/messages-reversal.js";
import { notice } from "../store-dom.js";
import { checkboxField } from "./store-fields.js";
import { openSheet } from "./store-sheet.js";
import { onHandAfter, reasonField } from "./store-tasks.js";

/**
 * @typedef {import("../data/store-api.js").Movement} Movement
 * @typedef {{ element: HTMLElement, command?: (reason: string) => object | false }} FollowUp What else an undo does, or cannot do.
 */

/** How many of an item's movements are searched for a delivery's announcement, which has its reference. */
const MAX_SEARCHED_MOVEMENTS = 5000;
/** The reason codes of the blocks that are booked together with a receipt. */
const DAMAGE_CODES = ["DAMAGED_ON_DELIVERY", "RETURNED_DAMAGED"];

/** @param {Movement} movement */
const isReceipt = ({ kind }) => kind === "RECEIVED" || kind === "TRANSFER_IN";

/** @param {string} path */
const findRecord = (path) => request(path).catch(recover([403, 404, 410], null));

/**
 * The movements that follow a receipt in its batch. The ledger has no id for a batch, but its movements share their time and actor.
 * @type {(receipt: Movement, history: Movement[]) => Movement[]}
 */
function bookedWith(receipt, history) {
  const later = history.filter(({ seq, at, actor }) => seq > receipt.seq && at === receipt.at && actor === receipt.actor).reverse();
  const end = later.findIndex(isReceipt);
  return end < 0 ? later : later.slice(0, end);
}

/** @type {(blocked: Movement) => Promise<FollowUp>} */
async function releaseDamaged({ holdId, storeId, itemId, qty: damaged, reason: cause }) {
  const block = await findRecord(`/holds/${holdId}`);
  const qty = block ? (openLines(block, storeId).find((line) => line.itemId === itemId)?.reserved ?? 0) : 0;
  const isPlain = unitOf(itemId) || cause === RETURNED_UNSELLABLE;
  /** @param {number} count */
  const goods = (count) => ({ count, units: isPlain ? unitsOf(count, itemId) : text.damagedUnits({ count }) });
  return {
    element: notice(qty > 0 && text.removesBlock(goods(qty)), " ", qty < damaged && text.noLongerBlocked(goods(damaged - qty))),
    command: (reason) => qty > 0 && { op: "releaseBlock", holdId, lines: [{ storeId, itemId, qty }], ifOpenQty: qty, reason },
  };
}

/**
 * A shortfall cannot be reversed, but a supplier's units can be announced again.
 * @type {(shortfall: Movement, history: Movement[]) => Promise<FollowUp>}
 */
async function expectMissing({ transferId, storeId, itemId, qty }, history) {
  const transfer = await findRecord(`/transfers/${transferId}`);
  const missing = unitsOf(Math.abs(qty), itemId);
  if (!transfer || transfer.fromStoreId) return { element: notice(text.shortfallStays({ missing })) };
  const { supplier, expectedAt } = transfer;
  /** @param {Movement} movement */
  const isAnnouncement = (movement) => movement.transferId === transferId && movement.kind === "EXPECTED" && movement.qty > 0;
  const { reference } = transfer.reference
    ? transfer
    : (history.findLast(isAnnouncement) ??
      (await listHistory(storeId, itemId, MAX_SEARCHED_MOVEMENTS)).items.findLast(isAnnouncement) ??
      {});
  return {
    element: notice(text.expectedAgain({ missing })),
    command: () => ({
      op: "transfer",
      transferId: recordId("T"),
      itemId,
      toStoreId: storeId,
      qty: Math.abs(qty),
      supplier,
      expectedAt,
      reference,
    }),
  };
}

/**
 * An order does not record whether its fulfilled units had been picked, so the user is asked.
 * @type {(sale: Movement) => Promise<FollowUp | null>}
 */
async function keepPicked({ orderId, storeId, itemId, qty }) {
  const order = await findRecord(`/orders/${orderId}`);
  if (order?.fulfillment !== "DEFERRED") return null;
  const { element, input } = checkboxField("packed", text.stillPacked());
  return { element, command: () => input.checked && repickCommand(order, [{ storeId, itemId, qty }]) };
}

/** @type {(movement: Movement, history: Movement[]) => Promise<FollowUp[]>} */
async function readFollowUps(movement, history) {
  const others = isReceipt(movement) ? bookedWith(movement, history) : [];
  // The cluster itself releases a block that was part of the return's own command.
  const blocks = others.filter(
    ({ kind, reason, reasonCode }) =>
      kind === "BLOCKED" &&
      (!movement.orderId || movement.eventId) &&
      (DAMAGE_CODES.includes(reasonCode ?? "") || reason === RETURNED_UNSELLABLE),
  );
  const shortfall = others.find(
    ({ kind, qty, transferId }) => kind === (qty < 0 ? "EXPECTED" : "SHORTFALL") && transferId === movement.transferId,
  );
  const isHandOver = movement.kind === "CONFIRMED" && movement.orderId !== undefined;
  const found = await Promise.all([
    ...blocks.map(releaseDamaged),
    shortfall && expectMissing(shortfall, history),
    isHandOver && keepPicked(movement),
  ]);
  return found.flatMap((followUp) => followUp || []);
}

/**
 * @param {Movement} movement
 * @param {string} description The movement as the history shows it.
 * @param {Movement[]} history The item's movements, newest first.
 */
export function undoMovement(movement, description, history) {
  const { seq, itemId } = movement;
  const isCount = movement.kind === "COUNTED" && !movement.alreadyCounted;
  async function form() {
    const followUps = await readFollowUps(movement, history);
    const reason = reasonField("", text.sayMistake());
    const effects = isCount ? text.countEffects() : text.effects();
    const write = () => ({
      ...batch(
        { op: "reverse", seq, reason: reason.read(), withdrawCount: isCount || undefined },
        ...followUps.map(({ command }) => command?.(reason.read())),
      ),
      summary: text.undid({ description, name: nameOf(itemId) }),
      items: [itemId],
    });
    return {
      body: [h("p", {}, h("strong", {}, description)), h("p", {}, effects), reason.element, ...followUps.map(({ element }) => element)],
      write,
      saved: onHandAfter,
    };
  }
  openSheet({ title: text.title(), subject: nameOf(itemId), submit: text.undo(), isDestructive: true, form });
}
