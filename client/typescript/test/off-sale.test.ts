// Store records, stop-sales, lots, launches, transfer requests and costs, against the real cluster.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { InsufficientStockError } from "holdfast-sdk";
import { clientOf, newStore } from "./support/cluster.ts";
import { failure } from "./support/servers.ts";

test("a store's record keeps absent fields, and a closed store lists its orders", async (t) => {
  const client = clientOf(t);
  const storeId = await newStore(client);
  const lines = [{ storeId, itemId: "A", qty: 2 }];
  const { orderId } = await client.placeOrder({ lines });
  await client.putStore(storeId, { name: "Leeds" });
  assert.equal((await client.putStore(storeId, { tradingState: "CLOSED" })).name, "Leeds");
  assert.equal((await client.putStore(storeId, { name: null })).tradingState, "CLOSED");

  const directory = await client.storeDirectory().toArray();
  assert.deepEqual(
    directory.find((store) => store.storeId === storeId),
    { storeId, tradingState: "CLOSED" },
  );
  assert.equal((await failure(client.hold({ lines }), InsufficientStockError)).problem.cause, "STORE_CLOSED");
  const [order] = await client.storeOrders(storeId).toArray();
  assert.deepEqual([order?.orderId, order?.reason], [orderId, "NOT_REROUTABLE"]);
  await client.deleteStore(storeId);
  await client.hold({ lines });
});

test("a launch limits an owner's concurrent carts", async (t) => {
  const client = clientOf(t);
  const [storeId, itemId] = [randomUUID(), randomUUID()];
  await client.createSku({ storeId, itemId, available: 5 });
  await client.setLaunch(itemId, { limitPerOwner: 2 });
  const hold = () => client.hold({ owner: "C-1", lines: [{ storeId, itemId, qty: 1 }] });
  const carts = await Promise.allSettled([1, 2, 3, 4].map(hold));
  assert.equal(carts.filter(({ status }) => status === "fulfilled").length, 2);

  const { cause, limit, remaining } = (await failure(hold(), InsufficientStockError)).problem;
  assert.deepEqual([cause, limit, remaining], ["OWNER_LIMIT", 2, 0]);
  assert.equal((await client.launch(itemId, { owner: "C-1" })).ownerQty, 2);
  assert.equal((await client.endLaunch(itemId)).launch, undefined);
});

test("a stop-sale lists the item's orders page by page", async (t) => {
  const client = clientOf(t);
  const [storeId, itemId] = [randomUUID(), randomUUID()];
  await client.createSku({ storeId, itemId, available: 5 });
  const lines = [{ storeId, itemId, qty: 1 }];
  const orders = [await client.placeOrder({ lines }), await client.placeOrder({ lines })];
  const stops = await Promise.all([1, 2, 3].map(() => client.stopSale(itemId, { reason: "recall" })));
  for (const { stopSale } of stops) assert.equal(stopSale?.reason, "recall");

  assert.ok((await client.offSale()).itemIds.includes(itemId));
  assert.deepEqual(
    (await client.itemOrders(itemId, { limit: 1 }).toArray()).map(({ orderId }) => orderId),
    orders.map(({ orderId }) => orderId),
  );
  assert.deepEqual(await client.itemOrders(itemId, { stage: "SHIPPED" }).toArray(), []);
  assert.equal((await client.resumeSale(itemId)).stopSale, undefined);
});

test("a recall blocks one lot, and its label says so", async (t) => {
  const client = clientOf(t);
  const [storeId, itemId] = [randomUUID(), randomUUID()];
  await client.createSku({ storeId, itemId, available: 0 });
  await client.putCatalogItem(itemId, { codes: [{ code: "5012345678900" }] });
  await client.receive(storeId, itemId, { qty: 4, lot: "A/1", expiresOn: "2099-01-31" });
  await client.receive(storeId, itemId, { qty: 6, lot: "B", expiresOn: "2099-02-28" });
  const [early] = await client.lots({ itemId, expiresBy: "2099-01-31" }).toArray();
  assert.deepEqual([early?.lot, early?.likelyQty], ["A/1", 4]);
  assert.equal((await client.storeLots(storeId)).lots.length, 2);

  await client.stopLotSale(itemId, "A/1", { reason: "recall" });
  assert.equal((await client.lotTrace(itemId, "A/1")).stores[0]?.blockedQty, 4);
  assert.equal((await client.dateList(storeId)).tasks[0]?.cause, "RECALLED");
  assert.equal((await client.itemWithCode("010501234567890010A/1"))?.label?.status, "RECALLED");
  assert.deepEqual((await client.resumeLotSale(itemId, "A/1")).lots, []);
});

test("an item keeps its cost, is requested and shipped in part, and is reported at that cost", async (t) => {
  const client = clientOf(t);
  const [from, to, itemId, category] = [await newStore(client), await newStore(client), randomUUID(), randomUUID()];
  const cost = { amountMinor: 250, currency: "EUR" };
  await client.putCatalogItem(itemId, { category, supplier: "Acme", attributes: { size: "M", fit: "slim" }, cost });
  const entry = await client.putCatalogItem(itemId, { supplier: null });
  assert.deepEqual([entry.supplier, entry.cost], [undefined, cost]);
  assert.deepEqual(await client.catalog({ category, attribute: ["size=M", "fit=slim"] }).toArray(), [entry]);
  assert.ok((await client.categories()).categories.some(({ name }) => name === category));

  await client.createSku({ storeId: from, itemId, available: 10 });
  const request = { itemId, fromStoreId: from, toStoreId: to, qty: 3, requested: true };
  const [first, second] = [await client.transfer(request), await client.transfer(request)];
  assert.equal((await client.transfers({ fromStoreId: from, status: "REQUESTED" }).toArray()).length, 2);
  assert.equal((await client.shipTransfer(first.transferId)).inTransit, 3);
  const [{ body }] = await client.batchAtomic([{ op: "shipTransfer", transferId: second.transferId, qty: 1 }]);
  assert.deepEqual([body.qty, body.requestedQty], [1, 3]);
  await client.adjust(from, itemId, { delta: -2, reason: "faulty", toSupplier: true });

  const [line] = await client.itemReport({ storeId: from, category }).toArray();
  assert.deepEqual([line?.transferredOut, line?.toSupplier, line?.lost, line?.closing], [4, 2, 0, 4]);
  const [store] = await client.stockValue({ storeId: from }).toArray();
  assert.deepEqual([store?.value, store?.itemsWithoutCost], [[{ amountMinor: 1000, currency: "EUR" }], 1]);
  const [period] = await client.periodReport({ storeId: from }).toArray();
  assert.equal(period?.values[0]?.closing, 1000);
});
