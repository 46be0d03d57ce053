// Changes that Holdfast gets only after PostgreSQL has committed them. Each is idempotent without a time limit: a fact
// has an event id, and a release states what remains of its hold.
import { BatchAbortedError, type BatchCommand, type Client } from "holdfast-sdk";
import { type Database, lockSkus, sql } from "./database";
import { type RowId, apiRow } from "./rows";

export interface NewEntry extends RowId {
  run: string;
  kind: "release" | "sale" | "return" | "delivery";
  qty: number;
  hold_id?: string;
  /** Set until the run changes the matching reservation. If it never does, the entry stays for the audit. */
  awaits_reservation?: boolean;
}

interface Entry extends NewEntry {
  id: string;
  created_at: Date;
}

const HOLD_ENDED = ["hold_expired", "hold_released", "hold_confirmed", "unknown_hold"];

/** The sweeper delivers the entry after `dueSeconds`, unless its run has done so. */
export async function enqueue(tx: Database, entry: NewEntry, dueSeconds: number): Promise<void> {
  const due_at = tx.raw("clock_timestamp() + make_interval(secs => ?)", [dueSeconds]);
  await tx("holdfast_outbox").insert({ ...entry, created_at: new Date(), due_at });
}

export function pending(tx: Database, run: string, skus: string[]): Promise<Entry[]> {
  return sql(
    tx,
    `select id, run, kind, store_id, sku, qty::float8, hold_id, created_at from holdfast_outbox
     where run = ? and sku = any(?) and delivered_at is null order by created_at`,
    run,
    skus,
  );
}

export async function markPaired(tx: Database, run: string, skus: string[]): Promise<void> {
  await sql(tx, "delete from holdfast_outbox where run = ? and sku = any(?) and delivered_at is not null", run, skus);
  await sql(tx, "update holdfast_outbox set awaits_reservation = false where run = ? and sku = any(?)", run, skus);
}

export async function deliver(tx: Database, client: Client, run: string, skus: string[]): Promise<void> {
  await lockSkus(tx, skus);
  await send(tx, client, await pending(tx, run, skus));
}

/** Applies committed `entries` and then `takes` as one atomic batch. Shared holds need their SKUs locked. */
export async function send(tx: Database, client: Client, entries: Entry[], takes: BatchCommand[] = []): Promise<void> {
  const ids = entries.map(({ id }) => id);
  const holdIds = entries.flatMap(({ hold_id }) => hold_id ?? []);
  await apply(client, [...(await releases(tx, holdIds, ids)), ...entries.flatMap(factOf), ...takes]);
  if (ids.length === 0) return;
  await sql(tx, "delete from holdfast_outbox where id = any(?) and not awaits_reservation", ids);
  await sql(tx, "update holdfast_outbox set delivered_at = now(), error = null where id = any(?)", ids);
  await sql(
    tx,
    `delete from holdfast_claim c where hold_id = any(?) and qty = 0
     and not exists (select from holdfast_outbox o where o.hold_id = c.hold_id)`,
    holdIds,
  );
}

/** Shrinks each hold to its claim, plus the units that other runs have yet to release. */
async function releases(tx: Database, holdIds: string[], entryIds: string[]): Promise<BatchCommand[]> {
  const holds = await sql<RowId & { hold_id: string; qty: number }>(
    tx,
    `select hold_id, store_id, sku, qty::float8 + (
       select coalesce(sum(qty), 0) from holdfast_outbox o where o.hold_id = c.hold_id and o.id <> all(?)
     ) as qty from holdfast_claim c where hold_id = any(?)`,
    entryIds,
    holdIds,
  );
  return holds.map(({ hold_id: holdId, qty, ...row }) =>
    qty === 0
      ? { op: "release", holdId }
      : { op: "replaceHoldLines", holdId, lines: [{ ...apiRow(row), qty, force: true }] },
  );
}

function factOf(entry: Entry): BatchCommand[] {
  const occurredAt = entry.created_at.toISOString();
  const fact = { ...apiRow(entry), qty: entry.qty, eventId: `medusa:${entry.id}`, occurredAt, reason: "Medusa" };
  switch (entry.kind) {
    case "release":
      return [];
    case "sale":
      return [{ op: "sale", ...fact }];
    case "return":
      return [{ op: "receive", kind: "RETURN", ...fact }];
    case "delivery":
      return [{ op: "receive", kind: "DELIVERY", ...fact }];
  }
}

/** A hold that has already ended needs no release, and must not block the rest of the batch. */
async function apply(client: Client, commands: BatchCommand[]): Promise<void> {
  if (commands.length === 0) return;
  try {
    await client.batchAtomic(commands);
  } catch (error) {
    if (!(error instanceof BatchAbortedError)) throw error;
    const ended = error.failures.filter(({ code }) => HOLD_ENDED.includes(code)).map(({ index }) => index);
    const rest = commands.filter(({ op }, index) => op === "reserve" || !ended.includes(index));
    if (rest.length === commands.length) throw error;
    await apply(client, rest);
  }
}
