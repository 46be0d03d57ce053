import { Migration } from "@medusajs/framework/mikro-orm/migrations";

export class Migration20261230000000Holdfast extends Migration {
  override up(): void {
    this.addSql(`
      alter table holdfast_outbox
        drop constraint holdfast_outbox_kind_check,
        add constraint holdfast_outbox_kind_check
          check (kind in ('hold', 'release', 'sale', 'return', 'delivery', 'count', 'creation')),
        drop constraint holdfast_outbox_qty_check,
        add constraint holdfast_outbox_qty_check check (qty > 0 or kind in ('count', 'creation')),
        add after_seq bigint;
      create index holdfast_outbox_rollbacks on holdfast_outbox (sku) where reverses is not null;
    `);
  }

  override down(): void {
    this.addSql(`
      drop index holdfast_outbox_rollbacks;
      delete from holdfast_outbox where kind in ('count', 'creation');
      alter table holdfast_outbox drop after_seq;
    `);
  }
}
