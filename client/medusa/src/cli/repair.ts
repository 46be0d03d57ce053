// Finds and repairs disagreements between Medusa's reservations and Holdfast's holds. It never changes an order.
import { type Client, type Hold, NotFoundError } from "holdfast-sdk";
import { Claims } from "../stock/claims";
import { type Database, lockSkus, sql } from "../stock/database";
import { runOf } from "../stock/run";
import { openHolds, sweep } from "../stock/sweeper";

interface Claim {
  hold_id: string;
  reservation_id: string;
  sku: string;
  qty: number;
}

/** Returns the number of reservations whose holds it changed. */
export async function repair(db: Database, client: Client): Promise<number> {
  // What is left of such a hold becomes an orphan, which the sweep releases once its replacement exists.
  const lost = (await claimsWithoutHolds(db, client, await openHolds(db, client))).map((claim) => claim.hold_id);
  await sql(db, "delete from holdfast_claim where hold_id = any(?)", lost);
  const reservations = await mismatchedReservations(db);
  for (const { id, sku } of reservations) {
    const run = { ...runOf(), force: true };
    await db.transaction(async (tx) => {
      await lockSkus(tx, [sku]);
      await new Claims(tx, client, run).reconcile([id], [sku], 0);
    });
    await db.transaction((tx) => new Claims(tx, client, run).deliver([sku]));
  }
  await sweep(db, client);
  return reservations.length;
}

export function mismatchedReservations(db: Database) {
  return sql<{ id: string; sku: string; reserved: number; claimed: number }>(
    db,
    `select id, min(sku) as sku, sum(reserved)::float8 as reserved, sum(claimed)::float8 as claimed from (
       select r.id, i.sku, r.quantity as reserved, 0 as claimed
       from reservation_item r join inventory_item i on i.id = r.inventory_item_id where r.deleted_at is null
       union all select reservation_id, sku, 0, qty from holdfast_claim
     ) sides where not exists (select from holdfast_outbox where delivered_at is null and reservation_id = sides.id)
     group by id having sum(reserved) <> sum(claimed)`,
  );
}

export async function claimsWithoutHolds(db: Database, client: Client, holds: Map<string, Hold>): Promise<Claim[]> {
  const select = "select hold_id, reservation_id, sku, qty::float8 from holdfast_claim where qty > ?";
  const found = [];
  for (const claim of await sql<Claim>(db, select, 0)) {
    if (unitsOf(holds.get(claim.hold_id)) >= claim.qty) continue;
    // The shop may be trading. A claim shrinks before its hold does, so read the hold again and then the claim.
    const held = await heldUnits(client, claim.hold_id);
    found.push(...(await sql<Claim>(db, `${select} and hold_id = ?`, held, claim.hold_id)));
  }
  return found;
}

export async function heldUnits(client: Client, holdId: string): Promise<number> {
  try {
    return unitsOf(await client.getHold(holdId));
  } catch (error) {
    if (error instanceof NotFoundError) return 0;
    throw error;
  }
}

const unitsOf = (hold?: Hold) => hold?.lines.reduce((sum, line) => sum + line.reserved, 0) ?? 0;
