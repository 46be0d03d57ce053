// @ts-check
// Asks before an order's return books goods that the store may have taken back already, with or without the order's number.

import { h } from "../../../shared/elements.js";
import { recentReturns, repeatsChanges } from "../../../shared/recent-changes.js";
import { nameOf } from "../../data/catalog.js";
import { text } from "../../messages/messages-office-order-entry.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { movementList, readHistory } from "../goods/separate-receipts.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {{ line: Order["lines"][number], qty: number }} Units */

/** @type {(order: Order, units: Units, toStoreId?: string) => Promise<import("../../../shared/api-types.d.ts").Movement[]>} */
async function readEarlierReturns(order, { line, qty }, toStoreId) {
  const history = await readHistory(toStoreId ?? line.storeId, line.itemId);
  const ofNoOtherOrder = history.filter(({ orderId }) => !orderId || orderId === order.orderId);
  const returns = recentReturns(ofNoOtherOrder, Date.now());
  return line.returned || repeatsChanges(returns, qty) ? returns : [];
}

/** @param {Order} order `check` throws until the viewer has confirmed each item that may be back in stock. */
export function repeatedReturnField(order) {
  const element = h("div", { class: "o-stack" });
  const confirmation = checkbox("other-goods");
  let shown = new Set();

  /** @type {(entered: Units[], toStoreId?: string) => Promise<boolean>} */
  async function check(entered, toStoreId) {
    const earlier = await Promise.all(entered.map((units) => readEarlierReturns(order, units, toStoreId)));
    const items = entered.filter(({ line }, index) => line.returned || earlier[index].length > 0).map(({ line }) => line.itemId);
    if (items.every((item) => confirmation.checked && shown.has(item))) return true;
    shown = new Set(items);
    confirmation.checked = false;
    const explanation = h("p", {}, text.returnedAlready({ names: [...shown].map((item) => nameOf(item)).join("; ") }));
    const movements = earlier.flat();
    element.replaceChildren(
      banner("warn", explanation, movements.length > 0 && movementList(movements)),
      choice(confirmation, stock.furtherUnits()),
    );
    throw new InputError(text.returnRepeated(), confirmation);
  }
  return { element, check };
}
