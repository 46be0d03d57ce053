// @ts-check
// The Undo button beside a write's confirmation. `store-reversal` undoes a movement from the history.

import { notify } from "../../shared/store-toast.js";
import { hasInverse } from "../data/store-inverse.js";
import { discard, enqueue, undoOutcome, withdraw } from "../data/store-outbox.js";
import { text } from "../messages/messages-outbox.js";

/**
 * Null if the write cannot be taken back as a whole.
 * @type {(write: import("../data/store-write.js").Write, ticket: import("../data/store-outbox.js").Ticket) => (() => void) | null}
 */
export function undoAction(write, ticket) {
  const { summary } = write;
  if (!hasInverse(write)) return null;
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
