// @ts-check
// The dialog that opens a stocktake of a whole store, or of one category or some items in it.

import { h } from "../../../shared/elements.js";
import { RequestError } from "../../../shared/transport.js";
import { nameOf } from "../../data/catalog.js";
import { at, write } from "../../data/client.js";
import { storeName } from "../../data/stores.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as counts } from "../../messages/messages-office-stocktakes.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, categoryInput, checkbox, choice, field, input, optional, storeInput } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";

/**
 * @param {string} chosen The store that the list is filtered by, if any.
 * @param {string[]} [items] The item whose balance is shown, or those of a count list.
 */
export async function openNewStocktake(chosen, items = []) {
  const [store, scope] = await Promise.all([storeInput("store", { chosen }), categoryInput("", text.wholeStore())]);
  const reference = input("reference", { maxlength: 120 });
  const onlyItem = checkbox("only-item", items.length > 0);
  const blind = checkbox("blind");
  const scopeField = Object.assign(field(common.category(), scope), { hidden: onlyItem.checked });
  onlyItem.addEventListener("change", () => (scopeField.hidden = onlyItem.checked));
  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key, uuid }) {
    const stocktakeId = `ST-${uuid()}`;
    const storeId = await store.read();
    const itemIds = onlyItem.checked ? items : undefined;
    const category = itemIds ? undefined : scope.value || undefined;
    // Staff tell the stocktakes on their phones apart by the reference.
    const name = optional(reference) ?? category ?? (items.length > 1 ? itemIds && counts.countList() : itemIds?.[0]);
    const body = { stocktakeId, storeId, category, itemIds, reference: name, blind: blind.checked || undefined };
    await write(key, "POST", "/stocktakes", body).catch((error) => {
      const code = error instanceof RequestError && error.code;
      if (code === "stocktake_limit") throw new InputError(counts.limitReached());
      if (code !== "unknown_item" || itemIds) throw error;
      if (category) throw new InputError(text.categoryNotStocked({ store: storeName(storeId), category }), scope);
      throw new InputError(counts.storeIsEmpty({ store: storeName(storeId) }), store.control);
    });
    return { message: text.stocktakeOpened(), url: at`/stocktakes/${stocktakeId}` };
  }
  openDialog(text.newStocktake(), {
    content: [
      h("p", {}, text.newStocktakeExplained()),
      field(common.store(), store.element),
      items.length > 0 &&
        choice(onlyItem, items.length > 1 ? counts.onlyListed({ count: items.length }) : counts.onlyItem({ item: nameOf(items[0]) })),
      scopeField,
      field(text.referenceOptional(), reference),
      choice(blind, counts.blind(), counts.blindExplained()),
    ],
    submit: text.openStocktake(),
    act,
  });
}
