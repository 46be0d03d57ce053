// @ts-check
// Lists a balance's recent gains or losses in the dialogs that book one, and has the same quantity confirmed.

import { h } from "../../../shared/elements.js";
import { recentChanges, repeatsChanges } from "../../../shared/recent-changes.js";
import { amount } from "../../data/catalog.js";
import { text } from "../../messages/messages-office-stock.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { movementList, readHistory } from "../goods/separate-receipts.js";
import { clusterTime } from "./balance-dialog.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {import("../../../shared/api-types.d.ts").Movement} Movement */

/** @type {(explanation: string, changes: Movement[]) => HTMLElement} */
export const changesBanner = (explanation, changes) =>
  banner("warn", h("p", {}, explanation), movementList(changes.map((change) => ({ ...change, qty: Math.abs(change.qty) }))));

/** @param {Row} row `check` throws until the viewer has confirmed a change that repeats a recent one. */
export async function repeatField(row) {
  const [history, time] = await Promise.all([readHistory(row.storeId, row.itemId), clusterTime(row)]);
  const confirmation = checkbox("other-goods");
  const question = Object.assign(choice(confirmation, text.furtherUnits()), { hidden: true });

  /** @param {number} sign */
  function warning(sign) {
    const changes = recentChanges(history, Date.parse(time), sign);
    return changes.length > 0 && changesBanner(sign > 0 ? text.addedRecently() : text.removedRecently(), changes);
  }

  /** @param {number} delta */
  function check(delta) {
    question.hidden = !repeatsChanges(recentChanges(history, Date.parse(time), delta), Math.abs(delta));
    if (!question.hidden && !confirmation.checked)
      throw new InputError(text.sameAsRecent({ amount: amount(Math.abs(delta), row.itemId) }), confirmation);
  }
  return { gains: warning(1), losses: warning(-1), question, check };
}
