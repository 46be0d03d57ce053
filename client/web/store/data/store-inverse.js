// @ts-check
// The write that takes back another. It needs no reads, so the outbox can store it in the transaction that settles the original.

import { REASONS } from "../../shared/store-reasons.js";
import { text } from "../messages/messages-outbox.js";
import { addedBy, lineOf } from "./store-reports.js";
import { batch, fact } from "./store-write.js";

/**
 * @typedef {import("./store-write.js").Write} Write
 * @typedef {import("./store-write.js").Units} Units
 */

const REASON = REASONS.MISTAKE;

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

/**
 * Units that others have reported too stay handed over, so only the rest are picked again.
 * @type {(command: any, order: import("./store-api.js").Order) => object[]}
 */
function repicks(command, order) {
  /** @type {Units[]} */
  const lines = command.lines.map((/** @type {object} */ line) => ({ storeId: command.storeId, ...line }));
  const reopened = lines
    .map((units) => ({ ...units, qty: addedBy(command, units.qty, lineOf(order, units)) }))
    .filter(({ qty }) => qty > 0);
  return reopened.length > 0 ? [repickCommand(order, reopened)] : [];
}

/**
 * The body of an undo without its picks, if only those were refused because a later report keeps their units handed over.
 * @type {(write: Write, failures: import("./store-write.js").Refusal[]) => object | null}
 */
export function withoutRepicks({ body }, failures) {
  const [reversal, repick] = body.commands ?? [];
  if (reversal?.op !== "reverse" || repick?.op !== "pickOrder") return null;
  const staysHandedOver = failures.every(({ index, code }) => index === 1 && ["exceeds_order", "order_conflict"].includes(code));
  return staysHandedOver ? batch(reversal).body : null;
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
    return [...reverse(command, fulfillment), ...(isPacked ? repicks(command, body) : [])];
  },
  storeEvent(command, { body }, { isPacked, effects }) {
    const { storeId, eventId, lines } = command;
    const order = isPacked && lines && !body.conflict && effects?.orders?.[0];
    return [fact("VOID", { storeId, voidsEventId: eventId, reason: REASON }), ...(order ? repicks(command, order) : [])];
  },
  block: ({ holdId, lines }) => [{ op: "releaseBlock", holdId, lines, reason: REASON }],
  count: (_, { seq }) => [{ op: "reverse", seq, reason: REASON, withdrawCount: true }],
  pickOrder: (command) => [
    { ...command, lines: command.lines.map((/** @type {any} */ line) => ({ ...line, qty: line.ifPicked, ifPicked: line.qty })) },
  ],
  createSku: () => [],
};

/** @type {(write: Write) => boolean} */
export const hasInverse = ({ body }) =>
  body.commands?.every((/** @type {{ op: string, type?: string }} */ { op, type }) => op in INVERSES && type !== "SUBSTITUTION") ?? false;

/** @type {(write: Write, response: any) => Write} */
export function inverseOf(write, { outcomes }) {
  /** @type {{ op: string }[]} */
  const commands = write.body.commands;
  const inverses = commands.map((command, at) => (outcomes[at].status < 400 ? INVERSES[command.op](command, outcomes[at], write) : []));
  return { ...batch(...inverses.reverse().flat()), summary: text.undoOf(write), items: write.items };
}
