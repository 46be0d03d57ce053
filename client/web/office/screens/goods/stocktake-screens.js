// @ts-check
// The stocktakes of all stores, and reviewing and posting one.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime, number } from "../../../shared/locale.js";
import { refresh, withFilters } from "../../app/router.js";
import { at, ifVersionOf, listOf, readAll, request, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { rankDifferences, sumByCurrency } from "../../data/totals.js";
import { may, seesCosts } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { choice, radio, storeFilter } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { actionLink, banner, figures, filterBar, page, tabs } from "../../parts/layout.js";
import { link, storeLink } from "../../parts/links.js";
import { itemColumns, listCard, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";
import { moneyLines, valueColumns } from "../../parts/total-columns.js";
import { openNewStocktake } from "./stocktake-form.js";

/** @typedef {import("../../../shared/api-types.d.ts").Stocktake} Stocktake */
/** @typedef {import("../../../shared/api-types.d.ts").StocktakeLine} Line */

/** The dialog counts the uncounted rows up to this many. */
const MOST_UNCOUNTED = 10_000;
const POSTING_POLL_MS = 1500;

/** @type {(stocktake: Stocktake) => [string, ("good" | "warn")?]} */
function stateOf({ status, submitted, heldItems }) {
  if (heldItems) return [text.hasLateTallies(), "warn"];
  if (status === "OPEN") return submitted ? [text.submitted(), "warn"] : [text.counting()];
  return status === "POSTED" ? [text.posted(), "good"] : [status === "POSTING" ? text.posting() : text.cancelledStocktake()];
}

/** @param {Stocktake} stocktake */
const nameOf = ({ reference }) => reference ?? common.stocktake();

/** @param {Stocktake} stocktake */
const countersOf = ({ counters = [], openedBy }) =>
  counters.map(({ name, by, counterId }) => name ?? by ?? counterId).join(", ") || openedBy;

/** @returns {Pick<import("../../parts/table.js").List<Stocktake>, "name" | "columns">} */
export const stocktakeList = () => ({
  name: "stocktakes",
  columns: [
    { title: common.stocktake(), value: nameOf, show: (stocktake) => link(at`/stocktakes/${stocktake.stocktakeId}`, nameOf(stocktake)) },
    storeColumn((/** @type {Stocktake} */ { storeId }) => storeId),
    { title: common.status(), value: (stocktake) => stateOf(stocktake)[0], show: (stocktake) => badge(...stateOf(stocktake)) },
    { title: text.itemsCounted(), value: ({ countedItems }) => countedItems, isNumber: true },
    { title: common.who(), value: countersOf },
    timeColumn(text.opened(), ({ openedAt }) => openedAt),
  ],
});

/** @type {import("../../app/router.js").Screen} */
export async function stocktakesScreen({ query }) {
  const storeId = query.get("store") ?? "";
  const views = [
    ["", text.submitted()],
    ["OPEN", text.allOpen()],
    ["POSTED", text.posted()],
  ];
  const [status, title] = views.find(([name]) => name === query.get("status")) ?? views[0];
  const source = listOf("/stocktakes", "stocktakes", { storeId, status, submitted: !status });
  const [filter, list] = await Promise.all([
    storeFilter(storeId),
    listCard({ ...stocktakeList(), title, source, empty: text.noStocktakes() }),
  ]);
  return page(
    common.stocktakes(),
    { actions: [may.floor() && dialogAction("new-stocktake", text.newStocktake(), () => openNewStocktake(storeId), "primary")] },
    tabs(views.map(([name, label]) => [withFilters({ status: name }), label, name === status])),
    filterBar(filter),
    list,
  );
}

/** @type {(stocktakeId: string, filter: string) => import("../../data/client.js").Source<Line>} */
const linesOf = (stocktakeId, filter) => listOf(at`/stocktakes/${stocktakeId}`, "lines", { filter });

/**
 * What a review depends on. The page compares it just before it writes, because only a posting from model version 9 on has a condition.
 * @param {string} stocktakeId
 */
async function tallied(stocktakeId) {
  const [{ status, tallies, countedItems, heldItems, version }, lines] = await Promise.all([
    request(at`/stocktakes/${stocktakeId}`, { limit: 1 }),
    readAll(linesOf(stocktakeId, "variance"), Infinity),
  ]);
  const differing = lines.filter(({ counted }) => counted !== null);
  return {
    status,
    heldItems,
    version,
    lines,
    differing: differing.length,
    state: JSON.stringify([status, tallies, countedItems, heldItems, differing.map(({ itemId, counted }) => [itemId, counted])]),
  };
}

/**
 * @type {(stocktake: Stocktake, reviewed: string, path: string, body: () => object, done: { message: string, url?: string }) =>
 *   import("../../parts/forms.js").Form["act"]}
 */
const ifUnchanged =
  ({ stocktakeId }, reviewed, path, body, done) =>
  async ({ key, isRetry }) => {
    const now = await tallied(stocktakeId);
    // If the earlier submission may have made the change, the idempotency key gets its result.
    const mayBeDone = isRetry && (path === "post-late" ? !now.heldItems : now.status !== "OPEN");
    if (!mayBeDone && now.state !== reviewed) throw staleError();
    await write(key, "POST", at`/stocktakes/${stocktakeId}/${path}`, body());
    return done;
  };

/** @type {(stocktake: Stocktake, reviewed: Awaited<ReturnType<typeof tallied>>) => Promise<void>} */
async function openPost(stocktake, { differing, state, version }) {
  const uncounted = (await readAll(linesOf(stocktake.stocktakeId, "uncounted"), MOST_UNCOUNTED)).filter(({ variance }) => variance);
  const [keep, zero] = [radio("uncounted", "KEEP", true), radio("uncounted", "ZERO")];
  const rest = h(
    "fieldset",
    {},
    h("legend", {}, text.uncountedRows({ count: uncounted.length })),
    choice(keep, text.keepUncounted()),
    choice(
      zero,
      text.zeroUncounted(),
      stocktake.category ? text.zeroCategoryHint({ category: stocktake.category }) : text.zeroUncountedHint(),
    ),
  );
  const act = ifUnchanged(stocktake, state, "post", () => ({ uncounted: zero.checked ? "ZERO" : "KEEP", ...ifVersionOf({ version }) }), {
    message: text.stocktakePosted(),
  });
  openDialog(text.postStocktake(), {
    content: [h("p", {}, text.postExplained({ count: differing, store: stocktake.storeId })), uncounted.length > 0 && rest],
    submit: text.post(),
    act,
  });
}

/** @param {Line[]} lines What has not been counted yet follows the real differences. */
const ranked = (lines) => [
  ...rankDifferences(lines.filter(({ counted }) => counted !== null)),
  ...rankDifferences(lines.filter(({ counted }) => counted === null)),
];

/** @type {(lines: Line[]) => import("../../parts/layout.js").Figure[]} */
function valueFigures(lines) {
  const values = lines.flatMap(({ counted, varianceValue }) => (counted !== null && varianceValue ? [varianceValue] : []));
  /** @param {number} sign */
  const total = (sign) =>
    moneyLines(
      sumByCurrency(
        values.map((value) => ({ ...value, amountMinor: sign * value.amountMinor })).filter(({ amountMinor }) => amountMinor > 0),
      ),
    );
  if (values.length === 0) return [];
  return [
    [text.missingAtCost(), total(-1)],
    [text.foundAtCost(), total(1)],
  ];
}

/** @param {Line} line */
const resultOf = ({ result, held, moved }) => [
  result === "SUPERSEDED" && badge(text.superseded(), "warn"),
  result === "FAILED" && badge(text.countAgain(), "bad"),
  Boolean(held) && badge(text.late(), "warn"),
  moved !== 0 && badge(text.movedWhileCounted()),
];

/** @type {import("../../app/router.js").Screen} */
export async function stocktakeScreen({ ids: [stocktakeId], query, signal }) {
  // This is read before the lines, so that it cannot be newer than they are.
  const reviewed = await tallied(stocktakeId);
  /** @type {Stocktake} */
  const stocktake = await request(at`/stocktakes/${stocktakeId}`, { limit: 1 });
  const { storeId, status, runId, failedItems, heldItems } = stocktake;
  const views = [
    ["variance", text.differences()],
    ["counted", text.counted()],
    ["uncounted", text.notCounted()],
  ];
  const [view, title] = views.find(([name]) => name === query.get("view")) ?? views[0];
  const lines = await listCard({
    name: "stocktake",
    title,
    about: view === "variance" && reviewed.lines.some(({ varianceValue }) => varianceValue) ? text.rankedByValue() : undefined,
    source: view === "variance" ? ranked(reviewed.lines) : linesOf(stocktakeId, view),
    items: ({ itemId }) => [itemId],
    empty: stocktake.linesRemoved ? text.linesRemoved() : undefined,
    columns: [
      ...itemColumns(
        (/** @type {Line} */ { itemId }) => itemId,
        () => storeId,
      ),
      quantityColumn(text.inTheBooks(), (/** @type {Line} */ { expected }) => expected),
      quantityColumn(text.counted(), (/** @type {Line} */ { counted }) => counted),
      quantityColumn(text.difference(), (/** @type {Line} */ { variance }) => variance, { isChange: true }),
      ...(seesCosts() ? valueColumns(text.atCost(), (/** @type {Line} */ { varianceValue }) => varianceValue) : []),
      timeColumn(common.when(), ({ countedAt }) => countedAt),
      { title: common.notes(), show: resultOf },
    ],
  });
  if (status === "POSTING") setTimeout(() => signal.aborted || refresh(), POSTING_POLL_MS);

  /** @type {(name: string, label: string, explanation: string, message: string) => HTMLElement} */
  const simple = (name, label, explanation, message) =>
    dialogAction(name, label, () =>
      openDialog(label, {
        content: [h("p", {}, explanation)],
        submit: label,
        isDangerous: name === "cancel",
        act: ifUnchanged(stocktake, reviewed.state, name, () => (name === "cancel" ? {} : ifVersionOf(reviewed)), { message }),
      }),
    );
  const mayPost = may.stock(storeId);
  const actions = [
    mayPost && status === "OPEN" && simple("cancel", text.discardStocktake(), text.discardExplained(), text.stocktakeDiscarded()),
    mayPost && status === "OPEN" && dialogAction("post", text.post(), () => openPost(stocktake, reviewed), "primary"),
    mayPost &&
      Boolean(heldItems) &&
      simple("post-late", text.postLate(), text.postLateExplained({ count: heldItems ?? 0 }), text.stocktakePosted()),
    mayPost && runId ? actionLink(at`/runs/${runId}`, text.undoPosting()) : null,
    status !== "OPEN" && actionLink("/stocktakes", text.nextStocktake(), "primary"),
  ];
  const stillCounting = (stocktake.counters ?? [])
    .filter((counter) => counter.status === "COUNTING")
    .map(({ name, counterId }) => name ?? counterId);
  return page(
    nameOf(stocktake),
    {
      back: ["/stocktakes", common.stocktakes()],
      badges: [badge(...stateOf(stocktake)), stocktake.category ? badge(`${common.category()}: ${stocktake.category}`) : null],
      detail: [storeLink(storeId), " · ", dateTime(stocktake.openedAt), " · ", userText(countersOf(stocktake) ?? "")],
      actions,
    },
    stillCounting.length > 0 && banner("warn", text.stillCounting({ names: stillCounting.join(", ") })),
    failedItems > 0 && banner("bad", text.failedItems({ count: failedItems })),
    figures([
      [text.itemsCounted(), number(stocktake.countedItems)],
      [text.differences(), number(reviewed.differing), reviewed.differing > 0 && "warn"],
      ...valueFigures(reviewed.lines),
      [text.itemsBooked(), number(stocktake.bookedItems)],
    ]),
    tabs(views.map(([name, label]) => [withFilters({ view: name }), label, name === view])),
    lines,
  );
}
