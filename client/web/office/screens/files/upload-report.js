// @ts-check
// Shows the report of `holdfast import`: how the file was read, and what would change or has changed.

import { h } from "../../../shared/elements.js";
import { day, number } from "../../../shared/locale.js";
import { attributesOf, loadItems, rememberItems } from "../../data/catalog.js";
import { costText, exactCostOf } from "../../data/costs.js";
import { listCard } from "../../lists/list-card.js";
import { text as items } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-files.js";
import { text as common } from "../../messages/messages-office.js";
import { banner, card, facts, figures, hint } from "../../parts/layout.js";
import { itemColumns, quantityColumn, storeColumn } from "../../parts/table.js";
import { unitLines } from "../../parts/total-columns.js";
import { replacedCosts } from "../catalog/cost-history.js";
import { fieldValue, settingChanges } from "./field-values.js";
import { fieldName, fileMessage, fileNotes, sentence } from "./file-messages.js";

/**
 * @typedef {{ storeId: string, itemId: string, line: number, file: { onHand: number }, before: { onHand: number } | null,
 *   after: { onHand: number } }} ListedRow
 * @typedef {{ storeId: string, itemId: string, onHand: number, correction?: number }} AbsentRow
 * @typedef {import("../../data/jobs.js").FileMessage} FileMessage
 * @typedef {FileMessage & { line: number }} Rejection
 * @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem
 * @typedef {{ line: number, before: CatalogItem | null, after: CatalogItem, costFrom?: string, costUntil?: string,
 *   datedCost?: import("../../data/costs.js").ItemCost }} ListedEntry
 * @typedef {{ rows: number, unitsAdded: number, unitsRemoved: number, unitsBefore: number }
 *   & Record<"addedByUnit" | "removedByUnit" | "beforeByUnit", import("../../data/totals.js").UnitTotal[]>} StockChange
 *
 * @typedef {object} ImportReport
 * @property {boolean} dryRun
 * @property {string} [runId]
 * @property {number} created
 * @property {number} existed
 * @property {number} changed
 * @property {number} blocksChanged
 * @property {number} differ
 * @property {number} rejected
 * @property {Record<string, number>} skippedByReason
 * @property {StockChange} stockChange
 * @property {ListedRow[]} changes
 * @property {ListedRow[]} differences
 * @property {Rejection[]} rejections
 * @property {string[]} newStores
 * @property {FileMessage[]} warningDetails
 * @property {boolean} editsOnly
 * @property {number} summed
 * @property {{ total: number, withStock: number, rows: AbsentRow[] }} [absent]
 * @property {{ created: number, changed: number, stopped?: number, costsReplaced?: number,
 *   changes: ListedEntry[], problems: Rejection[] }} [catalog]
 * @property {{ format: string, encoding: string | null, separator: string | null, sheet: string | null, ignoredColumns: string[],
 *   columns: { field: string, header: string, storeId: string | null }[] }} detected
 */

/** A change beyond both of these is large, as for the command. */
const LARGE = { share: 0.2, units: 100 };

/** @param {StockChange} change */
export const isLarge = ({ unitsAdded, unitsRemoved, unitsBefore }) =>
  unitsBefore > 0 && (unitsRemoved >= unitsBefore || unitsAdded + unitsRemoved > Math.max(LARGE.units, LARGE.share * unitsBefore));

/** @param {StockChange["addedByUnit"]} totals */
const totalOf = (totals) => (totals.some(({ unit }) => unit) ? unitLines(totals) : number(totals[0]?.qty ?? 0));

/** @param {ImportReport} report */
export const changesAnything = ({ created, changed, blocksChanged, stockChange, catalog }) =>
  created + changed + blocksChanged + stockChange.rows + (catalog?.created ?? 0) + (catalog?.changed ?? 0) > 0;

/** @param {ImportReport} report */
function reading({ detected: { format, encoding, separator, sheet, columns, ignoredColumns } }) {
  const list = facts([
    ...columns.map(
      ({ header, field, storeId }) =>
        /** @type {[string, string]} */ ([header, storeId ? `${fieldName(field)} · ${storeId}` : fieldName(field)]),
    ),
    ...ignoredColumns.map((header) => /** @type {[string, Node]} */ ([header, h("span", { "data-state": "quiet" }, text.ignored())])),
  ]);
  list.dataset.list = "columns";
  return card(
    text.howItWasRead(),
    hint(
      [format, encoding, separator && text.separatedBy({ separator: separator === "\t" ? text.tab() : separator }), sheet]
        .filter(Boolean)
        .join(" · "),
    ),
    list,
  );
}

/** @type {(list: string, row: ListedRow) => string} A row that still differs shows what the file would set. */
const settingsOf = (list, { itemId, file, before, after }) =>
  list === "differences" ? settingChanges(after, file, itemId) : settingChanges(before, after, itemId);

/** @type {(name: string, title: string, rows: ListedRow[], total: number, about?: string) => Promise<HTMLElement> | null} */
const rowList = (name, title, rows, total, about) =>
  rows.length === 0
    ? null
    : listCard({
        name,
        title,
        about: [about, total > rows.length && text.firstOf({ count: rows.length, total })].filter(Boolean).join(" "),
        source: rows,
        items: ({ itemId }) => [itemId],
        pageSize: 20,
        columns: [
          { title: text.line(), value: ({ line }) => line, isNumber: true },
          storeColumn((/** @type {ListedRow} */ { storeId }) => storeId),
          ...itemColumns((/** @type {ListedRow} */ { itemId }) => itemId),
          quantityColumn(text.inFile(), (/** @type {ListedRow} */ { file }) => file.onHand),
          quantityColumn(text.before(), (/** @type {ListedRow} */ { before }) => before?.onHand),
          quantityColumn(text.after(), (/** @type {ListedRow} */ { after }) => after.onHand),
          quantityColumn(common.change(), (/** @type {ListedRow} */ { before, after }) => after.onHand - (before?.onHand ?? 0), {
            isChange: true,
          }),
          rows.some((row) => settingsOf(name, row)) && { title: text.settings(), value: (row) => settingsOf(name, row) },
        ],
      });

/** @type {(rejections: Rejection[], about: (string | false)[]) => Promise<HTMLElement>} */
export const rejectedList = (rejections, about) =>
  listCard({
    name: "rejected",
    title: text.rejectedLines(),
    about: about.filter(Boolean).join(" "),
    source: rejections,
    pageSize: 20,
    columns: [
      { title: text.line(), value: ({ line }) => line, isNumber: true },
      { title: common.reason(), value: sentence, show: fileMessage },
    ],
  });

/** @param {CatalogItem | null} entry */
function entryText(entry) {
  if (!entry) return null;
  const { name, codes, unit, category, supplier, stopSale, components, tracked, itemId } = entry;
  const details = [
    components.length > 0 && `${text.field_components()}: ${fieldValue("components", components, itemId)}`,
    tracked === false && `${text.field_tracked()}: ${text.no()}`,
    category,
    supplier,
    ...attributesOf(entry),
    costText(exactCostOf(entry)),
    stopSale && `${common.saleStopped()}: ${stopSale.reason}`,
  ];
  return [name, ...codes.map((code) => fieldValue("codes", [code], itemId)), unit?.name, ...details].filter(Boolean).join(" · ");
}

/** @param {ListedEntry} change */
function costNotes({ before, costFrom, costUntil, datedCost: cost }) {
  if (!costFrom) return null;
  // Without an end, no later cost is left.
  const replaced = before ? replacedCosts(before, { cost, costFrom }, !costUntil) : [];
  const notes = [
    `${items.costFrom()} ${day(costFrom)}: ${costText(cost)}.`,
    costUntil && text.costUntil({ day: day(costUntil) }),
    ...replaced,
  ];
  return notes.filter(Boolean).join(" ");
}

/** @type {(report: ImportReport, mode: string) => Promise<(HTMLElement | null | false)[]>} */
export async function importReport(report, mode) {
  const { created, changed, rejected, stockChange, newStores, absent, catalog } = report;
  // The quantities of a preview are in the units that the file would give its items.
  await loadItems(report.changes.slice(0, 20).map(({ itemId }) => itemId));
  rememberItems(catalog?.changes.map(({ after }) => after) ?? []);
  const problems = [...report.rejections, ...(catalog?.problems ?? [])];
  const missing = absent?.rows.filter(({ onHand }) => onHand !== 0) ?? [];
  const lists = await Promise.all([
    problems.length > 0 &&
      rejectedList(problems, [
        text.rejectedAbout(),

        rejected > report.rejections.length && text.firstOf({ count: report.rejections.length, total: rejected }),
      ]),
    rowList("changes", text.stockChanges(), report.changes, changed + (report.dryRun ? created : 0)),
    rowList(
      "differences",
      text.stillDiffer(),
      report.differences,
      report.differ,
      mode === "set" ? text.differAfterSet() : text.differAfterCreate(),
    ),
    missing.length > 0 &&
      listCard({
        name: "absent",
        title: text.absentRows(),
        about: text.absentAbout({ count: absent?.withStock ?? 0 }),
        source: missing,
        items: ({ itemId }) => [itemId],
        pageSize: 5,
        columns: [
          storeColumn((/** @type {AbsentRow} */ { storeId }) => storeId),
          ...itemColumns((/** @type {AbsentRow} */ { itemId }) => itemId),
          quantityColumn(common.onHand(), (/** @type {AbsentRow} */ { onHand }) => onHand),
          quantityColumn(common.change(), (/** @type {AbsentRow} */ { correction }) => correction ?? 0, { isChange: true }),
        ],
      }),
    Boolean(catalog?.changes.length) &&
      listCard({
        name: "catalog",
        title: text.catalogChanges(),
        source: catalog?.changes ?? [],
        pageSize: 10,
        columns: [
          { title: common.itemId(), value: ({ after }) => after.itemId },
          { title: text.before(), value: ({ before }) => entryText(before) ?? text.newItem() },
          { title: text.after(), value: ({ after }) => entryText(after) },
          Boolean(catalog?.changes.some(({ costFrom }) => costFrom)) && { title: common.notes(), value: costNotes },
        ],
      }),
  ]);
  const notes = [
    newStores.length > 0 && h("p", {}, text.newStores({ count: newStores.length, stores: newStores.slice(0, 20).join(", ") })),
    Boolean(catalog?.stopped) && h("p", {}, text.stopsSales({ count: catalog?.stopped ?? 0 })),
    Boolean(catalog?.costsReplaced) && h("p", {}, text.replacesCosts({ count: catalog?.costsReplaced ?? 0 })),
    report.blocksChanged > 0 && h("p", {}, text.blocksChanged({ count: report.blocksChanged })),
    report.summed > 0 && h("p", {}, text.summed({ count: report.summed })),
    ...fileNotes(report),
  ].filter((note) => note !== false);
  const changesCatalog = catalog !== undefined && catalog.created + catalog.changed > 0;
  const showsStock = !changesCatalog || created + changed + stockChange.rows > 0;
  const totals = figures([
    changesCatalog && [text.newItems(), number(catalog.created)],
    changesCatalog && [text.changedItems(), number(catalog.changed)],
    showsStock && [text.newRows(), number(created)],
    showsStock && [text.changedRows(), number(changed)],
    showsStock && [text.unitsAdded(), totalOf(stockChange.addedByUnit)],
    showsStock && [text.unitsRemoved(), totalOf(stockChange.removedByUnit), isLarge(stockChange) && "warn"],
    [text.rejectedLines(), number(Math.max(rejected, problems.length)), problems.length + rejected > 0 && "bad"],
  ]);
  return [
    totals,
    report.editsOnly && banner("good", text.editsOnly()),
    notes.length > 0 && banner("warn", notes),
    report.dryRun && reading(report),
    ...lists,
  ];
}
