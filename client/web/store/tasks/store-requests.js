// @ts-check
// Picks and ships the transfers that are requested from the store. The cluster knows nothing of the picks until they are shipped.

import { h } from "../../shared/elements.js";
import { amount, totalAmount } from "../data/store-amounts.js";
import { nameOf, units } from "../data/store-catalog.js";
import { now } from "../data/store-clock.js";
import { changed, copy } from "../data/store-copy.js";
import { storeName } from "../data/store-directory.js";
import { isSameLot, markedLots, shippedLots, unitsIn } from "../data/store-lots.js";
import { packedOf, requests } from "../data/store-records.js";
import { CHANGED, batch } from "../data/store-write.js";
import { text } from "../messages/messages-requests.js";
import { itemName, notice } from "../store-dom.js";
import { stopBadge } from "../store-warnings.js";
import { InvalidInput, checkboxField } from "./store-fields.js";
import { questionAbout } from "./store-questions.js";
import { openSheet } from "./store-sheet.js";

/**
 * @typedef {import("../data/store-api.js").TransferRequest} TransferRequest
 * @typedef {import("../data/store-lots.js").Lot} Lot
 * @typedef {{ line: TransferRequest, qty: number }} Part
 */

/** @param {TransferRequest} line A plan may use one reference for several destinations. A request without one stands alone. */
export const documentId = ({ reference, toStoreId, transferId }) => (reference ? JSON.stringify([reference, toStoreId]) : transferId);

/**
 * @template Key
 * @param {TransferRequest[]} lines
 * @param {(line: TransferRequest) => Key} keyOf
 * @returns {TransferRequest[][]}
 */
function grouped(lines, keyOf) {
  const groups = new Map();
  for (const line of lines) groups.set(keyOf(line), [...(groups.get(keyOf(line)) ?? []), line]);
  return [...groups.values()];
}

/** The open requests by document, oldest first. */
export const documents = () => grouped(requests(), documentId);

/** @param {TransferRequest[]} lines A document can have several lines of one item, which staff pick as one. */
export const byItem = (lines) => grouped(lines, ({ itemId }) => itemId);

/** @param {TransferRequest[]} lines */
export const documentName = ([{ reference, toStoreId }]) =>
  [reference, text.to({ store: storeName(toStoreId) })].filter(Boolean).join(" · ");

/** @param {TransferRequest[]} lines */
export const requestedOf = (lines) => lines.reduce((sum, { qty }) => sum + qty, 0);

/**
 * Fills the lines of one item in order. The last one takes any excess.
 * @type {(lines: TransferRequest[], total: number) => void}
 */
export function setPacked(lines, total) {
  let rest = total;
  for (const line of lines) {
    const qty = line === lines.at(-1) ? rest : Math.min(rest, line.qty);
    (copy.notes.packed ??= {})[line.transferId] = qty;
    rest -= qty;
  }
  changed("notes");
}

/** @param {TransferRequest[]} same The lines of one item. The first one keeps the lots of all. */
const marksOf = ([{ transferId }]) => copy.notes.packedLots?.[transferId] ?? [];

/** @type {(same: TransferRequest[], label?: Lot) => boolean} */
export const isNextLot = (same, label = {}) => !isSameLot(marksOf(same).findLast(({ from }) => from < packedOf(same)) ?? {}, label);

/**
 * Notes the lot of the units that are packed beyond `from`. Without a label, it is unknown.
 * @type {(same: TransferRequest[], from: number, label?: Lot) => void}
 */
export function markLot(same, from, label) {
  if (!label && marksOf(same).length === 0) return;
  (copy.notes.packedLots ??= {})[same[0].transferId] = [...marksOf(same).filter((mark) => mark.from < from), { ...label, from }];
  changed("notes");
}

/** @type {(lines: TransferRequest[], parts: Part[], part: Part) => ReturnType<typeof shippedLots>} */
function lotsOf(lines, parts, part) {
  const same = lines.filter(({ itemId }) => itemId === part.line.itemId);
  const earlier = parts.slice(0, parts.indexOf(part)).filter(({ line }) => same.includes(line));
  return shippedLots(markedLots(marksOf(same), packedOf(same)), part.qty, unitsIn(earlier));
}

/** @type {(lines: TransferRequest[], parts: Part[]) => import("../data/store-write.js").Write} */
function shipment(lines, parts) {
  const open = new Set(requests().map(({ transferId }) => transferId));
  if (parts.some(({ line }) => !open.has(line.transferId))) throw new InvalidInput(CHANGED);
  const [occurredAt, name] = [now(), documentName(lines)];
  const leaving = parts.filter(({ qty }) => qty > 0).map(({ line, qty }) => ({ itemId: line.itemId, qty }));
  const goods = leaving.length === 1 ? units(leaving[0].qty, leaving[0].itemId) : totalAmount(leaving, ({ qty }) => qty);
  return {
    ...batch(
      ...parts.map((part) => {
        const { transferId, version } = part.line;
        return { op: "shipTransfer", transferId, qty: part.qty, lots: lotsOf(lines, parts, part), ifVersion: version, occurredAt };
      }),
    ),
    effects: { requests: parts.map(({ line, qty }) => ({ ...line, status: qty > 0 ? "SHIPPED" : "CANCELLED" })) },
    summary: leaving.length > 0 ? text.shipped({ goods, name }) : text.shippedNone({ name }),
    items: parts.map(({ line }) => line.itemId),
    refusals: { reported_twice: text.shippedTwice() },
    hasOwnIds: true,
  };
}

/**
 * Ships the picked units once picking has begun, and otherwise all.
 * @param {TransferRequest[]} lines
 */
export function shipRequest(lines) {
  const isPicked = packedOf(lines) > 0;
  const qtyOf = isPicked ? packedOf : requestedOf;
  function form() {
    const keep = checkboxField("keep", text.keepUnpicked());
    const parts = () => lines.map((line) => ({ line, qty: qtyOf([line]) })).filter(({ qty }) => qty > 0 || !keep.input.checked);
    const rest = notice(text.restIsFreed());
    /** @param {TransferRequest[]} same */
    function entry(same) {
      const [{ itemId }] = same;
      const progress = text.progress({ have: amount(qtyOf(same), itemId), wanted: amount(requestedOf(same), itemId) });
      return h("li", {}, h("b", { class: "s-qty" }, progress), itemName(itemId), stopBadge(itemId));
    }
    /** @param {TransferRequest[]} same */
    function question(same) {
      const [{ itemId, reference }] = same;
      const doubt = questionAbout(itemId, false)({ kind: "shipment", qty: qtyOf(same), expected: requestedOf(same), reference });
      return doubt && `${nameOf(itemId)}: ${doubt}`;
    }
    return {
      body: [
        h("p", {}, isPicked ? null : `${text.nothingScanned()} `, text.leavesNow()),
        h("ul", { class: "s-lines" }, byItem(lines).map(entry)),
        rest,
        lines.some((line) => qtyOf([line]) === 0) && keep.element,
      ],
      onInput: () => (rest.hidden = parts().every(({ line, qty }) => qty >= line.qty)),
      question: () => byItem(lines).map(question).find(Boolean) ?? null,
      write: () => shipment(lines, parts()),
    };
  }
  openSheet({ title: text.shipTitle(), subject: documentName(lines), submit: text.ship(), form });
}

/** @param {TransferRequest[]} lines */
export function shipNothing(lines) {
  const parts = lines.map((line) => ({ line, qty: 0 }));
  const form = () => ({ body: [h("p", {}, text.noneIntro())], write: () => shipment(lines, parts) });
  openSheet({ title: text.shipNone(), subject: documentName(lines), submit: text.shipNone(), isDestructive: true, form });
}
