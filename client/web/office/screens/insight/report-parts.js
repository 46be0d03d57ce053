// @ts-check
// What the three reports share: their tabs, and the days that they cover.

import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { hasVersion9, seesCosts } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-insight.js";
import { textFilter } from "../../parts/fields.js";
import { tabs } from "../../parts/layout.js";

/** @type {(current: string, query: URLSearchParams) => HTMLElement | false} The store and the days carry over to the next report. */
export function reportTabs(current, query) {
  const filters = { store: query.get("store"), from: query.get("from"), to: query.get("to") };
  const reports = [
    ["/reports", text.overview()],
    ...(seesCosts() ? [["/reports/stock-value", text.stockValue()]] : []),
    ["/reports/items", text.itemReport()],
  ];
  return hasVersion9() && tabs(reports.map(([path, label]) => [url(path, filters), label, path === current]));
}

/** @param {{ from: string, to: string }} report */
export function periodFilters({ from, to }) {
  const shown = new URLSearchParams({ from, to });
  return [textFilter("from", text.from(), shown, { type: "date" }), textFilter("to", text.to(), shown, { type: "date" })];
}

/**
 * Reads a report in the browser's time zone, or in UTC if the nodes do not know that zone.
 * @template T
 * @param {(timeZone: string | undefined) => Promise<T>} read
 */
export const inOwnZone = (read) =>
  read(Intl.DateTimeFormat().resolvedOptions().timeZone).catch((error) => {
    if (error instanceof RequestError && error.status === 400) return read(undefined);
    throw error;
  });
