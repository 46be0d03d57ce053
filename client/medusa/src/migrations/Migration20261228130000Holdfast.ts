import { Migration } from "@medusajs/framework/mikro-orm/migrations";

export class Migration20261228130000Holdfast extends Migration {
  override up(): void {
    this.addSql(`
      alter table holdfast_outbox
        drop constraint holdfast_outbox_kind_check,
        add constraint holdfast_outbox_kind_check check (kind in ('hold', 'release', 'sale', 'return', 'delivery')),
        add reservation_id text,
        add reverses uuid,
        add order_number text;
      create index holdfast_outbox_delivered on holdfast_outbox (delivered_at);

      create table holdfast_dismissal (id text, detail text, primary key (id, detail));
    `);
  }

  override down(): void {
    this.addSql(`
      drop table holdfast_dismissal;
      drop index holdfast_outbox_delivered;
      delete from holdfast_outbox where kind = 'hold';
      alter table holdfast_outbox drop reservation_id, drop reverses, drop order_number;
    `);
  }
}
