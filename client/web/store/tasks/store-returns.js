// @ts-check
// A customer's return. With its order's number, the cluster books it once even if a till or the shop records it too.

import { REASONS, RETURNED_UNSELLABLE } from "../../shared/store-reasons.js";
import { amount } from "../data/store-amounts.js";
import { isKit, matchInCopy, nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy, entryOf } from "../data/store-copy.js";
import { lotOf } from "../data/store-lots.js";
import { stopOf } from "../data/store-stops.js";
import { batch, BY_STAFF, fact, randomId } from "../data/store-write.js";
import { text } from "../messages/messages-orders.js";
import { notice } from "../store-dom.js";
import { stopWarning } from "../store-warnings.js";
import { checkboxField, quantityField, stockPreview, textField } from "./store-fields.js";
import { lotsField } from "./store-lot-fields.js";
import { questionAbout } from "./store-questions.js";
import { damagedField, readDamage } from "./store-receipts.js";
import { openSheet } from "./store-sheet.js";
import { newBlock } from "./store-tasks.js";

/** @param {string} itemId The stocked items in one unit of it that a stop-sale affects. */
function recalledGoods(itemId) {
  const entry = entryOf(itemId);
  const parts = entry?.components.length ? entry.components : [{ itemId, qty: 1 }];
  return parts.filter((part) => (entry?.stopSale || stopOf(part.itemId)) && entryOf(part.itemId)?.tracked !== false);
}

/** @type {(itemId: string, scanned?: number) => void} */
export function takeBack(itemId, scanned) {
  function form() {
    const [storeId, row] = [copy.store, copy.rows.get(itemId)];
    const qty = quantityField(itemId, { name: "qty", label: text.returned(), value: 1, scanned, min: 1 });
    const order = textField({ name: "order", label: text.orderNumber() });
    const damaged = damagedField(itemId);
    const lots = lotsField(itemId, qty);
    // Resuming the sale would put all units that are not blocked on sale again.
    const recalled = checkboxField("block-recalled", text.blockStopped());
    const isRecalled = recalledGoods(itemId).length > 0;
    recalled.input.checked = isRecalled;
    const receipt = textField({ name: "reference", label: text.receiptNumber() });
    const preview = stockPreview(itemId, row?.onHand ?? 0, qty.peek);
    function write() {
      const damage = readDamage(damaged, itemId, qty.read(), REASONS.RETURNED_DAMAGED, lots.read());
      const rest = recalled.input.checked ? qty.read() - (damage?.qty ?? 0) : 0;
      const stopped = rest > 0 ? recalledGoods(itemId).map((part) => newBlock(part.itemId, rest * part.qty, RETURNED_UNSELLABLE)) : [];
      const blocks = damage ? [damage, ...stopped] : stopped;
      const [orderReference, goods] = [order.read(), units(qty.read(), itemId)];
      const commands = lots.read().map((part) => {
        const returned = { itemId, qty: part.qty, ...lotOf(part), reference: receipt.read() || undefined, ...BY_STAFF };
        return orderReference
          ? fact("RETURN", { ...returned, orderReference })
          : { op: "receive", storeId, kind: "RETURN", ...returned, eventId: randomId(), occurredAt: now() };
      });
      const taken = orderReference ? text.tookBackFrom({ goods, order: orderReference }) : text.tookBack({ goods });
      const summary = stopped.length > 0 ? text.withBlock({ summary: taken }) : taken;
      return {
        ...batch(...commands, ...blocks.map((block) => block.command)),
        effects: blocks.length > 0 ? { blocks: blocks.flatMap(({ effects }) => effects.blocks) } : undefined,
        summary: damage ? text.withDamage({ summary, qty: amount(damage.qty, itemId) }) : summary,
        refusals: { unknown_order: text.notLinked() },
        items: [itemId],
        hasOwnIds: true,
      };
    }
    /** @param {string} code */
    function onCode(code) {
      if (matchInCopy(code)) return false;
      (document.activeElement !== receipt.input ? order : receipt).input.value = code;
      return true;
    }
    const body = [
      stopWarning(itemId),
      !row && !isKit(itemId) && notice(text.addsItem()),
      qty.element,
      order.element,
      isRecalled && recalled.element,
      !isKit(itemId) && damaged.element,
      receipt.element,
      lots.element,
      !isKit(itemId) && preview.element,
    ];
    const ask = questionAbout(itemId);
    const question = () => ask({ kind: "return", qty: qty.read(), reference: receipt.read() });
    return { body, onInput: preview.update, question, onCode, write };
  }
  openSheet({ title: text.returnTitle(), subject: nameOf(itemId), submit: text.takeBack(), form });
}
