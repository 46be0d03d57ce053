// @ts-check
// The Undo button beside a write's confirmation. `store-reversal` undoes a movement from the history.

import { text } from "./messages-outbox.js";
import { hasShopFloorFeatures } from "./store-copy.js";
import { hasInverse } from "./store-inverse.js";
import { discard, enqueue, undoOutcome, withdraw } from "./store-outbox.js";
import { notify } from "./store-toast.js";

/**
 * Null if the write cannot be taken back as a whole.
 * @type {(write: import("./store-write.js").Write, ticket: import("./store-outbox.js").Ticket) => (() => void) | null}
 */
export function undoAction(write, ticket) {
  const { summary } = write;
  if (!hasShopFloorFeatures() || !hasInverse(write)) return null;
  const sayWaiting = () => notify(text.undoWaiting({ summary }), "good");
  const undo = async () => {
    let undone = undoOutcome(ticket.id);
    const state = await withdraw(ticket.id);
    if (state === "removed") return notify(text.undone({ summary }), "good");
    if (state === "marked") sayWaiting();
    const outcome = await ticket.outcome;
    if (outcome.state === "refused") return notify(text.refusedNotUndone({ summary, why: outcome.message }), "bad");
    if (state === "settled" && outcome.inverse) {
      const inverse = enqueue(outcome.inverse);
      undone = inverse.outcome;
      await inverse.stored;
      await discard([ticket.id]);
      sayWaiting();
    }
    const result = await undone;
    if (result.state === "refused") return notify(text.notUndone({ summary, why: result.message }), "bad");
    notify(text.undone({ summary }), "good");
  };
  return () => undo().catch(() => notify(text.notUndone({ summary, why: text.undoInHistory() }), "bad"));
}
