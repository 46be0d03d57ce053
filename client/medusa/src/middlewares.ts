// Medusa's order workflows read, check and then write without a lock, so two at once can restock a return twice.
import { unescape } from "node:querystring";
import type { MedusaNextFunction, MedusaRequest, MedusaResponse, MiddlewareRoute } from "@medusajs/framework/http";
import type { MedusaContainer } from "@medusajs/framework/types";
import { ContainerRegistrationKeys, Modules } from "@medusajs/framework/utils";
import { currentAction } from "./action";
import type { HoldfastInventoryService } from "./service";
import { type Database, sql } from "./stock/database";

const ownedBy = (table: string) => `select order_id from "${table}" where id = ?`;
const ORDER_ITSELF = "select ?::text as order_id";

/** For each admin resource, the query that finds the order from the id in the path. */
const ORDER_QUERIES = {
  orders: ORDER_ITSELF,
  "order-edits": ORDER_ITSELF,
  "draft-orders": ORDER_ITSELF,
  returns: ownedBy("return"),
  exchanges: ownedBy("order_exchange"),
  claims: ownedBy("order_claim"),
  fulfillments: "select order_id from order_fulfillment where fulfillment_id = ?",
  reservations: "select order_id from order_item join reservation_item r on line_item_id = item_id where r.id = ?",
};

const databaseOf = (container: MedusaContainer) => container.resolve<Database>(ContainerRegistrationKeys.PG_CONNECTION);

/** Runs `work` while no other action on the order runs in any process. It is not reentrant. */
export async function withOrderLock<T>(
  container: MedusaContainer,
  orderId: string,
  work: () => Promise<T>,
): Promise<T> {
  const query = `select display_id::text from "order" where id = ?`;
  const [order] = await sql<{ display_id: string }>(databaseOf(container), query, orderId);
  if (!order) return work();
  const { orderLocks } = container.resolve<HoldfastInventoryService>(Modules.INVENTORY);
  return orderLocks.run(orderId, () => currentAction.run({ orderNumber: order.display_id }, work));
}

async function orderOf(request: MedusaRequest, query: string): Promise<unknown> {
  // The path is relative to the resource.
  const id = request.path.split("/")[1];
  if (!id) return (request.body as { order_id?: unknown } | undefined)?.order_id;
  const [owner] = await sql<{ order_id: string }>(databaseOf(request.scope), query, unescape(id));
  return owner?.order_id;
}

/** Waits for the handler. The response's `close` event would not do: a workflow runs on after its client has left. */
function handled(response: MedusaResponse, next: MedusaNextFunction): Promise<void> {
  return new Promise((resolve) => {
    const end = response.end.bind(response) as (...args: unknown[]) => MedusaResponse;
    response.end = (...args: unknown[]) => {
      resolve();
      return end(...args);
    };
    next();
  });
}

function lockOrder(query: string) {
  return async (request: MedusaRequest, response: MedusaResponse, next: MedusaNextFunction) => {
    if (["GET", "HEAD", "OPTIONS"].includes(request.method)) return next();
    const orderId = await orderOf(request, query);
    if (typeof orderId !== "string") return next();
    await withOrderLock(request.scope, orderId, () => handled(response, next));
  };
}

function markDeletion(request: MedusaRequest, _: MedusaResponse, next: MedusaNextFunction): void {
  const batch = (request.body as { delete?: unknown } | undefined)?.delete;
  currentAction.run(
    { checksDeletion: request.method === "DELETE" || (Array.isArray(batch) && batch.length > 0) },
    next,
  );
}

/** Routes for `defineMiddlewares`. */
export const holdfastMiddlewares: MiddlewareRoute[] = [
  ...Object.entries(ORDER_QUERIES).map(([name, query]) => ({
    matcher: `/admin/${name}`,
    middlewares: [lockOrder(query)],
  })),
  ...["products", "inventory-items"].map((name) => ({
    matcher: `/admin/${name}`,
    middlewares: [markDeletion],
  })),
];
