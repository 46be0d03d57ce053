// A claim ties a hold to a reservation. New units are taken before PostgreSQL commits, and given back through the outbox
// afterwards. Units that an order already had are taken through the outbox, in one batch with whatever frees them.
import { type Client, newHoldId } from "holdfast-sdk";
import type { Step } from "./batch";
import { type Database, lockSkus, ownerOf, sql } from "./database";
import { checkOnSale } from "./off-sale";
import { type Entry, enqueue, markPaired, pending, send } from "./outbox";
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

/** The units that a reservation lacks holds for. */
interface Shortfall {
  id: string;
  row: RowId;
  qty: number;
  allow_backorder: boolean;
}

const total = (parts: { qty: number }[]) => parts.reduce((sum, { qty }) => sum + qty, 0);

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
    const shortfalls = await this.trim(reservationIds, settleSeconds);
    const promised = shortfalls.filter(({ row }) => this.isPromised(row, shortfalls, committed));
    if (promised.length === shortfalls.length) {
      // Holdfast has nothing to decide, so an outage must not fail the change. Medusa never retries a failed rollback.
      for (const { id, row, qty } of promised) {
        await enqueue(this.tx, { ...row, kind: "hold", run: this.run.id, reservation_id: id, qty }, settleSeconds);
      }
      return;
    }
    await this.checkBackorders(shortfalls.filter((shortfall) => !promised.includes(shortfall)));
    const takes = [];
    for (const shortfall of shortfalls) takes.push(await this.take(shortfall, promised.includes(shortfall)));
    await send(
      this.tx,
      this.client,
      committed.filter(({ kind }) => kind !== "hold"),
      takes,
    );
  }

  /** Sends the run's committed outbox entries. */
  async deliver(skus: string[]): Promise<void> {
    await lockSkus(this.tx, skus);
    const entries = await pending(this.tx, this.run.id, skus);
    const reservationIds = entries.flatMap(({ reservation_id }) => reservation_id ?? []);
    const takes = [];
    for (const shortfall of await this.trim(reservationIds, 0)) takes.push(await this.take(shortfall, true));
    await send(this.tx, this.client, entries, takes);
  }

  /** Takes short holds and queues their release, which `reconcile` sends together with the order's own holds. */
  async holdForCheckout(demands: Demand[], ttlSeconds: number): Promise<void> {
    const lines = [];
    for (const demand of demands) lines.push({ ...demand, row: await rowOf(this.tx, demand) });
    await this.checkBackorders(lines);
    const skus = lines.map(({ row }) => row.sku);
    // No other run touches these holds. Locking the SKUs would queue orders behind carts that are about to be refused.
    const earlierAttempt = await pending(this.tx, this.run.id, skus);
    const takes: Step[] = [];
    for (const { row, qty, allow_backorder } of lines) {
      const take = await this.claim(null, row, wholeUnits(qty, row.sku), allow_backorder);
      await this.release({ ...row, hold_id: take.holdId, qty }, ttlSeconds);
      takes.push({ command: { ...take, ttlSeconds } });
    }
    await send(this.tx, this.client, earlierAttempt, takes);
  }

  /** A backorder is a forced hold, which Holdfast grants even in a store that is not open. */
  private async checkBackorders(lines: { row: RowId; allow_backorder: boolean }[]): Promise<void> {
    const rows = lines.filter(({ allow_backorder }) => allow_backorder).map(({ row }) => row);
    await checkOnSale(this.client, rows);
  }

  /** An edit that takes no more of a row than it releases makes no new promise. */
  private isPromised(row: RowId, shortfalls: Shortfall[], committed: Entry[]): boolean {
    const released = committed.filter((entry) => entry.kind === "release" && rowKey(entry) === rowKey(row));
    const wanted = shortfalls.filter((shortfall) => rowKey(shortfall.row) === rowKey(row));
    return this.run.force || (this.run.releasesFirst && total(wanted) <= total(released));
  }

  /** Growth takes a further hold. Unlike an enlarged one, the sweeper can recognise it after a rollback. */
  private async take({ id, row, qty, allow_backorder }: Shortfall, promised: boolean): Promise<Step> {
    const command = { ...(await this.claim(id, row, qty, promised || allow_backorder)), expires: false };
    if (!promised) return { command };
    // A retired row refuses even a forced hold. The batch is atomic, so nobody else can use the row meanwhile.
    const key = apiRow(row);
    return {
      command,
      fallbacks: { item_retired: [{ op: "reactivate", ...key }, command, { op: "retire", ...key }] },
      postpone: () => this.postpone(command.holdId, id, row, qty),
    };
  }

  /** A stop-sale refuses even a forced hold. Nobody else can reserve the units either, so each sweep tries again. */
  private async postpone(holdId: string, reservationId: string, row: RowId, qty: number): Promise<void> {
    await sql(this.tx, "delete from holdfast_claim where hold_id = ?", holdId);
    const hold = { ...row, kind: "hold" as const, run: this.run.id, reservation_id: reservationId, qty };
    await enqueue(this.tx, { ...hold, error: "it waits until the item's sale is resumed" }, 0);
  }

  /** Queues the release of what the reservations no longer need, and returns what they lack. */
  private async trim(reservationIds: string[], settleSeconds: number): Promise<Shortfall[]> {
    const shortfalls = [];
    for (const id of new Set(reservationIds)) shortfalls.push(...(await this.trimOne(id, settleSeconds)));
    return shortfalls;
  }

  private async trimOne(id: string, settleSeconds: number): Promise<Shortfall[]> {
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
    return row && missing > 0 ? [{ id, row, qty: missing, allow_backorder: demand.allow_backorder }] : [];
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
