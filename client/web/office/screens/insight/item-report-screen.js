// @ts-check
// How the balance of each item in a store changed during a period.

import { emptyState } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { pageZone } from "../../../shared/time-zone.js";
import { amount, signed } from "../../data/catalog.js";
import { separated } from "../../data/periods.js";
import { listOf } from "../../data/sources.js";
import { fewStores } from "../../data/stores.js";
import { requiredStore, seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { itemFigures, text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { categoryFilter, storeFilter } from "../../parts/fields.js";
import { filterBar, page } from "../../parts/layout.js";
import { itemColumns, quantityColumn, storeColumn } from "../../parts/table.js";
import { valueColumns } from "../../parts/total-columns.js";
import { chosenZone, periodFilters, reportTabs, unavailableBanner, wrongDaysPage } from "./report-parts.js";

/** @typedef {import("../../../shared/api-types.d.ts").ItemMovements} Line */
/** @typedef {keyof typeof itemFigures} Figure */

/** @type {[Figure, sign: number][]} The screen has one column for the net of these. */
const OTHER_CHANGES = [
  ["arrived", 1],
  ["transferredOut", -1],
  ["transferCancelled", 1],
  ["returned", 1],
  ["found", 1],
  ["toSupplier", -1],
  ["openingStock", 1],
  ["otherCorrections", 1],
];

/** @param {Figure} name */
const figureColumn = (name) => quantityColumn(itemFigures[name](), (/** @type {Line} */ line) => separated(line)[name]);

/** @param {string} note */
const below = (note) => h("small", { class: "o-below" }, note);

/** @param {Line} line */
function otherChanges(line) {
  const figures = separated(line);
  const net = OTHER_CHANGES.reduce((sum, [name, sign]) => sum + sign * figures[name], 0);
  const parts = OTHER_CHANGES.filter(([name]) => figures[name] !== 0);
  return [
    h("span", { "data-state": net === 0 && "quiet" }, signed(net, line.itemId)),
    ...parts.map(([name, sign]) => below(`${itemFigures[name]()}: ${signed(sign * figures[name], line.itemId)}`)),
  ];
}

/** @param {Line} line Goods that never arrived are part of its losses at cost, but never were of its balance. */
const losses = (line) =>
  h(
    "span",
    {},
    figureColumn("lost").show?.(line),
    line.lostInTransit !== 0 && below(`${itemFigures.lostInTransit()}: ${amount(line.lostInTransit, line.itemId)}`),
  );

/** @type {(store: string) => import("../../parts/table.js").Column<Line>[]} */
const columns = (store) => [
  { ...storeColumn(() => store), isHidden: true },
  ...itemColumns(
    (/** @type {Line} */ { itemId }) => itemId,
    () => store,
  ),
  { title: common.category(), value: ({ category }) => category, isHidden: true },
  figureColumn("opening"),
  figureColumn("received"),
  figureColumn("sold"),
  { ...figureColumn("lost"), show: losses },
  { title: text.otherChanges(), isNumber: true, show: otherChanges },
  ...OTHER_CHANGES.map(([name]) => ({ ...figureColumn(name), isHidden: true })),
  figureColumn("closing"),
  { ...figureColumn("lostInTransit"), isHidden: true },
  ...(seesCosts() ? valueColumns(text.closingAtCost(), (/** @type {Line} */ { closingValue }) => closingValue) : []),
  ...(seesCosts() ? valueColumns(text.lostAtCost(), (/** @type {Line} */ { lostValue }) => lostValue) : []),
];

/** @type {import("../../app/router.js").Screen} */
export async function itemReportScreen({ query }) {
  const refusal = wrongDaysPage("/reports/items", query);
  if (refusal) return refusal;
  const storeId = requiredStore(query) || ((await fewStores())?.[0] ?? "");
  const [tabs, store] = [reportTabs("/reports/items", query), await storeFilter(storeId, { isRequired: true })];
  if (!storeId)
    return page(common.reports(), {}, tabs, filterBar(store), h("div", { class: "o-card" }, emptyState("", text.chooseStoreFirst())));

  /** @type {Omit<import("../../../shared/api-types.d.ts").ItemReport, "items" | "next">} */
  let period = { from: query.get("from") ?? "", to: query.get("to") ?? "", timeZone: chosenZone() ?? pageZone() };
  const filters = { storeId, from: query.get("from"), to: query.get("to"), category: query.get("category") };
  const category = await categoryFilter(query);
  const list = await listCard({
    name: "item-balances",
    subject: () => [storeId, period.from, period.to],
    title: text.itemReport(),
    about: text.balancesAbout(),
    empty: text.noBalances(),
    filters: [category],
    source: listOf("/report/items", "items", { ...filters, timeZone: chosenZone() }, "after", (found) => (period = found)),
    items: (/** @type {Line} */ { itemId }) => [itemId],
    columns: columns(storeId),
  }).catch(unavailableBanner);
  return page(
    common.reports(),
    { detail: text.daysIn({ zone: period.timeZone ?? "UTC" }) },
    tabs,
    filterBar(store, ...periodFilters(period)),
    list,
  );
}
