// @ts-check
// A cart or a block. An order's hold leads to its order.

import { at, request } from "./client.js";
import { badge, userText } from "./components.js";
import { card, facts, page } from "./layout.js";
import { dateTime } from "./locale.js";
import { text as common } from "./messages-office.js";
import { text } from "./messages-office-orders.js";
import { go } from "./router.js";
import { reasonText } from "./store-reasons.js";
import { itemColumns, listCard, quantityColumn, storeColumn } from "./table.js";

/** @typedef {import("./api-types.js").Hold} Hold */
/** @typedef {import("./api-types.js").HoldLine} HoldLine */

/** @param {Hold} hold */
export const holdName = ({ kind }) => (kind === "BLOCK" ? text.block() : text.cart());

/** @type {import("./router.js").Screen} */
export async function holdScreen({ ids: [holdId], signal }) {
  /** @type {Hold} */
  const hold = await request(at`/holds/${holdId}`);
  if (hold.orderId && !signal.aborted) go(at`/orders/${hold.orderId}`, { replace: true });
  const isOpen = hold.status === "HELD";
  const lines = await listCard({
    name: "hold",
    title: common.items(),
    source: hold.lines,
    items: ({ itemId }) => [itemId],
    isDownloadable: false,
    columns: [
      ...itemColumns((/** @type {HoldLine} */ line) => line.itemId, (line) => line.storeId),
      storeColumn((/** @type {HoldLine} */ line) => line.storeId),
      quantityColumn(text.stillHeld(), (/** @type {HoldLine} */ line) => line.reserved),
      hold.kind === "BLOCK" ? quantityColumn(text.writtenOff(), (/** @type {HoldLine} */ line) => line.writtenOff) : quantityColumn(text.sold(), (/** @type {HoldLine} */ line) => line.confirmed),
      quantityColumn(text.released(), (/** @type {HoldLine} */ line) => line.released + line.expired),
    ],
  });
  const details = facts([
    [text.customer(), hold.owner && userText(hold.owner)],
    [common.reason(), hold.reason && userText(reasonText(hold.reason))],
    [text.expires(), isOpen && hold.expiresAt && dateTime(hold.expiresAt)],
    [common.id(), holdId],
  ]);
  return page(holdName(hold), { badges: [badge(isOpen ? text.open() : text.ended(), isOpen ? "warn" : undefined)] }, lines, card(common.details(), details));
}
