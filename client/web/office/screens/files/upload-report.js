// @ts-check
// Shows the report of `holdfast import`: how the file was read, and what would change or has changed.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { attributesOf, loadItems, rememberItems } from "../../data/catalog.js";
import { text } from "../../messages/messages-office-files.js";
import { text as common } from "../../messages/messages-office.js";
import { banner, card, facts, figures, hint } from "../../parts/layout.js";
import { money } from "../../parts/money.js";
import { itemColumns, listCard, quantityColumn, storeColumn } from "../../parts/table.js";
import { withFieldNames } from "./upload-options.js";

/**
 * @typedef {{ storeId: string, itemId: string, line: number, file: { onHand: number }, before: { onHand: number } | null,
 *   after: { onHand: number } }} ListedRow
 * @typedef {{ storeId: string, itemId: string, onHand: number, correction?: number }} AbsentRow
 * @typedef {{ line: number, reason: string }} Rejection
 * @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem
 * @typedef {{ line: number, before: CatalogItem | null, after: CatalogItem }} ListedEntry
 * @typedef {{ rows: number, unitsAdded: number, unitsRemoved: number, unitsBefore: number }} StockChange
 *
 * @typedef {object} ImportReport
 * @property {boolean} dryRun
 * @property {string} [runId]
 * @property {number} created
 * @property {number} existed
 * @property {number} changed
 * @property {number} differ
 * @property {number} rejected
 * @property {Record<string, number>} skippedByReason
 * @property {StockChange} stockChange
 * @property {ListedRow[]} changes
 * @property {ListedRow[]} differences
 * @property {Rejection[]} rejections
 * @property {string[]} newStores
 * @property {string[]} warnings
 * @property {{ total: number, withStock: number, rows: AbsentRow[] }} [absent]
 * @property {{ created: number, changed: number, stopped?: number, changes: ListedEntry[], problems: Rejection[] }} [catalog]
 * @property {{ format: string, encoding: string | null, separator: string | null, sheet: string | null, ignoredColumns: string[],
 *   columns: { field: string, header: string, storeId: string | null }[] }} detected
 */

/** A change beyond both of these is large, as for the command. */
const LARGE = { share: 0.2, units: 100 };

/** @param {StockChange} change */
export const isLarge = ({ unitsAdded, unitsRemoved, unitsBefore }) =>
  unitsBefore > 0 && (unitsRemoved >= unitsBefore || unitsAdded + unitsRemoved > Math.max(LARGE.units, LARGE.share * unitsBefore));

/** @param {ImportReport} report */
export const changesAnything = ({ created, changed, stockChange, catalog }) =>
  created + changed + stockChange.rows + (catalog?.created ?? 0) + (catalog?.changed ?? 0) > 0;

/** @param {string} message The command's messages are in English. */
export const english = (message) => h("span", { lang: "en" }, userText(withFieldNames(message)));

/** @param {ImportReport} report */
function reading({ detected: { format, encoding, separator, sheet, columns, ignoredColumns } }) {
  const meaning = (/** @type {string} */ name) =>
    Object.hasOwn(text, `field_${name}`) ? text[/** @type {"field_item"} */ (`field_${name}`)]() : name;
  const list = facts([
    ...columns.map(
      ({ header, field, storeId }) =>
        /** @type {[string, string]} */ ([header, storeId ? `${meaning(field)} · ${storeId}` : meaning(field)]),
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
      { title: common.reason(), value: ({ reason }) => reason, show: ({ reason }) => english(reason) },
    ],
  });

/** @param {Record<string, number>} skippedByReason */
export const skippedNotes = (skippedByReason) =>
  Object.entries(skippedByReason).map(([reason, count]) => h("p", {}, text.skipped({ count }), " ", english(reason)));

/** @param {CatalogItem | null} entry */
function entryText(entry) {
  if (!entry) return null;
  const { name, codes, unit, category, supplier, cost, stopSale } = entry;
  const details = [
    category,
    supplier,
    ...attributesOf(entry),
    money(cost ?? {}),
    stopSale && `${common.saleStopped()}: ${stopSale.reason}`,
  ];
  return [name, ...codes.map(({ code }) => code), unit?.name, ...details].filter(Boolean).join(" · ");
}

/** @type {(report: ImportReport, mode: string) => Promise<(HTMLElement | null | false)[]>} */
export async function importReport(report, mode) {
  const { created, changed, rejected, stockChange, newStores, warnings, absent, catalog } = report;
  // The quantities of a preview are in the units that the file would give its items.
  await loadItems(report.changes.slice(0, 20).map(({ itemId }) => itemId));
  rememberItems(catalog?.changes.map(({ after }) => after) ?? []);
  const problems = [...report.rejections, ...(catalog?.problems ?? [])];
  const missing = absent?.rows.filter(({ onHand }) => onHand !== 0) ?? [];
  const lists = await Promise.all([
    problems.length > 0 &&
      rejectedList(problems, [
        text.rejectedAbout(),
        Boolean(catalog?.changes.length) && text.rejectedKeepNames(),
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
        ],
      }),
  ]);
  const notes = [
    newStores.length > 0 && h("p", {}, text.newStores({ count: newStores.length, stores: newStores.slice(0, 20).join(", ") })),
    Boolean(catalog?.stopped) && h("p", {}, text.stopsSales({ count: catalog?.stopped ?? 0 })),
    ...skippedNotes(report.skippedByReason),
    ...warnings.map((warning) => h("p", {}, warning.includes("OLD was renamed to NEW") ? text.maybeRenamed() : english(warning))),
  ].filter((note) => note !== false);
  const totals = figures([
    [text.newRows(), number(created)],
    [text.changedRows(), number(changed)],
    [text.unitsAdded(), number(stockChange.unitsAdded)],
    [text.unitsRemoved(), number(stockChange.unitsRemoved), isLarge(stockChange) && "warn"],
    [text.rejectedLines(), number(rejected), rejected > 0 && "bad"],
  ]);
  return [totals, notes.length > 0 && banner("warn", notes), report.dryRun && reading(report), ...lists];
}
