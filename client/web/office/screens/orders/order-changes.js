// @ts-check
// The edits and moves of an order, as entries of its history. Their times and authors come from the movements of its rows.

import { REASONS, WEIGHED, reasonText } from "../../../shared/store-reasons.js";
import { addedByWeighing } from "../../../shared/weights.js";
import { amount, loadItems, nameOf } from "../../data/catalog.js";
import { at, find } from "../../data/client.js";
import { storeName } from "../../data/stores.js";
import { seesChain } from "../../data/viewer.js";
import { text as changes } from "../../messages/messages-office-order-history.js";
import { orderEvents, text } from "../../messages/messages-office-orders.js";
import { storesOf } from "./order-status.js";

/** @typedef {import("../../../shared/api-types.d.ts").Order} Order */
/** @typedef {import("../../../shared/api-types.d.ts").Movement} Movement */
/** @typedef {NonNullable<Order["edits"]>[number]} Edit */
/** @typedef {Edit["added"][number]} Units */
/** @typedef {{ label: string, movement: Movement }} Change */

/** The history has this many of an order's latest edits, with one request each. */
const MOST_EDITS = 20;
const SEARCHED_MOVEMENTS = 200;

/** @type {(row: Omit<Units, "qty">, range: { limit: number, before?: number }) => Promise<Movement[]>} */
const movementsOf = async ({ storeId, itemId }, range) =>
  (await find(at`/inventory/${storeId}/items/${itemId}/movements`, range).catch(() => null))?.movements ?? [];

/** @param {Units[]} lines */
const goodsOf = (lines) => lines.map(({ itemId, qty }) => `${amount(qty, itemId)} × ${nameOf(itemId)}`).join(", ");

/**
 * `movement` is the edit's last on its first row.
 * @type {(edit: Edit, earlier: Edit[], movement: Movement, reason?: string | null) => string}
 */
function editLabel(edit, earlier, movement, reason) {
  const { added, removed, weighed = [] } = edit;
  const lines = [...added, ...removed];
  // Some stored edits list no weights, and name one as a substitute for the same item.
  const isOlderWeight =
    lines.length === 1 && movement.kind === "COMMITTED" && [WEIGHED, REASONS.SUBSTITUTE].includes(movement.reason ?? "");
  const weights = isOlderWeight ? [{ ...lines[0], qty: movement.qty }] : weighed;
  const [gained, lost] = [added, removed].map((all) => all.filter((line) => !weights.some(({ itemId }) => itemId === line.itemId)));
  const parts = weights.map(({ storeId, itemId, qty }) => {
    const ordered = qty - addedByWeighing([...earlier, { ...edit, weighed: weights }], { storeId, itemId });
    return changes.weighed({ item: nameOf(itemId), amount: amount(qty, itemId), ordered: amount(ordered, itemId) });
  });
  if (gained.length + lost.length === 0) return parts.join(" · ");
  if (goodsOf(gained) === goodsOf(lost))
    parts.push(...gained.map((line) => changes.moved({ goods: goodsOf([line]), store: storeName(line.storeId) })));
  else if (gained.length === 0) parts.push(changes.removed({ goods: goodsOf(lost) }));
  else if (lost.length === 0) parts.push(changes.added({ goods: goodsOf(gained) }));
  else parts.push(changes.inPlaceOf({ goods: goodsOf(gained), replaced: goodsOf(lost) }));
  return [orderEvents.ORDER_EDITED(), ...parts, reasonText(reason ?? "")].filter(Boolean).join(" · ");
}

/** @type {(order: Order) => Promise<(Change & { seq: number })[]>} */
async function editsOf({ orderId, edits = [] }) {
  const found = edits.slice(-MOST_EDITS).map(async (edit) => {
    const lines = [...edit.added, ...edit.removed];
    if (lines.length === 0) return [];
    const [[movement]] = await Promise.all([
      movementsOf(lines[0], { before: edit.seq, limit: 1 }),
      loadItems(lines.map(({ itemId }) => itemId)),
    ]);
    if (movement?.orderId !== orderId) return [];
    // The release of a whole line does not have the edit's reason. Its order event does.
    const event =
      movement.kind === "RELEASED" && seesChain() && (await find("/movements", { before: edit.seq + 1, limit: 1 }).catch(() => null));
    const reason = movement.kind === "RELEASED" ? event?.movements?.[0]?.reason : movement.reason;
    return [{ label: editLabel(edit, edits.slice(0, edits.indexOf(edit)), movement, reason), movement, seq: edit.seq }];
  });
  return (await Promise.all(found)).flat();
}

/**
 * The last time that the order got a new hold other than by an edit. It is found among the latest movements of one of its rows.
 * @type {(order: Order, recent: Movement[], edits: Change[]) => Change[]}
 */
function lastMove(order, recent, edits) {
  const holds = new Set(recent.filter(({ orderId }) => orderId === order.orderId).map(({ holdId }) => holdId));
  const starts = [...holds].flatMap((id) => recent.findLast(({ holdId, kind }) => holdId === id && kind === "RESERVED") ?? []);
  const movement = starts.find(
    (start) =>
      start.at > (order.createdAt ?? start.at) && start.reasonCode !== "MERGED" && edits.every((edit) => edit.movement.at !== start.at),
  );
  if (!movement) return [];
  // Before its payment, an order's lines can also be replaced where they are.
  const staysOnRow = recent.some(({ at: time, kind, orderId }) => time === movement.at && kind === "RELEASED" && orderId === order.orderId);
  const isPromised = movement.at >= (order.committedAt ?? order.paidAt ?? "~");
  const label =
    staysOnRow && !isPromised ? orderEvents.ORDER_LINES_REPLACED() : text.movedTo({ stores: storesOf(order).map(storeName).join(", ") });
  return [{ label, movement }];
}

/** @type {(order: Order) => Promise<(Change & { seq?: number })[]>} An edit has the `seq` of its order event. */
export async function changesOf(order) {
  const [edits, recent] = await Promise.all([
    editsOf(order),
    order.lines[0] ? movementsOf(order.lines[0], { limit: SEARCHED_MOVEMENTS }) : [],
  ]);
  return [...lastMove(order, recent, edits), ...edits];
}
