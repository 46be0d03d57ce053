// @ts-check
// Receives goods on one balance. Goods that a delivery expects are booked on that delivery, or they would be received twice.

import { h } from "../../../shared/elements.js";
import { day } from "../../../shared/locale.js";
import { amount } from "../../data/catalog.js";
import { costText } from "../../data/costs.js";
import { suggestedLots } from "../../data/lot-sources.js";
import { listOf, readAll } from "../../data/sources.js";
import { storeName } from "../../data/stores.js";
import { seesCosts } from "../../data/viewer.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text } from "../../messages/messages-office-stock.js";
import { text as common } from "../../messages/messages-office.js";
import { invoiceCostInput } from "../../parts/cost-fields.js";
import { InputError, choice, field, input, optional, quantityInput, radio } from "../../parts/fields.js";
import { banner } from "../../parts/layout.js";
import { receipt } from "../goods/transfer-commands.js";
import { numberOf } from "../goods/transfer-labels.js";
import { openBalanceDialog } from "./balance-dialog.js";
import { lotFields } from "./lot-inputs.js";
import { MAX_REFERENCE_LENGTH } from "./stock-fields.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {import("../../../shared/api-types.d.ts").Transfer} Transfer */

/** @type {(row: Row, status: string) => Promise<Transfer[]>} */
const inbound = ({ storeId, itemId }, status) =>
  readAll(listOf("/transfers", "transfers", { toStoreId: storeId, itemId, status }), Infinity);

/** @type {(control: HTMLInputElement, transfer: Transfer) => HTMLElement} */
function deliveryChoice(control, transfer) {
  const { itemId, inTransit, supplier, fromStoreId, expectedAt } = transfer;
  const details = [supplier ?? (fromStoreId && storeName(fromStoreId)), expectedAt && day(expectedAt), costText(transfer.cost)];
  return choice(
    control,
    text.partOfDelivery({ name: numberOf(transfer), amount: amount(inTransit, itemId) }),
    details.filter(Boolean).join(" · "),
  );
}

/** @param {Row} opened */
export async function openReceipt(opened) {
  const { storeId, itemId } = opened;
  const [expected, requested, known] = await Promise.all([inbound(opened, "SHIPPED"), inbound(opened, "REQUESTED"), suggestedLots(opened)]);
  const lot = lotFields(known);
  const qty = quantityInput(itemId, null, common.quantity());
  const reference = input("reference", { maxlength: MAX_REFERENCE_LENGTH });
  const referenceField = field(goods.referenceOptional(), reference);
  const cost = invoiceCostInput(itemId);
  const costField = field(catalog.invoiceCost(), cost.element, catalog.invoiceCostHint());
  const options = expected.map(({ transferId }) => radio("delivery", transferId));
  const separate = radio("delivery", "", expected.length === 0);
  const chosen = () => expected.find((_, index) => options[index].checked);
  function showFields() {
    referenceField.hidden = !separate.checked;
    // Goods from another store are no purchase.
    costField.hidden = Boolean(chosen()?.fromStoreId);
  }
  const choices = h(
    "fieldset",
    { onchange: showFields },
    h("legend", {}, text.whichDelivery()),
    expected.map((transfer, index) => deliveryChoice(options[index], transfer)),
    choice(separate, text.separateGoods(), text.separateGoodsHint()),
  );

  function command() {
    const transfer = chosen();
    if (!transfer && !separate.checked) throw new InputError(text.chooseDelivery(), options[0]);
    const invoiced = costField.hidden ? undefined : (cost.read() ?? undefined);
    if (transfer) return receipt({ lines: [transfer] }, qty.read(), { cost: invoiced, lot: lot.read() })[0];
    return {
      op: "receive",
      storeId,
      itemId,
      qty: qty.read(),
      kind: "DELIVERY",
      reference: optional(reference),
      reporter: "STAFF",
      cost: invoiced,
      ...lot.read(),
    };
  }
  openBalanceDialog(opened, {
    title: text.receive(),
    content: [
      requested.length > 0 && banner("warn", text.requestNotShipped({ names: requested.map(numberOf).join(", ") })),
      expected.length > 0 && [banner("warn", text.alreadyExpected({ amount: amount(opened.incoming, itemId) })), choices],
      field(common.quantity(), qty.element),
      referenceField,
      seesCosts() && costField,
      lot.element,
    ],
    effect: ({ onHand, blocked }) => ({ onHand: onHand + qty.read(), blocked: chosen()?.fromBlockId ? blocked + qty.read() : blocked }),
    command,
    entry() {
      const transfer = chosen();
      return {
        kind: "receipt",
        qty: qty.read(),
        reference: transfer ? transfer.reference : optional(reference),
        expected: transfer?.inTransit,
      };
    },
    shipment: chosen,
    guarded: ["received", "incoming", "counted", "adjusted"],
    isDatable: true,
    done: text.received(),
  });
}
