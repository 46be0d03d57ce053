// @ts-check
// Adds an item of the chain to a store that does not stock it yet.

import { h } from "../../../shared/elements.js";
import { RequestError } from "../../../shared/transport.js";
import { nameOf } from "../../data/catalog.js";
import { write } from "../../data/client.js";
import { checkOnce } from "../../data/precondition.js";
import { storeName } from "../../data/stores.js";
import { may } from "../../data/viewer.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-stock.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, field, quantityInput } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { itemPicker } from "../../parts/item-picker.js";
import { hint } from "../../parts/layout.js";
import { balanceUrl } from "../../parts/links.js";
import { entryQuestions } from "./entry-questions.js";

/** @param {string} storeId The role `floor` may only create an empty balance. */
export function openNewBalance(storeId) {
  const picker = itemPicker();
  const questions = entryQuestions();
  let qty = quantityInput("", 0, common.onHand());
  const opening = h("div", { hidden: !may.stock(storeId) }, field(common.onHand(), qty.element));

  /** Reads the item, and gives the quantity's field its unit. */
  async function readItem() {
    const entry = await picker.read();
    const typed = qty.control.value;
    qty = quantityInput(entry.itemId, null, common.onHand());
    qty.control.value = typed;
    opening.replaceChildren(field(common.onHand(), qty.element));
    return entry;
  }
  picker.control.addEventListener("item-picked", readItem);

  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key }) {
    const { itemId, components, mergedInto } = await readItem();
    if (components.length > 0) throw new InputError(text.kitHasNoStock({ item: nameOf(itemId) }), picker.control);
    if (mergedInto) throw new InputError(text.itemWasMerged({ item: mergedInto }), picker.control);
    const available = qty.read(0);
    await checkOnce({ key }, () => questions.check([{ storeId, itemId, kind: "count", qty: available }]));
    const store = storeName(storeId);
    await write(key, "POST", "/admin/newSKU", { storeId, itemId, available }).catch((error) => {
      throw error instanceof RequestError && error.code === "sku_exists"
        ? new InputError(catalog.alreadyStocked({ store }), picker.control)
        : error;
    });
    return { message: text.stocked({ store }), url: balanceUrl(storeId, itemId) };
  }
  openDialog(text.stockAnItem(), {
    content: [field(common.item(), picker.element), opening, hint(text.stockAnItemExplained()), questions.element],
    submit: common.save(),
    act,
  });
}
