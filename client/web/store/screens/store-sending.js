// @ts-check
// Transfers to send: the list, and one document, which is all the open requests that share a destination and a reference.

import { h } from "../../shared/elements.js";
import { around } from "../../shared/locale.js";
import { NOTHING, suggested, totalOf, withCount } from "../../shared/quantity.js";
import { knownSpelling } from "../../shared/spelling.js";
import { beep, hideToast, rejectScan } from "../../shared/store-toast.js";
import { amount, times, totalAmount, unitOf } from "../data/store-amounts.js";
import { hasRole } from "../data/store-api.js";
import { isKit, nameOf, units } from "../data/store-catalog.js";
import { copy, redraw } from "../data/store-copy.js";
import { findStore, storeName } from "../data/store-directory.js";
import { orders, packedOf } from "../data/store-records.js";
import { text } from "../messages/messages-requests.js";
import {
  actions,
  backLink,
  badge,
  button,
  emptyState,
  heading,
  itemLink,
  linkButton,
  loading,
  moreButton,
  userText,
} from "../store-dom.js";
import { address, openItem } from "../store-route.js";
import { stopBadge, stopWarning, withStop } from "../store-warnings.js";
import { quantityPad, withScan } from "../tasks/store-quantity.js";
import {
  byItem,
  documentId,
  documentName,
  documents,
  isNextLot,
  markLot,
  requestedOf,
  setPacked,
  shipNothing,
  shipRequest,
} from "../tasks/store-requests.js";

/**
 * @typedef {import("../data/store-api.js").TransferRequest} TransferRequest
 * @typedef {import("../store-route.js").Context} Context
 * @typedef {import("../../shared/quantity.js").Quantity} Quantity
 */

/** A card in the list names at most this many items. */
const MAX_NAMED = 3;

/** @type {{ itemId: string, quantity: Quantity } | null} The item that was scanned last, which a keyed number goes to. */
let selected = null;

const listPlace = () => ({ store: copy.store, tab: "pick", filter: "transfers" });

/** @param {TransferRequest[]} lines */
const placeOf = ([first]) => ({ store: copy.store, tab: "pick", request: documentId(first) });

/** @param {Context} context */
const openLines = ({ route }) => documents().find(([first]) => documentId(first) === route.request) ?? [];

/** @type {(context: Context, item?: string) => TransferRequest[]} */
const linesOf = (context, item) => openLines(context).filter(({ itemId }) => itemId === item);

/** @param {string} code */
function documentsWithCode(code) {
  const known = documents().map(([{ reference }]) => reference);
  const number = knownSpelling(code, known);
  return documents().filter(([{ reference, transferId }]) => reference === number || transferId === code);
}

/**
 * The place of the document with this number, or of the choice between several.
 * @param {string} code
 */
export function requestWithCode(code) {
  const [first, second] = documentsWithCode(code);
  if (second) return { ...listPlace(), q: code };
  return first ? placeOf(first) : null;
}

/**
 * Switches between the two lists under Pick. A store without requests does not need it.
 * @param {import("../store-route.js").Route} route
 */
export function pickChips({ store, filter }) {
  const count = documents().length;
  /** @type {(label: string, target: string) => HTMLElement} */
  const chip = (label, target) =>
    h(
      "a",
      {
        href: address({ store, tab: "pick", filter: target }),
        "data-key": `pick-${target || "orders"}`,
        "aria-current": target === filter ? "true" : undefined,
      },
      label,
    );
  const chips = [chip(text.orders({ count: orders().length }), ""), chip(text.transfers({ count }), "transfers")];
  return (count > 0 || filter === "transfers") && h("nav", { class: "s-chips", "aria-label": text.kinds() }, chips);
}

/** @param {TransferRequest[]} lines */
const destination = ([{ toStoreId }]) => [
  ...around((store) => text.to({ store }), userText(storeName(toStoreId))),
  " ",
  findStore(toStoreId)?.tradingState === "CLOSED" && badge(text.storeClosed(), "bad"),
];

/** @param {TransferRequest[]} lines */
const title = ([{ reference }]) => userText(reference ?? text.request());

/** @param {TransferRequest[]} lines */
function documentCard(lines) {
  const items = byItem(lines);
  /** @param {TransferRequest[]} same */
  function entry(same) {
    const [{ itemId }] = same;
    return h("li", {}, h("b", { class: "s-qty" }, times(requestedOf(same), itemId)), itemLink(copy.store, itemId), stopBadge(itemId));
  }
  const attributes = { "data-open": "request", "aria-label": text.pickNamed({ name: documentName(lines) }) };
  return h(
    "li",
    { class: "s-card", "data-key": documentId(lines[0]) },
    h("div", { class: "s-card-top" }, h("h3", {}, title(lines)), h("small", {}, text.lines({ count: items.length }))),
    h("small", {}, destination(lines), `· ${totalAmount(lines, ({ qty }) => qty)}`),
    packedOf(lines) > 0 && h("p", { class: "s-badges" }, badge(text.partlyPicked())),
    items.length <= MAX_NAMED && h("ul", { class: "s-lines" }, items.map(entry)),
    actions(linkButton(text.pick(), placeOf(lines), attributes)),
  );
}

/** @type {import("../store-route.js").Screen} */
export const requestsScreen = {
  render({ route }) {
    const all = route.q ? documentsWithCode(route.q) : documents();
    const none = copy.lists.requests ? emptyState(text.none(), text.noneHint()) : loading();
    return [
      heading(text.title(), text.oldestFirst()),
      pickChips(route),
      all.length === 0 ? none : h("ul", { class: "s-cards" }, all.slice(0, route.shown).map(documentCard)),
      moreButton(route, { hasMore: all.length > route.shown }),
    ];
  },
};

/**
 * How the picks of the selected item were entered, unless something else has changed them since.
 * @type {(same: TransferRequest[]) => Quantity | null}
 */
const entered = (same) =>
  selected && same[0]?.itemId === selected.itemId && totalOf(selected.quantity) === packedOf(same) ? selected.quantity : null;

/** @type {(same: TransferRequest[], quantity: Quantity) => boolean} */
function pick(same, quantity) {
  const [[{ itemId }], total, wanted] = [same, totalOf(quantity), requestedOf(same)];
  if (!unitOf(itemId) && total > wanted) {
    rejectScan(text.tooMany({ goods: units(total, itemId), qty: amount(wanted, itemId) }));
    return false;
  }
  selected = { itemId, quantity };
  hideToast();
  setPacked(same, total);
  return true;
}

function deselect() {
  selected = null;
  redraw();
}

/** @type {(same: TransferRequest[], mayPick: boolean) => HTMLElement} */
function itemCard(same, mayPick) {
  const [[{ itemId }], have, wanted, quantity] = [same, packedOf(same), requestedOf(same), entered(same)];
  const name = nameOf(itemId);
  const progress = text.progress({ have: amount(have, itemId), wanted: amount(wanted, itemId) });
  /** @param {number} total */
  function finish(total) {
    markLot(same, have);
    setPacked(same, total);
    deselect();
  }
  /** @type {(face: string, action: string, label: string, onClick: () => void) => HTMLElement} */
  const control = (face, action, label, onClick) =>
    button(face, onClick, { class: "s-secondary", "data-action": action, "aria-label": label });
  const controls = actions(
    control(text.enter(), "enter", text.enterFor({ name }), () => pick(same, suggested(have)) && markLot(same, have)),
    have < wanted && control(text.all(), "pick-all", text.pickAll({ name }), () => finish(wanted)),
  );
  const pad = quantity && quantityPad(itemId, quantity, { onChange: (next) => pick(same, next), onRemove: () => finish(0) });
  return h(
    "li",
    { class: "s-card", "data-key": itemId },
    h(
      "div",
      { class: "s-line" },
      h("b", { class: "s-qty", "data-state": have >= wanted ? "done" : "open" }, progress),
      itemLink(copy.store, itemId),
    ),
    stopWarning(itemId, text.stoppedAdvice()),
    pad ? h("div", { class: "s-tally", "data-key": "keypad" }, pad) : mayPick && controls,
  );
}

/** @type {import("../store-route.js").Screen} */
export const requestScreen = {
  deselect,

  scan(context, scan) {
    const { itemId, qty, label } = scan;
    if (openLines(context).length === 0 || !hasRole(context.caller, "floor")) return openItem(scan);
    const same = linesOf(context, itemId);
    const before = entered(same) ?? withCount(NOTHING, packedOf(same));
    // A number that is keyed after a rejected scan must not go to the item before it.
    deselect();
    if (same.length === 0) return rejectScan(withStop(itemId, (isKit(itemId) ? text.isKit : text.notRequested)({ name: nameOf(itemId) })));
    // Another lot starts another term, so that a number which is keyed next counts only its units.
    const isNextTerm = before.source === "suggested" || isNextLot(same, label);
    if (!pick(same, withScan(isNextTerm ? withCount(before, before.last.count) : before, { itemId, qty }))) return;
    markLot(same, totalOf(before), label);
    beep("good");
    requestAnimationFrame(() =>
      document.querySelector(`#store-lines [data-key="${CSS.escape(itemId)}"]`)?.scrollIntoView({ block: "center" }),
    );
  },

  selection(context) {
    const same = linesOf(context, selected?.itemId);
    const quantity = entered(same);
    if (!quantity) return null;
    const [{ itemId }] = same;
    return { itemId, quantity, max: unitOf(itemId) ? Infinity : requestedOf(same), set: (next) => pick(same, next) };
  },

  render(context) {
    const [lines, back] = [openLines(context), backLink(text.title(), listPlace())];
    if (lines.length === 0) return [back, heading(text.request()), copy.lists.requests ? emptyState(text.none(), text.ended()) : loading()];
    const mayPick = hasRole(context.caller, "floor");
    const dock = actions(
      button(text.shipNone(), () => shipNothing(lines), { class: "s-secondary", "data-action": "ship-none" }),
      button(text.ship(), () => shipRequest(lines), { "data-action": "ship" }),
    );
    return [
      back,
      heading(title(lines), h("span", {}, destination(lines))),
      mayPick && h("p", { class: "s-hint" }, text.scanEach()),
      h(
        "ul",
        { class: "s-cards", id: "store-lines" },
        byItem(lines).map((same) => itemCard(same, mayPick)),
      ),
      mayPick && h("div", { class: "s-dock", "data-key": "dock" }, dock),
    ];
  },
};
