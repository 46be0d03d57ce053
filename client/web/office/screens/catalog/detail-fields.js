// @ts-check
// The fields of an item's category, supplier, attributes, cost and shelf life.

import { h } from "../../../shared/elements.js";
import { parseNumber } from "../../../shared/locale.js";
import { instantOf, localDate } from "../../../shared/time-zone.js";
import { exactCostOf } from "../../data/costs.js";
import { folded } from "../../data/stores.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text as common } from "../../messages/messages-office.js";
import { costInputs } from "../../parts/cost-fields.js";
import { InputError, field, input, newId, optional } from "../../parts/fields.js";
import { pairRows } from "../../parts/pair-rows.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */

/** The cluster's limit, which is ten years. */
const MAX_SHELF_LIFE_DAYS = 3650;

/** @param {CatalogItem["unit"]} unit */
export const costLabel = (unit) => (unit ? text.costOfUnit({ unit: unit.name }) : text.costOfPiece());

/** @param {Record<string, string>} attributes */
function attributeFields(attributes) {
  const { elements, controls } = pairRows(
    { name: "attribute", style: "o-codes o-attributes", addLabel: text.addAttribute(), blank: ["", ""] },
    Object.entries(attributes),
    (name, value) => [
      field(text.attribute(), input("attribute", { value: name })),
      field(text.attributeValue(), input("attribute-value", { value })),
    ],
  );
  function read() {
    /** @type {Map<string, string>} */
    const pairs = new Map();
    for (const [nameInput, valueInput] of controls()) {
      const name = optional(nameInput);
      if (!name && optional(valueInput)) throw new InputError(text.attributeNeedsName(), nameInput);
      if (name && pairs.has(name)) throw new InputError(text.attributeTwice({ name }), nameInput);
      if (name) pairs.set(name, valueInput.value.trim());
    }
    return pairs.size > 0 ? Object.fromEntries(pairs) : null;
  }
  return { elements, read };
}

/** The day from which a cost applies. It is read as the start of that day in the chain's zone. */
export function costDateField(hint = text.costFromHint(), value = "") {
  const today = () => localDate(Date.now());
  const control = input("cost-from", { type: "date", value, max: today() });
  function read() {
    if (control.validity.badInput || (control.value && (control.value < "1970" || control.value > today())))
      throw new InputError(text.badCostFrom(), control);
    return control.value ? instantOf(`${control.value}T00:00`).toISOString() : undefined;
  }
  return { element: field(text.costFrom(), control, hint), control, read };
}

/**
 * @param {import("../../data/costs.js").ItemCost | null} cost
 * @param {CatalogItem["unit"]} unit
 */
export function costFields(cost, unit) {
  const { amount, per, currency, read } = costInputs(cost);
  const amountField = field(costLabel(unit), amount);
  /** @param {CatalogItem["unit"]} chosen */
  function showUnit(chosen) {
    unit = chosen;
    amountField.querySelector("label")?.replaceChildren(optional(per) ? text.cost() : costLabel(unit));
  }
  per.addEventListener("input", () => showUnit(unit));
  showUnit(unit);
  const fields = [amountField, field(common.currency(), currency), field(text.costPer(), per, text.costPerHint())];
  return { element: h("div", { class: "o-pair" }, fields), control: amount, read, showUnit };
}

/**
 * An empty field is read as null, which removes what the entry has.
 * @param {CatalogItem} entry
 * @param {string[]} categories
 */
export function detailFields(entry, categories) {
  const suggestions = h(
    "datalist",
    { id: newId() },
    categories.map((value) => h("option", { value })),
  );
  const category = input("category", { value: entry.category, list: suggestions.id, maxlength: 120 });
  const supplier = input("supplier", { value: entry.supplier, maxlength: 120 });
  const [attributes, cost] = [attributeFields(entry.attributes ?? {}), costFields(exactCostOf(entry), entry.unit)];
  const date = costDateField();
  function readCost() {
    const [amount, costFrom] = [cost.read(), date.read()];
    if (costFrom && !amount) throw new InputError(text.costNeeded(), cost.control);
    return { cost: amount, costFrom };
  }
  const shelfLife = input("min-shelf-life", { value: entry.minShelfLifeDays, inputmode: "numeric" });
  function readShelfLife() {
    const days = optional(shelfLife) ? parseNumber(shelfLife.value) : 0;
    if (days === null || days > MAX_SHELF_LIFE_DAYS) throw new InputError(lots.badShelfLife({ most: MAX_SHELF_LIFE_DAYS }), shelfLife);
    return days || undefined;
  }
  function readCategory() {
    const typed = optional(category);
    // Only an item that is in the category already can correct its spelling.
    if (!typed || folded(typed) === folded(entry.category ?? "")) return typed ?? null;
    return categories.find((name) => folded(name) === folded(typed)) ?? typed;
  }
  const names = h(
    "div",
    { class: "o-pair" },
    field(common.category(), h("span", {}, category, suggestions)),
    field(common.supplier(), supplier),
  );
  return {
    elements: [names, cost.element, date.element, field(lots.minShelfLife(), shelfLife, lots.minShelfLifeHint()), ...attributes.elements],
    read: () => ({
      category: readCategory(),
      supplier: optional(supplier) ?? null,
      attributes: attributes.read(),
      minShelfLifeDays: readShelfLife(),
      ...readCost(),
    }),
    showUnit: cost.showUnit,
  };
}
