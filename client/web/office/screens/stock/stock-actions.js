// @ts-check
// The buttons that change stock, on the pages of a store and of a balance. A viewer gets those that their role allows.

import { may } from "../../data/viewer.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text } from "../../messages/messages-office-stock.js";
import { dialogAction } from "../../parts/forms.js";
import { openNewStocktake } from "../goods/stocktake-form.js";
import { readRow } from "./balance-dialog.js";
import { openReceipt } from "./balance-receipt.js";
import { openAdjustment, openBlock, openBlockEnding, openCount, openWriteOff } from "./correction-forms.js";
import { openNewBalance } from "./new-balance-form.js";
import { openLevels, openReactivation, openRetirement } from "./policy-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {Pick<Row, "storeId" | "itemId">} RowKey */

/** @type {(row: RowKey, name: string, label: string, open: (row: Row) => unknown) => HTMLElement} The page's row may be hours old. */
const rowAction = (row, name, label, open) => dialogAction(name, label, async () => open(await readRow(row)));

/** @type {(row: RowKey, reason?: string) => HTMLElement} */
export const countAction = (row, reason) => rowAction(row, "count", text.count(), (current) => openCount(current, reason));

/** @type {(storeId: string) => HTMLElement[]} */
export function storeStockActions(storeId) {
  if (!may.floor(storeId)) return [];
  return [
    dialogAction("new-stocktake", goods.newStocktake(), () => openNewStocktake(storeId)),
    dialogAction("stock-item", text.stockAnItem(), () => openNewBalance(storeId)),
  ];
}

/** @param {Row} row The viewer has at least the role `floor` in its store. */
export function balanceActions(row) {
  const isManager = may.stock(row.storeId);
  return [
    countAction(row),
    rowAction(row, "receive", text.receive(), openReceipt),
    rowAction(row, "write-off", text.writeOff(), openWriteOff),
    rowAction(row, "block", text.block(), openBlock),
    isManager && rowAction(row, "adjust", text.adjust(), openAdjustment),
    isManager && rowAction(row, "levels", text.levels(), openLevels),
    isManager && !row.retired && rowAction(row, "retire", text.retire(), openRetirement),
    isManager && row.retired && rowAction(row, "reactivate", text.reactivate(), openReactivation),
    dialogAction("new-stocktake", goods.newStocktake(), () => openNewStocktake(row.storeId, [row.itemId])),
  ];
}

/** @type {(row: Row, holdId: string) => HTMLElement[]} */
export const blockActions = (row, holdId) => [
  rowAction(row, "release-block", text.release(), (current) => openBlockEnding(current, holdId, "releaseBlock")),
  rowAction(row, "write-off-block", text.writeOff(), (current) => openBlockEnding(current, holdId, "writeOff")),
];
