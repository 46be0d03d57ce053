// Finishes what a crash or an outage interrupted. Any number of processes may sweep concurrently.
import { type Client, type Hold, RefusedError } from "holdfast-sdk";
import { Claims } from "./claims";
import { type Database, ownerOf, sql, unlessLocked } from "./database";
import { runOf } from "./run";

/** How long a delivered fact can be reversed and audited. */
const FACT_RETENTION = "30 days";

export async function sweep(db: Database, client: Client): Promise<void> {
  await deliverOverdue(db, client);
  await sql(
    db,
    "delete from holdfast_outbox where delivered_at < now() - ?::interval and not awaits_reservation",
    FACT_RETENTION,
  );
  const holds = await openHolds(db, client);
  for (const holdId of await orphans(db, holds)) {
    // If a batch took effect but its response was lost, this hold guards an order's units until the batch is sent again.
    const awaited = "select from holdfast_outbox where delivered_at is null and kind = 'hold' and sku = any(?)";
    const skus = holds.get(holdId)?.lines.map(({ itemId }) => itemId) ?? [];
    if ((await sql(db, awaited, skus)).length > 0) continue;
    await client.release(holdId, { reason: "not committed in Medusa" });
  }
}

async function deliverOverdue(db: Database, client: Client): Promise<void> {
  const overdue = await sql<{ run: string; sku: string }>(
    db,
    `select run, sku from holdfast_outbox where delivered_at is null and due_at <= now()
     group by run, sku order by min(created_at)`,
  );
  for (const { run, sku } of overdue) {
    try {
      await unlessLocked(db, (tx) => new Claims(tx, client, { ...runOf(), id: run }).deliver([sku]));
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      await sql(db, "update holdfast_outbox set error = ? where run = ? and sku = ?", error.message, run, sku);
    }
  }
}

export async function openHolds(db: Database, client: Client): Promise<Map<string, Hold>> {
  const holds = new Map<string, Hold>();
  for await (const hold of client.holds({ owner: await ownerOf(db) })) holds.set(hold.holdId, hold);
  return holds;
}

/**
 * The holds that have no claim and never will. A claim is inserted before its hold is taken, so inserting the same key
 * blocks while that transaction is open, however slow it is, and succeeds only if it has rolled back.
 */
export async function orphans(db: Database, holds: Map<string, Hold>): Promise<string[]> {
  const unclaimed = await sql<{ id: string }>(
    db,
    "select id from unnest(?::text[]) id where not exists (select from holdfast_claim where hold_id = id)",
    [...holds.keys()],
  );
  const found: string[] = [];
  for (const { id } of unclaimed) {
    await unlessLocked(db, async (tx) => {
      const probe = "insert into holdfast_claim values (?, null, '', '', 0) on conflict do nothing returning hold_id";
      if ((await sql(tx, probe, id)).length === 0) return;
      await sql(tx, "delete from holdfast_claim where hold_id = ?", id);
      found.push(id);
    });
  }
  return found;
}
