// @ts-check
// The write that takes back another. It needs no reads, so the outbox can store it in the transaction that settles the original.

import { batch } from "./store-write.js";

/**
 * @typedef {import("./store-write.js").Write} Write
 * @typedef {import("./store-write.js").Units} Units
 */

const REASON = "entered by mistake";

/**
 * Records units as picked again, after the reversal of their fulfillment.
 * @type {(order: import("./store-api.js").Order, packed: Units[]) => object}
 */
export function repickCommand({ orderId, lines }, packed) {
  /** @param {Units} units */
  function pick({ storeId, itemId, qty }) {
    const ifPicked = lines.find((line) => line.storeId === storeId && line.itemId === itemId)?.picked ?? 0;
    return { storeId, itemId, qty: ifPicked + qty, ifPicked };
  }
  return { op: "pickOrder", orderId, lines: packed.map(pick) };
}

/** @type {(command: any, outcome: { seq: number }) => object[]} */
const reverse = (_, { seq }) => [{ op: "reverse", seq, reason: REASON }];

/**
 * For each command that can be taken back, the commands that do it.
 * @type {Record<string, (command: any, outcome: { seq: number, body: any }, write: Write) => object[]>}
 */
const INVERSES = {
  receive: reverse,
  adjust: reverse,
  transfer: reverse,
  receiveTransfer: reverse,
  writeOff: reverse,
  fulfilOrder(command, { body }, { isPacked }) {
    const fulfillment = body.fulfillments.find((/** @type {any} */ part) => part.fulfillmentId === command.fulfillmentId);
    return [...reverse(command, fulfillment), ...(isPacked ? [repickCommand(body, command.lines)] : [])];
  },
  block: ({ holdId, lines }) => [{ op: "releaseBlock", holdId, lines, reason: REASON }],
  count: (_, { seq }) => [{ op: "reverse", seq, reason: REASON, withdrawCount: true }],
  pickOrder: (command) => [{ ...command, lines: command.lines.map((/** @type {any} */ line) => ({ ...line, qty: line.ifPicked, ifPicked: line.qty })) }],
  createSku: () => [],
};

/** @type {(write: Write) => boolean} */
export const hasInverse = ({ body }) => body.commands?.every((/** @type {{ op: string }} */ { op }) => op in INVERSES) ?? false;

/** @type {(write: Write, response: any) => Write} */
export function inverseOf(write, { outcomes }) {
  /** @type {{ op: string }[]} */
  const commands = write.body.commands;
  const inverses = commands.map((command, at) => INVERSES[command.op](command, outcomes[at], write));
  return { ...batch(...inverses.reverse().flat()), summary: `undo of “${write.summary}”`, items: write.items };
}
