// @ts-check
// The lists of what needs attention. The first screen counts them, and the attention screen shows them.

import { SOON_DAYS, WATCHED_RECALLS, likelyToExpire, uncheckedRecalls } from "../../data/lot-sources.js";
import { listOf } from "../../data/sources.js";
import { differingOrPaused } from "../../data/tills.js";
import { may, requiredStore } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-attention.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text as orders } from "../../messages/messages-office-order-history.js";
import { text as tills } from "../../messages/messages-office-tills.js";
import { text as common } from "../../messages/messages-office.js";
import { lotList } from "../../parts/lot-columns.js";
import { itemColumns, storeColumn, timeColumn } from "../../parts/table.js";
import { tillColumns } from "../../parts/till-status.js";
import { balanceColumns, linkBadge } from "../catalog/store-screens.js";
import { stocktakeList } from "../goods/stocktake-screens.js";
import { transferList } from "../goods/transfer-screens.js";
import { orderList } from "../orders/order-list-screen.js";
import { inEnglish } from "../../parts/english.js";
import { groupReader, letterGroupList } from "./letter-screen.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {import("../../../shared/api-types.d.ts").StoreStatus} StoreStatus */

/**
 * `count` says how many things some records stand for, if not one each. A tile whose records all fail `isUrgent` is not highlighted.
 * `href` is a fuller page, to which its tile leads.
 * @typedef {import("../../lists/list-card.js").List<any> & { source: import("../../data/sources.js").Source<any>, summary: string,
 *   hasStoreFilter?: boolean, href?: string, count?: (records: any[]) => number, isUrgent?: (record: any) => boolean }} AttentionList
 */

const UNCOLLECTED_AFTER_DAYS = 3;
const DAY_MS = 86_400_000;

/** @type {(query: URLSearchParams) => AttentionList[]} */
export function attentionLists(query) {
  const storeId = query.get("store");
  const readyBefore = new Date(Date.now() - UNCOLLECTED_AFTER_DAYS * DAY_MS).toISOString();
  const readGroups = groupReader(requiredStore(query));
  /** @type {(AttentionList | false)[]} */
  const lists = [
    may.floor() && {
      ...letterGroupList(requiredStore(query), "FAILURE", readGroups),
      name: "letters",
      title: text.letters(),
      summary: text.lettersSummary(),
      about: text.lettersAbout(),
      hasStoreFilter: true,
    },
    {
      name: "oversold",
      title: text.oversold(),
      summary: text.oversoldSummary(),
      about: text.oversoldAbout(),
      source: listOf("/oversold", "rows"),
      items: (/** @type {Row} */ { itemId }) => [itemId],
      columns: [
        ...itemColumns(
          (/** @type {Row} */ row) => row.itemId,
          (row) => row.storeId,
        ),
        storeColumn((/** @type {Row} */ row) => row.storeId),
        ...balanceColumns(),
      ],
    },
    {
      ...lotList(),
      name: "recalls",
      title: lots.recallsToCheck(),
      summary: lots.recallsSummary(),
      about: lots.recallsAbout({ count: WATCHED_RECALLS }),
      source: uncheckedRecalls(storeId),
      hasStoreFilter: true,
    },
    {
      ...orderList(),
      name: "closed-stores",
      title: orders.inClosedStores(),
      summary: orders.inClosedStoresSummary(),
      about: orders.inClosedStoresAbout(),
      source: listOf("/orders", "orders", { status: "AWAITING_FULFILLMENT", storeClosed: true, storeId }),
      hasStoreFilter: true,
    },
    {
      ...orderList(),
      name: "payments",
      title: orders.paymentsDue(),
      summary: orders.paymentsDueSummary(),
      about: orders.paymentsDueAbout(),
      source: listOf("/orders", "orders", { paymentDue: true, storeId }),
      hasStoreFilter: true,
    },
    {
      ...orderList({ showsDue: true }),
      name: "refunds",
      title: text.refunds(),
      summary: text.refundsSummary(),
      about: text.refundsAbout(),
      source: listOf("/orders", "orders", { status: "REFUND_DUE", storeId }),
      hasStoreFilter: true,
    },
    {
      ...orderList({ showsHeld: true }),
      name: "held-refunds",
      title: text.heldRefunds(),
      summary: text.heldRefundsSummary(),
      about: text.heldRefundsAbout(),
      source: listOf("/orders", "orders", { status: "REFUND_HELD", storeId }),
      hasStoreFilter: true,
    },
    may.floor() && {
      ...letterGroupList(requiredStore(query), "NOTICE", readGroups),
      name: "notices",
      title: text.notices(),
      summary: text.noticesSummary(),
      about: text.noticesAbout(),
      hasStoreFilter: true,
    },
    {
      ...stocktakeList(),
      name: "stocktakes",
      title: text.stocktakes(),
      summary: text.stocktakesSummary(),
      about: text.stocktakesAbout(),
      source: listOf("/stocktakes", "stocktakes", { submitted: true, storeId }),
      hasStoreFilter: true,
    },
    {
      ...transferList(),
      name: "overdue",
      title: text.overdue(),
      summary: text.overdueSummary(),
      about: text.overdueAbout(),
      source: listOf("/transfers", "transfers", { status: "SHIPPED", expectedBefore: new Date().toISOString(), storeId }),
      hasStoreFilter: true,
    },
    {
      name: "silent",
      title: text.silent(),
      summary: text.silentSummary(),
      about: text.silentAbout(),
      source: listOf("/heartbeats", "stores", { silent: true }),
      columns: [
        storeColumn((/** @type {StoreStatus} */ status) => status.storeId),
        timeColumn(text.salesUntil(), (/** @type {StoreStatus} */ status) => status.completeThrough),
        timeColumn(text.lastHeard(), (/** @type {StoreStatus} */ status) => status.lastHeartbeatAt),
        { title: text.waitingEvents(), value: (/** @type {StoreStatus} */ status) => status.backlog, isNumber: true },
        {
          title: common.notes(),
          value: (/** @type {StoreStatus} */ status) => status.warning,
          show: ({ warning }) => warning && inEnglish(warning),
        },
      ],
    },
    {
      name: "tills",
      title: tills.attention(),
      summary: tills.attentionSummary(),
      about: tills.attentionAbout(),
      source: differingOrPaused(listOf("/heartbeats", "stores")),
      columns: [
        storeColumn((/** @type {StoreStatus} */ status) => status.storeId),
        { title: common.status(), show: linkBadge },
        ...tillColumns((/** @type {StoreStatus} */ status) => status),
        {
          title: common.notes(),
          value: (/** @type {StoreStatus} */ status) => status.warning,
          show: ({ warning }) => warning && inEnglish(warning),
        },
      ],
    },
    {
      ...orderList(),
      name: "uncollected",
      title: text.uncollected(),
      summary: text.uncollectedSummary({ count: UNCOLLECTED_AFTER_DAYS }),
      about: text.uncollectedAbout(),
      source: listOf("/orders", "orders", { status: "READY", readyBefore, storeId }),
      hasStoreFilter: true,
    },
    {
      ...lotList(),
      name: "expiring",
      title: lots.expiring(),
      summary: lots.expiringSummary({ count: SOON_DAYS }),
      about: lots.figuresExplained(),
      source: likelyToExpire(storeId),
      hasStoreFilter: true,
      href: "/items?view=expiring",
      isUrgent: ({ status }) => Boolean(status),
    },
  ];
  return lists.flatMap((list) => (list ? [{ ...list, empty: text.allClear() }] : []));
}
