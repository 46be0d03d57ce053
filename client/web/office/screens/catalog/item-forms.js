// @ts-check
// The dialogs that add and edit an item. Each write is conditional on the entry that the page has shown.

import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { parseNumber } from "../../../shared/locale.js";
import { RequestError } from "../../../shared/transport.js";
import { categoryNames, decimalsOf, loadItems, nameOf } from "../../data/catalog.js";
import { at, find, write } from "../../data/client.js";
import { exactCostOf } from "../../data/costs.js";
import { allStores, matchStore, storeName } from "../../data/stores.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, checkbox, choice, field, input, optional, quantityInput, select, storeInput } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { banner } from "../../parts/layout.js";
import { balanceUrl, itemUrl } from "../../parts/links.js";
import { storeLabel } from "../../parts/marks.js";
import { pairRows } from "../../parts/pair-rows.js";
import { confirmedQuestions } from "../stock/entry-questions.js";
import { replacedCosts } from "./cost-history.js";
import { detailFields } from "./detail-fields.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */

/** @type {import("../../../shared/api-types.d.ts").Unit[]} The API and the CLI take any other. */
export const UNITS = [
  { name: "kg", decimals: 3 },
  { name: "lb", decimals: 2 },
  { name: "l", decimals: 3 },
  { name: "m", decimals: 2 },
];

/** @param {CatalogItem["codes"]} codes */
function codeFields(codes) {
  const { elements, controls } = pairRows(
    { name: "code", style: "o-codes", addLabel: text.addBarcode(), blank: ["", "1"] },
    codes.length > 0 ? codes.map(({ code, qty }) => [code, String(qty)]) : [["", "1"]],
    (code, qty) => {
      // A scanner ends with Enter, which must not save the form.
      const onkeydown = (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && event.preventDefault();
      return [
        field(text.barcode(), input("code", { value: code, onkeydown })),
        field(text.perScan(), input("per-scan", { value: qty, inputmode: "numeric" })),
      ];
    },
  );
  const read = () =>
    controls().flatMap(([code, perScan]) => {
      const qty = parseNumber(perScan.value);
      if (optional(code) && !qty) throw new InputError(common.badQuantity({ label: text.perScan(), example: 12 }), perScan);
      return optional(code) ? [{ code: optional(code), qty }] : [];
    });
  return { elements, read };
}

/**
 * @param {CatalogItem} entry
 * @param {string[]} categories
 */
function entryFields(entry, categories) {
  const units = [
    null,
    ...UNITS,
    ...(entry.unit && !UNITS.some(({ name, decimals }) => name === entry.unit?.name && decimals === entry.unit.decimals)
      ? [entry.unit]
      : []),
  ];
  const current = String(units.findLastIndex((unit) => unit?.name === entry.unit?.name && unit?.decimals === entry.unit?.decimals));
  const [name, codes] = [input("name", { value: entry.name }), codeFields(entry.codes)];
  const unit = select(
    "unit",
    units.map((one, position) => [String(position), one ? text.unitWithDecimals({ name: one.name, count: one.decimals }) : text.pieces()]),
    current,
  );
  const [keeps, tracked] = [checkbox("keep-quantities"), checkbox("tracked", entry.tracked !== false)];
  const keepChoice = Object.assign(choice(keeps, text.keepQuantities(), text.keepQuantitiesHint()), { hidden: true });
  unit.addEventListener("change", () => (keepChoice.hidden = unit.value === current || !entry.itemId));
  const untracking = Object.assign(banner("warn", text.untrackWarning()), { hidden: true });
  tracked.addEventListener("change", () => (untracking.hidden = tracked.checked || !entry.itemId));
  const details = detailFields(entry, categories);
  unit.addEventListener("change", () => details.showUnit(units[Number(unit.value)]));
  const read = () => ({
    ...details.read(),
    name: optional(name),
    codes: codes.read(),
    unit: units[Number(unit.value)],
    tracked: tracked.checked,
    keepQuantities: keeps.checked && !keepChoice.hidden,
    ifVersion: entry.version,
  });
  return {
    elements: [
      field(common.name(), name),
      ...codes.elements,
      field(common.unit(), unit),
      keepChoice,
      choice(tracked, text.tracked(), text.trackedHint()),
      untracking,
      ...details.elements,
    ],
    read,
    unit: () => units[Number(unit.value)],
  };
}

/** @type {(entry: CatalogItem, body: Record<string, any>) => object} The fields of the form's `body` that differ from `entry`. */
function patchOf(entry, { attributes, keepQuantities, costFrom, ifVersion, ...fields }) {
  /** @type {Record<string, unknown>} */
  const shown = { tracked: true, ...entry, cost: exactCostOf(entry) };
  const isChanged = (/** @type {string} */ name) => JSON.stringify(fields[name] ?? null) !== JSON.stringify(shown[name] ?? null);
  const changed = Object.keys(fields).filter((name) => isChanged(name) || (name === "cost" && costFrom));
  const removed = Object.fromEntries(Object.keys(entry.attributes ?? {}).map((name) => [name, null]));
  const values = Object.fromEntries(changed.map((name) => [name, fields[name] ?? null]));
  return { ...values, attributes: { ...removed, ...attributes }, keepQuantities, costFrom, ifVersion };
}

/** @type {(key: string, method: "PUT" | "PATCH", item: string, body: object) => Promise<void>} */
async function save(key, method, item, body) {
  await write(key, method, at`/catalog/${item}`, body).catch(async (error) => {
    if (error instanceof RequestError && error.code === "code_in_use") await loadItems([error.problem.itemId]);
    throw error;
  });
}

/** @param {CatalogItem} entry */
export async function openEditItem(entry) {
  const fields = entryFields(entry, await categoryNames());
  const questions = confirmedQuestions();
  async function act(/** @type {import("../../parts/forms.js").Attempt} */ attempt) {
    const body = fields.read();
    questions.ask(replacedCosts(entry, body));
    await save(attempt.key, "PATCH", entry.itemId, patchOf(entry, body));
    return { message: text.saved() };
  }
  openDialog(text.editItem({ item: nameOf(entry.itemId) }), { content: [fields.elements, questions.element], submit: common.save(), act });
}

/** @type {(key: string, storeId: string, itemId: string, available: number) => Promise<unknown>} */
const createRow = (key, storeId, itemId, available) => write(key, "POST", "/admin/newSKU", { storeId, itemId, available });

export async function openNewItem() {
  const [stores, categories] = await Promise.all([allStores(), categoryNames()]);
  const suggestions = h("datalist", { id: "known-stores" });
  const id = input("id", { required: true });
  const fields = entryFields({ itemId: "", name: null, codes: [], components: [], version: 0 }, categories);
  const [store, qty] = [input("store", { list: suggestions.id }), input("qty", { inputmode: "decimal" })];
  const isNew = h("small", { role: "status" });
  const knownStore = () => matchStore(stores, store.value.trim());
  store.addEventListener(
    "input",
    () => (isNew.textContent = optional(store) && !knownStore() ? text.createsStore({ store: store.value.trim() }) : ""),
  );
  suggestions.append(...stores.map((value) => h("option", { value }, storeLabel(value))));
  /** The item whose entry an earlier attempt has created, before its row was refused. */
  let created = "";

  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act(attempt) {
    const [item, storeId, body] = [id.value.trim().normalize("NFC"), knownStore() ?? optional(store), fields.read()];
    const opening = optional(qty) ? parseNumber(qty.value, fields.unit()?.decimals) : 0;
    if (!canBeId(item)) throw new InputError(text.badId(), id);
    if (opening === null) throw new InputError(common.badQuantity({ label: common.onHand(), example: 12 }), qty);
    if (opening > 0 && !storeId) throw new InputError(text.stockNeedsStore(), store);
    const version = created === item ? (await find(at`/catalog/${item}`))?.version : 0;
    await save(`${attempt.key}-${version}`, "PUT", item, { ...body, ifVersion: version }).catch((error) => {
      throw error instanceof RequestError && ["version_conflict", "record_changed", "item_merged"].includes(error.code)
        ? new InputError(text.idInUse({ item }), id)
        : error;
    });
    created = item;
    if (storeId) await createRow(attempt.key, storeId, item, opening);
    return { message: text.itemAdded(), url: itemUrl(item) };
  }
  const stock = h(
    "div",
    { class: "o-pair" },
    field(text.firstStore(), h("span", {}, store, suggestions, isNew)),
    field(common.onHand(), qty),
  );
  openDialog(common.addItem(), {
    content: [field(common.itemId(), id, text.idHint()), fields.elements, stock],
    submit: common.addItem(),
    act,
  });
}

/** @param {CatalogItem} entry */
export async function openAddToStore({ itemId }) {
  const [store, qty] = [await storeInput("store"), quantityInput(itemId, decimalsOf(itemId) > 0 ? null : 0, common.onHand())];
  async function act(/** @type {import("../../parts/forms.js").Attempt} */ { key }) {
    const storeId = await store.read();
    await createRow(key, storeId, itemId, qty.read(0)).catch((error) => {
      throw error instanceof RequestError && error.code === "sku_exists"
        ? new InputError(text.alreadyStocked({ store: storeName(storeId) }), store.control)
        : error;
    });
    return { message: text.addedToStore({ store: storeName(storeId) }), url: balanceUrl(storeId, itemId) };
  }
  openDialog(text.addToStore(), {
    content: [field(common.store(), store.element), field(common.onHand(), qty.element)],
    submit: text.addToStore(),
    act,
  });
}
