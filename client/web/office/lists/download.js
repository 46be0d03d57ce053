// @ts-check
// Downloads a list as an xlsx workbook, which a job on the server writes.

import { h } from "../../shared/elements.js";
import { matchPath, url } from "../../shared/navigation.js";
import { notify } from "../../shared/store-toast.js";
import { instantOf, localDate, localTime } from "../../shared/time-zone.js";
import { failureText } from "../data/failures.js";
import { runJob } from "../data/jobs.js";
import { settings } from "../data/viewer.js";
import { text } from "../messages/messages-office-lists.js";
import { action } from "../parts/layout.js";
import { plain } from "./download-columns.js";
import { routeOf } from "./list-routes.js";
import { columnsOf } from "./list-selection.js";

/** @template T @typedef {import("./list-card.js").List<T>} List */
/** @template T @typedef {import("./list-selection.js").Selection<T>} Selection */

/** Long enough for the browser to have started saving. */
const URL_LIFETIME_MS = 60_000;
const XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";

/** @param {import("./list-criteria.js").Value} value */
function cell(value) {
  if (!(value instanceof Date)) return value || value === 0 ? value : null;
  // A workbook's calendar has no other years, and cannot say which hour is meant when the clocks go back.
  const local = localTime(value);
  const isRepeated = value.getTime() - instantOf(local).getTime() >= 1000;
  return /^(19|[2-9]\d)\d\d-/.test(local) && !isRepeated ? { local } : value.toISOString();
}

/** @type {<T>(list: List<T>, selection: Selection<T>) => object | undefined} For a list that the job can read by itself. */
function describeList({ baselinesOf }, { endpoints }) {
  const route = routeOf({ endpoints });
  if (!route || !endpoints) return undefined;
  // The download of Items has no stock column, so the nodes need not sum the stock.
  const sources = endpoints.map(({ path, filters }) => {
    const ids = matchPath(route.pattern, path) ?? [];
    const target = ids.length === 1 ? ids[0] : ids;
    return {
      list: ids.length === 0 ? route.name : { [route.name]: target },
      query: [...new URLSearchParams(url("", { ...filters, withOnHand: false }))],
    };
  });
  const columns = [...route.columns(endpoints[0].filters), ...(baselinesOf ? [plain("baseline", "baseline")] : [])];
  return { list: { sources, columns, baselinesOf: baselinesOf || null } };
}

/** @type {<T>(list: List<T>, records: T[]) => object} For records that the page has computed or searched. */
function describeTable(list, records) {
  if (records.length > settings.maxDownloadRows) throw new Error(text.tooManyRows({ most: settings.maxDownloadRows }));
  const columns = columnsOf(list).filter(({ value }) => value);
  const rows = [...records, ...(list.totals ?? [])].map((record) => columns.map(({ value }) => cell(value?.(record))));
  return { table: { columns: columns.map(({ title }) => title), rows } };
}

/** @param {object} description */
const gzipped = (description) =>
  new Response(new Blob([JSON.stringify(description)]).stream().pipeThrough(new CompressionStream("gzip"))).blob();

/** @type {(name: string, base64: string) => void} */
function save(name, base64) {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const href = URL.createObjectURL(new Blob([bytes], { type: XLSX }));
  h("a", { href, download: `holdfast-${name}.xlsx` }).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFETIME_MS);
}

/**
 * @template T
 * @param {List<T>} list
 * @param {() => Selection<T> | null} currentSelection
 */
export function downloadButton(list, currentSelection) {
  const element = action("download", text.download(), async () => {
    const selection = currentSelection();
    if (!selection) return;
    Object.assign(element, { disabled: true, textContent: text.preparing() });
    await download(selection).catch((error) => notify(failureText(error), "bad"));
    Object.assign(element, { disabled: false, textContent: text.download() });
  });
  /** @param {Selection<T>} selection */
  async function download(selection) {
    const description = describeList(list, selection) ?? describeTable(list, await selection.all());
    // Another screen has replaced the names and units by now.
    if (!element.isConnected) throw new Error(text.readingStopped());
    const onProgress = (/** @type {{ done: number }} */ { done }) => (element.textContent = text.readingRows({ count: done }));
    const { workbook, maxRows } = await runJob("download", { file: "list.json.gz" }, { file: await gzipped(description), onProgress });
    if (maxRows) throw new Error(text.tooManyRows({ most: maxRows }));
    const subject = list.subject?.() ?? [list.baselinesOf, localDate(Date.now())];
    save([list.name, ...subject].filter(Boolean).join("-"), workbook);
  }
  return element;
}
