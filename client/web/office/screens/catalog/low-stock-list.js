// @ts-check
// The list of low stock, which is the second tab of Items.

import { lowStockRows } from "../../data/low-stock.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-home.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { storeFilter } from "../../parts/fields.js";
import { itemColumns, quantityColumn, storeColumn } from "../../parts/table.js";
import { balanceColumns } from "./store-screens.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */

/** @param {string} store Empty for all of the viewer's stores. */
export const lowStockList = async (store) =>
  listCard({
    name: "low-stock",
    title: text.lowOrSoldOut(),
    about: text.lowAbout(),
    empty: text.noneLow(),
    source: await lowStockRows(store),
    filters: [await storeFilter(store)],
    items: ({ itemId }) => [itemId],
    columns: [
      ...itemColumns(
        (/** @type {Row} */ row) => row.itemId,
        (row) => row.storeId,
      ),
      storeColumn((/** @type {Row} */ row) => row.storeId),
      quantityColumn(stock.lowStockLevel(), (/** @type {Row} */ row) => row.lowStockAt),
      ...balanceColumns(),
    ],
  });
