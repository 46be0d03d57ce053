// @ts-check
// The Undo button beside a write's confirmation. `store-reversal` undoes a movement from the history.

import { hasShopFloorFeatures } from "./store-copy.js";
import { hasInverse, inverseOf } from "./store-inverse.js";
import { enqueue, undoOutcome, withdraw } from "./store-outbox.js";
import { notify } from "./store-toast.js";

/**
 * Null if the write cannot be taken back as a whole.
 * @type {(write: import("./store-write.js").Write, ticket: import("./store-outbox.js").Ticket) => (() => void) | null}
 */
export function undoAction(write, ticket) {
  const { summary } = write;
  if (!hasShopFloorFeatures() || !hasInverse(write)) return null;
  const sayWaiting = () => notify(`Waiting to be sent: undo of “${summary}”.`, "good");
  const undo = async () => {
    let undone = undoOutcome(ticket.id);
    const state = await withdraw(ticket.id);
    if (state === "removed") return notify(`Undone: ${summary}.`, "good");
    if (state === "marked") sayWaiting();
    const outcome = await ticket.outcome;
    if (outcome.state === "refused") return notify(`Refused, and so not undone: ${summary}. ${outcome.message}`, "bad");
    if (state === "settled") {
      const inverse = enqueue(inverseOf(write, outcome.response));
      undone = inverse.outcome;
      await inverse.stored;
      sayWaiting();
    }
    const result = await undone;
    if (result.state === "refused") return notify(`Not undone: ${summary}. ${result.message}`, "bad");
    notify(`Undone: ${summary}.`, "good");
  };
  return () => undo().catch(() => notify(`Not undone: ${summary}. Undo it in the item's history.`, "bad"));
}
