// Refuses changes to items and levels that would strand a hold or a row's stock.
import type { Client } from "holdfast-sdk";
import { type Database, lockSkus, sql } from "./database";
import { type RowId, ShopDataError, readBalances, rowKey } from "./rows";

/** Medusa's own check reads `reserved_quantity`, which a backorder limit can take to zero. `ids` are items or levels. */
export async function checkDeletion(tx: Database, ids: string[]): Promise<void> {
  const levels = `select sku, inventory_item_id, location_id from inventory_level l join inventory_item i on i.id = inventory_item_id
                  where l.deleted_at is null and (l.id = any(?) or i.id = any(?))`;
  const skusOf = async (query: string) => (await sql<{ sku: string }>(tx, query, ids, ids)).map(({ sku }) => sku);
  await lockSkus(tx, await skusOf(levels));
  const reserved = await skusOf(
    `select distinct sku from (${levels}) l join reservation_item using (inventory_item_id, location_id)
     where deleted_at is null and quantity > 0`,
  );
  if (reserved.length > 0)
    throw new ShopDataError(`Cannot remove items that have reservations: ${reserved.join(", ")}`);
}

/** A deleted level counts too, because its row outlives it. */
export async function checkSkuChange(tx: Database, client: Client, itemId: string, sku: string | null): Promise<void> {
  const levels = await sql<RowId & { live: boolean }>(
    tx,
    `select sku, store_id, l.deleted_at is null as live
     from inventory_item i join inventory_level l on l.inventory_item_id = i.id join holdfast_location using (location_id)
     where i.id = ? and sku <> '' and sku is distinct from ? order by live desc`,
    itemId,
    sku,
  );
  const balances = await readBalances(client, levels);
  for (const level of levels) {
    const name = `${level.store_id}/${level.sku}`;
    if (level.live) {
      throw new ShopDataError(
        `Holdfast stocks this item as ${name}: to change the SKU, set its stock to 0 and remove its locations`,
      );
    }
    const onHand = balances.get(rowKey(level))?.onHand ?? 0;
    if (onHand > 0)
      throw new ShopDataError(`${name} still has ${onHand} on hand: to change the SKU, count it as 0 in Holdfast`);
  }
}
