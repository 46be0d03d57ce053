import type { Knex } from "@medusajs/framework/mikro-orm/postgresql";

/** A connection pool or, where a parameter is named `tx`, a transaction. */
export type Database = Knex;

export async function sql<Row>(db: Database, text: string, ...values: Knex.RawBinding[]): Promise<Row[]> {
  return (await db.raw<{ rows: Row[] }>(text, values)).rows;
}

/** Serialises all changes to these SKUs across processes until the transaction ends. Sorting prevents deadlocks. */
export async function lockSkus(tx: Database, skus: string[]): Promise<void> {
  for (const sku of [...new Set(skus)].sort()) {
    await sql(tx, "select pg_advisory_xact_lock(hashtextextended(?, 0))", `holdfast:${sku}`);
  }
}

const LOCK_NOT_AVAILABLE = "55P03";

/** Runs a transaction, or returns undefined if it would have to wait for another. */
export async function unlessLocked<T>(db: Database, work: (tx: Database) => Promise<T>): Promise<T | undefined> {
  try {
    return await db.transaction(async (tx) => {
      await sql(tx, "set local lock_timeout = '200ms'");
      return work(tx);
    });
  } catch (error) {
    if ((error as { code?: string }).code === LOCK_NOT_AVAILABLE) return undefined;
    throw error;
  }
}

export async function ownerOf(db: Database): Promise<string> {
  const [shop] = await sql<{ owner: string }>(db, "select owner from holdfast_shop");
  if (!shop) throw new Error("the table holdfast_shop is empty: restore it from a backup");
  return shop.owner;
}
