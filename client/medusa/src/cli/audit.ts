// Compares Medusa with Holdfast, and looks for workflows that Medusa did not finish. It changes nothing.
import type { Client } from "holdfast-sdk";
import { type Database, sql } from "../stock/database";
import { type Balance, type RowId, readBalances, rowKey } from "../stock/rows";
import { openHolds, orphans } from "../stock/sweeper";
import { claimsWithoutHolds, heldUnits, mismatchedReservations } from "./repair";

export interface Finding {
  kind: string;
  id: string;
  detail: string;
}

/** What each order line needs of each inventory item, and what it has reserved. */
const ORDER_LINES = `(
  select o.id, o.display_id, i.sku, greatest(o.updated_at, oi.updated_at, r.changed_at) as changed_at, r.reserved::float8,
    case when o.status = 'canceled' then 0 else (oi.quantity - oi.fulfilled_quantity) * vi.required_quantity end::float8 as needed
  from "order" o
  join order_item oi on oi.order_id = o.id and oi.version = o.version and oi.deleted_at is null
  join order_line_item li on li.id = oi.item_id
  join product_variant v on v.id = li.variant_id and v.manage_inventory
  join product_variant_inventory_item vi on vi.variant_id = v.id and vi.deleted_at is null
  join inventory_item i on i.id = vi.inventory_item_id
  cross join lateral (
    select coalesce(sum(quantity), 0) as reserved, max(updated_at) as changed_at from reservation_item
    where line_item_id = li.id and inventory_item_id = i.id and deleted_at is null
  ) r
  where o.deleted_at is null and o.status in ('pending', 'requires_action', 'canceled')
) lines`;

const ORDER_LINE_FINDINGS = `
  select id, format('order #%s needs %s of %s and has reserved %s', display_id, needed, sku, reserved), changed_at
  from ${ORDER_LINES}`;

/** Each query returns an id, a description and the time of the last change. */
const QUERIES = {
  order_without_reservation: `${ORDER_LINE_FINDINGS} where reserved < needed`,
  excess_reservation: `${ORDER_LINE_FINDINGS} where reserved > needed`,
  order_without_payment: `
    select o.id, format('the checkout of order #%s never authorised its payment', o.display_id), o.created_at
    from "order" o join order_cart c on c.order_id = o.id
    where o.status = 'pending' and o.deleted_at is null and not exists (
      select from order_payment_collection l join payment_session s using (payment_collection_id)
      where l.order_id = o.id and s.status <> 'pending')`,
  fulfillment_without_order: `
    select f.id, format('%s of %s is in a fulfillment that no order lists', i.quantity, i.sku), f.created_at
    from fulfillment f join fulfillment_item i on i.fulfillment_id = f.id
    where i.line_item_id is not null and f.canceled_at is null and f.deleted_at is null
    and not exists (select from order_fulfillment where fulfillment_id = f.id)
    and not exists (select from return_fulfillment where fulfillment_id = f.id)`,
  unfinished_adjustment: `
    select id::text, format('%s booked a %s of %s at %s/%s, but changed no reservation', run, kind, qty, store_id, sku), created_at
    from holdfast_outbox where awaits_reservation and delivered_at is not null`,
  // A receipt is confirmed and restocked by parallel steps, so their times can differ a little.
  excess_return: `
    select id, format('returns restocked %s more of %s than they received', restocked - received, sku), last_at from (
      select sku, sum(case kind when 'sale' then -qty else qty end) as restocked, min(created_at) as first_at,
        max(created_at) as last_at
      from holdfast_outbox where run like 'confirm-return-receive:%' group by sku
    ) booked join inventory_item i using (sku) cross join lateral (
      select coalesce(sum((a.details->>'quantity')::float8 * vi.required_quantity), 0) as received
      from order_change_action a join order_change c on c.id = a.order_change_id
      join order_line_item li on li.id = a.details->>'reference_id'
      join product_variant_inventory_item vi on vi.variant_id = li.variant_id and vi.inventory_item_id = i.id
      where a.action = 'RECEIVE_RETURN_ITEM' and a.deleted_at is null and c.confirmed_at > first_at - interval '5 minutes'
    ) returns where i.deleted_at is null and restocked > received`,
  // Kits, multipacks and variants that share an item have SKUs of their own.
  sku_mismatch: `
    select v.id, format('the variant %s sells the stock of %s', v.sku, i.sku), greatest(v.updated_at, i.updated_at)
    from product_variant v join product_variant_inventory_item vi on vi.variant_id = v.id and vi.deleted_at is null
    join inventory_item i on i.id = vi.inventory_item_id
    where v.deleted_at is null and v.manage_inventory and v.sku <> i.sku and vi.required_quantity = 1 and not exists (
      select from product_variant_inventory_item other
      where other.id <> vi.id and other.deleted_at is null and (other.variant_id = v.id or other.inventory_item_id = i.id))`,
  undelivered_change: `
    select id::text, format('a %s of %s at %s/%s: %s',
      case when kind in ('count', 'creation') then 'rollback of a ' || kind else kind end,
      qty, store_id, sku, coalesce(error, 'not sent yet')), created_at
    from holdfast_outbox where delivered_at is null`,
};

/** A workflow that changed something within `minAgeSeconds` may still be running, and is left out. */
export async function audit(db: Database, client: Client, minAgeSeconds: number): Promise<Finding[]> {
  const findings = [
    ...(await auditLevels(db, client)),
    ...(await auditHolds(db, client)),
    ...(await shortRows(db, client)),
  ];
  for (const [kind, query] of Object.entries(QUERIES)) {
    const aged = `select id, detail from (${query}) found (id, detail, changed_at)
                  where changed_at <= now() - make_interval(secs => ?)
                  and (id, detail) not in (select id, detail from holdfast_dismissal) order by id`;
    for (const row of await sql<Omit<Finding, "kind">>(db, aged, minAgeSeconds)) findings.push({ kind, ...row });
  }
  return findings;
}

/** Only a person can tell that these have been dealt with. */
const DISMISSIBLE = ["unfinished_adjustment", "excess_return", "sku_mismatch"] as const;

export async function dismiss(db: Database, id: string): Promise<void> {
  const all = DISMISSIBLE.map((kind) => QUERIES[kind]).join(" union all ");
  const found = await sql<object>(db, `select id, detail from (${all}) found (id, detail) where id = ?`, id);
  if (found.length === 0) throw new Error(`${id} is not the id of a finding of these kinds: ${DISMISSIBLE.join(", ")}`);
  await db("holdfast_dismissal").insert(found).onConflict().ignore();
}

/** The rows that cannot supply Medusa's reservations, apart from intended backorders. */
export async function shortRows(db: Database, client: Client): Promise<Finding[]> {
  const rows = await sql<RowId & { qty: number }>(
    db,
    `select store_id, sku, sum(quantity)::float8 as qty
     from reservation_item r join inventory_item i on i.id = r.inventory_item_id join holdfast_location using (location_id)
     where r.deleted_at is null and quantity > 0 and allow_backorder is not true and sku <> '' group by 1, 2 order by 1, 2`,
  );
  const balances = await readBalances(client, rows);
  const findings: Finding[] = [];
  for (const row of rows) {
    const balance = balances.get(rowKey(row));
    if (!balance || balance.onHand >= row.qty || (await sellableIfOnSale(client, row, balance)) >= 0) continue;
    const detail = `Medusa reserves ${row.qty}, with ${balance.onHand} on hand`;
    findings.push({ kind: "oversold_row", id: `${row.store_id}/${row.sku}`, detail });
  }
  return findings;
}

/** A row that is off sale shows 0 as sellable, which would hide a shortage. */
async function sellableIfOnSale(client: Client, row: RowId, balance: Balance): Promise<number> {
  if (!balance.saleStopped && !balance.tradingState) return balance.sellable;
  const { available, safetyStock, backorderLimit } = await client.row(row.store_id, row.sku);
  return available - safetyStock + backorderLimit;
}

async function auditLevels(db: Database, client: Client): Promise<Finding[]> {
  const levels = await sql<RowId & { id: string; name: string }>(
    db,
    `select l.id, s.name, coalesce(i.sku, '') as sku, coalesce(m.store_id, '') as store_id
     from inventory_level l join inventory_item i on i.id = l.inventory_item_id
     join stock_location s on s.id = l.location_id and s.deleted_at is null
     left join holdfast_location m using (location_id) where l.deleted_at is null`,
  );
  const mapped = levels.filter((level) => level.sku && level.store_id);
  const balances = await readBalances(client, mapped);
  return levels
    .filter((level) => !balances.has(rowKey(level)))
    .map(({ id, sku, name }) => ({ kind: "level_without_row", id, detail: `${sku || "no SKU"} at ${name}` }));
}

async function auditHolds(db: Database, client: Client): Promise<Finding[]> {
  const holds = await openHolds(db, client);
  const findings: Finding[] = [];
  for (const id of await orphans(db, holds)) {
    const held = await heldUnits(client, id);
    if (held > 0) findings.push({ kind: "leaked_hold", id, detail: `no reservation needs its ${held} units` });
  }
  for (const { reservation_id: id, hold_id, qty, sku } of await claimsWithoutHolds(db, client, holds)) {
    findings.push({ kind: "missing_hold", id, detail: `${hold_id} no longer holds ${qty} of ${sku}` });
  }
  for (const { id, sku, reserved, claimed } of await mismatchedReservations(db)) {
    const kind = reserved > claimed ? "missing_hold" : "leaked_hold";
    findings.push({ kind, id, detail: `Medusa reserves ${reserved} of ${sku}, and has holds for ${claimed}` });
  }
  return findings;
}
