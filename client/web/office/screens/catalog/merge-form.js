// @ts-check
// The dialog that merges an item into another, once it has shown the balance that each store would have.

import { h } from "../../../shared/elements.js";
import { entryOf, loadItems, nameOf } from "../../data/catalog.js";
import { at, request, write } from "../../data/client.js";
import { exactCostOf, minorOfOne } from "../../data/costs.js";
import { failureText } from "../../data/failures.js";
import { checkOnce } from "../../data/precondition.js";
import { storeName } from "../../data/stores.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, choice, field, radio } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { itemPicker } from "../../parts/item-picker.js";
import { banner, hint } from "../../parts/layout.js";
import { itemUrl } from "../../parts/links.js";
import { quantityColumn, tableFrame, tableParts } from "../../parts/table.js";

/** @typedef {import("../../../shared/api-types.d.ts").MergePreview["stores"][number] & { itemId: string }} StorePreview */

/** @type {(itemId: string, into: string) => Promise<StorePreview[]>} */
async function readPreview(itemId, into) {
  if (into === itemId) throw new InputError(text.mergeWithItself());
  /** @type {import("../../../shared/api-types.d.ts").MergePreview} */
  const { stores } = await request(at`/catalog/${itemId}/merge-preview`, { into });
  await loadItems([itemId, into]);
  return stores.map((store) => ({ ...store, itemId }));
}

/** @type {(itemId: string, into: string) => HTMLElement[]} */
function costWarning(itemId, into) {
  const [own, other] = [itemId, into].map((id) => {
    const cost = exactCostOf(entryOf(id));
    return cost && `${minorOfOne(cost)} ${cost.currency}`;
  });
  return own && other && own !== other ? [banner("warn", text.mergeChangesCosts())] : [];
}

/** @type {(stores: StorePreview[]) => string | null} */
function keepRefusal(stores) {
  const outdated = stores.filter(({ afterKeep }) => typeof afterKeep !== "number").map(({ storeId }) => storeName(storeId));
  return outdated.length > 0 ? text.cannotKeep({ stores: outdated.join(", ") }) : null;
}

/** @type {(stores: StorePreview[]) => HTMLElement[]} */
function previewParts(stores) {
  if (stores.length === 0) return [hint(text.noBalanceChanges())];
  /** @type {import("../../parts/table.js").Column<StorePreview>[]} */
  const columns = [
    { title: common.store(), value: ({ storeId }) => storeName(storeId) },
    quantityColumn(text.thisItem(), ({ onHand }) => onHand),
    quantityColumn(text.mergeInto(), ({ intoOnHand }) => intoOnHand),
    quantityColumn(text.afterAdd(), ({ afterAdd }) => afterAdd),
    quantityColumn(text.afterKeep(), ({ afterKeep }) => afterKeep),
  ];
  const { head, row } = tableParts(columns);
  const table = tableFrame(text.mergePreview(), head, h("tbody", {}, stores.map(row)));
  const refusal = keepRefusal(stores);
  return [h("b", {}, text.mergePreview()), table, ...(refusal ? [banner("warn", refusal)] : [])];
}

/** @param {string} itemId */
function mergePreview(itemId) {
  /** @type {HTMLElement} */
  const element = h("div", { class: "o-merge-preview", "data-list": "merge-preview" });
  let wanted = "";
  let shown = "";
  function clear() {
    wanted = shown = "";
    element.replaceChildren();
  }
  /** @param {string} into */
  async function show(into) {
    wanted = into;
    const stores = await readPreview(itemId, into);
    if (wanted === into) {
      shown = into;
      element.replaceChildren(...previewParts(stores), ...costWarning(itemId, into));
    }
    return stores;
  }
  /** @type {(into: string, isKeep: boolean) => Promise<void>} Rejects unless the viewer has seen a preview that allows the merge. */
  async function check(into, isKeep) {
    const wasShown = shown === into;
    // As an `InputError`, a failed read is not taken for a write that may have been applied.
    const stores = await show(into).catch((error) => Promise.reject(new InputError(failureText(error))));
    if (!wasShown) throw new InputError(text.checkPreview());
    const refusal = isKeep && keepRefusal(stores);
    if (refusal) throw new InputError(refusal);
  }
  /** @param {string} into */
  const load = (into) => show(into).catch((error) => wanted === into && element.replaceChildren(banner("bad", failureText(error))));
  return { element, clear, load, check };
}

/** @param {import("../../../shared/api-types.d.ts").CatalogItem} entry */
export function openMerge({ itemId, version, mergedInto }) {
  const picker = itemPicker();
  const add = Object.assign(radio("balances", "ADD"), { required: true });
  const keep = radio("balances", "KEEP");
  const preview = mergePreview(itemId);
  picker.control.addEventListener("input", () => preview.clear());
  picker.control.addEventListener("item-picked", async () => preview.load((await picker.read()).itemId));
  if (mergedInto) preview.load(mergedInto);
  const content = [
    hint(text.mergeExplained({ item: nameOf(itemId) })),
    !mergedInto && field(text.mergeInto(), picker.element),
    preview.element,
    h(
      "fieldset",
      {},
      h("legend", {}, text.whereBoth()),
      choice(add, text.addBalances(), text.addBalancesHint()),
      choice(keep, text.keepBalance(), text.keepBalanceHint()),
    ),
    banner("warn", text.mergeIsFinal()),
  ];
  async function act(/** @type {import("../../parts/forms.js").Attempt} */ { key }) {
    const into = mergedInto ?? (await picker.read()).itemId;
    if (into === itemId) throw new InputError(text.mergeWithItself(), picker.control);
    await checkOnce({ key }, async () => {
      await preview.check(into, keep.checked);
      return true;
    });
    await write(key, "POST", at`/catalog/${itemId}/merge`, { into, balances: add.checked ? "ADD" : "KEEP", ifVersion: version });
    return { message: text.mergedItems(), url: itemUrl(into) };
  }
  openDialog(text.mergeItem({ item: nameOf(itemId) }), { content, submit: text.merge(), isDangerous: true, act });
}
