// A claim ties a hold to a reservation. Units are taken before PostgreSQL commits and given back through the outbox
// afterwards, so Holdfast never holds less than Medusa has reserved.
import { type BatchCommand, type Client, newHoldId } from "holdfast-sdk";
import { type Database, ownerOf, sql } from "./database";
import { enqueue, markPaired, pending, send } from "./outbox";
import { type LevelId, type RowId, ShopDataError, apiRow, rowKey, rowOf, wholeUnits } from "./rows";
import type { Run } from "./run";

export interface Demand extends LevelId {
  qty: number;
  allow_backorder: boolean;
}

interface Claim extends RowId {
  hold_id: string;
  qty: number;
}

type Reserve = Extract<BatchCommand, { op: "reserve" }>;

/** Changes the claims of one run within one transaction. */
export class Claims {
  constructor(
    private readonly tx: Database,
    private readonly client: Client,
    private readonly run: Run,
  ) {}

  /** Makes the claims equal the reservations as the transaction sees them. The caller has locked their `skus`. */
  async reconcile(reservationIds: string[], skus: string[], settleSeconds: number): Promise<void> {
    await markPaired(this.tx, this.run.id, skus);
    // Read first: the releases that this transaction adds must wait for its commit.
    const committed = await pending(this.tx, this.run.id, skus);
    const takes: Reserve[] = [];
    for (const id of new Set(reservationIds)) takes.push(...(await this.reconcileOne(id, settleSeconds)));
    if (takes.length > 0) await send(this.tx, this.client, committed, takes);
  }

  /** Takes short holds and queues their release, which `reconcile` sends together with the order's own holds. */
  async holdForCheckout(demands: Demand[], ttlSeconds: number): Promise<void> {
    const lines = [];
    for (const demand of demands) lines.push({ ...demand, row: await rowOf(this.tx, demand) });
    const skus = lines.map(({ row }) => row.sku);
    // No other run touches these holds. Locking the SKUs would queue orders behind carts that are about to be refused.
    const earlierAttempt = await pending(this.tx, this.run.id, skus);
    const takes: Reserve[] = [];
    for (const { row, qty, allow_backorder } of lines) {
      const take = await this.claim(null, row, wholeUnits(qty, row.sku), allow_backorder);
      await this.release({ ...row, hold_id: take.holdId, qty }, ttlSeconds);
      takes.push({ ...take, ttlSeconds });
    }
    await send(this.tx, this.client, earlierAttempt, takes);
  }

  private async reconcileOne(id: string, settleSeconds: number): Promise<Reserve[]> {
    const [demand] = await sql<Demand>(
      this.tx,
      `select inventory_item_id, location_id, quantity::float8 as qty, coalesce(allow_backorder, false) as allow_backorder
       from reservation_item where id = ? and deleted_at is null`,
      id,
    );
    const row = demand && (await rowOf(this.tx, demand));
    let missing = row ? wholeUnits(demand.qty, row.sku) : 0;
    if (missing < 0) throw new ShopDataError(`A reservation cannot be negative, got ${missing}`);
    const claims = await sql<Claim>(
      this.tx,
      "select hold_id, store_id, sku, qty::float8 from holdfast_claim where reservation_id = ? order by hold_id",
      id,
    );
    for (const claim of claims) {
      const kept = row && rowKey(row) === rowKey(claim) ? Math.min(claim.qty, missing) : 0;
      missing -= kept;
      if (kept < claim.qty) await this.release({ ...claim, qty: claim.qty - kept }, settleSeconds);
    }
    // Growth takes a further hold. Unlike an enlarged one, the sweeper can recognise it after a rollback.
    return row && missing > 0 ? [await this.claim(id, row, missing, this.run.force || demand.allow_backorder)] : [];
  }

  /** The claim must be inserted before its hold exists: the sweeper relies on that. */
  private async claim(reservationId: string | null, row: RowId, qty: number, force: boolean) {
    const holdId = newHoldId();
    await this.tx("holdfast_claim").insert({ hold_id: holdId, reservation_id: reservationId, ...row, qty });
    return { op: "reserve" as const, holdId, owner: await ownerOf(this.tx), lines: [{ ...apiRow(row), qty, force }] };
  }

  private async release(part: Claim, dueSeconds: number): Promise<void> {
    await sql(this.tx, "update holdfast_claim set qty = qty - ? where hold_id = ?", part.qty, part.hold_id);
    await enqueue(this.tx, { ...part, kind: "release", run: this.run.id }, dueSeconds);
  }
}
