// @ts-check
// The value of the stock at cost on a day, by store and by category, and that of the goods in transit.

import { number } from "../../../shared/locale.js";
import { pageZone } from "../../../shared/time-zone.js";
import { listOf, readAll } from "../../data/sources.js";
import { folded } from "../../data/stores.js";
import { sumByCurrency, sumOfStock } from "../../data/totals.js";
import { seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-insight.js";
import { explanations, lines, text as month } from "../../messages/messages-office-month.js";
import { text as common } from "../../messages/messages-office.js";
import { storeFilter, textFilter } from "../../parts/fields.js";
import { figures, filterBar, hint, page } from "../../parts/layout.js";
import { storeColumn } from "../../parts/table.js";
import { currencyColumns, moneyLines, unitColumns, unitLines } from "../../parts/total-columns.js";
import { chosenZone, noCostsPage, reportTabs, today, unavailableBanner } from "./report-parts.js";

/** @typedef {import("../../../shared/api-types.d.ts").StoreValue} StoreValue */
/** @typedef {import("../../../shared/api-types.d.ts").CategoryValue} CategoryValue */

/**
 * @template {import("../../data/totals.js").StockValue} T
 * @param {{ name: string, title: string, subject: () => string[] }} names
 * @param {T[]} source
 * @param {import("../../parts/table.js").Column<T>[]} keys
 * @param {import("../../parts/table.js").Column<T>[]} [otherValues]
 */
const valueList = (names, source, keys, otherValues = []) =>
  listCard({
    ...names,
    source,
    pageSize: 20,
    columns: [
      ...keys,
      ...currencyColumns(text.valueAtCost(), source, ({ value }) => value),
      ...(source.some((part) => negativeValue(part).length > 0) ? currencyColumns(lines.negativeClosing(), source, negativeValue) : []),
      ...otherValues,
      ...unitColumns(common.onHand(), source, ({ onHand }) => onHand),
      { title: text.stockedItems(), value: ({ items }) => items, isNumber: true },
      { title: text.withoutCost(), value: ({ itemsWithoutCost }) => itemsWithoutCost, isNumber: true },
      { title: text.belowZero(), value: ({ negativeItems }) => negativeItems, isNumber: true },
    ],
  });

/** @type {(parts: CategoryValue[]) => CategoryValue[]} By name, and last the items without a category. */
function sumByCategory(parts) {
  /** @type {Map<string, CategoryValue[]>} */
  const groups = new Map();
  for (const part of parts) {
    const key = folded(part.category ?? "");
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)?.push(part);
  }
  return [...groups]
    .sort(([one], [other]) => Number(one === "") - Number(other === "") || one.localeCompare(other))
    .map(([, group]) => ({ category: group[0].category, ...sumOfStock(group) }));
}

/** @param {Pick<StoreValue, "negativeValue">} part */
const negativeValue = (part) => part.negativeValue ?? [];

/** @param {StoreValue} store */
const inTransit = (store) => store.inTransit?.value ?? [];

/** @param {StoreValue} store */
const withTransit = (store) => sumByCurrency([...store.value, ...inTransit(store)]);

/** @type {import("../../app/router.js").Screen} */
export async function stockValueScreen({ query }) {
  if (!seesCosts()) return noCostsPage("/reports/stock-value", query);
  const [storeId, chosen] = [query.get("store") ?? "", query.get("at")];
  // Today's value needs no history.
  const at = chosen && chosen < today() ? chosen : undefined;
  const day = new URLSearchParams({ at: at ?? today() });
  const filters = filterBar(await storeFilter(storeId), textFilter("at", month.valueOn(), day, { type: "date", max: today() }));
  const heading = { detail: text.valueExplained({ zone: chosenZone() ?? pageZone() }) };
  const tabs = reportTabs("/reports/stock-value", query);
  /** @type {import("../../data/sources.js").Source<StoreValue>} */
  const source = listOf("/report/stock-value", "stores", { storeId, at, timeZone: at && chosenZone() });
  const stores = await readAll(source, Infinity).catch(unavailableBanner);
  if (!Array.isArray(stores)) return page(common.reports(), heading, tabs, filters, stores);
  const subject = () => [storeId, at ?? today()];
  const transitColumns = [...currencyColumns(month.inTransit(), stores, inTransit), ...currencyColumns(month.total(), stores, withTransit)];
  const withoutCost = stores.reduce((sum, store) => sum + store.itemsWithoutCost + (store.inTransit?.itemsWithoutCost ?? 0), 0);
  const parts = stores.flatMap((store) => store.categories.map((category) => ({ ...category, storeId: store.storeId })));
  const total = sumOfStock(stores);
  const negative = negativeValue(total);
  const store = storeColumn((/** @type {{ storeId: string }} */ record) => record.storeId);
  const category = { title: common.category(), value: (/** @type {CategoryValue} */ record) => record.category ?? text.noCategory() };
  const lists = await Promise.all([
    stores.length > 1 && valueList({ name: "value-stores", title: text.byStore(), subject }, stores, [store], transitColumns),
    stores.length > 1 && valueList({ name: "value-categories", title: text.byCategory(), subject }, sumByCategory(parts), [category]),
    valueList({ name: "stock-value", title: text.byStoreAndCategory(), subject }, parts, [store, category]),
  ]);
  return page(
    common.reports(),
    heading,
    tabs,
    filters,
    figures([
      [text.valueAtCost(), moneyLines(total.value)],
      negative.length > 0 && [lines.negativeClosing(), moneyLines(negative), "bad"],
      [month.inTransit(), moneyLines(sumByCurrency(stores.flatMap(inTransit)))],
      [month.totalWithTransit(), moneyLines(sumByCurrency(stores.flatMap(withTransit)))],
      [common.onHand(), unitLines(total.onHand)],
      [text.stockedItems(), number(total.items)],
      [text.withoutCost(), number(withoutCost), withoutCost > 0 && "warn"],
      [text.belowZero(), number(total.negativeItems), total.negativeItems > 0 && "bad"],
    ]),
    hint(text.countsExplained(), negative.length > 0 && ` ${explanations.negativeClosing()}`),
    ...lists,
  );
}
