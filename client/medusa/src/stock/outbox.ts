// Changes that Holdfast gets only after PostgreSQL has committed them. Each is idempotent without a time limit: a fact
// has an event id, a release states what remains of its hold, and a hold takes only what its reservation lacks.
import type { BatchCommand, Client } from "holdfast-sdk";
import { type Step, apply } from "./batch";
import { type Database, sql } from "./database";
import { undoCreation, withdrawCounts } from "./rollback";
import { type RowId, apiRow, ledgerIdOf } from "./rows";

export interface NewEntry extends RowId {
  run: string;
  /** A count or a creation is recorded as delivered, so only its rollback waits here. */
  kind: "hold" | "release" | "sale" | "return" | "delivery" | "count" | "creation";
  qty: number;
  hold_id?: string;
  reservation_id?: string;
  order_number?: string;
  /** The entry that this one undoes, because its workflow rolled back. */
  reverses?: string;
  /** The ledger's end before a count or a creation. Its movement can be found from there even if the response was lost. */
  after_seq?: number;
  /** Set until the run changes the matching reservation. If it never does, the entry stays for the audit. */
  awaits_reservation?: boolean;
  /** Why Holdfast does not have the entry yet. */
  error?: string;
}

export interface Entry extends NewEntry {
  id: string;
  created_at: Date;
}

/** A hold that has already ended needs no release. */
const HOLD_ENDED = { hold_expired: [], hold_released: [], hold_confirmed: [], unknown_hold: [] };

/** The sweeper delivers the entry after `dueSeconds`, unless its run has done so. */
export async function enqueue(tx: Database, entry: NewEntry, dueSeconds: number): Promise<void> {
  const due_at = tx.raw("clock_timestamp() + make_interval(secs => ?)", [dueSeconds]);
  await tx("holdfast_outbox").insert({ ...entry, created_at: new Date(), due_at });
}

export function pending(tx: Database, run: string, skus: string[]): Promise<Entry[]> {
  return sql(
    tx,
    `select id, run, kind, store_id, sku, qty::float8, hold_id, reservation_id, order_number, reverses, created_at,
       after_seq::float8
     from holdfast_outbox where run = ? and sku = any(?) and delivered_at is null order by created_at`,
    run,
    skus,
  );
}

export async function markPaired(tx: Database, run: string, skus: string[]): Promise<void> {
  await sql(tx, "update holdfast_outbox set awaits_reservation = false where run = ? and sku = any(?)", run, skus);
}

/** The id of the run's earlier fact that `undo` cancels out. */
export async function originalOf(tx: Database, undo: NewEntry): Promise<string | undefined> {
  const [original] = await sql<{ id: string }>(
    tx,
    `select id from holdfast_outbox o where run = ? and store_id = ? and sku = ? and qty = ? and kind = any(?)
     and reverses is null and not exists (select from holdfast_outbox where run = o.run and reverses = o.id)`,
    undo.run,
    undo.store_id,
    undo.sku,
    undo.qty,
    undo.kind === "sale" ? ["return", "delivery"] : ["sale"],
  );
  return original?.id;
}

/** Applies committed `entries` and then `takes` as one atomic batch. Shared holds need their SKUs locked. */
export async function send(tx: Database, client: Client, entries: Entry[], takes: Step[]): Promise<void> {
  const ids = entries.map(({ id }) => id);
  const holdIds = entries.flatMap(({ hold_id }) => hold_id ?? []);
  // A reversal names a movement, so its original must be in the ledger first.
  const undone = entries.filter(({ id }) => entries.some(({ reverses }) => reverses === id));
  await apply(client, await facts(client, undone));
  const rest = entries.filter((entry) => !undone.includes(entry));
  await apply(client, [...(await releases(tx, holdIds, ids)), ...(await facts(client, rest)), ...takes]);
  for (const entry of entries) {
    if (entry.kind === "count") await withdrawCounts(tx, client, entry);
    if (entry.kind === "creation") await undoCreation(client, entry);
  }
  if (ids.length === 0) return;
  // Facts stay for reversals and the audit, until the sweeper removes them.
  await sql(tx, "delete from holdfast_outbox where id = any(?) and kind in ('hold', 'release')", ids);
  await sql(tx, "update holdfast_outbox set delivered_at = now(), error = null where id = any(?)", ids);
  await sql(
    tx,
    `delete from holdfast_claim c where hold_id = any(?) and qty = 0
     and not exists (select from holdfast_outbox o where o.hold_id = c.hold_id)`,
    holdIds,
  );
}

/** Shrinks each hold to its claim, plus the units that other runs have yet to release. */
async function releases(tx: Database, holdIds: string[], entryIds: string[]): Promise<Step[]> {
  const holds = await sql<RowId & { hold_id: string; qty: number }>(
    tx,
    `select hold_id, store_id, sku, qty::float8 + (
       select coalesce(sum(qty), 0) from holdfast_outbox o where o.hold_id = c.hold_id and o.id <> all(?)
     ) as qty from holdfast_claim c where hold_id = any(?)`,
    entryIds,
    holdIds,
  );
  return holds.map(({ hold_id: holdId, qty, ...row }) => ({
    command:
      qty === 0
        ? { op: "release", holdId }
        : { op: "replaceHoldLines", holdId, lines: [{ ...apiRow(row), qty, force: true }] },
    fallbacks: HOLD_ENDED,
  }));
}

async function facts(client: Client, entries: Entry[]): Promise<Step[]> {
  const steps: Step[] = [];
  for (const entry of entries) {
    const { id, kind, qty, reverses, order_number } = entry;
    if (kind !== "sale" && kind !== "return" && kind !== "delivery") continue;
    const reason = `Medusa${order_number ? ` order #${order_number}` : ""}${reverses ? ", rolled back" : ""}`;
    const fields = {
      ...apiRow(entry),
      qty,
      eventId: ledgerIdOf(id),
      occurredAt: entry.created_at.toISOString(),
      reason,
    };
    const fact: BatchCommand =
      kind === "sale"
        ? { op: "sale", ...fields }
        : { op: "receive", kind: kind === "return" ? "RETURN" : "DELIVERY", ...fields };
    const seq = reverses && (await movementOf(client, entry, ledgerIdOf(reverses)));
    const fallbacks = { already_reversed: [], not_reversible: [fact] };
    steps.push(seq ? { command: { op: "reverse", seq, reason }, fallbacks } : { command: fact });
  }
  return steps;
}

async function movementOf(client: Client, row: RowId, eventId: string): Promise<number | undefined> {
  for await (const movement of client.history(row.store_id, row.sku)) {
    if ("eventId" in movement && movement.eventId === eventId) return movement.reversesSeq ?? movement.seq;
  }
  return undefined;
}
