// Maps Medusa's inventory items and stock locations to Holdfast's rows.
import { BatchAbortedError, type BatchCommand, type Client, type TradingState } from "holdfast-sdk";
import { type Database, sql } from "./database";

/** The shop has data that Holdfast cannot represent. */
export class ShopDataError extends Error {}

export interface RowId {
  store_id: string;
  sku: string;
}

export interface LevelId {
  inventory_item_id: string;
  location_id: string;
}

export interface Balance {
  onHand: number;
  /** It is 0 while the item's sale is stopped or the store is not open. */
  sellable: number;
  saleStopped: boolean;
  /** Absent while the store is open. */
  tradingState?: TradingState | null;
}

/** Holdfast's limit for one availability read. */
const MAX_PAIRS = 10_000;

export const apiRow = (row: RowId) => ({ storeId: row.store_id, itemId: row.sku });

/** The `eventId` or `reference` of an outbox entry's movement. */
export const ledgerIdOf = (entryId: string) => `medusa:${entryId}`;

/** Holdfast responds with ids in NFC, and no id contains a line feed. */
export const rowKey = (row: RowId) => `${row.store_id}\n${row.sku}`.normalize();

export function wholeUnits(quantity: number, sku: string): number {
  if (Number.isSafeInteger(quantity)) return quantity;
  throw new ShopDataError(`Holdfast counts whole units, got ${quantity} of ${sku}: use a smaller unit`);
}

export async function rowOf(db: Database, { inventory_item_id, location_id }: LevelId): Promise<RowId> {
  const [row] = await sql<Partial<RowId>>(
    db,
    "select sku, (select store_id from holdfast_location where location_id = ?) from inventory_item where id = ?",
    location_id,
    inventory_item_id,
  );
  if (!row) throw new ShopDataError(`Inventory item ${inventory_item_id} does not exist`);
  if (!row.sku) throw new ShopDataError(`Inventory item ${inventory_item_id} needs a SKU to be stocked in Holdfast`);
  if (!row.store_id) {
    throw new ShopDataError(`Stock location ${location_id} has no store: run holdfast-medusa map ${location_id} STORE`);
  }
  return { store_id: row.store_id, sku: row.sku };
}

/** Creates a row and returns true. An existing row keeps its stock, because tills may already be selling from it. */
export async function createRow(client: Client, row: RowId, onHand: number): Promise<boolean> {
  const available = Math.max(wholeUnits(onHand, row.sku), 0);
  const commands: BatchCommand[] = [{ op: "createSku", ...apiRow(row), available }];
  if (onHand < 0) commands.push({ op: "sale", ...apiRow(row), qty: -onHand, reason: "negative stock in Medusa" });
  try {
    await client.batchAtomic(commands);
    return true;
  } catch (error) {
    if (error instanceof BatchAbortedError && error.failures[0]?.code === "sku_exists") return false;
    throw error;
  }
}

/** The balances of the rows that exist, by `rowKey`. */
export async function readBalances(client: Client, rows: RowId[], timeoutMs?: number): Promise<Map<string, Balance>> {
  const storeIds = [...new Set(rows.map((row) => row.store_id))];
  const skus = [...new Set(rows.map((row) => row.sku))];
  const balances = new Map<string, Balance>();
  while (skus.length > 0) {
    const itemIds = skus.splice(0, Math.max(1, Math.floor(MAX_PAIRS / storeIds.length)));
    const { items } = await client.availability({ itemIds, storeIds }, { timeoutMs });
    for (const { itemId, stores, saleStopped = false } of items) {
      for (const store of stores) {
        balances.set(rowKey({ store_id: store.storeId, sku: itemId }), { ...store, saleStopped });
      }
    }
  }
  return balances;
}
