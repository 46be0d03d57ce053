// @ts-check
// The rows that one store should count first, and how often such counts have found an error.

import { countReasonText } from "../../../shared/count-reasons.js";
import { number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { COUNT_LIST } from "../../../shared/store-reasons.js";
import { filterBy } from "../../app/router.js";
import { amount } from "../../data/catalog.js";
import { at, request } from "../../data/client.js";
import { storeList } from "../../data/stores.js";
import { may, requiredStore, seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text } from "../../messages/messages-office-stocktakes.js";
import { text as common } from "../../messages/messages-office.js";
import { field, select, storeFilter } from "../../parts/fields.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, figures, filterBar, hint, page } from "../../parts/layout.js";
import { itemColumns, quantityColumn, timeColumn } from "../../parts/table.js";
import { share } from "../insight/report-screen.js";
import { countAction } from "../stock/stock-actions.js";
import { openNewStocktake } from "./stocktake-form.js";
import { stocktakeTabs } from "./stocktake-screens.js";

/** @typedef {import("../../../shared/api-types.d.ts").CountListRow} Row */

/** @param {string} rankBy */
function rankFilter(rankBy) {
  const control = select(
    "rankBy",
    [
      ["UNITS", text.byUnits()],
      ["VALUE", text.byValue()],
    ],
    rankBy,
  );
  control.addEventListener("change", () => filterBy({ rankBy: control.value }));
  return field(text.rankBy(), control);
}

/** @type {(storeId: string, rows: Row[], filters: HTMLElement) => Promise<HTMLElement>} */
const rowsCard = (storeId, rows, filters) =>
  listCard({
    name: "count-list",
    title: text.countList(),
    about: text.countListAbout(),
    empty: text.nothingToCount(),
    source: rows,
    filters: [filters],
    items: ({ itemId }) => [itemId],
    columns: [
      ...itemColumns(
        (/** @type {Row} */ { itemId }) => itemId,
        () => storeId,
      ),
      { title: text.why(), value: ({ itemId, reasons }) => countReasonText(reasons[0], (qty) => amount(qty, itemId)) },
      quantityColumn(common.onHand(), (/** @type {Row} */ { onHand }) => onHand),
      quantityColumn(text.likelyError(), (/** @type {Row} */ { likelyErrorQty }) => likelyErrorQty),
      timeColumn(text.lastCounted(), ({ lastCountedAt }) => lastCountedAt),
      may.floor(storeId) && { title: common.actions(), show: ({ itemId }) => countAction({ storeId, itemId }, COUNT_LIST) },
    ],
  });

/** @type {import("../../app/router.js").Screen} */
export async function countListScreen({ query }) {
  const storeId = requiredStore(query) || (await storeList(undefined, 1)).records[0]?.storeId;
  const tabs = stocktakeTabs(storeId ?? "", null);
  if (!storeId) return page(common.stocktakes(), {}, tabs, hint(text.nothingToCount()));
  const rankBy = seesCosts() && query.get("rankBy") === "VALUE" ? "VALUE" : "UNITS";
  /** @type {import("../../../shared/api-types.d.ts").CountList} */
  const { rows, complete, results } = await request(at`/stores/${storeId}/count-list`, { rankBy });
  const filters = filterBar(await storeFilter(storeId, { isRequired: true }), seesCosts() && rankFilter(rankBy));
  const list = await rowsCard(storeId, rows, filters);
  const items = rows.map(({ itemId }) => itemId);
  const actions = [
    actionLink(url("/reports", { store: storeId }), text.allCountsReport()),
    may.floor(storeId) &&
      rows.length > 0 &&
      dialogAction("new-stocktake", goods.newStocktake(), () => openNewStocktake(storeId, items), "primary"),
  ];
  return page(
    common.stocktakes(),
    { actions },
    tabs,
    !complete && banner("warn", text.listIncomplete()),
    list,
    figures([
      [text.listCounts({ days: results.days }), number(results.counts)],
      [text.errorsFound(), results.counts > 0 ? `${number(results.errorsFound)} (${share(results.errorsFound, results.counts)})` : "–"],
    ]),
  );
}
