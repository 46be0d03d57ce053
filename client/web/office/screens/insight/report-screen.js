// @ts-check
// The report of promises, counts and losses, and the way to the lists that can be downloaded.

import { h } from "../../../shared/elements.js";
import { dateTime, day, number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { reasonText } from "../../../shared/store-reasons.js";
import { instantOf } from "../../../shared/time-zone.js";
import { refresh } from "../../app/router.js";
import { request } from "../../data/client.js";
import { seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { storeFilter } from "../../parts/fields.js";
import { action, banner, card, figures, filterBar, hint, page, sideBySide } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { itemColumns, quantityColumn, storeColumn } from "../../parts/table.js";
import { currencyColumns, moneyLines, unitColumns, unitLines, valueColumns } from "../../parts/total-columns.js";
import { chosenZone, periodFilters, reportTabs, wrongDaysPage } from "./report-parts.js";

/** @typedef {import("../../../shared/api-types.d.ts").Report} Report */
/** @typedef {import("../../../shared/api-types.d.ts").ReportFigures} Figures */
/** @typedef {import("../../../shared/api-types.d.ts").LostItem} LostItem */
/** @typedef {Pick<Report, "lostByUnit" | "lostValue">} Losses */

/** Each request reads the ledger for half a second. After this many, the page shows what there is and goes on by itself. */
const MOST_REQUESTS = 6;

/** @type {(part: number, whole: number) => string} Rounds down, so that 100 % means all. */
export const share = (part, whole) => (whole === 0 ? "–" : `${number(Math.floor((1000 * part) / whole), 1)}\u202f%`);

/** @returns {import("../../parts/table.js").Column<Figures>[]} */
const figureColumns = () =>
  /** @type {const} */ (["soldItems", "kept", "broken", "moved", "counts", "exactCounts"]).map((name) => ({
    title: name === "soldItems" ? common.itemsSold() : text[name](),
    value: (all) => all[name],
    isNumber: true,
  }));

/**
 * @template {Losses} T
 * @param {T[]} records
 * @returns {import("../../parts/table.js").Column<T>[]}
 */
const lossColumns = (records) => [
  ...unitColumns(text.lost(), records, ({ lostByUnit }) => lostByUnit),
  ...(seesCosts() ? currencyColumns(text.lostAtCost(), records, ({ lostValue }) => lostValue) : []),
];

/** @type {(report: Report, subject: () => string[]) => Promise<HTMLElement> | undefined} */
const largestLosses = ({ lostItems, complete }, subject) =>
  lostItems &&
  listCard({
    name: "report-lost-items",
    title: text.largestLosses(),
    about: seesCosts() ? text.largestLossesAbout() : undefined,
    source: lostItems,
    items: ({ itemId }) => [itemId],
    pageSize: 10,
    isDownloadable: complete,
    subject,
    columns: [
      ...itemColumns((/** @type {LostItem} */ { itemId }) => itemId),
      quantityColumn(text.lost(), (/** @type {LostItem} */ { qty }) => qty),
      ...(seesCosts() ? valueColumns(text.lostAtCost(), (/** @type {LostItem} */ { value }) => value) : []),
    ],
  });

/** @type {(parameters: import("../../data/client.js").Parameters) => Promise<Report>} */
async function read(parameters) {
  for (let requests = 1; ; requests++) {
    /** @type {Report} */
    const report = await request("/report", parameters);
    if (report.complete || requests >= MOST_REQUESTS) return report;
  }
}

/** @type {import("../../app/router.js").Screen} */
export async function reportScreen({ query }) {
  const refusal = wrongDaysPage("/reports", query);
  if (refusal) return refusal;
  const store = query.get("store") ?? "";
  const report = await read({ storeId: store, from: query.get("from"), to: query.get("to"), timeZone: chosenZone() });
  const { total, complete } = report;
  const subject = () => [store, report.from, report.to];
  const noon = (/** @type {string} */ date) => instantOf(`${date}T12:00`).getTime();
  const [filter, stores, days, losses, items] = await Promise.all([
    storeFilter(store),
    listCard({
      name: "report-stores",
      title: text.byStore(),
      source: report.stores,
      isDownloadable: complete,
      subject,
      columns: [
        storeColumn((/** @type {Report["stores"][number]} */ row) => row.storeId),
        ...figureColumns(),
        ...lossColumns(report.stores),
      ],
    }),
    listCard({
      name: "report-days",
      title: text.byDay(),
      source: report.days.toReversed(),
      pageSize: 7,
      isDownloadable: complete,
      subject,
      columns: [
        { title: text.day(), value: ({ date }) => date, show: ({ date }) => day(noon(date)) },
        ...figureColumns(),
        ...lossColumns(report.days),
      ],
    }),
    listCard({
      name: "report-losses",
      title: text.losses(),
      source: report.losses,
      empty: text.noLosses(),
      isDownloadable: complete,
      subject,
      columns: [
        {
          title: common.reason(),
          value: ({ reason }) =>
            Object.hasOwn(text, `loss_${reason}`) ? text[/** @type {"loss_other"} */ (`loss_${reason}`)]() : reasonText(reason),
        },
        ...lossColumns(report.losses),
      ],
    }),
    largestLosses(report, subject),
  ]);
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
    reportTabs("/reports", query),
    filterBar(filter, ...periodFilters(report)),
    !complete && banner("warn", text.partial({ count: report.unreadRecords }), action("continue", text.readOn(), refresh)),
    report.ledgerStartsAt ? banner("warn", text.trimmed({ time: dateTime(report.ledgerStartsAt) })) : null,
    figures([
      [common.itemsSold(), number(total.soldItems)],
      [text.keptShare(), share(total.kept, total.kept + total.broken)],
      [text.broken(), number(total.broken), total.broken > 0 && "bad"],
      [text.exactShare(), share(total.exactCounts, total.counts)],
      [text.lost(), unitLines(report.lostByUnit)],
      seesCosts() && [text.lostAtCost(), moneyLines(report.lostValue)],
      seesCosts() && [text.foundAtCost(), moneyLines(report.foundValue)],
    ]),
    seesCosts() && report.itemsWithoutCost ? banner("warn", text.lostWithoutCost({ count: report.itemsWithoutCost })) : null,
    hint(text.promiseExplained()),
    stores,
    days,
    items,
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
