// @ts-check
// The lists of lots: those that expire soon, those that are recalled, and those of one item.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { filterBy } from "../../app/router.js";
import { at, request } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { SOON_DAYS, inDays, lotsOf } from "../../data/lot-sources.js";
import { recalledLots } from "../../data/off-sale.js";
import { readAll } from "../../data/sources.js";
import { sumByCurrency } from "../../data/totals.js";
import { seesChain, seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-lots.js";
import { text as common } from "../../messages/messages-office.js";
import { field, select, storeFilter } from "../../parts/fields.js";
import { banner, figures, filterBar } from "../../parts/layout.js";
import { lotColumn, lotLink, lotList } from "../../parts/lot-columns.js";
import { itemColumns, timeColumn } from "../../parts/table.js";
import { moneyLines } from "../../parts/total-columns.js";

/** @typedef {import("../../../shared/api-types.d.ts").StoreLot} StoreLot */
/** @typedef {import("../../../shared/api-types.d.ts").StoppedLot} StoppedLot */
/** @typedef {import("../../../shared/api-types.d.ts").LotTrace} LotTrace */

const HORIZON_DAYS = [0, 3, SOON_DAYS, 14, 30, 90, 365];
/** The page reads this many lots to order and total them, which takes some seconds. */
const MOST_LOTS = 20_000;

/** @type {(one: StoreLot, other: StoreLot) => number} Those that have probably been sold come last. */
const byUrgency = (one, other) =>
  Number(other.likelyQty > 0) - Number(one.likelyQty > 0) || (one.expiresOn ?? "").localeCompare(other.expiresOn ?? "");

/** @param {StoreLot[]} lots */
function totals(lots) {
  const likely = lots.filter(({ likelyQty }) => likelyQty > 0);
  const withoutCost = lots.filter(({ maxValue }) => !maxValue).length;
  return figures([
    [text.likelyLots(), number(likely.length)],
    seesCosts() && [text.likelyAtCost(), moneyLines(sumByCurrency(lots.flatMap(({ likelyValue }) => likelyValue ?? [])))],
    seesCosts() && [text.atMostAtCost(), moneyLines(sumByCurrency(lots.flatMap(({ maxValue }) => maxValue ?? [])))],
    seesCosts() && withoutCost > 0 && [text.withoutCost(), number(withoutCost), "warn"],
  ]);
}

/** @param {URLSearchParams} query */
export async function expiringLots(query) {
  const store = query.get("store") ?? "";
  const days = HORIZON_DAYS.find((known) => String(known) === query.get("days")) ?? SOON_DAYS;
  const expiresBy = inDays(days);
  const horizon = select(
    "days",
    HORIZON_DAYS.map((count) => [String(count), count === 0 ? text.byToday() : text.withinDays({ count })]),
    String(days),
  );
  horizon.addEventListener("change", () => filterBy({ days: horizon.value }));
  const filters = filterBar(await storeFilter(store), field(text.expiry(), horizon));
  const lots = await readAll(lotsOf(store, { expiresBy }), MOST_LOTS);
  if (!store && lots.length > MOST_LOTS) return [filters, banner("warn", text.tooMany({ most: MOST_LOTS }))];
  const list = await listCard({
    ...lotList(),
    name: "expiring",
    title: text.expiringLots(),
    about: text.figuresExplained(),
    empty: text.noneExpiring(),
    source: lots.sort(byUrgency),
    subject: () => [store, expiresBy],
  });
  return [filters, lots.length > 0 && totals(lots), list];
}

/** @param {StoppedLot} stop The cell fills itself, so that only the rows in view are traced. */
function storesToCheck({ itemId, lot }) {
  const cell = h("span", { "aria-busy": "true" });
  /** @param {LotTrace} trace */
  const count = ({ stores }) => new Set(stores.filter(({ blockedQty }) => blockedQty > 0).map(({ storeId }) => storeId)).size;
  void request(at`/catalog/${itemId}/lots/${lot}`)
    .then((trace) => (trace.stores.length > 0 ? number(count(trace)) : badge(text.unknownCode(), "warn")))
    .catch(() => "?")
    .then((content) => (cell.append(content), cell.removeAttribute("aria-busy")));
  return cell;
}

export const recallList = () =>
  listCard({
    name: "recalls",
    title: text.recalledLots(),
    empty: text.noRecalls(),
    source: recalledLots().toReversed(),
    pageSize: 20,
    items: ({ itemId }) => [itemId],
    columns: [
      lotColumn(),
      ...itemColumns((/** @type {StoppedLot} */ { itemId }) => itemId),
      { title: common.reason(), value: ({ reason }) => reason },
      timeColumn(text.recalledAt(), (/** @type {StoppedLot} */ { since }) => since),
      seesChain() && { title: text.storesToCheck(), isNumber: true, show: storesToCheck },
    ],
  });

/** @type {(item: string) => HTMLElement | false} */
export function recallBanner(item) {
  const stops = recalledLots().filter(({ itemId }) => itemId === item);
  const line = (/** @type {StoppedLot} */ { lot, reason }) =>
    h("p", {}, h("strong", {}, lotLink(item, lot, text.isRecalled({ lot }))), " · ", userText(reason));
  return stops.length > 0 && banner("bad", stops.map(line));
}

/** @type {(item: string, store: string) => Promise<HTMLElement | false>} Nothing for an item without lots. */
export async function itemLots(item, store) {
  const lots = await readAll(lotsOf(store, { itemId: item }), Infinity).catch(failureText);
  // The rest of the page needs no ledger.
  if (!Array.isArray(lots)) return banner("warn", `${text.lotsUnread()} ${lots}`);
  const list = { ...lotList(item), name: "lots", title: text.lots(), about: text.figuresExplained(), subject: () => [item, store] };
  return lots.length > 0 && listCard({ ...list, source: lots });
}
