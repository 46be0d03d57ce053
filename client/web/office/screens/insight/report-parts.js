// @ts-check
// The parts that all reports have: their tabs, and the days that they cover.

import { emptyState } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { monthName } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { isKnownZone, localDate } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { filterBy, refresh } from "../../app/router.js";
import { MAX_AGE_DAYS, isReportable, monthOf } from "../../data/periods.js";
import { seesCosts } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-insight.js";
import { text as lists } from "../../messages/messages-office-lists.js";
import { text as month } from "../../messages/messages-office-month.js";
import { text as common } from "../../messages/messages-office.js";
import { field, select, textFilter } from "../../parts/fields.js";
import { action, banner, filterBar, page, tabs } from "../../parts/layout.js";
import { zoneInput } from "../../parts/zone-form.js";

/** @typedef {import("../../app/router.js").Page} Page */
/** @typedef {{ from: string, to: string }} Days */

/** The months whose first day is always within `MAX_AGE_DAYS`. */
const OFFERED_MONTHS = 12;

/** The zone that the address names. Without one, the cluster reports in the chain's. */
export function chosenZone() {
  const chosen = new URLSearchParams(location.search).get("zone");
  return chosen && isKnownZone(chosen) ? chosen : undefined;
}

export const today = () => localDate(Date.now(), chosenZone());

/** @type {(current: string, query: URLSearchParams) => HTMLElement | false} The store and the days carry over to the next report. */
export function reportTabs(current, query) {
  const filters = { store: query.get("store"), from: query.get("from"), to: query.get("to"), zone: query.get("zone") };
  const reports = [
    ["/reports", text.overview()],
    ...(seesCosts()
      ? [
          ["/reports/month", month.monthEnd()],
          ["/reports/stock-value", text.stockValue()],
        ]
      : []),
    ["/reports/items", text.itemReport()],
  ];
  return tabs(reports.map(([path, label]) => [url(path, filters), label, path === current]));
}

/** @type {(days: Days) => HTMLElement[]} Changing one day keeps the other as it is shown, even if that was a default. */
export function dayFilters({ from, to }) {
  const shown = new URLSearchParams({ from, to });
  return /** @type {const} */ (["from", "to"]).map((end) => textFilter(end, text[end](), shown, { type: "date" }, { from, to }));
}

/** @param {Days} days */
export const periodFilters = (days) => [
  ...dayFilters(days),
  action("last-month", lists.lastMonth(), () => filterBy(monthOf(today(), 1))),
  action("this-month", lists.thisMonth(), () => filterBy(monthOf(today(), 0))),
];

/** @param {Days} days */
export function monthFilter({ from, to }) {
  const months = Array.from({ length: OFFERED_MONTHS }, (_, ago) => monthOf(today(), ago));
  const chosen = months.findIndex((days) => days.from === from && days.to === to);
  const control = select(
    "month",
    months.map((days, ago) => [String(ago), monthName(days.from)]),
    String(chosen),
  );
  if (chosen < 0) control.prepend(h("option", { selected: true, disabled: true }, month.otherDays()));
  control.addEventListener("change", () => filterBy(months[Number(control.value)]));
  return field(month.month(), control);
}

/** @param {string} chosen */
export function zoneFilter(chosen) {
  const control = zoneInput(chosen);
  control.addEventListener("change", () => filterBy({ zone: control.value }));
  return field(month.timeZone(), control);
}

/** @type {(path: string, query: URLSearchParams) => Page | null} Keeps the fields in view, so that the viewer can correct the days. */
export function wrongDaysPage(path, query) {
  const days = { from: query.get("from") ?? "", to: query.get("to") ?? "" };
  if (isReportable(today(), days.from, days.to)) return null;
  const problem = banner("warn", month.wrongDays({ days: MAX_AGE_DAYS }));
  return page(common.reports(), {}, reportTabs(path, query), filterBar(...periodFilters(days)), problem);
}

/** @type {(path: string, query: URLSearchParams) => Page} */
export const noCostsPage = (path, query) =>
  page(common.reports(), {}, reportTabs(path, query), h("div", { class: "o-card" }, emptyState("", month.noCosts())));

/**
 * Explains why the ledger cannot give a report, and throws any other `error` again. The screen keeps its filters, which may help.
 * @param {unknown} error
 */
export function unavailableBanner(error) {
  const code = error instanceof RequestError && error.code;
  if (code === "cursor_compacted") return banner("warn", month.ledgerTrimmed());
  if (code !== "ledger_rebuilding") throw error;
  return banner("warn", month.booksRebuilding(), action("retry", common.tryAgain(), refresh));
}
