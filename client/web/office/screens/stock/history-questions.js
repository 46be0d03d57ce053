// @ts-check
// Asks before a form with several lines books goods that their items' latest movements may have booked already.

import { h } from "../../../shared/elements.js";
import { text as unreceived } from "../../../shared/messages/messages-unreceived.js";
import { countsIncluding, recentChanges, repeatsChanges } from "../../../shared/recent-changes.js";
import { text } from "../../messages/messages-office-stock.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { movementList, readHistories } from "../goods/separate-receipts.js";
import { changesBanner } from "./repeat-field.js";

/** @typedef {import("../../../shared/api-types.d.ts").Movement} Movement */

/**
 * `check` throws until the viewer has confirmed every movement that `find` returns for a line.
 * @param {(history: Movement[], qty: number) => Movement[]} find
 * @param {{ name: string, warning: (found: Movement[]) => HTMLElement, label: string, refusal: string }} wording
 */
function historyQuestion(find, { name, warning, label, refusal }) {
  const element = h("div", { class: "o-stack", hidden: true });
  const confirmation = checkbox(name);
  let shown = new Set();

  /** @param {{ storeId: string, itemId: string, qty: number }[]} lines */
  async function check(lines) {
    /** @type {Movement[]} */
    const found = [];
    for (const store of new Set(lines.map(({ storeId }) => storeId))) {
      const ofStore = lines.filter(({ storeId, qty }) => storeId === store && qty !== 0);
      found.push(...(await readHistories(store, ofStore)).flatMap((history, index) => find(history, ofStore[index].qty)));
    }
    if (found.every(({ seq }) => confirmation.checked && shown.has(seq))) return true;
    shown = new Set(found.map(({ seq }) => seq));
    confirmation.checked = element.hidden = false;
    element.replaceChildren(warning(found), choice(confirmation, label));
    throw new InputError(refusal, confirmation);
  }
  return { element, check };
}

/** For goods that leave without a sale. */
export function repeatedLossesField() {
  /** @type {(history: Movement[], qty: number) => Movement[]} */
  function find(history, qty) {
    const losses = recentChanges(history, Date.now(), -1);
    return repeatsChanges(losses, qty) ? losses : [];
  }
  return historyQuestion(find, {
    name: "other-goods",
    warning: (found) => changesBanner(text.removedRecently(), found),
    label: text.furtherUnits(),
    refusal: text.linesRepeatLosses(),
  });
}

/** @param {(history: Movement[], qty: number) => Movement[]} find */
const countQuestion = (find) =>
  historyQuestion(find, {
    name: "count-checked",
    warning: (found) => banner("warn", h("p", {}, unreceived.countMayInclude()), movementList(found), h("p", {}, unreceived.countAgain())),
    label: text.countChecked(),
    refusal: text.countUnchecked(),
  });

/** @param {number} sign Negative for a hand-over or a shipment, and positive for a return. */
export const countedGoodsField = (sign) => countQuestion((history, qty) => countsIncluding(history, Date.now(), sign * qty));

/**
 * For a change to a shipped transfer. A line's `qty` is what goes back into the sender's stock, which any count since the shipment may
 * have found there. It is negative for further goods.
 * @param {{ transferId: string }[]} shipped
 */
export const keptGoodsField = (shipped) =>
  countQuestion((history, qty) => {
    if (qty < 0) return countsIncluding(history, Date.now(), qty);
    const shipmentSeq = history.findLast(({ transferId }) => shipped.some((line) => line.transferId === transferId))?.seq ?? 0;
    return countsIncluding(
      history.filter(({ seq }) => seq > shipmentSeq),
      Date.now(),
      qty,
      Infinity,
    );
  });
