// @ts-check
// Dead letters by cause: the list of groups, and one group with the actions that settle it.

import { badge, emptyState, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { url } from "../../../shared/navigation.js";
import { identify, loadItems, nameOf } from "../../data/catalog.js";
import { at, find, request } from "../../data/client.js";
import { bodyOf, oldestLetters, orderNamedIn } from "../../data/letter-bodies.js";
import { arrayOf } from "../../data/sources.js";
import { changeText, decimalText, lineQuantity } from "../../data/till-quantities.js";
import { UNEXPLAINED_STOCK, WRITE_BACK_PAUSED } from "../../data/tills.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { eventTypes, text } from "../../messages/messages-office-attention.js";
import { text as tills } from "../../messages/messages-office-tills.js";
import { text as common } from "../../messages/messages-office.js";
import { dialogAction } from "../../parts/forms.js";
import { actionLink, card, hint, page } from "../../parts/layout.js";
import { LOT_NOTICES, MONEY_NOTICES, RECEIPT_NOTICES, causeLabel, detailsOf, remedyOf } from "../../parts/letter-causes.js";
import { balanceUrl, letterGroupUrl, letterListUrl, link, loadReferences, orderLink } from "../../parts/links.js";
import { expiryColumn, lotColumn } from "../../parts/lot-columns.js";
import { storeColumn, timeColumn } from "../../parts/table.js";
import { countAction } from "../stock/stock-actions.js";
import { effectOfDeleting, groupActions, openDismiss } from "./letter-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").DeadLetterGroup} Group */
/** @typedef {import("../../../shared/api-types.d.ts").GroupedLetter} Letter */

/** @typedef {Letter & { event: Record<string, any> }} ShownLetter */

const SHOWN_LETTERS = 25;
/** A group is told from others with its cause by its kind and direction, and by having no item. */
const CANDIDATE_GROUPS = 10;
const ORDER_ID = /^O-[\da-f-]{36}$/;

/** @param {Group} group */
export const goodsOf = ({ itemId, code }) => (itemId ? nameOf(itemId) : (code ?? ""));

/** @param {Group} group */
function kindBadge({ kind, cause, direction }) {
  if (kind !== "NOTICE") return badge(direction === "TO_STORE" ? text.notDelivered() : text.notBooked(), "bad");
  return MONEY_NOTICES.has(cause) ? badge(text.aboutMoney(), "bad") : badge(text.notice(), RECEIPT_NOTICES.has(cause) ? undefined : "warn");
}

/** @param {Group} group */
const priorityOf = ({ cause }) => Number(MONEY_NOTICES.has(cause)) - Number(RECEIPT_NOTICES.has(cause));

/**
 * Reads the groups once for both of their lists. The cluster sends the largest first, so one notice about money can be the last of all.
 * @type {(storeId: string) => () => Promise<Group[]>}
 */
export function groupReader(storeId) {
  /** @type {Promise<{ groups: Group[] }> | undefined} */
  let reading;
  return async () => (await (reading ??= request("/dead-letter-groups", { storeId, limit: 10_000, letters: 1 }))).groups;
}

/**
 * @type {(storeId: string, kind: Group["kind"], read: () => Promise<Group[]>) => Pick<import("./attention-lists.js").AttentionList,
 *   "source" | "columns" | "items" | "count" | "isUrgent">}
 */
export const letterGroupList = (storeId, kind, read) => ({
  async source(cursor, limit) {
    const groups = (await read()).filter((group) => group.kind === kind);
    return arrayOf(groups.sort((one, other) => priorityOf(other) - priorityOf(one)))(cursor, limit);
  },
  isUrgent: (/** @type {Group} */ { cause }) => !RECEIPT_NOTICES.has(cause),
  count: (/** @type {Group[]} */ groups) => groups.reduce((total, group) => total + group.count, 0),
  items: (/** @type {Group} */ { itemId }) => [itemId],
  columns: [
    {
      title: text.cause(),
      value: (/** @type {Group} */ { cause }) => causeLabel(cause),
      show: (/** @type {Group} */ group) => link(letterGroupUrl(group, storeId), causeLabel(group.cause)),
    },
    { title: text.itemOrBarcode(), value: goodsOf },
    { title: common.status(), show: kindBadge },
    { title: text.letterCount(), value: (/** @type {Group} */ { count }) => count, isNumber: true },
    { title: common.stores(), value: (/** @type {Group} */ { stores }) => stores, isNumber: true },
    timeColumn(text.oldest(), (/** @type {Group} */ { letters }) => letters[0].at),
  ],
});

/**
 * Reads one group as it is now, with up to `letters` of its oldest letters.
 * @type {(wanted: Pick<Group, "cause" | "kind" | "direction" | "itemId" | "code">, storeId: string, letters: number) => Promise<Group |
 *   undefined>}
 */
export async function readGroup({ cause, kind, direction, itemId, code }, storeId, letters) {
  /** @type {(limit: number, count: number) => Promise<Group[]>} */
  const read = async (limit, count) =>
    (await request("/dead-letter-groups", { storeId, cause, itemId, code, limit, letters: count })).groups;
  const isWanted = (/** @type {Group} */ group) =>
    group.kind === kind &&
    group.direction === direction &&
    Boolean(group.itemId) === Boolean(itemId) &&
    Boolean(group.code) === Boolean(code);
  // A group without an item can rank behind any number of groups with one, which then leaves room for fewer letters of each.
  const rank = itemId || code ? CANDIDATE_GROUPS : (await read(10_000, 1)).findIndex(isWanted) + CANDIDATE_GROUPS;
  return (await read(Math.min(rank, 10_000), Math.max(1, Math.min(letters, Math.floor(10_000 / rank))))).find(isWanted);
}

/** @type {(letters: Letter[]) => Promise<ShownLetter[]>} Only an administrator may read a letter by its id. */
async function withEvents(letters) {
  const stored = may.administer()
    ? await Promise.all(letters.map(({ deadLetterId }) => find(at`/dead-letters/${deadLetterId}`)))
    : await oldestLetters(letters.map(({ storeId }) => storeId));
  return letters.map((letter) => {
    const found = stored.find((other) => other?.deadLetterId === letter.deadLetterId);
    return { ...letter, event: found ? bodyOf(found) : {} };
  });
}

/** @type {(letter: ShownLetter, cause: string) => HTMLElement | null} */
function documentLink({ event }, cause) {
  const order = orderNamedIn(event, cause);
  if (order)
    return ORDER_ID.test(order) ? orderLink(order) : link(url("/orders", { reference: order }), common.orderNamed({ name: order }));
  if (typeof event.transferId === "string") return link(at`/transfers/${event.transferId}`, common.transfer());
  return typeof event.stocktakeId === "string" ? link(at`/stocktakes/${event.stocktakeId}`, common.stocktake()) : null;
}

/** @param {ShownLetter} letter What the till has sent, with the quantities as it wrote them. */
function eventText({ event }) {
  const lines = (Array.isArray(event.lines) ? event.lines : [event]).filter((line) => line?.itemId ?? line?.code);
  const type = Object.hasOwn(eventTypes, event.type) ? eventTypes[/** @type {keyof typeof eventTypes} */ (event.type)]() : event.type;
  const goods = lines.slice(0, 3).map((line) => `${lineQuantity(line)} × ${nameOf(String(line.itemId ?? line.code))}`);
  return h(
    "span",
    { class: "o-item" },
    userText([type, goods.join(", ")].filter(Boolean).join(": ")),
    h("small", {}, userText(String(event.reference ?? event.eventId ?? ""))),
  );
}

/** @param {ShownLetter} letter An agent proposes no event if the change equals the till's sales, or its stock leaves out reserved units. */
const isUnbookable = ({ event: body }) => "difference" in body && !body.event;

/** @returns {import("../../parts/table.js").Column<ShownLetter>[]} The quantities in `unexplained_stock` notices. */
function differenceColumns() {
  /** @type {(title: string, member: string, format: (written: unknown) => string) => import("../../parts/table.js").Column<ShownLetter>} */
  const column = (title, member, format) => ({
    title,
    value: ({ event }) => (member in event ? format(event[member]) : null),
    isNumber: true,
  });
  return [
    column(tills.changeInTill(), "difference", changeText),
    column(tills.inTill(), "till", decimalText),
    column(tills.inHoldfast(), "holdfast", decimalText),
  ];
}

/** @type {(itemId: string) => import("../../parts/table.js").Column<ShownLetter>[]} The lot that a notice names. */
const lotColumns = (itemId) =>
  [lotColumn(), expiryColumn()].map(({ title, show }) => ({ title, show: ({ event }) => show?.({ ...event, itemId }) }));

/** @param {Group} group */
function explanationOf({ kind, cause, direction }) {
  if (kind !== "NOTICE") return direction === "TO_STORE" ? text.undeliveredExplained() : text.failureExplained();
  if (cause === UNEXPLAINED_STOCK) return tills.unexplainedExplained();
  return cause === WRITE_BACK_PAUSED ? tills.pausedExplained() : text.noticeExplained();
}

/** @type {import("../../app/router.js").Screen} */
export async function letterGroupScreen({ ids: [cause], query }) {
  const store = query.get("store") ?? "";
  const wanted = {
    cause,
    kind: query.get("kind") ?? "FAILURE",
    direction: query.get("direction") ?? "FROM_STORE",
    itemId: query.get("item"),
    code: query.get("code"),
  };
  const [group] = await Promise.all([readGroup(wanted, store, SHOWN_LETTERS), loadItems([wanted.itemId])]);
  const listUrl = letterListUrl(wanted.kind, store);
  const listTitle = wanted.kind === "NOTICE" ? text.notices() : text.letters();
  /** @type {[string, string]} */
  const back = [listUrl, listTitle];
  if (!group)
    return page(
      causeLabel(cause),
      { back },
      h("div", { class: "o-card o-problem" }, emptyState(text.settled(), text.settledHint()), actionLink(listUrl, listTitle)),
    );

  const orderOf = (/** @type {ShownLetter} */ { event }) => ORDER_ID.exec(orderNamedIn(event, cause) ?? "")?.[0];
  const shown = await withEvents(group.letters);
  const isNotice = group.kind === "NOTICE";
  const itemId = group.itemId ?? "";
  // The columns then say all that the English details do.
  const hasDifferences = cause === UNEXPLAINED_STOCK && shown.every(({ event }) => "difference" in event);
  const isSettledByCount = RECEIPT_NOTICES.has(cause);
  const letters = await listCard({
    name: "letters",
    title: group.count > group.letters.length ? text.oldestLetters({ count: group.letters.length }) : listTitle,
    source: shown,
    items: ({ event }) =>
      (Array.isArray(event.lines) ? event.lines.slice(0, 3) : [])
        .map((line) => line?.itemId)
        .filter((id) => typeof id === "string" && canBeId(id)),
    prepare: (records) => loadReferences(records.map(orderOf)),
    isDownloadable: false,
    columns: [
      timeColumn(common.when(), (/** @type {ShownLetter} */ letter) => letter.at),
      storeColumn((/** @type {ShownLetter} */ letter) => letter.storeId),
      isSettledByCount && {
        title: common.item(),
        show: ({ storeId }) =>
          h(
            "div",
            { class: "o-actions" },
            link(balanceUrl(storeId, itemId), nameOf(itemId)),
            may.floor(storeId) && countAction({ storeId, itemId }),
          ),
      },
      shown.some(({ event }) => event.type) && { title: text.event(), show: eventText },
      shown.some((letter) => documentLink(letter, cause)) && { title: common.document(), show: (letter) => documentLink(letter, cause) },
      ...(LOT_NOTICES.has(cause) ? lotColumns(itemId) : []),
      ...(hasDifferences ? differenceColumns() : []),
      hasDifferences &&
        shown.some(isUnbookable) && { title: common.notes(), show: (letter) => isUnbookable(letter) && tills.notBookable() },
      !hasDifferences && { title: text.clusterSays(), show: ({ reason }) => detailsOf(reason, cause) },
      isNotice &&
        may.administer() && {
          title: common.actions(),
          show: (letter) => dialogAction("dismiss", effectOfDeleting(cause, 1)?.label ?? text.dismiss(), () => openDismiss(letter, cause)),
        },
    ],
  });
  // The catalog may have learnt the item or the barcode since the letters were stored.
  const named = group.itemId ?? group.code;
  const known = named ? ((await identify(named))?.entry ?? null) : null;
  const proposesEvents = group.count > shown.length || !shown.every(isUnbookable);
  const choices = may.administer() ? groupActions(group, known, store, listUrl, proposesEvents) : [];
  const entry = (/** @type {(typeof choices)[number]} */ { name, label, detail, open }) =>
    h("li", {}, h("span", { class: "o-item" }, detail), dialogAction(name, label, open));
  const goods = known ? link(at`/items/${known.itemId}`, nameOf(known.itemId)) : goodsOf(group) && userText(goodsOf(group));
  return page(
    causeLabel(cause),
    {
      back,
      badges: [kindBadge(group)],
      detail: [goods, goods && " · ", text.lettersIn({ count: group.count, stores: text.storeCount({ count: group.stores }) })],
    },
    card(
      text.whatToDo(),
      h("p", {}, remedyOf(cause)),
      !isSettledByCount && hint(explanationOf(group)),
      may.administer()
        ? choices.length > 0 && h("ul", { class: "o-entries" }, choices.map(entry))
        : !isSettledByCount && hint(text.needsAdministrator()),
    ),
    letters,
  );
}
