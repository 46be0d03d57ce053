// Medusa's inventory service, with Holdfast as the authority for quantities. Medusa keeps its items, levels and
// reservations. The overrides wrap its transactional methods, some of them internal, so its version is pinned.
import type { SqlEntityManager } from "@medusajs/framework/mikro-orm/postgresql";
import type {
  BigNumberInput,
  Context,
  DAL,
  InternalModuleDeclaration,
  InventoryTypes,
  Logger,
  RestoreReturn,
  SoftDeleteReturn,
} from "@medusajs/framework/types";
import { BigNumber, MathBN } from "@medusajs/framework/utils";
import { InventoryModuleService } from "@medusajs/inventory/dist/services";
import { Client, HoldfastError, RefusedError } from "holdfast-sdk";
import { currentAction } from "./action";
import { CheckoutQueue } from "./checkout-queue";
import { stoppedFulfillment, toMedusaError } from "./errors";
import { LiveQuantities, type QuantityField } from "./live-quantities";
import { type HoldfastOptions, type Settings, resolveOptions } from "./options";
import { OrderLocks } from "./order-locks";
import { checkDeletion, checkSkuChange } from "./stock/catalog";
import { Claims, type Demand } from "./stock/claims";
import { type Database, lockSkus, sql } from "./stock/database";
import { type LevelWriteKind, LevelWrites, enqueueRollbacks, standingWrites } from "./stock/levels";
import { stoppedSkus } from "./stock/off-sale";
import { type NewEntry, enqueue, markPaired, originalOf } from "./stock/outbox";
import { rowOf, wholeUnits } from "./stock/rows";
import { type Run, runOf } from "./stock/run";
import { sweep } from "./stock/sweeper";

type Dependencies = ConstructorParameters<typeof InventoryModuleService>[0] & {
  logger: Logger;
  manager: SqlEntityManager;
};
type Ids = string | string[];

interface Selection {
  by: "id" | "line_item_id" | "location_id";
  ids: Ids;
  force?: boolean;
}

interface Adjustment {
  inventoryItemId: string;
  locationId: string;
}

interface AdjustMethod {
  adjustInventory(data: unknown, locationId?: string, adjustment?: unknown, context?: Context): Promise<unknown>;
}

interface LevelCheck {
  ensureInventoryLevels(data: unknown, options: unknown, context: Context): Promise<unknown>;
}

/** Medusa generates these methods, so they cannot be overridden. Each has its context at the given position. */
const DELETIONS = {
  deleteInventoryItems: 1,
  deleteInventoryLevels: 1,
  softDeleteInventoryItems: 2,
  softDeleteInventoryLevels: 2,
};

const toNumber = (quantity: BigNumberInput) => MathBN.convert(quantity).toNumber();
const flush = (context: Context) => (context.transactionManager as SqlEntityManager).flush();

export class HoldfastInventoryService extends InventoryModuleService {
  readonly orderLocks: OrderLocks;
  private readonly settings: Settings;
  private readonly client: Client;
  private readonly db: Database;
  private readonly logger: Logger;
  private readonly checkouts = new CheckoutQueue();
  private sweepTimer?: NodeJS.Timeout;
  private sweeping?: Promise<void>;

  constructor(dependencies: Dependencies, options?: HoldfastOptions, declaration?: InternalModuleDeclaration) {
    super(dependencies, declaration);
    this.settings = resolveOptions(options);
    this.client = Client.fromEnv(this.settings.client);
    this.db = dependencies.manager.getKnex();
    this.logger = dependencies.logger;
    this.orderLocks = new OrderLocks(this.db);
    this.guardDeletions();
    this.guardFulfillments();

    // Every result passes through `serialize`, whichever method or relation loaded it.
    const live = new LiveQuantities(this.db, this.client, this.settings.readTimeoutMs, this.logger);
    const repository = this.baseRepository_;
    this.baseRepository_ = Object.assign(Object.create(repository) as DAL.RepositoryService, {
      async serialize(data: unknown, config?: unknown) {
        const result = await repository.serialize(data, config);
        await live.overlay(result);
        return result;
      },
    });

    // Medusa still checks that a level exists, but not its quantity, which lacks the stores' sales and deliveries.
    const check = this as unknown as LevelCheck;
    const ensureLevels = check.ensureInventoryLevels.bind(this);
    check.ensureInventoryLevels = (data, _options, context) => ensureLevels(data, undefined, context);
  }

  readonly __hooks = {
    onApplicationStart: (): Promise<void> => {
      this.sweepTimer ??= setInterval(() => {
        this.sweeping ??= sweep(this.db, this.client)
          .catch((error: unknown) => this.logger.warn(`The Holdfast sweep will be retried: ${String(error)}`))
          .finally(() => (this.sweeping = undefined));
      }, this.settings.sweepIntervalMs).unref();
      return Promise.resolve();
    },
    onApplicationShutdown: async (): Promise<void> => {
      clearInterval(this.sweepTimer);
      await this.client.close();
      await this.sweeping;
      await this.orderLocks.close();
    },
  };

  async holdForCheckout(demands: Demand[], stepKey: string): Promise<void> {
    if (demands.length === 0) return;
    const run = runOf(stepKey);
    const ttlSeconds = this.settings.checkoutTtlSeconds;
    await this.transact({}, (tx) => new Claims(tx, this.client, run).holdForCheckout(demands, ttlSeconds));
    const itemIds = demands.map((demand) => demand.inventory_item_id);
    // The other half of the hold's life is for creating the order.
    await this.checkouts.enter(run.id, itemIds, (ttlSeconds * 1000) / 2);
  }

  async abandonCheckout(stepKey: string): Promise<void> {
    const run = runOf(stepKey);
    this.checkouts.leave(run.id);
    const entries = await sql<{ sku: string }>(this.db, "select sku from holdfast_outbox where run = ?", run.id);
    await this.deliverCommitted(
      {},
      run,
      entries.map(({ sku }) => sku),
    );
  }

  override async createReservationItems_(
    input: InventoryTypes.CreateReservationItemInput[],
    context: Context = {},
  ): ReturnType<InventoryModuleService["createReservationItems_"]> {
    const run = runOf(context.idempotencyKey);
    const { created, skus } = await this.transact(context, async (tx, inner) => {
      const skus = await this.lockItems(tx, input);
      const created = await super.createReservationItems_(input, inner);
      await flush(inner);
      const ids = created.map(({ id }) => id);
      await new Claims(tx, this.client, run).reconcile(ids, skus, this.settings.settleSeconds);
      return { created, skus };
    }).finally(() => this.checkouts.leave(run.id));
    if (run.force || run.releasesFirst) await this.deliverCommitted(context, run, skus);
    return created;
  }

  override updateReservationItems_(
    input: InventoryTypes.UpdateReservationItemInput[],
    context: Context = {},
  ): ReturnType<InventoryModuleService["updateReservationItems_"]> {
    const ids = input.map(({ id }) => id);
    return this.changeReservations(context, { by: "id", ids }, (inner) => super.updateReservationItems_(input, inner));
  }

  protected override deleteReservationItems_(ids: Ids, context: Context = {}) {
    return this.changeReservations(context, { by: "id", ids }, (inner) => super.deleteReservationItems_(ids, inner));
  }

  protected override softDeleteReservationItems_(ids: Ids, config?: SoftDeleteReturn<string>, context: Context = {}) {
    return this.changeReservations(context, { by: "id", ids }, (inner) =>
      super.softDeleteReservationItems_(ids, config, inner),
    );
  }

  protected override restoreReservationItems_(ids: Ids, config?: RestoreReturn<string>, context: Context = {}) {
    return this.changeReservations(context, { by: "id", ids, force: true }, (inner) =>
      super.restoreReservationItems_(ids, config, inner),
    );
  }

  protected override deleteReservationItemByLocationId_(ids: Ids, context: Context = {}) {
    return this.changeReservations(context, { by: "location_id", ids }, (inner) =>
      super.deleteReservationItemByLocationId_(ids, inner),
    );
  }

  protected override deleteReservationItemsByLineItem_(ids: Ids, context: Context = {}) {
    return this.changeReservations(context, { by: "line_item_id", ids }, (inner) =>
      super.deleteReservationItemsByLineItem_(ids, inner),
    );
  }

  protected override restoreReservationItemsByLineItem_(ids: Ids, context: Context = {}) {
    return this.changeReservations(context, { by: "line_item_id", ids, force: true }, (inner) =>
      super.restoreReservationItemsByLineItem_(ids, inner),
    );
  }

  override retrieveAvailableQuantity(itemId: string, locationIds: string[], context: Context = {}) {
    return this.total("available_quantity", itemId, locationIds, context);
  }

  override retrieveStockedQuantity(itemId: string, locationIds: string[], context: Context = {}) {
    return this.total("stocked_quantity", itemId, locationIds, context);
  }

  override retrieveReservedQuantity(itemId: string, locationIds: string[], context: Context = {}) {
    return this.total("reserved_quantity", itemId, locationIds, context);
  }

  override async adjustInventory_(
    itemId: string,
    locationId: string,
    adjustment: BigNumberInput,
    context: Context = {},
  ): ReturnType<InventoryModuleService["adjustInventory_"]> {
    const run = runOf(context.idempotencyKey);
    const { level, sku } = await this.transact(context, async (tx, inner) => {
      const row = await rowOf(tx, { inventory_item_id: itemId, location_id: locationId });
      const delta = wholeUnits(toNumber(adjustment), row.sku);
      await lockSkus(tx, [row.sku]);
      const level = await super.adjustInventory_(itemId, locationId, adjustment, inner);
      if (delta !== 0) {
        const receipt = run.returns ? "return" : "delivery";
        const entry: NewEntry = {
          ...row,
          run: run.id,
          kind: delta < 0 ? "sale" : receipt,
          qty: Math.abs(delta),
          awaits_reservation: run.adjustsFirst,
          order_number: currentAction.getStore()?.orderNumber,
        };
        if (run.compensating) {
          entry.reverses = await originalOf(tx, entry);
          await markPaired(tx, run.id, [row.sku]);
        }
        await enqueue(tx, entry, this.settings.settleSeconds);
      }
      return { level, sku: row.sku };
    });
    if (!run.adjustsFirst) await this.deliverCommitted(context, run, [sku]);
    return level;
  }

  override createInventoryLevels_(
    input: InventoryTypes.CreateInventoryLevelInput[],
    context: Context = {},
  ): ReturnType<InventoryModuleService["createInventoryLevels_"]> {
    return this.writeLevels(context, async (tx, inner, writes) => {
      const levels = await super.createInventoryLevels_(input, inner);
      await flush(inner);
      await writes.create(tx, await this.stockOf(tx, input));
      return levels;
    });
  }

  /** An absolute quantity is a stock count. */
  override async updateInventoryLevels_(updates: InventoryTypes.UpdateInventoryLevelInput[], context: Context = {}) {
    const counted = updates.filter((update) => update.stocked_quantity != null);
    const selectors = counted.map(({ inventory_item_id, location_id }) => ({ inventory_item_id, location_id }));
    await this.compensate(context, "count", (inner) => this.select("levels", selectors, inner));
    return this.writeLevels(context, async (tx, inner, writes) => {
      await this.lockItems(tx, updates);
      const levels: unknown[] = await super.updateInventoryLevels_(updates, inner);
      await flush(inner);
      await writes.count(tx, await this.stockOf(tx, counted));
      return levels;
    });
  }

  override updateInventoryItems_(
    input: InventoryTypes.UpdateInventoryItemInput[],
    context: Context = {},
  ): ReturnType<InventoryModuleService["updateInventoryItems_"]> {
    return this.transact(context, async (tx, inner) => {
      for (const { id, sku } of input) {
        if (sku !== undefined) await checkSkuChange(tx, this.client, id, sku);
      }
      return super.updateInventoryItems_(input, inner);
    });
  }

  private guardDeletions(): void {
    const methods = this as unknown as Record<keyof typeof DELETIONS, (...args: unknown[]) => Promise<unknown>>;
    for (const name of Object.keys(DELETIONS) as (keyof typeof DELETIONS)[]) {
      const remove = methods[name].bind(this);
      const position = DELETIONS[name];
      methods[name] = async (...args) => {
        const context = args[position] ?? {};
        const selected = (inner: Context) => this.select(name.endsWith("Items") ? "items" : "levels", args[0], inner);
        await this.compensate(context, "creation", selected);
        return this.transact(context, async (tx, inner) => {
          await checkDeletion(tx, await selected(inner));
          // Medusa's check is over, so the response shows Holdfast's quantities again.
          delete currentAction.getStore()?.checksDeletion;
          args[position] = inner;
          return remove(...args);
        });
      };
    }
  }

  /** Medusa commits each item of a fulfillment on its own and cannot undo a part, so all are checked before the first. */
  private guardFulfillments(): void {
    const methods = this as unknown as AdjustMethod;
    const adjust = methods.adjustInventory.bind(this);
    methods.adjustInventory = async (data, locationId, adjustment, context) => {
      if (runOf(context?.idempotencyKey).handsOver) {
        await this.checkHandOver(data as Adjustment[]);
      }
      return adjust(data, locationId, adjustment, context);
    };
  }

  private async checkHandOver(items: Adjustment[]): Promise<void> {
    try {
      const rows = [];
      for (const { inventoryItemId, locationId } of items) {
        rows.push(await rowOf(this.db, { inventory_item_id: inventoryItemId, location_id: locationId }));
      }
      const stopped = await stoppedSkus(this.client, rows, this.settings.readTimeoutMs);
      if (stopped.length > 0) throw stoppedFulfillment(stopped);
    } catch (error) {
      if (!(error instanceof HoldfastError) || error instanceof RefusedError) throw toMedusaError(error);
      // An outage must not halt the warehouse. If the item is stopped, Holdfast raises a notice when it gets the sale.
      this.logger.warn(`Fulfilling without a check for stop-sales, because Holdfast cannot be read: ${error.message}`);
    }
  }

  private async select(table: "items" | "levels", selectors: unknown, context: Context): Promise<string[]> {
    const records = table === "items" ? this.inventoryItemService_ : this.inventoryLevelService_;
    const $or = [selectors].flat().map((selector) => (typeof selector === "string" ? { id: selector } : selector));
    const selected = ($or.length > 0 ? await records.list({ $or }, {}, context) : []) as { id: string }[];
    return selected.map(({ id }) => id);
  }

  /** Medusa does not compensate the step that failed, so a failed transaction rolls back its own writes. */
  private async writeLevels<T>(
    context: Context,
    work: (tx: Database, inner: Context, writes: LevelWrites) => Promise<T>,
  ): Promise<T> {
    const run = runOf(context.idempotencyKey);
    const writes = new LevelWrites(this.client, run);
    try {
      return await this.transact(context, (tx, inner) => work(tx, inner, writes));
    } catch (error) {
      const skus = await enqueueRollbacks(this.db, writes.sent, this.settings.settleSeconds);
      // A write that may still be in flight is left to the sweeper, which looks for it later.
      if (!writes.isInDoubt) await this.deliverCommitted(context, run, skus);
      throw error;
    }
  }

  /** In a compensation, rolls back the run's writes to the selected levels, even if Medusa's own part then fails. */
  private async compensate(
    context: Context,
    kind: LevelWriteKind,
    selected: (inner: Context) => Promise<string[]>,
  ): Promise<void> {
    const run = runOf(context.idempotencyKey);
    if (!run.compensating) return;
    const skus = await this.transact(context, async (tx, inner) => {
      const writes = await standingWrites(tx, run, kind, await selected(inner));
      return enqueueRollbacks(tx, writes, this.settings.settleSeconds);
    });
    await this.deliverCommitted(context, run, skus);
  }

  private async stockOf(tx: Database, levels: InventoryTypes.UpdateInventoryLevelInput[]) {
    const stock = [];
    for (const level of levels) {
      const row = await rowOf(tx, level);
      stock.push({ ...row, qty: wholeUnits(toNumber(level.stocked_quantity ?? 0), row.sku) });
    }
    return stock;
  }

  private async total(field: QuantityField, itemId: string, locationIds: string[], context: Context) {
    // Like Medusa's own methods, this throws for an unknown item.
    await this.retrieveInventoryItem(itemId, { select: ["id"] }, context);
    const levels = await this.listInventoryLevels({ inventory_item_id: itemId, location_id: locationIds }, {}, context);
    return new BigNumber(levels.reduce((sum, level) => sum + toNumber(level[field]), 0));
  }

  private async changeReservations<T>(
    context: Context,
    { by, ids, force = false }: Selection,
    change: (inner: Context) => Promise<T>,
  ): Promise<T> {
    const run = runOf(context.idempotencyKey);
    run.force ||= force;
    const { result, skus } = await this.transact(context, async (tx, inner) => {
      const query = "select id, inventory_item_id from reservation_item where ?? = any(?)";
      const select = () => sql<{ id: string; inventory_item_id: string }>(tx, query, by, [ids].flat());
      const before = await select();
      const skus = await this.lockItems(tx, before);
      const result = await change(inner);
      await flush(inner);
      // Another transaction may have added a matching reservation while this one waited for the lock.
      const changed = [...before, ...(await select())].map(({ id }) => id);
      await new Claims(tx, this.client, run).reconcile(changed, skus, this.settings.settleSeconds);
      return { result, skus };
    });
    if (!run.releasesFirst && !run.adjustsLast) await this.deliverCommitted(context, run, skus);
    return result;
  }

  private async lockItems(tx: Database, records: { inventory_item_id: string }[]): Promise<string[]> {
    const ids = records.map((record) => record.inventory_item_id);
    const items = await sql<{ sku: string }>(tx, "select sku from inventory_item where id = any(?) and sku <> ''", ids);
    const skus = items.map(({ sku }) => sku);
    await lockSkus(tx, skus);
    return skus;
  }

  private async transact<T>(context: Context, work: (tx: Database, inner: Context) => Promise<T>): Promise<T> {
    const within = async (transactionManager: SqlEntityManager) => {
      try {
        return await work(transactionManager.getTransactionContext() as Database, { ...context, transactionManager });
      } catch (error) {
        if (error instanceof HoldfastError && !(error instanceof RefusedError)) this.logger.warn(error.message);
        throw toMedusaError(error);
      }
    };
    if (context.transactionManager) return within(context.transactionManager as SqlEntityManager);
    const options = { manager: context.manager, isolationLevel: context.isolationLevel };
    return (await this.baseRepository_.transaction(within, options)) as T;
  }

  /** Never throws, because the change has committed. The sweeper delivers whatever this does not. */
  private async deliverCommitted(context: Context, run: Run, skus: string[]): Promise<void> {
    // A transaction that the caller opened may still roll back.
    if (context.transactionManager || skus.length === 0) return;
    try {
      await this.db.transaction((tx) => new Claims(tx, this.client, run).deliver(skus));
    } catch (error) {
      this.logger.warn(`A stock change waits in the outbox for Holdfast: ${String(error)}`);
    }
  }
}
