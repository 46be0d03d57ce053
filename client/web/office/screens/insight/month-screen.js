// @ts-check
// A month in money: from the opening to the closing value of the stock, in total and by store.

import { emptyState, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime, number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { pageZone } from "../../../shared/time-zone.js";
import { minorDigits } from "../../data/currencies.js";
import { STORE_CHANGES, TRANSIT_CHANGES, monthOf, sumOfPeriod } from "../../data/periods.js";
import { listOf, readAll } from "../../data/sources.js";
import { allStores, recordOf, storeName } from "../../data/stores.js";
import { seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as documents } from "../../messages/messages-office-documents.js";
import { text as insight } from "../../messages/messages-office-insight.js";
import { closing as closingText, explanations, lines, text } from "../../messages/messages-office-month.js";
import { text as common } from "../../messages/messages-office.js";
import { storeFilter } from "../../parts/fields.js";
import { action, banner, card, facts, filterBar, hint, page, sideBySide } from "../../parts/layout.js";
import { link, storeCell } from "../../parts/links.js";
import { inMajorUnits } from "../../parts/money.js";
import { closeAction, closureOf, periodList, periodName, progressBanner, readPeriods } from "./period-parts.js";
import {
  chosenZone,
  dayFilters,
  monthFilter,
  noCostsPage,
  reportTabs,
  today,
  unavailableBanner,
  wrongDaysPage,
  zoneFilter,
} from "./report-parts.js";

/** @typedef {import("../../../shared/api-types.d.ts").StorePeriod} StorePeriod */
/** @typedef {import("../../data/periods.js").Line} Line */
/** @typedef {import("../../data/periods.js").Statement & { currency: string, withoutCost: number, storeId?: string }} Row */
/** @typedef {import("../../parts/table.js").Column<Row>} Column */

const PATH = "/reports/month";

/** @type {Line[]} A statement shows these even if they are 0, and the list has a column for each. */
const MAIN_CHANGES = ["received", "sold", "lost", "revaluation"];
/** @type {Line[]} */
const TRANSFERS = ["arrived", "transferredOut", "transferCancelled"];
/** @type {Line[]} The list has a column for each of these that any store has. */
const OCCASIONAL_CHANGES = ["earlierPeriods", "priceVariance"];
const OTHER_CHANGES = STORE_CHANGES.filter((line) => ![...MAIN_CHANGES, ...TRANSFERS, ...OCCASIONAL_CHANGES].includes(line));

/** @type {(row: Row, summed: Line[]) => number} */
const sumOf = (row, summed) => summed.reduce((sum, line) => sum + row[line], 0);

/** @param {Row} row */
const isBlank = (row) => Object.values(row).every((value) => typeof value !== "number" || value === 0);

/** @param {Row} row */
const isNegative = (row) => Math.min(row.negativeClosing, row.inTransitOpening, row.inTransitClosing) < 0;

/** @type {(row: Row, ...summed: Line[]) => string} */
const balance = (row, ...summed) => number(sumOf(row, summed), minorDigits(row.currency));

/** @type {(row: Row, ...summed: Line[]) => HTMLElement} */
const change = (row, ...summed) =>
  h("span", { "data-state": sumOf(row, summed) === 0 && "quiet" }, sumOf(row, summed) > 0 ? "+" : "", balance(row, ...summed));

/** @type {(label: string, ...amounts: (string | HTMLElement)[]) => HTMLElement} */
const tableLine = (label, ...amounts) =>
  h(
    "tr",
    {},
    h("th", { scope: "row" }, label),
    amounts.map((amount) => h("td", { class: "number" }, amount)),
  );

/** @type {(row: Row, opening: Line, changes: readonly Line[], closing: Line) => HTMLElement} */
function statement(row, opening, changes, closing) {
  const shown = changes.filter((line) => row[line] !== 0 || MAIN_CHANGES.includes(line));
  const body = [tableLine(lines[opening](), balance(row, opening)), ...shown.map((line) => tableLine(lines[line](), change(row, line)))];
  return h("table", { class: "o-statement" }, h("tbody", {}, body, tableLine(lines[closing](), balance(row, closing))));
}

/** @type {(total: Row, categoriesUrl: string) => HTMLElement} */
function statements(total, categoriesUrl) {
  /** @type {(label: string, opening: Line[], closing: Line[]) => HTMLElement} */
  const values = (label, opening, closing) => tableLine(label, balance(total, ...opening), balance(total, ...closing));
  const titles = [text.atStart(), text.atEnd()].map((title) => h("th", { scope: "col", class: "number" }, title));
  const value = h(
    "table",
    { class: "o-statement" },
    h("thead", {}, h("tr", {}, h("td"), titles)),
    h(
      "tbody",
      {},
      values(text.inStores(), ["opening"], ["closing"]),
      values(text.inTransit(), ["inTransitOpening"], ["inTransitClosing"]),
      values(text.total(), ["opening", "inTransitOpening"], ["closing", "inTransitClosing"]),
    ),
  );
  const negative = total.negativeClosing < 0 && facts([[lines.negativeClosing(), balance(total, "negativeClosing")]]);
  const hasTransit = total.inTransitOpening !== 0 || TRANSIT_CHANGES.some((line) => total[line] !== 0);
  return sideBySide(
    h(
      "div",
      { class: "o-stack" },
      card(text.valueIn(total), value, negative, hint(link(categoriesUrl, text.closingByCategory()))),
      hasTransit && card(text.transitIn(total), statement(total, "inTransitOpening", TRANSIT_CHANGES, "inTransitClosing")),
    ),
    card(text.storesIn(total), statement(total, "opening", STORE_CHANGES, "closing")),
  );
}

/** @type {(title: string, show: typeof balance | typeof change, ...summed: Line[]) => Column} */
const shownColumn = (title, show, ...summed) => ({
  title,
  isNumber: true,
  sortBy: (row) => sumOf(row, summed),
  show: (row) => show(row, ...summed),
});

/** @type {(title: string, ...summed: Line[]) => Column} */
const downloadedColumn = (title, ...summed) => ({
  title,
  isHidden: true,
  value: (row) => inMajorUnits({ amountMinor: sumOf(row, summed), currency: row.currency }),
});

/** @type {(rows: Row[], line: Line, show?: typeof balance | typeof change) => Column[]} */
const columnIfAny = (rows, line, show = change) => (rows.some((row) => row[line] !== 0) ? [shownColumn(lines[line](), show, line)] : []);

/** @type {Line[]} */
const DOWNLOADED = ["opening", ...STORE_CHANGES, "closing", "negativeClosing", "inTransitOpening", ...TRANSIT_CHANGES, "inTransitClosing"];

/** @type {(itemsUrl: (store: string) => string, rows: Row[], totals: Row[]) => Column[]} */
const columns = (itemsUrl, rows, totals) => [
  {
    title: common.store(),
    value: ({ storeId }) => storeId ?? text.total(),
    sortBy: ({ storeId = "" }) => storeName(storeId),
    show: ({ storeId, withoutCost }) =>
      storeId === undefined
        ? text.total()
        : [
            storeCell(storeId, itemsUrl(storeId)),
            withoutCost > 0 && h("small", { class: "o-below" }, `${insight.withoutCost()}: ${number(withoutCost)}`),
          ],
  },
  { title: common.name(), value: ({ storeId = "" }) => recordOf(storeId)?.name, isHidden: true },
  { title: common.currency(), value: ({ currency }) => currency, isHidden: totals.length < 2 },
  shownColumn(lines.opening(), balance, "opening"),
  ...columnIfAny(rows, "earlierPeriods"),
  shownColumn(lines.received(), change, "received"),
  ...columnIfAny(rows, "priceVariance"),
  shownColumn(lines.sold(), change, "sold"),
  shownColumn(lines.lost(), change, "lost"),
  shownColumn(text.transfers(), change, ...TRANSFERS),
  shownColumn(insight.otherChanges(), change, ...OTHER_CHANGES),
  shownColumn(lines.revaluation(), change, "revaluation"),
  shownColumn(lines.closing(), balance, "closing"),
  ...columnIfAny(rows, "negativeClosing", balance),
  ...columnIfAny(rows, "lostInTransit"),
  shownColumn(text.inTransit(), balance, "inTransitClosing"),
  ...DOWNLOADED.map((line) => downloadedColumn(lines[line](), line)),
  downloadedColumn(text.totalWithTransit(), "closing", "inTransitClosing"),
  { title: insight.withoutCost(), value: ({ withoutCost }) => withoutCost, isHidden: true },
];

/**
 * One row for each currency, of which the first counts the items without a cost. A store that has only such items gets `fallbackCurrency`.
 * @type {(parts: StorePeriod[], storeId?: string, fallbackCurrency?: string) => Row[]}
 */
function rowsOf(parts, storeId, fallbackCurrency) {
  const values = parts.flatMap((part) => part.values);
  const withoutCost = parts.reduce((sum, part) => sum + part.itemsWithoutCost, 0);
  const currencies = new Set(values.map(({ currency }) => currency));
  if (currencies.size === 0 && withoutCost > 0 && fallbackCurrency) currencies.add(fallbackCurrency);
  return [...currencies]
    .sort()
    .map((currency, position) => ({ ...sumOfPeriod(values, currency), currency, storeId, withoutCost: position === 0 ? withoutCost : 0 }));
}

/** @param {import("../../data/client.js").Parameters} filters */
async function readReport(filters) {
  /** @type {Omit<import("../../../shared/api-types.d.ts").PeriodReport, "stores" | "next">} */
  let period = { from: "", to: "", timeZone: "" };
  /** @type {StorePeriod[]} */
  const stores = await readAll(
    listOf("/report/period", "stores", filters, "after", (found) => (period = found)),
    Infinity,
  );
  const totals = rowsOf(stores);
  const all = stores.flatMap((store) => rowsOf([store], store.storeId, totals[0]?.currency));
  // The ledger still has a store that an undone upload created.
  const existing = all.some(isBlank) ? await allStores() : [];
  const rows = all.filter((row) => !isBlank(row) || existing.includes(row.storeId ?? ""));
  return { ...period, rows, totals, withoutCost: stores.reduce((sum, store) => sum + store.itemsWithoutCost, 0) };
}

/** @param {{ rows: Row[], withoutCost: number }} report What to repair before a close. */
function warnings({ rows, withoutCost }) {
  const negative = new Set(rows.filter(isNegative).map((row) => storeName(row.storeId ?? "")));
  return [
    withoutCost > 0 && banner("warn", text.withoutCost({ count: withoutCost })),
    negative.size > 0 && banner("warn", text.negativeValue(), " ", userText([...negative].join(", "))),
  ];
}

/** @param {Row[]} rows Explains the unusual lines that they have. */
function notes(rows) {
  const has = (/** @type {Line[]} */ ...some) => rows.some((row) => some.some((line) => row[line] !== 0));
  return [
    hint(text.explained()),
    has("earlierPeriods", "inTransitEarlierPeriods") && hint(explanations.earlierPeriods()),
    has("priceVariance") && hint(explanations.priceVariance()),
    has("negativeClosing") && hint(explanations.negativeClosing()),
  ];
}

/** @type {import("../../app/router.js").Screen} */
export async function monthScreen({ query, signal }) {
  if (!seesCosts()) return noCostsPage(PATH, query);
  const storeId = query.get("store") ?? "";
  const days = query.get("from") || query.get("to") ? { from: query.get("from") ?? "", to: query.get("to") ?? "" } : monthOf(today(), 1);
  const [periods, filter] = await Promise.all([readPeriods(), storeFilter(storeId)]);
  const ending = periods.find(({ through }) => through === days.to && days.from <= through);
  // A closed period can be read at any age.
  const refusal = !ending && wrongDaysPage(PATH, query);
  if (refusal) return refusal;
  const running = periods.find(({ status }) => status !== "CLOSED");
  const [progress, periodsCard] = [running && progressBanner(running, signal), await periodList(periods)];
  /** @type {(shown: { from: string, to: string }, zone: string) => (HTMLElement | false | undefined)[]} */
  const top = (shown, zone) => [
    reportTabs(PATH, query),
    filterBar(monthFilter(shown), ...dayFilters(shown), filter, zoneFilter(zone)),
    progress,
  ];
  // The figures are about to be replaced.
  const isChanging = running && running === ending;
  const report = isChanging ? null : await readReport({ storeId, ...days, timeZone: chosenZone() }).catch(unavailableBanner);
  if (!report || report instanceof HTMLElement)
    return page(text.monthEnd(), {}, ...top(days, chosenZone() ?? pageZone()), report, periodsCard);

  const { from, to, timeZone, ledgerStartsAt, rows, totals } = report;
  const zone = query.get("zone");
  const list = await listCard({
    name: "month-end",
    subject: () => [storeId, from, to],
    title: totals.length === 1 ? text.byStoreIn(totals[0]) : insight.byStore(),
    about: text.byStoreAbout(),
    source: rows,
    totals,
    // A printout must have every store.
    pageSize: rows.length,
    columns: columns((store) => url("/reports/items", { store, from, to, zone }), rows, totals),
  });
  const scope = storeId ? [userText(storeName(storeId)), " · "] : [];
  const name = periodName(report.closed && ending && !days.from ? ending : { from, through: to });
  const { badge, notice } = closureOf(report, periods);
  const close = closeAction(report, periods, async (closed) => warnings(await readReport(closed)));
  return page(
    text.monthEnd(),
    { badges: [badge], detail: [...scope, `${name} · ${timeZone}`], actions: [action("print", documents.print(), () => print()), close] },
    ...top(report, timeZone),
    notice,
    ledgerStartsAt ? banner("warn", closingText.closedTrimmed({ time: dateTime(ledgerStartsAt) })) : null,
    ...warnings(report),
    ...totals.map((total) => statements(total, url("/reports/stock-value", { store: storeId, at: to, zone }))),
    ...(totals.length > 0 ? [list, ...notes(rows)] : [h("div", { class: "o-card" }, emptyState("", text.nothingValued()))]),
    periodsCard,
  );
}
