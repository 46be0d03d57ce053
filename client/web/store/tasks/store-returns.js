// @ts-check
// A customer's return. With its order's number, the cluster books it once even if a till or the shop records it too.

import { REASONS } from "../../shared/store-reasons.js";
import { amount } from "../data/store-amounts.js";
import { matchInCopy, nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { copy } from "../data/store-copy.js";
import { batch, BY_STAFF, fact, randomId } from "../data/store-write.js";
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
    const order = textField({ name: "order", label: text.orderNumber() });
    const damaged = damagedField(itemId);
    const receipt = textField({ name: "reference", label: text.receiptNumber() });
    const preview = stockPreview(itemId, row?.onHand ?? 0, qty.peek);
    function write() {
      const damage = readDamage(damaged, itemId, qty.read(), REASONS.RETURNED_DAMAGED);
      const [orderReference, goods] = [order.read(), units(qty.read(), itemId)];
      const returned = { itemId, qty: qty.read(), reference: receipt.read() || undefined, ...BY_STAFF };
      const command = orderReference
        ? fact("RETURN", { ...returned, orderReference })
        : { op: "receive", storeId, kind: "RETURN", ...returned, eventId: randomId(), occurredAt: now() };
      const summary = orderReference ? text.tookBackFrom({ goods, order: orderReference }) : text.tookBack({ goods });
      return {
        ...batch(command, damage?.command),
        effects: damage?.effects,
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
      !row && notice(text.addsItem()),
      qty.element,
      order.element,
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
