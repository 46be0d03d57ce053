// @ts-check
// The stocktakes of all stores, and the review of one.

import { badge, userText } from "../../../shared/components.js";
import { isLargeLine, isLikelyTypo, likelyTypos } from "../../../shared/differences.js";
import { h } from "../../../shared/elements.js";
import { dateTime, number } from "../../../shared/locale.js";
import { referenceText } from "../../../shared/references.js";
import { url } from "../../../shared/navigation.js";
import { refresh, withFilters } from "../../app/router.js";
import { amount, loadItems, nameOf as itemName } from "../../data/catalog.js";
import { at } from "../../data/client.js";
import { listOf } from "../../data/sources.js";
import { may, seesCosts } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { text as counts } from "../../messages/messages-office-stocktakes.js";
import { text as common } from "../../messages/messages-office.js";
import { actorName } from "../../parts/authors.js";
import { storeFilter } from "../../parts/fields.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, banner, figures, page, tabs } from "../../parts/layout.js";
import { link, storeLink } from "../../parts/links.js";
import { itemColumns, quantityColumn, storeColumn, timeColumn } from "../../parts/table.js";
import { valueColumns } from "../../parts/total-columns.js";
import { openCountEntry } from "../stock/stocktake-entry.js";
import { canAcceptBooks, openLineCorrection, openLineExclusion } from "../stock/stocktake-line-forms.js";
import { openDiscarding, openLatePosting, openPosting } from "../stock/stocktake-posting.js";
import { differenceTotals, readReview, reviewWarnings, uncostedHint } from "../stock/stocktake-review.js";
import { openNewStocktake } from "./stocktake-form.js";

/** @typedef {import("../../../shared/api-types.d.ts").Stocktake} Stocktake */
/** @typedef {import("../../../shared/api-types.d.ts").StocktakeLine} Line */

/** The warning names this many likely typos, and a tab lists them all. */
const NAMED_TYPOS = 3;
const POSTING_POLL_MS = 1500;

/** @type {(stocktake: Stocktake) => [string, ("good" | "warn")?]} */
function stateOf({ status, submitted, heldItems }) {
  if (heldItems) return [text.hasLateTallies(), "warn"];
  if (status === "OPEN") return submitted ? [text.submitted(), "warn"] : [text.counting()];
  return status === "POSTED" ? [text.posted(), "good"] : [status === "POSTING" ? text.posting() : text.cancelledStocktake()];
}

/** @param {Stocktake} stocktake */
const nameOf = ({ reference }) => referenceText(reference) ?? common.stocktake();

/** @param {Stocktake} stocktake */
const countersOf = ({ counters = [], openedBy }) =>
  counters.map(({ name, by, counterId }) => name ?? actorName(by ?? counterId)).join(", ") || actorName(openedBy ?? "");

/** @returns {Pick<import("../../lists/list-card.js").List<Stocktake>, "name" | "columns">} */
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

const statusViews = () => [
  ["", text.submitted()],
  ["OPEN", text.allOpen()],
  ["POSTED", text.posted()],
];

/** @type {(store: string, current: string | null) => HTMLElement} `current` is a status, or null for the count list. */
export function stocktakeTabs(store, current) {
  /** @type {Parameters<typeof tabs>[0]} */
  const lists = statusViews().map(([status, label]) => [url("/stocktakes", { store, status }), label, status === current]);
  return tabs([...lists, [url("/stocktakes/count-list", { store }), counts.countList(), current === null]]);
}

/** @type {import("../../app/router.js").Screen} */
export async function stocktakesScreen({ query }) {
  const storeId = query.get("store") ?? "";
  const [status, title] = statusViews().find(([name]) => name === query.get("status")) ?? statusViews()[0];
  const source = listOf("/stocktakes", "stocktakes", { storeId, status, submitted: !status });
  const list = await listCard({ ...stocktakeList(), title, source, filters: [await storeFilter(storeId)], empty: text.noStocktakes() });
  return page(
    common.stocktakes(),
    { actions: [may.floor() && dialogAction("new-stocktake", text.newStocktake(), () => openNewStocktake(storeId), "primary")] },
    stocktakeTabs(storeId, status),
    list,
  );
}

/** @param {Line} line */
function sizeBadge(line) {
  if (line.counted === null) return line.result === "BOOKED" && badge(counts.zeroed());
  if (isLikelyTypo(line)) return badge(counts.likelyTypo(), "bad");
  return isLargeLine(line) && badge(counts.large(), "warn");
}

/** @param {Line} line */
const resultOf = ({ result, held, moved }) => [
  result === "SUPERSEDED" && badge(text.superseded(), "warn"),
  result === "FAILED" && badge(text.countAgain(), "bad"),
  Boolean(held) && badge(text.late(), "warn"),
  moved !== 0 && badge(text.movedWhileCounted()),
];

/** @param {Stocktake} stocktake */
const mayCount = ({ status, storeId }) => status === "OPEN" && may.floor(storeId);

/** @type {(stocktake: Stocktake, line: Line, hidesBooks: boolean) => HTMLElement} */
function lineActions(stocktake, line, hidesBooks) {
  const isCounted = line.counted !== null;
  return h(
    "div",
    { class: "o-total" },
    isCounted
      ? dialogAction("correct-line", counts.correct(), () => openLineCorrection(stocktake, line, hidesBooks))
      : dialogAction("count-line", stock.count(), () => openCountEntry(stocktake, line.itemId)),
    " ",
    !hidesBooks &&
      (isCounted || canAcceptBooks(line)) &&
      dialogAction("exclude-line", counts.exclude(), () => openLineExclusion(stocktake, line)),
  );
}

/** @type {(stocktake: Stocktake) => (import("../../parts/table.js").Column<Line> | false)[]} */
const lineColumns = (stocktake) => [
  ...itemColumns(
    (/** @type {Line} */ { itemId }) => itemId,
    () => stocktake.storeId,
  ),
  quantityColumn(text.inTheBooks(), (/** @type {Line} */ { expected }) => expected),
  quantityColumn(text.counted(), (/** @type {Line} */ { counted }) => counted),
  quantityColumn(text.difference(), (/** @type {Line} */ { variance }) => variance, { isChange: true }),
  ...(seesCosts() ? valueColumns(text.atCost(), (/** @type {Line} */ { varianceValue }) => varianceValue) : []),
  timeColumn(common.when(), ({ countedAt }) => countedAt),
  { title: common.notes(), show: (line) => h("span", { class: "o-badges" }, sizeBadge(line), resultOf(line)) },
  mayCount(stocktake) && { title: common.actions(), show: (line) => lineActions(stocktake, line, false) },
];

/** @param {Line[]} typos */
async function typoWarning(typos) {
  const named = typos.slice(0, NAMED_TYPOS);
  await loadItems(named.map(({ itemId }) => itemId));
  /** @param {Line} line */
  const entry = ({ itemId, counted, expected }) =>
    h("p", {}, counts.typoLine({ item: itemName(itemId), counted: amount(counted ?? 0, itemId), expected: amount(expected ?? 0, itemId) }));
  return banner("bad", h("strong", {}, counts.likelyTypos({ count: typos.length })), named.map(entry));
}

/** @param {import("../stock/stocktake-review.js").Review} review */
function reviewActions(review) {
  const { stocktake } = review;
  const { storeId, status, runId, heldItems } = stocktake;
  const mayPost = may.stock(storeId);
  return [
    mayCount(stocktake) && dialogAction("enter-counts", counts.enterCounts(), () => openCountEntry(stocktake)),
    mayPost && status === "OPEN" && dialogAction("cancel", text.discardStocktake(), () => openDiscarding(review)),
    mayPost && status === "OPEN" && dialogAction("post", text.post(), () => openPosting(review), "primary"),
    mayPost && Boolean(heldItems) && dialogAction("post-late", text.postLate(), () => openLatePosting(review)),
    mayPost && runId ? actionLink(at`/runs/${runId}`, text.undoPosting()) : null,
    status !== "OPEN" && actionLink("/stocktakes", text.nextStocktake(), "primary"),
  ];
}

/**
 * A blind stocktake before its review. Neither its columns nor their order reveal the books, so its download is a count sheet.
 * @type {(review: import("../stock/stocktake-review.js").Review, query: URLSearchParams) => Promise<import("../../app/router.js").Page>}
 */
async function blindEntryPage({ stocktake, counted, uncounted }, query) {
  const views = [
    { name: "uncounted", title: text.notCounted(), lines: uncounted },
    { name: "counted", title: text.counted(), lines: counted },
  ];
  const view = views.find(({ name }) => name === query.get("view")) ?? views[0];
  const list = await listCard({
    name: "stocktake",
    title: view.title,
    about: counts.blindExplained(),
    source: [...view.lines].sort((one, other) => one.itemId.localeCompare(other.itemId)),
    items: ({ itemId }) => [itemId],
    columns: [
      ...itemColumns((/** @type {Line} */ { itemId }) => itemId),
      quantityColumn(text.counted(), (/** @type {Line} */ line) => line.counted),
      mayCount(stocktake) && { title: common.actions(), show: (line) => lineActions(stocktake, line, true) },
    ],
  });
  const actions = [
    may.stock(stocktake.storeId) && actionLink(withFilters({ review: "true", view: "" }), counts.review()),
    mayCount(stocktake) && dialogAction("enter-counts", counts.enterCounts(), () => openCountEntry(stocktake), "primary"),
  ];
  return page(
    nameOf(stocktake),
    { ...headingOf(stocktake), actions },
    tabs(views.map(({ name, title }) => [withFilters({ view: name }), title, name === view.name])),
    list,
  );
}

/** @type {(stocktake: Stocktake) => Parameters<typeof page>[1]} */
const headingOf = (stocktake) => ({
  back: ["/stocktakes", common.stocktakes()],
  badges: [
    badge(...stateOf(stocktake)),
    stocktake.blind ? badge(counts.blind()) : null,
    stocktake.category ? badge(`${common.category()}: ${stocktake.category}`) : null,
  ],
  detail: [storeLink(stocktake.storeId), " · ", dateTime(stocktake.openedAt), " · ", userText(countersOf(stocktake) ?? "")],
});

/** @type {import("../../app/router.js").Screen} */
export async function stocktakeScreen({ ids: [stocktakeId], query, signal }) {
  const review = await readReview(stocktakeId);
  const { stocktake, differences } = review;
  const { storeId, status, failedItems } = stocktake;
  const isOpen = status === "OPEN";
  const isInReview = may.stock(storeId) && (stocktake.submitted || query.has("review"));
  if (stocktake.blind && isOpen && !isInReview) return blindEntryPage(review, query);
  const typos = likelyTypos(differences.filter(({ held }) => isOpen || held));
  const order = differences.some(({ varianceValue }) => varianceValue) ? counts.rankedByValue() : counts.rankedByUnits();
  const views = [
    { name: "variance", title: text.differences(), source: differences, about: order },
    ...(typos.length > 0 ? [{ name: "typos", title: counts.typosView(), source: typos }] : []),
    { name: "counted", title: text.counted(), source: review.counted },
    { name: "uncounted", title: text.notCounted(), source: review.uncounted, about: isOpen ? counts.uncountedExplained() : undefined },
  ];
  const view = views.find(({ name }) => name === query.get("view")) ?? views[0];
  const lines = await listCard({
    ...view,
    name: "stocktake",
    items: ({ itemId }) => [itemId],
    empty: stocktake.linesRemoved ? text.linesRemoved() : undefined,
    columns: lineColumns(stocktake),
  });
  const warning = typos.length > 0 && (await typoWarning(typos));
  if (status === "POSTING") setTimeout(() => signal.aborted || refresh(), POSTING_POLL_MS);
  return page(
    nameOf(stocktake),
    { ...headingOf(stocktake), actions: reviewActions(review) },
    warning,
    ...reviewWarnings(review),
    failedItems > 0 && banner("bad", text.failedItems({ count: failedItems })),
    figures([
      [text.itemsCounted(), number(stocktake.countedItems)],
      isOpen ? [counts.uncountedWithStock(), number(review.zeroable.length)] : [text.itemsBooked(), number(stocktake.bookedItems)],
      [text.differences(), number(differences.length), differences.length > 0 && "warn"],
      ...(differences.length > 0 ? differenceTotals(differences) : []),
    ]),
    uncostedHint(differences),
    tabs(views.map(({ name, title }) => [withFilters({ view: name }), title, name === view.name])),
    lines,
  );
}
