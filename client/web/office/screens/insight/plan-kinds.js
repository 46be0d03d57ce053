// @ts-check
// The planner's three kinds of suggestions: their options, their columns, and what accepting some of them writes.

import { userText } from "../../../shared/components.js";
import { countReasonText } from "../../../shared/count-reasons.js";
import { h } from "../../../shared/elements.js";
import { derivedUuid, newUuid } from "../../../shared/ids.js";
import { number } from "../../../shared/locale.js";
import { addDays, localDate } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { amount, decimalsOf } from "../../data/catalog.js";
import { at, find, write } from "../../data/client.js";
import { problemText } from "../../data/failures.js";
import { may, seesCosts } from "../../data/viewer.js";
import { countReasons, text } from "../../messages/messages-office-insight.js";
import { text as common } from "../../messages/messages-office.js";
import { checkbox, choice, endOfDay, field, input, optional } from "../../parts/fields.js";
import { storeCell } from "../../parts/links.js";
import { quantityColumn } from "../../parts/table.js";
import { valueColumns } from "../../parts/total-columns.js";
import { listLines } from "../goods/transfer-records.js";
import { supplierTable, valueOf } from "./plan-suppliers.js";
import { topUp } from "./plan-top-up.js";

/**
 * A line of the command's JSON output.
 * @typedef {{ storeId: string, itemId: string } & Record<string, any>} Suggestion
 * @typedef {{ isDone: boolean, message: string, wasDone?: boolean, transferId?: string }} Outcome
 *
 * @typedef {object} PlanKind
 * @property {string} name The job.
 * @property {string} title
 * @property {string} about
 * @property {() => { elements: HTMLElement[], read: () => import("../../data/client.js").Parameters }} options
 * @property {import("../../parts/table.js").Column<Suggestion>[]} columns
 * @property {(report: any) => number} [changes] How many lines would change anything, if not all. They come first.
 * @property {(line: Suggestion) => boolean} mayAccept
 * @property {(lines: Suggestion[], plannedOn: string) => { content: (HTMLElement | false)[],
 *   accept: (attempt: import("../../parts/forms.js").Attempt) => Promise<Outcome[]> }} confirmation
 */

/** @type {(name: string, value: number, max: number) => HTMLInputElement} */
const wholeNumber = (name, value, max) => input(name, { type: "number", min: 1, max, value, required: true });

/** @type {(value: number | null | undefined, decimals?: number) => string} */
const rounded = (value, decimals = 1) => (typeof value === "number" ? number(Math.round(value * 10 ** decimals), decimals) : "");

/** @type {(line: Suggestion, result: import("./plan-top-up.js").Result) => Outcome} */
function orderOutcome(line, { qty, transferId, problem }) {
  if (problem) return { isDone: false, message: problemText(problem) };
  if (qty === 0) return { isDone: true, wasDone: true, message: text.acceptedEarlier(), transferId };
  return { isDone: true, message: qty < line.qty ? text.toppedUp({ amount: amount(qty, line.itemId) }) : text.accepted(), transferId };
}

/** @returns {PlanKind} */
const replenishment = () => ({
  name: "replenishment",
  title: text.replenishment(),
  about: text.replenishmentAbout(),
  options() {
    const [least, target, onlySuppliers] = [wholeNumber("min-cover", 7, 365), wholeNumber("cover", 14, 365), checkbox("no-transfers")];
    const read = () => ({
      "min-cover": `${least.value}d`,
      cover: `${Math.max(Number(target.value), Number(least.value))}d`,
      "no-transfers": onlySuppliers.checked,
    });
    return { elements: [field(text.minCover(), least), field(text.cover(), target), choice(onlySuppliers, text.onlySuppliers())], read };
  },
  columns: [
    quantityColumn(common.quantity(), (line) => line.qty),
    {
      title: text.source(),
      value: (line) => line.fromStoreId ?? line.supplier ?? common.supplier(),
      show: (line) => (line.fromStoreId ? storeCell(line.fromStoreId) : userText(line.supplier ?? common.supplier())),
    },
    ...(seesCosts() ? valueColumns(text.valueAtCost(), valueOf) : []),
    { title: common.reference(), value: (line) => line.reference, isHidden: true },
    {
      title: text.soldPerDay(),
      isNumber: true,
      value: (line) => line.soldPerDay / 10 ** decimalsOf(line.itemId),
      show: (line) => rounded(line.soldPerDay / 10 ** decimalsOf(line.itemId), 2),
    },
    { title: text.daysOfCover(), isNumber: true, value: (line) => line.daysOfCover, show: (line) => rounded(line.daysOfCover) },
  ],
  mayAccept: (line) => may.stock(line.fromStoreId ?? line.storeId),
  confirmation(lines) {
    const deliveries = lines.filter((line) => !line.fromStoreId);
    const transfers = lines.length - deliveries.length;
    const [date, supplier] = [
      input("expected", { type: "date", required: true, value: addDays(localDate(Date.now()), 3) }),
      input("supplier", { maxlength: 120 }),
    ];
    const content = [
      transfers > 0 && h("p", {}, text.requestsTransfers({ count: transfers })),
      deliveries.length > 0 && h("p", {}, text.announcesDeliveries({ count: deliveries.length })),
      deliveries.length > 0 && supplierTable(deliveries),
      field(text.expectedOn(), date),
      deliveries.some((line) => !line.supplier) && field(text.supplierOptional(), supplier, text.fallbackSupplierHint()),
    ];
    /** @param {import("./plan-top-up.js").Order} order */
    const commandOf = ({ line, transferId, qty }) => ({
      op: "transfer",
      requested: Boolean(line.fromStoreId) || undefined,
      transferId,
      itemId: line.itemId,
      qty,
      toStoreId: line.storeId,
      fromStoreId: line.fromStoreId ?? undefined,
      expectedAt: endOfDay(date),
      reference: line.reference,
      supplier: line.fromStoreId ? undefined : (line.supplier ?? optional(supplier)),
    });
    const order = topUp(lines, {
      linesTo: (toStoreId) => listLines({ toStoreId }),
      // The lines' ids make a retry idempotent.
      send: async (orders) => (await write(newUuid(), "POST", "/batch", { commands: orders.map(commandOf) })).outcomes,
    });
    const accept = async () => (await order()).map((result, position) => orderOutcome(lines[position], result));
    return { content, accept };
  },
});

/** @type {(error: unknown) => Outcome} A refusal concerns one line, and any other failure the whole attempt. */
function refusal(error) {
  if (error instanceof RequestError && [403, 404, 409, 422].includes(error.status))
    return { isDone: false, message: problemText({ ...error.problem, code: error.code }) };
  throw error;
}

/** A row's version rises with every sale, so a write that loses to one is tried again. */
const POLICY_TRIES = 3;

/**
 * Sets a buffer, unless somebody has changed the safety stock since the plan.
 * @type {(line: Suggestion, key: string) => Promise<Outcome>}
 */
async function setBuffer({ storeId, itemId, current, safetyStock, withheld, rankingBuffer }, key) {
  const path = at`/inventory/${storeId}/items/${itemId}`;
  for (let tries = 1; ; tries++) {
    const row = await find(path);
    if (!row || ![current, safetyStock].includes(row.safetyStock)) return { isDone: false, message: text.changedSincePlan() };
    const body = {
      plannedSafetyStock: withheld,
      rankingBuffer: rankingBuffer || row.rankingBuffer ? rankingBuffer : undefined,
      expectedVersion: row.version,
    };
    const error = await write(derivedUuid(key, path, row.version), "PUT", `${path}/policy`, body).then(
      () => null,
      (failure) => failure,
    );
    if (!error) return { isDone: true, message: text.accepted() };
    if (error.code !== "version_conflict" || tries === POLICY_TRIES) return refusal(error);
  }
}

/** @returns {PlanKind} */
const safetyStock = () => ({
  name: "safety-stock",
  title: text.safetyStock(),
  about: text.safetyStockAbout(),
  options() {
    const hours = wholeNumber("time-to-pick", 4, 720);
    return { elements: [field(text.hoursToPick(), hours)], read: () => ({ "time-to-pick": `${hours.value}h` }) };
  },
  columns: [
    quantityColumn(text.now(), (line) => line.current),
    quantityColumn(text.suggested(), (line) => line.safetyStock),
    quantityColumn(text.rankingBuffer(), (line) => line.rankingBuffer),
    {
      title: common.reason(),
      value: (line) =>
        text.bufferReason({
          sold: rounded(line.soldBeforePick / 10 ** decimalsOf(line.itemId)),
          lost: rounded(line.lostUnseen / 10 ** decimalsOf(line.itemId)),
        }),
    },
  ],
  changes: ({ raised, lowered, reranked }) => raised + lowered + reranked,
  mayAccept: (line) => may.stock(line.storeId),
  confirmation: (lines) => ({
    content: [h("p", {}, text.setsBuffers({ count: lines.length }))],
    async accept({ key }) {
      const outcomes = [];
      for (let start = 0; start < lines.length; start += 6)
        outcomes.push(...(await Promise.all(lines.slice(start, start + 6).map((line) => setBuffer(line, key)))));
      return outcomes;
    },
  }),
});

/**
 * The stocktake of the day's plan for these items. One that was discarded does not count.
 * @type {(day: string, store: string, items: string[]) => Promise<{ stocktakeId: string, exists: boolean }>}
 */
async function plannedStocktake(day, store, items) {
  let stocktakeId = `ST-${derivedUuid(day, store, items)}`;
  for (;;) {
    const earlier = await find(at`/stocktakes/${stocktakeId}`);
    if (earlier?.status !== "CANCELLED") return { stocktakeId, exists: Boolean(earlier) };
    stocktakeId = `ST-${derivedUuid(stocktakeId)}`;
  }
}

/** @param {Record<string, any>} line It has `reasons` if it comes from a count list, and only `reason` if the planner has ranked it. */
function whyCounted({ itemId, reason, reasons }) {
  if (reasons?.length) return countReasonText(reasons[0], (qty) => amount(qty, itemId));
  return countReasons[/** @type {keyof typeof countReasons} */ (reason)]?.() ?? reason;
}

/** @returns {PlanKind} */
const counts = () => ({
  name: "counts",
  title: text.countsToDo(),
  about: text.countsAbout(),
  options() {
    const rows = wholeNumber("rows", 10, 1000);
    return { elements: [field(text.rowsPerStore(), rows)], read: () => ({ rows: rows.value }) };
  },
  columns: [
    quantityColumn(common.onHand(), (line) => line.onHand),
    { title: common.reason(), value: whyCounted },
    // Without a count, the days are those of the row's history.
    { title: text.daysUncounted(), isNumber: true, value: (line) => (line.lastCountedAt === null ? null : line.uncountedDays) },
  ],
  mayAccept: (line) => may.floor(line.storeId),
  confirmation(lines, plannedOn) {
    const stores = [...new Set(lines.map((line) => line.storeId))];
    /** @param {import("../../parts/forms.js").Attempt} attempt */
    async function accept({ key, isRetry }) {
      /** @type {Map<string, Outcome>} */
      const outcomes = new Map();
      for (const storeId of stores) {
        const itemIds = lines
          .filter((line) => line.storeId === storeId)
          .map((line) => line.itemId)
          .sort();
        const { stocktakeId, exists } = await plannedStocktake(plannedOn, storeId, itemIds);
        if (exists && !isRetry) {
          outcomes.set(storeId, { isDone: true, wasDone: true, message: text.acceptedEarlier() });
          continue;
        }
        // `holdfast plan counts` opens no other while one with this reference is open.
        const body = {
          stocktakeId,
          storeId,
          itemIds,
          reference: `Planned counts ${plannedOn}`,
        };
        outcomes.set(
          storeId,
          await write(derivedUuid(key, storeId), "POST", "/stocktakes", body).then(
            () => ({ isDone: true, message: text.accepted() }),
            refusal,
          ),
        );
      }
      return lines.flatMap((line) => outcomes.get(line.storeId) ?? []);
    }
    return { content: [h("p", {}, text.opensStocktakes({ count: stores.length }))], accept };
  },
});

export const planKinds = () => [replenishment(), safetyStock(), counts()];
