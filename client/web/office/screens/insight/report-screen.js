// @ts-check
// The report of promises, counts and losses, and the way to the lists that can be downloaded.

import { h } from "../../../shared/elements.js";
import { dateTime, day, number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { reasonText } from "../../../shared/store-reasons.js";
import { RequestError } from "../../../shared/transport.js";
import { refresh } from "../../app/router.js";
import { request } from "../../data/client.js";
import { text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { storeFilter, textFilter } from "../../parts/fields.js";
import { action, banner, card, figures, filterBar, hint, page, sideBySide } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { listCard, storeColumn } from "../../parts/table.js";

/** @typedef {import("../../../shared/api-types.d.ts").Report} Report */
/** @typedef {import("../../../shared/api-types.d.ts").ReportFigures} Figures */

/** Each request reads the ledger for half a second. After this many, the page shows what there is and goes on by itself. */
const MOST_REQUESTS = 6;

/** @type {(part: number, whole: number) => string} Rounds down, so that 100 % means all. */
const share = (part, whole) => (whole === 0 ? "–" : `${number(Math.floor((1000 * part) / whole), 1)}\u202f%`);

/** @returns {import("../../parts/table.js").Column<Figures>[]} */
const figureColumns = () =>
  /** @type {const} */ (["kept", "broken", "moved", "counts", "exactCounts", "lostUnits", "foundUnits"]).map((name) => ({
    title: text[name](),
    value: (all) => all[name],
    isNumber: true,
  }));

/** @type {(parameters: import("../../data/client.js").Parameters) => Promise<Report>} */
async function read(parameters) {
  let { timeZone } = /** @type {{ timeZone?: string }} */ (Intl.DateTimeFormat().resolvedOptions());
  for (let requests = 1; ; requests++) {
    /** @type {Report | null} */
    const report = await request("/report", { ...parameters, timeZone }).catch((error) => {
      // The nodes may not know the browser's zone.
      if (!timeZone || !(error instanceof RequestError && error.status === 400)) throw error;
      return null;
    });
    if (!report) timeZone = undefined;
    else if (report.complete || requests >= MOST_REQUESTS) return report;
  }
}

/** @type {import("../../app/router.js").Screen} */
export async function reportScreen({ query }) {
  const store = query.get("store") ?? "";
  const report = await read({ storeId: store, from: query.get("from"), to: query.get("to") });
  const { total, complete } = report;
  const noon = (/** @type {string} */ date) => new Date(`${date}T12:00`).getTime();
  const [filter, stores, days, losses] = await Promise.all([
    storeFilter(store),
    listCard({
      name: "report-stores",
      title: text.byStore(),
      source: report.stores,
      isDownloadable: complete,
      columns: [storeColumn((/** @type {Report["stores"][number]} */ row) => row.storeId), ...figureColumns()],
    }),
    listCard({
      name: "report-days",
      title: text.byDay(),
      source: report.days.toReversed(),
      pageSize: 7,
      isDownloadable: complete,
      columns: [{ title: text.day(), value: ({ date }) => date, show: ({ date }) => day(noon(date)) }, ...figureColumns()],
    }),
    listCard({
      name: "report-losses",
      title: text.losses(),
      source: report.losses,
      empty: text.noLosses(),
      isDownloadable: complete,
      columns: [
        {
          title: common.reason(),
          value: ({ reason }) =>
            Object.hasOwn(text, `loss_${reason}`) ? text[/** @type {"loss_other"} */ (`loss_${reason}`)]() : reasonText(reason),
        },
        { title: text.lostUnits(), value: ({ units }) => units, isNumber: true },
      ],
    }),
  ]);
  const shown = new URLSearchParams({ from: report.from, to: report.to });
  /** @type {[string, string][]} */
  const lists = [
    [store ? `/stores/${encodeURIComponent(store)}` : "/stores", text.stockOfStore()],
    ["/items", common.items()],
    [url("/movements", { store }), common.movements()],
    [url("/orders", { store, status: "ALL" }), common.orders()],
    [url("/transfers", { store, status: "ALL" }), common.transfers()],
    ["/attention", common.attention()],
  ];
  return page(
    common.reports(),
    { detail: text.daysIn({ zone: report.timeZone ?? "UTC" }) },
    filterBar(filter, textFilter("from", text.from(), shown, { type: "date" }), textFilter("to", text.to(), shown, { type: "date" })),
    !complete && banner("warn", text.partial({ count: report.unreadRecords }), action("continue", text.readOn(), refresh)),
    report.ledgerStartsAt ? banner("warn", text.trimmed({ time: dateTime(report.ledgerStartsAt) })) : null,
    figures([
      [text.keptShare(), share(total.kept, total.kept + total.broken)],
      [text.broken(), number(total.broken), total.broken > 0 && "bad"],
      [text.exactShare(), share(total.exactCounts, total.counts)],
      [text.lostUnits(), number(total.lostUnits)],
    ]),
    hint(text.promiseExplained()),
    stores,
    days,
    sideBySide(
      losses,
      card(
        text.lists(),
        hint(text.listsHint()),
        h(
          "ul",
          { class: "o-entries" },
          lists.map(([href, label]) => h("li", {}, link(href, label))),
        ),
      ),
    ),
  );
}
