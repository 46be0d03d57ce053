// @ts-check
// Lists a balance's recent gains in the dialogs that add units, and has the same quantity confirmed.

import { h } from "../../../shared/elements.js";
import { recentGains, repeatsGains } from "../../../shared/recent-gains.js";
import { amount } from "../../data/catalog.js";
import { text } from "../../messages/messages-office-stock.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { movementList, readHistory } from "../goods/separate-receipts.js";
import { clusterTime } from "./balance-dialog.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */

/** @param {Row} row `check` throws until the viewer has confirmed a quantity that repeats a gain. */
export async function recentGainsField(row) {
  const [history, time] = await Promise.all([readHistory(row.storeId, row.itemId), clusterTime(row)]);
  const gains = recentGains(history, Date.parse(time));
  const confirmation = checkbox("other-goods");
  const question = Object.assign(choice(confirmation, text.furtherGoods()), { hidden: true });
  const warning = gains.length > 0 && banner("warn", h("p", {}, text.addedRecently()), movementList(gains));

  /** @param {number} qty */
  function check(qty) {
    question.hidden = !repeatsGains(gains, qty);
    if (!question.hidden && !confirmation.checked)
      throw new InputError(text.sameAsRecent({ amount: amount(qty, row.itemId) }), confirmation);
  }
  return { warning, question, check };
}
