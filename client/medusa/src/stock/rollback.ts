// Takes a level's write out of Holdfast and keeps what has happened to the row since. The outbox calls it, maybe repeatedly.
import { type Client, type Movement, RefusedError } from "holdfast-sdk";
import { apply } from "./batch";
import { type Database, sql } from "./database";
import type { Entry } from "./outbox";
import { type RowId, apiRow, ledgerIdOf } from "./rows";

const reason = "Medusa, rolled back";

const isRefusal = (error: unknown, code: string) => error instanceof RefusedError && error.code === code;

/**
 * Only a row's last count can be withdrawn. A superseded one keeps its `after_seq` and is tried again with the row's next
 * rollback, because it would stand again if the count after it were withdrawn too.
 */
export async function withdrawCounts(tx: Database, client: Client, row: RowId): Promise<void> {
  const rollbacks = await sql<{ id: string; reverses: string; after_seq: number }>(
    tx,
    `select id, reverses, after_seq::float8 from holdfast_outbox
     where store_id = ? and sku = ? and kind = 'count' and reverses is not null and after_seq is not null order by after_seq`,
    row.store_id,
    row.sku,
  );
  if (!rollbacks[0]) return;
  for await (const { seq, kind, reference } of movementsAfter(client, row, rollbacks[0].after_seq)) {
    const rollback = kind === "COUNTED" && rollbacks.find(({ reverses }) => ledgerIdOf(reverses) === reference);
    if (!rollback) continue;
    try {
      await client.reverseMovement(seq, { reason, withdrawCount: true });
    } catch (error) {
      if (isRefusal(error, "not_reversible")) return;
      if (!isRefusal(error, "already_reversed")) throw error;
    }
    await sql(tx, "update holdfast_outbox set after_seq = null where id = ?", rollback.id);
  }
}

/** Takes back the opening stock, and removes the row if that leaves it empty. */
export async function undoCreation(client: Client, entry: Entry): Promise<void> {
  const reference = ledgerIdOf(entry.id);
  let isTakenBack = entry.qty === 0;
  for await (const movement of movementsAfter(client, entry, entry.after_seq ?? 0)) {
    isTakenBack ||= movement.reference === reference;
    if (movement.kind !== "CREATED") continue;
    // The write's outcome was unknown, and another client has created the row.
    if (movement.qty !== Math.max(entry.qty, 0)) return;
    // Dated, so that it is not refused for lack of stock, and a count since the creation stands.
    const adjustment = { delta: -entry.qty, occurredAt: movement.at, reason, reference };
    if (!isTakenBack) await client.adjust(entry.store_id, entry.sku, adjustment, { idempotencyKey: reference });
    return apply(client, [
      { command: { op: "remove", ...apiRow(entry) }, fallbacks: { not_empty: [], unknown_item: [] } },
    ]);
  }
}

/** Newest first. A row that does not exist has none. */
async function* movementsAfter(client: Client, row: RowId, seq: number): AsyncGenerator<Movement> {
  try {
    for await (const record of client.history(row.store_id, row.sku)) {
      if (record.seq <= seq) return;
      if ("itemId" in record) yield record;
    }
  } catch (error) {
    if (!isRefusal(error, "unknown_item")) throw error;
  }
}
