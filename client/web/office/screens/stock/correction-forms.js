// @ts-check
// Counts, adjusts, writes off and blocks the units of one balance, with the reasons that the store view records.

import { REASONS, RECALLED, wasteReason } from "../../../shared/store-reasons.js";
import { amount } from "../../data/catalog.js";
import { at, request } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { suggestedLots } from "../../data/lot-sources.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text } from "../../messages/messages-office-stock.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, field, input, optional, quantityInput, select } from "../../parts/fields.js";
import { banner, hint } from "../../parts/layout.js";
import { clusterTime, openBalanceDialog } from "./balance-dialog.js";
import { lotCounts, lotFields } from "./lot-inputs.js";
import { MAX_REFERENCE_LENGTH, reasonField } from "./stock-fields.js";

/** @typedef {import("../../../shared/api-types.d.ts").Hold} Hold */
/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */

/** @type {(qty: ReturnType<typeof quantityInput>, row: Row) => number} */
function readUnblocked(qty, { itemId, onHand, blocked }) {
  const most = Math.max(0, onHand - blocked);
  if (qty.read() > most) throw new InputError(text.tooFewUnblocked({ amount: amount(most, itemId) }), qty.control);
  return qty.read();
}

/** @type {(row: Row, delta: number, time: string) => object} Only a dated adjustment may take reserved units, which has been confirmed. */
const adjustment = ({ storeId, itemId, available }, delta, time) => ({
  op: "adjust",
  storeId,
  itemId,
  delta,
  occurredAt: delta < 0 && available + delta < 0 ? time : undefined,
});

/** @param {Row} opened The count occurs when the dialog opens, so later sales are subtracted from it. */
export async function openCount(opened, reason = REASONS.SHELF_COUNT) {
  const { storeId, itemId, reserved } = opened;
  const occurredAt = await clusterTime(opened);
  const qty = quantityInput(itemId, null, text.countedQuantity());
  const byLot = lotCounts(itemId, await suggestedLots(opened));
  openBalanceDialog(opened, {
    title: text.count(),
    content: [
      hint(text.countExplained()),
      field(text.countedQuantity(), qty.element, reserved > 0 && text.includeReserved({ amount: amount(reserved, itemId) })),
      byLot.element,
    ],
    effect: (row) => ({ onHand: qty.read(0) + row.onHand - opened.onHand }),
    command: () => ({ op: "count", storeId, itemId, counted: qty.read(0), occurredAt, reason, lots: byLot.read(qty.read(0)) }),
    entry: () => ({ kind: "count", qty: qty.read(0) }),
    guarded: ["counted", "adjusted"],
    isCorrection: true,
    done: text.counted(),
  });
}

/** @param {Row} opened */
export async function openAdjustment(opened) {
  const time = await clusterTime(opened);
  const direction = select("direction", [
    ["add", text.addUnits()],
    ["remove", text.removeUnits()],
  ]);
  const qty = quantityInput(opened.itemId, null, common.quantity());
  const reason = reasonField([REASONS.MISTAKE]);
  const reference = input("reference", { maxlength: MAX_REFERENCE_LENGTH });
  const lot = lotFields(await suggestedLots(opened));
  const delta = () => (direction.value === "add" ? qty.read() : -qty.read());
  openBalanceDialog(opened, {
    title: text.adjust(),
    content: [
      hint(text.adjustExplained()),
      field(common.change(), direction),
      field(common.quantity(), qty.element),
      reason.elements,
      field(goods.referenceOptional(), reference),
      lot.element,
    ],
    effect: (row, isCounted) => ({ onHand: row.onHand + (delta() > 0 || isCounted ? delta() : -readUnblocked(qty, row)) }),
    command: (row) => ({ ...adjustment(row, delta(), time), ...lot.read(), reason: reason.read(), reference: optional(reference) }),
    entry: () => ({ kind: delta() > 0 ? "gain" : "loss", qty: qty.read(), reference: optional(reference) }),
    guarded: ["counted", "adjusted", "received"],
    isCorrection: true,
    isDatable: true,
    done: text.adjusted(),
  });
}

/** @param {Row} opened */
export async function openWriteOff(opened) {
  const time = await clusterTime(opened);
  const qty = quantityInput(opened.itemId, null, common.quantity());
  const reason = reasonField([REASONS.DAMAGED, REASONS.OUT_OF_DATE, REASONS.STORE_USE]);
  const reference = input("reference", { maxlength: MAX_REFERENCE_LENGTH });
  const lot = lotFields(await suggestedLots(opened));
  openBalanceDialog(opened, {
    title: text.writeOff(),
    content: [
      hint(text.writeOffExplained()),
      opened.blocked > 0 && banner("warn", text.writeOffTheBlock()),
      field(common.quantity(), qty.element),
      reason.elements,
      field(goods.referenceOptional(), reference),
      lot.element,
    ],
    effect: (row, isCounted) => ({ onHand: row.onHand - (isCounted ? qty.read() : readUnblocked(qty, row)) }),
    command: (row) => ({
      ...adjustment(row, -qty.read(), time),
      ...lot.read(),
      reason: wasteReason(reason.read()),
      reference: optional(reference),
    }),
    entry: () => ({ kind: "loss", qty: qty.read(), reference: optional(reference) }),
    guarded: ["counted", "adjusted", "blocked"],
    isCorrection: true,
    isDatable: true,
    isDangerous: true,
    done: text.writtenOff(),
  });
}

/** @param {Row} opened */
export async function openBlock(opened) {
  const { storeId, itemId } = opened;
  const qty = quantityInput(itemId, null, common.quantity());
  const reason = reasonField([REASONS.DAMAGED, REASONS.OUT_OF_DATE, REASONS.DAMAGED_ON_DELIVERY, REASONS.RETURNED_DAMAGED]);
  const lot = lotFields(await suggestedLots(opened));
  openBalanceDialog(opened, {
    title: text.block(),
    content: [hint(text.blockExplained()), field(common.quantity(), qty.element), reason.elements, lot.element],
    effect: (row) => ({ blocked: row.blocked + readUnblocked(qty, row) }),
    command: (_, { uuid }) => ({
      op: "block",
      holdId: `H-${uuid()}`,
      reason: reason.read(),
      ...lot.read(),
      lines: [{ storeId, itemId, qty: qty.read() }],
    }),
    guarded: ["blocked"],
    done: text.blocked(),
  });
}

/** @type {(hold: Hold, row: Row) => number} */
export const heldUnits = ({ lines }, { storeId, itemId }) =>
  lines.filter((line) => line.storeId === storeId && line.itemId === itemId).reduce((total, line) => total + line.reserved, 0);

/** @type {(opened: Row, holdId: string, op: "releaseBlock" | "writeOff") => Promise<void>} A write-off keeps the block's reason. */
export async function openBlockEnding(opened, holdId, op) {
  const { storeId, itemId } = opened;
  const isLoss = op === "writeOff";
  const hold = await request(at`/holds/${holdId}`);
  const held = heldUnits(hold, opened);
  if (held === 0) throw staleError();
  const qty = quantityInput(itemId, held, common.quantity());
  openBalanceDialog(opened, {
    title: isLoss ? text.writeOff() : text.release(),
    content: [
      hint(isLoss ? text.writeOffExplained() : text.releaseExplained()),
      !isLoss && hold.reason === RECALLED && banner("warn", lots.releaseRecalled()),
      field(common.quantity(), qty.element),
    ],
    effect({ onHand, blocked }, isCounted) {
      const units = qty.read();
      if (units > held) throw new InputError(goods.moreThanBlocked({ amount: amount(held, itemId) }), qty.control);
      if (isLoss && !isCounted && units > onHand)
        throw new InputError(text.blockExceedsStock({ amount: amount(onHand, itemId) }), qty.control);
      return { blocked: blocked - units, onHand: isLoss ? onHand - units : onHand };
    },
    command: () => ({ op, holdId, lines: [{ storeId, itemId, qty: qty.read() }], ifOpenQty: held }),
    entry: isLoss ? () => ({ kind: "loss", qty: qty.read() }) : undefined,
    guarded: ["blocked"],
    isCorrection: isLoss,
    isDatable: isLoss,
    isDangerous: isLoss,
    done: isLoss ? text.writtenOff() : text.released(),
  });
}
