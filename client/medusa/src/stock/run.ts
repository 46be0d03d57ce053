import { randomUUID } from "node:crypto";

/**
 * One execution of a Medusa workflow. Some make one change in two calls, which Holdfast must get as one command.
 * Otherwise the row signals a false stock-out in between, or a till can reserve an order's units.
 */
export interface Run {
  id: string;
  /** A stock adjustment is followed by the matching change of a reservation. */
  adjustsFirst: boolean;
  /** Reservations are deleted and then created again. */
  releasesFirst: boolean;
  /** The workflow is rolling back. */
  compensating: boolean;
  /** A change of a reservation is followed by the matching stock adjustment. */
  adjustsLast: boolean;
  /** The units were promised before, so reserving them must not fail for lack of stock. */
  force: boolean;
  /** Goods are about to leave for a buyer. */
  handsOver: boolean;
  /** Added stock comes back from an order. */
  returns: boolean;
}

const FULFILLMENTS = ["create-order-fulfillment", "cancel-order-fulfillment"];
const EDITS = ["confirm-order-edit-request", "confirm-draft-order-edit"];
const RETURNS = [...FULFILLMENTS, "confirm-return-receive", "receive-return-order"];

/** Parses a step's key, `workflow:transaction:step:phase`. A call outside a workflow has none, and is its own run. */
export function runOf(idempotencyKey = ""): Run {
  const parts = idempotencyKey.split(":");
  const workflow = parts[0] ?? "";
  const compensating = parts.at(-1) === "compensate";
  return {
    id: parts.slice(0, -2).join(":") || randomUUID(),
    adjustsFirst: !compensating && FULFILLMENTS.includes(workflow),
    releasesFirst: !compensating && EDITS.includes(workflow),
    compensating,
    adjustsLast: compensating && FULFILLMENTS.includes(workflow),
    force: compensating || FULFILLMENTS.includes(workflow),
    handsOver: !compensating && workflow === "create-order-fulfillment",
    returns: RETURNS.includes(workflow),
  };
}
