// Stop-sales and stores that are not open. Holdfast cannot refuse a fulfillment, which reaches it as a fact, and it lets a
// forced hold use any store, so the module checks those two itself.
import type { Client, Problem } from "holdfast-sdk";
import { type RowId, readBalances, rowKey } from "./rows";

/** Shoppers see the message, so it leaves out a stop-sale's reason, which is meant for staff. */
export class OffSaleError extends Error {}

const saleStopped = (sku: string) => new OffSaleError(`The sale of ${sku} is stopped`);
const notOpen = (storeId: string, isClosed: boolean) =>
  new OffSaleError(`The store ${storeId} is ${isClosed ? "closed" : "paused"}, and takes no new orders`);

/** The error for a refusal that a stop-sale or a store's state has caused. */
export function offSaleErrorOf(problem: Pick<Problem, "cause" | "itemId" | "storeId">): OffSaleError | undefined {
  const { cause, itemId, storeId } = problem;
  if (cause === "SALE_STOPPED" && itemId) return saleStopped(itemId);
  if ((cause === "STORE_PAUSED" || cause === "STORE_CLOSED") && storeId)
    return notOpen(storeId, cause === "STORE_CLOSED");
  return undefined;
}

/** Throws if a row takes no new reservations, whatever its stock. */
export async function checkOnSale(client: Client, rows: RowId[]): Promise<void> {
  const balances = await readBalances(client, rows);
  for (const row of rows) {
    const balance = balances.get(rowKey(row));
    if (balance?.saleStopped) throw saleStopped(row.sku);
    if (balance?.tradingState) throw notOpen(row.store_id, balance.tradingState === "CLOSED");
  }
}

/** The SKUs among `rows` that must not be handed over. */
export async function stoppedSkus(client: Client, rows: RowId[], timeoutMs: number): Promise<string[]> {
  const balances = await readBalances(client, rows, timeoutMs);
  return [...new Set(rows.filter((row) => balances.get(rowKey(row))?.saleStopped).map(({ sku }) => sku))];
}
