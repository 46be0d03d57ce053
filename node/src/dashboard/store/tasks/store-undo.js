// @ts-check
// Takes back a write or a movement. Most are reversed. A count cannot be, so an adjustment cancels the change that it made.

import { request } from "./store-connection.js";
import { copy, hasShopFloorFeatures } from "./store-copy.js";
import { enqueue, withdraw } from "./store-outbox.js";
import { notify } from "./store-toast.js";
import { batch } from "./store-write.js";

/** @typedef {import("./store-api.js").Movement} Movement */

const REASON = "entered by mistake";
/** Starts the reference of an adjustment that undoes a count. */
export const COUNT_UNDO = "undo of count ";

/** @param {Movement} count */
export const undoReference = (count) => COUNT_UNDO + count.seq;

/**
 * The adjustment is dated just after the count. Later sales therefore stay, and a later count absorbs it.
 * @type {(count: Movement, reason: string) => object}
 */
export function countUndo(count, reason) {
  const occurredAt = new Date(Date.parse(count.occurredAt ?? count.at) + 1).toISOString();
  return { op: "adjust", storeId: count.storeId, itemId: count.itemId, delta: -count.qty, reason, reference: undoReference(count), occurredAt };
}

/** @type {(command: any, outcome: { seq: number }) => object} */
const reverse = (_, { seq }) => ({ op: "reverse", seq, reason: REASON });

/**
 * For each command that can be taken back, the command that does it, if it needs one.
 * @type {Record<string, (command: any, outcome: { seq: number, body: any }, write: import("./store-write.js").Write) => object | null | Promise<object | null>>}
 */
const INVERSES = {
  receive: reverse,
  adjust: reverse,
  transfer: reverse,
  receiveTransfer: reverse,
  writeOff: reverse,
  fulfilOrder: (command, { body }) => reverse(command, body.fulfillments.find((/** @type {any} */ part) => part.fulfillmentId === command.fulfillmentId)),
  block: ({ holdId, lines }) => ({ op: "releaseBlock", holdId, lines, reason: REASON }),
  async count(_, { seq }) {
    const { movements } = await request(`/movements?${new URLSearchParams({ storeId: copy.store, after: String(seq - 1), limit: "1" })}`);
    return movements[0].qty === 0 ? null : countUndo(movements[0], REASON);
  },
  pickOrder: (command, _, { picksBefore }) => ({ ...command, lines: picksBefore }),
  createSku: () => null,
};

/**
 * What the Undo button beside a write's confirmation does. Null if the write cannot be taken back as a whole.
 * @type {(write: import("./store-write.js").Write, ticket: import("./store-outbox.js").Ticket) => (() => void) | null}
 */
export function undoAction(write, ticket) {
  const { body, summary, items } = write;
  /** @type {{ op: string }[] | undefined} */
  const commands = body.commands;
  if (!hasShopFloorFeatures() || !commands?.every(({ op }) => op in INVERSES)) return null;
  const undo = async () => {
    if (await withdraw(ticket.id)) return notify(`Undone: ${summary}.`, "good");
    notify(`Undoing, as soon as the cluster responds: ${summary}. Keep this page open.`, "good");
    const outcome = await ticket.outcome;
    if (outcome.state === "refused") return notify(`There is nothing to undo. This was refused: ${summary}.`, "good");
    const inverses = await Promise.all(commands.map((command, at) => INVERSES[command.op](command, outcome.response.outcomes[at], write)));
    if (inverses.some(Boolean)) {
      const inverse = enqueue({ ...batch(...inverses.reverse()), summary: `undo of “${summary}”`, items });
      await inverse.stored;
      notify(`Waiting to be sent: undo of “${summary}”.`, "good");
      const result = await inverse.outcome;
      if (result.state === "refused") return notify(`Not undone: ${summary}. ${result.message}`, "bad");
    }
    notify(`Undone: ${summary}.`, "good");
  };
  return () => undo().catch(() => notify(`Not undone: ${summary}. Undo it in the item's history when the connection is back.`, "bad"));
}
