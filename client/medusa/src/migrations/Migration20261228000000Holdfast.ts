import { Migration } from "@medusajs/framework/mikro-orm/migrations";

export class Migration20261228000000Holdfast extends Migration {
  override up(): void {
    this.addSql(`
      -- The owner of this shop's holds. It is random, so that one shop never sweeps another's.
      create table holdfast_shop (owner text primary key);
      insert into holdfast_shop values ('medusa:' || gen_random_uuid());

      create table holdfast_location (location_id text primary key, store_id text not null unique);

      -- One row per hold. qty is the part of it that the reservation still needs.
      create table holdfast_claim (
        hold_id text primary key,
        reservation_id text,
        store_id text not null,
        sku text not null,
        qty bigint not null check (qty >= 0)
      );
      create index on holdfast_claim (reservation_id);

      create table holdfast_outbox (
        id uuid primary key default gen_random_uuid(),
        run text not null,
        kind text not null check (kind in ('release', 'sale', 'return', 'delivery')),
        store_id text not null,
        sku text not null,
        qty bigint not null check (qty > 0),
        hold_id text,
        awaits_reservation boolean not null default false,
        created_at timestamptz not null,
        due_at timestamptz not null,
        delivered_at timestamptz,
        error text
      );
      create index on holdfast_outbox (run);
      create index on holdfast_outbox (hold_id);
    `);
  }

  override down(): void {
    this.addSql("drop table holdfast_outbox, holdfast_claim, holdfast_location, holdfast_shop;");
  }
}
