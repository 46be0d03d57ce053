// @ts-check
// Downloads a whole list as an xlsx workbook, in which every cell keeps its type.

import { h } from "../../shared/elements.js";
import { notify } from "../../shared/store-toast.js";
import { loadItems } from "../data/catalog.js";
import { openAsViewer, readAll } from "../data/client.js";
import { failureText } from "../data/failures.js";
import { settings } from "../data/viewer.js";
import { text } from "../messages/messages-office.js";
import { localTime } from "./fields.js";
import { action } from "./layout.js";

/** Long enough for the browser to have started saving. */
const URL_LIFETIME_MS = 60_000;

/** @param {import("./table.js").Value} value */
function cell(value) {
  if (!(value instanceof Date)) return value || value === 0 ? value : null;
  // A workbook's calendar has no other years.
  return value.getFullYear() >= 1900 && value.getFullYear() <= 9999 ? { local: localTime(value) } : value.toISOString();
}

/**
 * @template T
 * @param {import("./table.js").List<T> & { source: import("../data/client.js").Source<T> }} list
 */
export function downloadButton({ name, source, columns: all, items, download: own }) {
  const columns = (own ? own.columns : all).flatMap((column) => (column && column.value ? [column] : []));
  const element = action("download", text.download(), async () => {
    element.disabled = true;
    try {
      await download();
    } catch (error) {
      notify(failureText(error), "bad");
    }
    [element.disabled, element.textContent] = [false, text.download()];
  });
  async function download() {
    const records = own
      ? await own.read()
      : await readAll(source, settings.maxDownloadRows, (count) => (element.textContent = text.readingRows({ count })));
    if (records.length > settings.maxDownloadRows) throw new Error(text.tooManyRows({ most: settings.maxDownloadRows }));
    if (items) await loadItems(records.flatMap(items));
    // Another screen has replaced the names and units by now.
    if (!element.isConnected) throw new Error(text.downloadAbandoned());
    const rows = records.map((record) => columns.map(({ value }) => cell(value?.(record))));
    const response = await openAsViewer("/office/spreadsheet", {
      body: { columns: columns.map(({ title }) => title), rows },
      signal: null,
    });
    const href = URL.createObjectURL(await response.blob());
    h("a", { href, download: `holdfast-${name}-${localTime(new Date()).slice(0, 10)}.xlsx` }).click();
    setTimeout(() => URL.revokeObjectURL(href), URL_LIFETIME_MS);
  }
  return element;
}
