// @ts-check
// The dialog that opens a stocktake of a whole store, or of one category in it.

import { h } from "../../../shared/elements.js";
import { RequestError } from "../../../shared/transport.js";
import { at, write } from "../../data/client.js";
import { storeName } from "../../data/stores.js";
import { hasVersion9 } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, categoryInput, field, input, optional, storeInput } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";

/** @param {string} chosen The store that the list is filtered by, if any. */
export async function openNewStocktake(chosen) {
  const [store, scope] = await Promise.all([storeInput("store", { chosen }), categoryInput("", text.wholeStore())]);
  const reference = input("reference", { maxlength: 120 });
  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key, uuid }) {
    const [stocktakeId, storeId, category] = [`ST-${uuid()}`, await store.read(), scope.value || undefined];
    // Staff tell the stocktakes on their phones apart by the reference.
    const body = { stocktakeId, storeId, category, reference: optional(reference) ?? category };
    await write(key, "POST", "/stocktakes", body).catch((error) => {
      throw category && error instanceof RequestError && error.code === "unknown_item"
        ? new InputError(text.categoryNotStocked({ store: storeName(storeId), category }), scope)
        : error;
    });
    return { message: text.stocktakeOpened(), url: at`/stocktakes/${stocktakeId}` };
  }
  openDialog(text.newStocktake(), {
    content: [
      h("p", {}, text.newStocktakeExplained()),
      field(common.store(), store.element),
      hasVersion9() && field(common.category(), scope),
      field(text.referenceOptional(), reference),
    ],
    submit: text.openStocktake(),
    act,
  });
}
