// @ts-check
// The two kinds of lists that can be uploaded. Their fields are the options of `holdfast store import` and `holdfast transfer import`.

import { h } from "../../../shared/elements.js";
import { text as noteDates } from "../../../shared/messages/messages-note-date.js";
import { chainStores } from "../../data/stores.js";
import { text } from "../../messages/messages-office-files.js";
import { checkbox, choice, field, input, optional, select, storeInput } from "../../parts/fields.js";
import { hint } from "../../parts/layout.js";
import { noteDateField } from "../stock/note-date-field.js";
import { columnChoices, dateOrderInput, decimalMarkInput, duplicateOptions, selectionOptions, separatorInput } from "./upload-options.js";

/**
 * @typedef {object} ListKind
 * @property {string} job
 * @property {string} title
 * @property {string} fileHint
 * @property {string} [caveat] What a preview cannot tell.
 * @property {HTMLElement[]} elements
 * @property {() => Promise<import("../../data/client.js").Parameters>} read
 */

/** @typedef {keyof typeof text extends infer Key ? (Key extends `field_${infer Name}` ? Name : never) : never} FieldName */

/**
 * @param {FieldName[]} names
 * @param {HTMLElement[]} more
 */
function readingOptions(names, more = []) {
  const [sheet, encoding] = [input("sheet"), input("encoding")];
  const columns = names.map((name) => input(`column-${name}`, { placeholder: text.detect() }));
  const fields = columns.map((control, at) => field(text.columnFor({ field: text[`field_${names[at]}`]() }), control));
  const selection = selectionOptions({ hasItems: names.includes("item") });
  const separator = separatorInput();
  const dateOrder = dateOrderInput();
  const element = h(
    "details",
    {},
    h("summary", {}, text.readDifferently()),
    hint(text.noColumnHint()),
    h(
      "div",
      { class: "o-pair" },
      fields,
      field(text.dateOrder(), dateOrder),
      field(text.separator(), separator),
      field(text.encoding(), encoding),
      field(text.sheet(), sheet),
    ),
    selection.elements,
    more,
  );
  const read = () => ({
    ...selection.read(),
    "date-order": dateOrder.value,
    separator: separator.value,
    sheet: optional(sheet),
    encoding: optional(encoding),
    column: columnChoices(names, columns),
  });
  return { element, read };
}

/** @returns {Promise<ListKind>} */
async function stores() {
  const reading = readingOptions(["store", "name", "tradingState", "pausedFrom", "pausedUntil"]);
  return {
    job: "store-import",
    title: text.uploadStores(),
    fileHint: text.storesFileHint(),
    elements: [reading.element],
    read: async () => reading.read(),
  };
}

/** @returns {Promise<ListKind>} */
async function transfers() {
  const among = await chainStores();
  const [from, to] = await Promise.all(["from", "to"].map((name) => storeInput(name, { none: text.asInFile(), among })));
  const kind = select("as", [
    ["requests", text.asRequests()],
    ["shipments", text.asShipments()],
    ["deliveries", text.asDeliveries()],
    ["supplier-returns", text.asReturns()],
  ]);
  const [supplier, reference] = ["supplier", "reference"].map((name) => input(name, { placeholder: text.asInFile() }));
  const [decimalMark, whole, duplicates] = [decimalMarkInput(), checkbox("whole-numbers"), duplicateOptions()];
  const reading = readingOptions(
    ["item", "quantity", "from", "to", "supplier", "reference", "expectedAt"],
    [field(text.decimalMark(), decimalMark), choice(whole, text.wholeNumbers()), ...duplicates.elements],
  );
  const [fromField, toField] = [field(text.field_from(), from.element), field(text.field_to(), to.element)];
  const supplierField = field(text.field_supplier(), supplier);
  const date = noteDateField(noteDates.fileHint());
  function showFields() {
    date.element.hidden = !["shipments", "supplier-returns"].includes(kind.value);
    fromField.hidden = kind.value === "deliveries";
    toField.hidden = kind.value === "supplier-returns";
    supplierField.hidden = !fromField.hidden && !toField.hidden;
  }
  showFields();
  kind.addEventListener("change", showFields);
  const defaults = h("div", { class: "o-pair" }, fromField, toField, supplierField, field(text.field_reference(), reference));
  return {
    job: "transfer-import",
    title: text.uploadGoods(),
    fileHint: text.goodsFileHint(),
    caveat: text.stockIsNotChecked(),
    elements: [field(text.linesAre(), kind), defaults, hint(text.defaultsHint()), date.element, reading.element],
    read: async () => ({
      ...reading.read(),
      as: kind.value,
      from: !fromField.hidden && (await from.read()),
      to: !toField.hidden && (await to.read()),
      supplier: !supplierField.hidden && optional(supplier),
      reference: optional(reference),
      "occurred-at": !date.element.hidden && date.read(),
      "decimal-mark": decimalMark.value,
      "whole-numbers": whole.checked,
      ...duplicates.read(),
    }),
  };
}

/** By the last segment of their URLs. */
export const LIST_KINDS = new Map([
  ["stores", stores],
  ["transfers", transfers],
]);
