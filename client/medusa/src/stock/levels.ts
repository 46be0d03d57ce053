// Writes a level's stocked quantity to Holdfast before PostgreSQL commits, and records enough to roll the write back.
import { randomUUID } from "node:crypto";
import { type Client, OutcomeUnknownError } from "holdfast-sdk";
import { Claims } from "./claims";
import { type Database, lockSkus, sql } from "./database";
import { type Entry, enqueue } from "./outbox";
import { type RowId, apiRow, createRow, ledgerIdOf } from "./rows";
import { type Run, runOf } from "./run";

export interface Stock extends RowId {
  qty: number;
}

export type LevelWriteKind = "count" | "creation";

/** The writes of one transaction. */
export class LevelWrites {
  /** The writes that Holdfast has applied, or may have. */
  readonly sent: Entry[] = [];
  /** Whether the outcome of a write is unknown. */
  isInDoubt = false;

  constructor(
    private readonly client: Client,
    private readonly run: Run,
  ) {}

  async create(tx: Database, stock: Stock[]): Promise<void> {
    await this.finishRollbacks(tx, stock);
    for (const entry of await this.prepare("creation", stock)) {
      await this.send(tx, [entry], () => createRow(this.client, entry, entry.qty));
    }
  }

  async count(tx: Database, stock: Stock[]): Promise<void> {
    const entries = await this.prepare("count", this.run.compensating ? await this.onlyAdjusted(tx, stock) : stock);
    if (entries.length === 0) return;
    const counts = entries.map((entry) => ({
      op: "count" as const,
      ...apiRow(entry),
      counted: entry.qty,
      reference: ledgerIdOf(entry.id),
      reason: "Medusa",
    }));
    await this.send(tx, entries, () => this.client.batchAtomic(counts).then(() => true));
  }

  /**
   * A compensation's quantities are from an earlier read, so they are not counts. The exception is a shop's own step that
   * undoes an adjustment by setting the quantity, which has no count to withdraw.
   */
  private async onlyAdjusted(tx: Database, stock: Stock[]): Promise<Stock[]> {
    const rows = await sql<RowId>(
      tx,
      `select store_id, sku from holdfast_outbox where run = ? and kind in ('sale', 'return', 'delivery', 'count')
       group by store_id, sku having every(kind <> 'count') and sum(case kind when 'sale' then -qty else qty end) <> 0`,
      this.run.id,
    );
    return stock.filter(({ store_id, sku }) => rows.some((row) => row.store_id === store_id && row.sku === sku));
  }

  /** A new level must not adopt a row whose creation is about to be rolled back. */
  private async finishRollbacks(tx: Database, stock: Stock[]): Promise<void> {
    const waiting = await sql<{ run: string; sku: string }>(
      tx,
      "select run, sku from holdfast_outbox where delivered_at is null and kind = 'creation' and sku = any(?)",
      stock.map(({ sku }) => sku),
    );
    const skus = waiting.map(({ sku }) => sku);
    await lockSkus(tx, skus);
    for (const { run, sku } of waiting) await new Claims(tx, this.client, { ...runOf(), id: run }).deliver([sku]);
  }

  private async prepare(kind: LevelWriteKind, stock: Stock[]): Promise<Entry[]> {
    const [first] = stock;
    if (!first) return [];
    const { seq } = await this.client.availability({ itemIds: [first.sku], storeIds: [first.store_id] });
    const shared = { kind, run: this.run.id, after_seq: seq, created_at: new Date() };
    return stock.map((row) => ({ ...row, ...shared, id: randomUUID() }));
  }

  /** `write` returns whether it changed anything. */
  private async send(tx: Database, entries: Entry[], write: () => Promise<boolean>): Promise<void> {
    try {
      if (!(await write())) return;
    } catch (error) {
      this.isInDoubt = error instanceof OutcomeUnknownError;
      if (this.isInDoubt) this.sent.push(...entries);
      throw error;
    }
    this.sent.push(...entries);
    const now = new Date();
    await tx.batchInsert(
      "holdfast_outbox",
      entries.map((entry) => ({ ...entry, due_at: now, delivered_at: now })),
    );
  }
}

/** The run's committed writes that have no rollback yet. `ids` are levels or items. */
export function standingWrites(tx: Database, run: Run, kind: LevelWriteKind, ids: string[]): Promise<Entry[]> {
  return sql(
    tx,
    `select id, run, kind, store_id, sku, qty::float8, after_seq::float8, created_at from holdfast_outbox o
     where run = ? and kind = ? and reverses is null
     and not exists (select from holdfast_outbox where run = o.run and reverses = o.id)
     and (store_id, sku) in (
       select store_id, sku from inventory_level l join inventory_item i on i.id = l.inventory_item_id
       join holdfast_location using (location_id) where l.id = any(?) or i.id = any(?))`,
    run.id,
    kind,
    ids,
    ids,
  );
}

/** Returns the SKUs to deliver. */
export async function enqueueRollbacks(db: Database, writes: Entry[], dueSeconds: number): Promise<string[]> {
  for (const { id, ...write } of writes) await enqueue(db, { ...write, reverses: id }, dueSeconds);
  return writes.map(({ sku }) => sku);
}
