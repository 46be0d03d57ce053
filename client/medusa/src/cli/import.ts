// Takes an existing shop onto Holdfast. Every step is idempotent, so an interrupted import can be run again.
import { type Client, RefusedError } from "holdfast-sdk";
import { type Database, sql } from "../stock/database";
import {
  type LevelId,
  type RowId,
  ShopDataError,
  createRow,
  readBalances,
  rowKey,
  rowOf,
  wholeUnits,
} from "../stock/rows";
import { shortRows } from "./audit";
import { repair } from "./repair";

/** Concurrent writes share a group commit. This is the SDK's default limit on requests in flight. */
const CONCURRENT_ROWS = 64;

export async function mapLocation(db: Database, client: Client, location: string, storeId: string): Promise<string> {
  const all = await sql<{ id: string; name: string }>(
    db,
    "select id, name from stock_location where deleted_at is null",
  );
  const [match, ...others] = all.filter(({ id, name }) => id === location || name === location);
  if (!match || others.length > 0) {
    const known = all.map(({ id, name }) => `${name} (${id})`).join(", ");
    throw new ShopDataError(`"${location}" must name exactly one stock location of: ${known}`);
  }
  // Holdfast refuses this read if the id is invalid or the key lacks the store.
  await readBalances(client, [{ store_id: storeId, sku: "any" }]);
  const [conflict] = await sql<{ location_id: string; store_id: string }>(
    db,
    `select * from holdfast_location m where (location_id <> ? and store_id = ?)
     or (location_id = ? and store_id <> ? and exists (select from holdfast_claim c where c.store_id = m.store_id))`,
    match.id,
    storeId,
    match.id,
    storeId,
  );
  if (conflict) {
    const reason = conflict.location_id === match.id ? "has open holds there" : "locations cannot share a store";
    throw new ShopDataError(`${conflict.location_id} is mapped to ${conflict.store_id}, and ${reason}`);
  }
  await db("holdfast_location").insert({ location_id: match.id, store_id: storeId }).onConflict("location_id").merge();
  return `${match.name} (${match.id}) is the store ${storeId}`;
}

export async function importStock(db: Database, client: Client, print: (line: string) => void): Promise<void> {
  const levels = await validLevels(db);
  const existing = await readBalances(client, levels);
  let created = 0;
  const importLevel = async (level: RowId & { qty: number }) => {
    const name = `${level.store_id}/${level.sku}`;
    const balance = existing.get(rowKey(level));
    if (balance) {
      if (balance.onHand !== level.qty) print(`${name} keeps ${balance.onHand} on hand; Medusa had ${level.qty}`);
      return;
    }
    try {
      if (await createRow(client, level, level.qty)) created += 1;
    } catch (error) {
      throw error instanceof RefusedError ? new ShopDataError(`${name}: ${error.message}`) : error;
    }
  };
  for (let start = 0; start < levels.length; start += CONCURRENT_ROWS) {
    await Promise.all(levels.slice(start, start + CONCURRENT_ROWS).map(importLevel));
  }
  const held = await repair(db, client);
  for (const { id, detail } of await shortRows(db, client)) print(`${id} is oversold: ${detail}`);
  print(`rows created: ${created}, rows kept: ${levels.length - created}, reservations held: ${held}`);
}

/** Checks all levels and reservations before anything is written, and reports their problems together. */
async function validLevels(db: Database): Promise<(RowId & { qty: number })[]> {
  const records = await sql<LevelId & { qty: number; is_level: boolean }>(
    db,
    `select inventory_item_id, location_id, stocked_quantity::float8 as qty, true as is_level from inventory_level
     where deleted_at is null and location_id in (select id from stock_location where deleted_at is null)
     union all select inventory_item_id, location_id, quantity::float8, false from reservation_item where deleted_at is null`,
  );
  const problems = new Set<string>();
  const levels = [];
  for (const record of records) {
    try {
      const row = await rowOf(db, record);
      const qty = wholeUnits(record.qty, row.sku);
      if (record.is_level) levels.push({ ...row, qty });
    } catch (error) {
      if (!(error instanceof ShopDataError)) throw error;
      problems.add(error.message);
    }
  }
  if (problems.size > 0) throw new ShopDataError(["nothing was imported:", ...problems].join("\n  "));
  return levels;
}
