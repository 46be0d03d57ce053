// @ts-check
// The form that says how to read and apply a stock file. Its fields are the options of `holdfast import`.

import { h } from "../../../shared/elements.js";
import { instantOf, localTime } from "../../../shared/time-zone.js";
import { may } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-files.js";
import { InputError, checkbox, choice, field, input, optional, radio, select } from "../../parts/fields.js";
import { hint } from "../../parts/layout.js";
import { costDateField } from "../catalog/detail-fields.js";

/** The columns that somebody may have to point out. */
export const NAMED_COLUMNS = /** @type {const} */ ([
  "store",
  "item",
  "quantity",
  "reserved",
  "blocked",
  "unit",
  "lowStockAt",
  "safetyStock",
  "name",
  "barcode",
  "category",
  "supplier",
  "cost",
  "lot",
  "expiresOn",
]);

const SWITCHES = [
  "physical-count",
  "zero-absent",
  "no-catalog",
  "catalog-only",
  "whole-numbers",
  "as-stock",
  "adopt-units",
  "replace-later-costs",
  "dash-is-zero",
  "raw",
];

/** @type {Record<string, () => string>} The command's messages name its flags, and the page has a field for each of these. */
const FIELD_OF_FLAG = {
  store: text.storeOfAllRows,
  "drop-duplicates": text.dropDuplicates,
  "sum-duplicates": text.sumDuplicates,
  "decimal-mark": text.decimalMark,
  separator: text.separator,
  encoding: text.encoding,
  sheet: text.sheet,
  currency: text.currencyOfCosts,
  "replace-later-costs": text.replaceLaterCosts,
  from: text.field_from,
  to: text.field_to,
  reference: text.field_reference,
  location: text.location,
  column: text.readDifferently,
  "as-of": text.asOf,
  "as-stock": text.asStock,
  raw: text.rawIds,
  "whole-numbers": text.wholeNumbers,
  "no-catalog": text.noCatalog,
  "catalog-only": text.catalogOnly,
  only: text.onlyLines,
  "ignore-column": text.ignoredColumns,
};

/** @param {string} message */
export const withFieldNames = (message) =>
  message.replace(/--([a-z-]+)(?: [A-Z]{4,}(?:=[A-Z]+)?| \w+=(?!\S))?/g, (flag, name) =>
    Object.hasOwn(FIELD_OF_FLAG, name) ? `“${FIELD_OF_FLAG[name]()}”` : flag,
  );

/** @type {(names: readonly string[], controls: HTMLInputElement[]) => string[]} The values of `--column`. A dash stands for no column. */
export const columnChoices = (names, controls) =>
  controls.flatMap((control, at) => (optional(control) ? [`${names[at]}=${control.value.trim().replace(/^-$/, "")}`] : []));

export const separatorInput = () =>
  select("separator", [
    ["", text.detect()],
    ["comma", ","],
    ["semicolon", ";"],
    ["tab", text.tab()],
    ["pipe", "|"],
  ]);

export const dateOrderInput = () =>
  select("date-order", [
    ["", text.detect()],
    ["day-first", "31/12/2027"],
    ["month-first", "12/31/2027"],
  ]);

export const decimalMarkInput = () =>
  select("decimal-mark", [
    ["", text.detect()],
    ["point", "1,250.5"],
    ["comma", "1.250,5"],
  ]);

/** @type {(name: string) => HTMLTextAreaElement} A heading or a value may contain any separator but a line break. */
const linesInput = (name) => h("textarea", { name, rows: 2, spellcheck: "false" });

/** @param {HTMLTextAreaElement} control */
const linesOf = (control) =>
  control.value
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);

/** The fields with which a column that changes the meaning of lines is used or dismissed. */
export function selectionOptions({ hasItems = true } = {}) {
  const [only, ignored, split] = [linesInput("only"), linesInput("ignore-column"), checkbox("split-variants")];
  return {
    elements: [
      h(
        "div",
        { class: "o-pair" },
        field(text.onlyLines(), only, text.onlyLinesHint()),
        field(text.ignoredColumns(), ignored, text.onePerLine()),
      ),
      hasItems && choice(split, text.splitVariants()),
    ],
    read: () => ({ only: linesOf(only), "ignore-column": linesOf(ignored), "split-variants": split.checked }),
  };
}

/** The two ways to read several lines of one item, which exclude each other. */
export function duplicateOptions() {
  const [drops, sums] = [checkbox("drop-duplicates"), checkbox("sum-duplicates")];
  drops.addEventListener("input", () => (sums.checked = false));
  sums.addEventListener("input", () => (drops.checked = false));
  return {
    elements: [choice(drops, text.dropDuplicates()), choice(sums, text.sumDuplicates())],
    read: () => ({ "drop-duplicates": drops.checked, "sum-duplicates": sums.checked }),
  };
}

export function uploadOptions() {
  const [set, create, asOf] = [radio("mode", "set", true), radio("mode", "create"), input("as-of", { type: "datetime-local", step: 1 })];
  const [locations, selection, asOfField] = [linesInput("location"), selectionOptions(), field(text.asOf(), asOf, text.asOfHint())];
  /** The time that the page has filled in. Another one is the viewer's statement, which overrides an export's baseline. */
  let savedAt = "";
  const [store, sheet, encoding, currency] = ["store", "sheet", "encoding", "currency"].map((name) => input(name));
  const separator = separatorInput();
  const decimalMark = decimalMarkInput();
  const dateOrder = dateOrderInput();
  const switches = Object.fromEntries(SWITCHES.map((name) => [name, checkbox(name)]));
  const [duplicates, costDate] = [duplicateOptions(), costDateField()];
  const headers = h("datalist", { id: "file-headers" });
  const columns = NAMED_COLUMNS.map((name) => input(`column-${name}`, { list: headers.id, placeholder: text.detect() }));

  const setOnly = h(
    "div",
    { class: "o-indented" },
    asOfField,
    choice(switches["physical-count"], text.physicalCount(), text.physicalCountHint()),
    choice(switches["zero-absent"], text.zeroAbsent(), text.zeroAbsentHint()),
  );
  const mode = h(
    "fieldset",
    {},
    h("legend", {}, text.whatToDo()),
    choice(set, text.modeSet()),
    setOnly,
    choice(create, text.modeCreate(), text.modeCreateHint()),
  );
  mode.addEventListener("change", () => (setOnly.hidden = !set.checked));
  /** @type {HTMLDetailsElement} */
  const reading = h(
    "details",
    {},
    h("summary", {}, text.readDifferently()),
    hint(text.noColumnHint()),
    h(
      "div",
      { class: "o-pair" },
      field(text.storeOfAllRows(), store),
      columns.map((control, at) => field(text.columnFor({ field: text[`field_${NAMED_COLUMNS[at]}`]() }), control)),
      headers,
    ),
    h(
      "div",
      { class: "o-pair" },
      field(text.separator(), separator),
      field(text.decimalMark(), decimalMark),
      field(text.dateOrder(), dateOrder),
      field(text.encoding(), encoding),
      field(text.sheet(), sheet),
      field(text.location(), locations, text.onePerLine()),
      may.editCatalog() && field(text.currencyOfCosts(), currency),
      may.editCatalog() && costDate.element,
    ),
    may.editCatalog() && choice(switches["replace-later-costs"], text.replaceLaterCosts(), text.replaceLaterCostsHint()),
    selection.elements,
    may.editCatalog() && choice(switches["adopt-units"], text.adoptUnits()),
    duplicates.elements,
    may.editCatalog() && [choice(switches["no-catalog"], text.noCatalog()), choice(switches["catalog-only"], text.catalogOnly())],
    choice(switches["whole-numbers"], text.wholeNumbers()),
    choice(switches["as-stock"], text.asStock()),
    choice(switches["dash-is-zero"], text.dashIsZero()),
    choice(switches.raw, text.rawIds()),
  );

  /** @returns {import("../../data/client.js").Parameters} */
  function read() {
    if (set.checked && asOf.validity.badInput) throw new InputError(text.asOfNeeded(), asOf);
    asOf.value ||= savedAt;
    const isOn = (/** @type {string} */ name) => switches[name].checked && (set.checked || !setOnly.contains(switches[name]));
    return {
      mode: set.checked ? "set" : "create",
      [asOf.value === savedAt ? "saved-at" : "as-of"]: set.checked && instantOf(asOf.value).toISOString(),
      "cost-from": !isOn("no-catalog") && costDate.read(),
      location: linesOf(locations),
      ...selection.read(),
      ...duplicates.read(),
      ...Object.fromEntries([store, sheet, encoding, currency].map((control) => [control.name, optional(control)])),
      ...Object.fromEntries([separator, decimalMark, dateOrder].map((control) => [control.name, control.value])),
      ...Object.fromEntries(Object.keys(switches).map((name) => [name, isOn(name)])),
      column: columnChoices(NAMED_COLUMNS, columns),
    };
  }
  return {
    elements: [mode, reading],
    read,
    showReading: () => void (reading.open = true),
    /** @param {File} file Like the command, the page takes the file's time for that of its quantities. */
    startWith(file) {
      asOf.value = localTime(Math.min(file.lastModified, Date.now()));
      savedAt = asOf.value;
      asOfField.hidden = false;
    },
    /** @param {boolean} isNeeded An export has its own time. */
    showTime: (isNeeded) => void (asOfField.hidden = !isNeeded),
    /** @param {string[]} names */
    suggestHeaders: (names) => headers.replaceChildren(...names.map((value) => h("option", { value }))),
  };
}
