// @ts-check
// A customer's return. With its order's number, the cluster books it once even if a till or the shop records it too.

import { REASONS } from "../../shared/store-reasons.js";
import { amount } from "../data/store-amounts.js";
import { matchInCopy, nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy, isStreamed } from "../data/store-copy.js";
import { waiting } from "../data/store-outbox.js";
import { batch, byStaff, fact, randomId } from "../data/store-write.js";
import { text } from "../messages/messages-orders.js";
import { notice } from "../store-dom.js";
import { stopWarning } from "../store-warnings.js";
import { quantityField, stockPreview, textField } from "./store-fields.js";
import { questionAbout } from "./store-questions.js";
import { damagedField, readDamage } from "./store-receipts.js";
import { openSheet } from "./store-sheet.js";

/** @type {(itemId: string, scanned?: number) => void} */
export function takeBack(itemId, scanned) {
  function form() {
    const [storeId, row] = [copy.store, copy.rows.get(itemId)];
    const qty = quantityField(itemId, { name: "qty", label: text.returned(), value: 1, scanned, min: 1 });
    const order = isStreamed() ? textField({ name: "order", label: text.orderNumber() }) : null;
    const damaged = damagedField(itemId);
    const receipt = textField({ name: "reference", label: text.receiptNumber() });
    const preview = stockPreview(itemId, row?.onHand ?? 0, qty.peek);
    function write() {
      const damage = readDamage(damaged, itemId, qty.read(), REASONS.RETURNED_DAMAGED);
      const [orderReference, goods] = [order?.read(), units(qty.read(), itemId)];
      const returned = { itemId, qty: qty.read(), reference: receipt.read() || undefined, ...byStaff() };
      const command = orderReference
        ? fact("RETURN", { ...returned, orderReference })
        : { op: "receive", storeId, kind: "RETURN", ...returned, eventId: randomId(), occurredAt: now() };
      // From model version 8 on, a fact creates its row.
      const isNew = !isStreamed() && !copy.rows.has(itemId) && !waiting().some(({ items }) => items?.includes(itemId));
      const summary = orderReference ? text.tookBackFrom({ goods, order: orderReference }) : text.tookBack({ goods });
      return {
        ...batch(isNew && { op: "createSku", storeId, itemId, available: 0 }, command, damage?.command),
        effects: damage?.effects,
        summary: damage ? text.withDamage({ summary, qty: amount(damage.qty, itemId) }) : summary,
        refusals: { unknown_order: text.notLinked() },
        items: [itemId],
        hasOwnIds: !isNew,
      };
    }
    /** @param {string} code */
    function onCode(code) {
      if (matchInCopy(code)) return false;
      (order && document.activeElement !== receipt.input ? order : receipt).input.value = code;
      return true;
    }
    const body = [
      stopWarning(itemId),
      !row && notice(text.addsItem()),
      qty.element,
      order && order.element,
      damaged.element,
      receipt.element,
      preview.element,
    ];
    const ask = questionAbout(itemId);
    const question = () => ask({ kind: "return", qty: qty.read(), reference: receipt.read() });
    return { body, onInput: preview.update, question, onCode, write };
  }
  openSheet({ title: text.returnTitle(), subject: nameOf(itemId), submit: text.takeBack(), form });
}
