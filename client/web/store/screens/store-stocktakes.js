// @ts-check
// Stocktakes: the list, and the review of one.

import { h } from "../../shared/elements.js";
import { around, dateTime } from "../../shared/locale.js";
import { notify } from "../../shared/store-toast.js";
import { amount, signed } from "../data/store-amounts.js";
import { hasRole, listStocktakeLines, recover } from "../data/store-api.js";
import { nameOf } from "../data/store-catalog.js";
import { isOnline } from "../data/store-connection.js";
import { copy, putStocktakeLines, redraw } from "../data/store-copy.js";
import { stocktakeLines, stocktakes } from "../data/store-records.js";
import { randomId } from "../data/store-write.js";
import { text } from "../messages/messages-counting.js";
import {
  actions,
  backLink,
  badge,
  button,
  emptyState,
  heading,
  itemLink,
  itemName,
  linkButton,
  loading,
  moreButton,
  notice,
  userText,
} from "../store-dom.js";
import { address, navigate } from "../store-route.js";
import { countersCard, ownStatus, reportStatus } from "../tasks/store-counters.js";
import { cancelStocktake, postLateTallies, postStocktake, submitStocktake } from "../tasks/store-posting.js";
import {
  bySignificance,
  difference,
  findStocktake,
  isBlind,
  placeName,
  saveTally,
  scopeText,
  startStocktake,
  stocktakeName,
  total,
} from "../tasks/store-stocktaking.js";
import { datesButton } from "./store-date-list.js";
import { gapsButton } from "./store-gaps.js";
import { todayButton } from "./store-today.js";

/**
 * @typedef {import("../data/store-api.js").Stocktake} Stocktake
 * @typedef {import("../data/store-api.js").StocktakeLine} StocktakeLine
 */

/** @type {Record<string, [string, "good" | "warn" | undefined]>} */
const STATUSES = {
  OPEN: [text.open(), "warn"],
  POSTING: [text.posting(), "warn"],
  POSTED: [text.posted(), "good"],
  CANCELLED: [text.discarded(), undefined],
};

/** @param {Stocktake} stocktake */
function statusBadge(stocktake) {
  const { status, submitted, heldItems } = stocktake;
  if (heldItems) return badge(text.lateTallies(), "bad");
  return status === "OPEN" && (submitted || ownStatus(stocktake) === "SUBMITTED")
    ? badge(text.submitted(), "warn")
    : badge(...(STATUSES[status] ?? [status]));
}

/** @type {(stocktake: Stocktake) => number} Those that wait for a supervisor come first, and then the open ones. */
const urgency = ({ status, submitted }) => (submitted ? 2 : Number(status === "OPEN"));

/** @param {Stocktake} stocktake */
function join(stocktake) {
  reportStatus(stocktake, "COUNTING");
  navigate(address({ store: copy.store, tab: "count", stocktake: stocktake.stocktakeId }));
}

/** @param {Stocktake} stocktake */
export function finishButton(stocktake) {
  function finish() {
    reportStatus(stocktake, "FINISHED");
    navigate(address({ store: copy.store, tab: "count", stocktake: stocktake.stocktakeId, filter: "review" }));
  }
  return (
    ownStatus(stocktake) === "COUNTING" &&
    button(text.finish(), finish, { class: "s-secondary s-more", "data-action": "finish", "data-key": "finish" })
  );
}

/** @param {Stocktake} stocktake */
export function scopeNote(stocktake) {
  const scope = scopeText(stocktake);
  return scope !== null && h("p", { class: "s-hint", "data-key": "scope" }, userText(scope));
}

/** @param {Stocktake} stocktake */
export const countedText = ({ stocktakeId, countedItems }) =>
  text.itemsCounted({
    count: Math.max(countedItems, [...stocktakeLines(stocktakeId).values()].filter(({ tallies }) => tallies.length > 0).length),
  });

/** @type {import("../store-route.js").Screen} */
export const stocktakesScreen = {
  render({ caller, route: { store, shown }, route }) {
    const today = hasRole(caller, "floor") && actions(todayButton(), datesButton());
    const mayCount = hasRole(caller, "floor");
    /** @param {Stocktake} stocktake */
    function entry(stocktake) {
      const { stocktakeId, status, openedAt, openedBy } = stocktake;
      const [target, name, time] = [{ store, tab: "count", stocktake: stocktakeId }, stocktakeName(stocktake), dateTime(openedAt)];
      return h(
        "li",
        { class: "s-card", "data-key": stocktakeId },
        h("div", { class: "s-card-top" }, h("h3", {}, userText(name)), statusBadge(stocktake)),
        scopeNote(stocktake),
        h(
          "small",
          {},
          countedText(stocktake),
          " · ",
          openedBy ? around((who) => text.startedBy({ time, who }), userText(openedBy)) : text.startedAt({ time }),
        ),
        actions(
          linkButton(
            text.review(),
            { ...target, filter: "review" },
            { class: "s-secondary", "data-open": "review", "aria-label": text.reviewNamed({ name }) },
          ),
          mayCount &&
            status === "OPEN" &&
            button(text.count(), () => join(stocktake), { "data-action": "join", "aria-label": text.countNamed({ name }) }),
        ),
      );
    }
    const all = stocktakes().toSorted((a, b) => urgency(b) - urgency(a) || b.openedAt.localeCompare(a.openedAt));
    const none = copy.lists.stocktakes ? emptyState(text.none(), text.noneHint()) : loading();
    return [
      today,
      heading(text.stocktakes()),
      mayCount &&
        actions(
          button(text.startTitle(), startStocktake, {
            class: all[0]?.status === "OPEN" ? "s-secondary" : undefined,
            "data-action": "start",
          }),
        ),
      mayCount && actions(gapsButton()),
      all.length === 0 ? none : h("ul", { class: "s-cards" }, all.slice(0, shown).map(entry)),
      moreButton(route, { hasMore: all.length > shown }),
    ];
  },
};

/** @type {(store: string, stocktakeId: string, line: StocktakeLine, mayChange: boolean, isHidden: boolean) => HTMLElement} */
function reviewEntry(store, stocktakeId, line, mayChange, isHidden) {
  const { itemId, moved, result } = line;
  const { expected, change, isLarge } = difference(line);
  /** @param {import("../data/store-api.js").Tally} tally */
  function tallyEntry(tally) {
    const label = `${amount(tally.qty, itemId)}${tally.place ? ` · ${placeName(tally.place)}` : ""}`;
    function remove() {
      saveTally({ ...tally, stocktakeId, itemId, revision: tally.revision + 1, withdrawn: true });
      notify(text.removed({ tally: label, name: nameOf(itemId) }), "good", () =>
        saveTally({ ...tally, stocktakeId, itemId, tallyId: randomId(), revision: 0 }),
      );
    }
    const attributes = {
      class: "s-secondary s-undo",
      "data-action": "withdraw",
      "aria-label": text.removeTally({ tally: label, name: nameOf(itemId) }),
    };
    return h(
      "li",
      { "data-key": tally.tallyId },
      h("small", {}, userText(label), tally.by ? [" · ", userText(tally.by)] : null),
      mayChange && button(text.remove(), remove, attributes),
    );
  }
  const marks = [
    isLarge && !isHidden && (mayChange && change < 0 && !isOnline() ? badge(text.incomplete(), "warn") : badge(text.large(), "bad")),
    moved ? badge(text.moved({ amount: signed(moved, itemId) }), "warn") : null,
    line.held && badge(text.held(), "bad"),
    result === "SUPERSEDED" && badge(text.superseded()),
    result === "FAILED" && badge(text.failed(), "bad"),
  ];
  const figure = h(
    "div",
    { class: "s-figure" },
    h("b", { "data-state": change === 0 ? "quiet" : change < 0 ? "bad" : "good" }, change === 0 ? "0" : signed(change, itemId)),
  );
  const counted = amount(total(line), itemId);
  const figures = isHidden ? text.blindLine({ counted }) : text.line({ counted, expected: amount(expected, itemId) });
  return h(
    "li",
    { "data-key": itemId },
    h(
      "div",
      { class: "s-row" },
      h(
        "div",
        {},
        isHidden ? h("span", { class: "s-label" }, itemName(itemId)) : itemLink(store, itemId),
        h("small", {}, figures, " ", marks),
      ),
      !isHidden && figure,
    ),
    h("ul", { class: "s-tallies" }, line.tallies.map(tallyEntry)),
  );
}

/**
 * Whether the review shows every counted item, and so takes one small request.
 * @param {import("../store-route.js").Route} route
 */
const isShort = ({ stocktake, shown }) => (findStocktake(stocktake)?.countedItems ?? 0) <= shown;

/** Whether a supervisor has asked for the differences of the blind stocktake that is on screen. */
let isRevealed = false;

function reveal() {
  isRevealed = true;
  redraw();
}

/** @type {import("../store-route.js").Screen} */
export const reviewScreen = {
  deselect: () => (isRevealed = false),
  follows: (change, route) =>
    (change.stocktakes && isShort(route)) || change.movements.some(({ kind, reversedKind }) => (reversedKind ?? kind) === "COUNTED"),
  followsSlowly: (change, route) =>
    change.stocktakes || change.items.some((item) => !isShort(route) || copy.tallies[route.stocktake]?.has(item)),

  /** Reads every line that needs attention, and as many of the others as are shown. */
  async refresh({ route: { stocktake: stocktakeId, shown } }) {
    const startedAt = performance.now();
    /** @type {(filter: string, wanted: number) => Promise<import("../data/store-api.js").Listing<StocktakeLine>>} */
    const read = (filter, wanted) =>
      listStocktakeLines(stocktakeId, { filter }, wanted).catch(recover([400, 404], { items: [], hasMore: false }));
    const counted = await read("counted", shown);
    const others = counted.hasMore ? await Promise.all(["variance", "moved", "failed"].map((filter) => read(filter, Infinity))) : [];
    const lines = [counted, ...others].flatMap(({ items }) => items);
    // A line that is beyond those shown, and in none of the other lists, agrees with the records.
    const outdated = [...(copy.tallies[stocktakeId]?.values() ?? [])].filter((line) => !counted.hasMore || difference(line).change !== 0);
    putStocktakeLines(
      stocktakeId,
      lines,
      outdated.map(({ itemId }) => itemId),
      startedAt,
    );
  },

  render({ caller, route }) {
    const { store, stocktake: stocktakeId, shown } = route;
    const stocktake = findStocktake(stocktakeId);
    const back = backLink(text.stocktakes(), { store, tab: "count" });
    if (!stocktake)
      return [back, heading(text.stocktake()), copy.lists.stocktakes ? emptyState(text.notFound(), text.notFoundHint()) : loading()];
    const mayChange = stocktake.status === "OPEN" && hasRole(caller, "floor");
    const [isSupervisor, { heldItems = 0 }] = [hasRole(caller, "stock"), stocktake];
    const isHidden = isBlind(stocktake) && !isRevealed;
    const isUnbooked = (/** @type {StocktakeLine} */ line) => Number(line.result === "FAILED" || Boolean(line.held));
    const hasMoved = (/** @type {StocktakeLine} */ line) => Number(Boolean(line.moved));
    const lines = [...stocktakeLines(stocktakeId).values()]
      .filter(({ tallies }) => tallies.length > 0)
      .sort(
        (a, b) =>
          isUnbooked(b) - isUnbooked(a) ||
          (isHidden ? 0 : bySignificance(a, b)) ||
          hasMoved(b) - hasMoved(a) ||
          a.itemId.localeCompare(b.itemId),
      );
    const differing = lines.filter((line) => difference(line).change !== 0).length;
    const none =
      stocktake.countedItems > 0 && stocktake.status === "OPEN"
        ? loading()
        : emptyState(text.noCounts(), mayChange ? text.noCountsHint() : "");
    return [
      back,
      heading(userText(stocktakeName(stocktake)), statusBadge(stocktake)),
      scopeNote(stocktake),
      h(
        "p",
        { class: "s-hint", id: "store-totals" },
        (isHidden ? text.blindTotals : text.totals)({ counted: countedText(stocktake), count: differing }),
      ),
      isHidden && isSupervisor && actions(button(text.reveal(), reveal, { class: "s-secondary", "data-action": "reveal" })),
      stocktake.status === "OPEN" && !isOnline() && notice(text.offline()),
      heldItems > 0 && notice(text.heldItems({ count: heldItems })),
      heldItems > 0 && isSupervisor && actions(button(text.postLate(), () => postLateTallies(stocktake), { "data-action": "post-late" })),
      mayChange &&
        actions(
          button(text.countMore(), () => join(stocktake), { class: "s-secondary", "data-action": "join" }),
          isSupervisor && button(text.post(), () => postStocktake(stocktake), { "data-action": "post" }),
          !isSupervisor &&
            ownStatus(stocktake) !== "SUBMITTED" &&
            button(text.submit(), () => submitStocktake(stocktake), { "data-action": "submit" }),
        ),
      mayChange && finishButton(stocktake),
      stocktake.status === "OPEN" && countersCard(stocktake),
      lines.length === 0
        ? none
        : h(
            "div",
            { class: "s-card s-flush", "data-key": "lines" },
            h(
              "ul",
              { class: "s-rows", id: "store-lines" },
              lines.slice(0, shown).map((line) => reviewEntry(store, stocktakeId, line, mayChange, isHidden)),
            ),
          ),
      moreButton(route, { hasMore: Math.max(lines.length, lines.length > 0 ? stocktake.countedItems : 0) > shown }),
      mayChange &&
        isSupervisor &&
        button(text.discard(), () => cancelStocktake(stocktake), {
          class: "s-secondary s-more",
          "data-action": "discard",
          "data-key": "discard",
        }),
    ];
  },
};
