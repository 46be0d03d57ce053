// Replaces the quantities in the module's results with Holdfast's.
import type { Logger } from "@medusajs/framework/types";
import { BigNumber } from "@medusajs/framework/utils";
import { type Client, HoldfastError, RefusedError } from "holdfast-sdk";
import { currentAction } from "./action";
import { type Database, sql } from "./stock/database";
import { type Balance, type RowId, readBalances, rowKey } from "./stock/rows";

/** Medusa also computes stocked − reserved itself, so that difference must be what Holdfast can sell. */
const FIELDS = {
  stocked_quantity: ({ onHand }: Balance) => onHand,
  reserved_quantity: ({ onHand, sellable }: Balance) => onHand - sellable,
  available_quantity: ({ sellable }: Balance) => sellable,
};

export type QuantityField = keyof typeof FIELDS;

type Entity = Record<string, unknown> & { id: string };

/** After a failed read, pages skip Holdfast for this long, so that they do not each wait for the timeout. */
const OUTAGE_BACKOFF_MS = 2000;

export class LiveQuantities {
  private retryAt = 0;

  constructor(
    private readonly db: Database,
    private readonly client: Client,
    private readonly timeoutMs: number,
    private readonly logger: Logger,
  ) {}

  /** Updates every level and item total in a serialised result. During an outage, they keep Medusa's own values. */
  async overlay(result: unknown): Promise<void> {
    const entities = [...entitiesWithQuantities(result)];
    if (entities.length === 0 || performance.now() < this.retryAt) return;
    try {
      const totals = await this.read(entities.map(({ id }) => id));
      for (const entity of entities) assign(entity, totals.get(entity.id) ?? []);
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      if (!(error instanceof RefusedError)) this.retryAt = performance.now() + OUTAGE_BACKOFF_MS;
      this.logger.warn(`Showing Medusa's own quantities, because Holdfast cannot be read: ${error.message}`);
    }
  }

  /** The balances behind each level id and item id. */
  private async read(ids: string[]): Promise<Map<string, Balance[]>> {
    const levels = await sql<RowId & { id: string; inventory_item_id: string }>(
      this.db,
      `select l.id, l.inventory_item_id, i.sku, m.store_id
       from inventory_level l join inventory_item i on i.id = l.inventory_item_id join holdfast_location m using (location_id)
       where i.sku <> '' and l.deleted_at is null and (l.id = any(?) or l.inventory_item_id = any(?))`,
      ids,
      ids,
    );
    const balances = await readBalances(this.client, levels, this.timeoutMs);
    const byId = new Map<string, Balance[]>();
    for (const level of levels) {
      const balance = balances.get(rowKey(level));
      if (!balance) continue;
      for (const id of [level.id, level.inventory_item_id]) byId.set(id, [...(byId.get(id) ?? []), balance]);
    }
    return byId;
  }
}

function assign(entity: Entity, balances: Balance[]): void {
  for (const [field, quantityOf] of Object.entries(FIELDS)) {
    // Only Medusa's own reservations stand in the way of a deletion, not a safety stock or another channel's holds.
    if (field === "reserved_quantity" && currentAction.getStore()?.checksDeletion) continue;
    const total = balances.reduce((sum, balance) => sum + quantityOf(balance), 0);
    if (field in entity) entity[field] = total;
    if (`raw_${field}` in entity) entity[`raw_${field}`] = new BigNumber(total).raw;
  }
}

function* entitiesWithQuantities(value: unknown): Generator<Entity> {
  if (typeof value !== "object" || value === null) return;
  if ("id" in value && Object.keys(FIELDS).some((field) => field in value || `raw_${field}` in value)) {
    yield value as Entity;
  }
  for (const [key, child] of Object.entries(value)) {
    if (key !== "metadata") yield* entitiesWithQuantities(child);
  }
}
