/** Takes two orders through their lives, and returns the level and the product page's quantity after each step. */
export async function lifecycle(shop, sku, afterStep = () => {}) {
  const product = await shop.product(sku, 20);
  const levels = {};
  async function step(name, action) {
    const result = await action;
    levels[name] = [...(await shop.level(product)), await shop.pageQuantity(product)];
    await afterStep(product, levels[name], name);
    return result;
  }
  const order = await step("checkout", shop.order(product, 5));
  const part = await step("partial fulfillment", shop.fulfil(order, 2));
  await step("its cancellation", shop.post(`${part}/cancel`));
  await step("edit up", shop.post(await shop.requestEdit(order, 7)));
  await step("edit down", shop.post(await shop.requestEdit(order, 4)));
  await step("shipment", shop.ship(order, 4));
  await step("return", shop.post(await shop.requestReturn(order, 1)));
  const second = await step("second checkout", shop.order(product, 3));
  const whole = await step("whole fulfillment", shop.fulfil(second, 3));
  await step("cancellation of the whole", shop.post(`${whole}/cancel`));
  await step("order cancellation", shop.cancel(second));
  await step("count", shop.setStock(product, 30));
  return levels;
}

/** Sells two parts as a kit, in a draft order and in an exchange, and returns their stocked and reserved units by step. */
export async function specialOrders(shop, sku, read = async (product) => (await shop.level(product)).slice(0, 2)) {
  const [top, leg] = [await shop.product(`${sku}-TOP`, 20), await shop.product(`${sku}-LEG`, 20)];
  const levels = {};
  async function step(name, action) {
    const result = await action;
    levels[name] = [...(await read(top)), ...(await read(leg))];
    return result;
  }
  const inventory_items = [
    { inventory_item_id: top.itemId, required_quantity: 1 },
    { inventory_item_id: leg.itemId, required_quantity: 4 },
  ];
  const kits = await step("kit checkout", shop.order(await shop.listing(`${sku}-KIT`, { inventory_items }), 3));
  await step("kit edit", shop.post(await shop.requestEdit(kits, 2)));
  const part = await step("kit fulfillment", shop.fulfil(kits, 1));
  await step("its cancellation", shop.post(`${part}/cancel`));
  await step("kit shipment", shop.ship(kits, 2));
  await step("kit return", shop.post(await shop.requestReturn(kits, 1)));

  const draft = await step("draft", shop.draft(top, 2));
  await step("draft conversion", shop.post(`/admin/draft-orders/${draft.id}/convert-to-order`));
  await step("draft shipment", shop.ship(draft, 2));

  const cancelled = await step("first exchange", shop.exchange(draft, leg));
  await step("exchange cancellation", shop.post(`/admin/exchanges/${cancelled.id}/cancel`));
  const exchange = await step("exchange", shop.exchange(draft, leg));
  await step("exchange receipt", shop.post(await shop.receive(exchange.returnId, [{ id: draft.lineId, quantity: 1 }])));
  return levels;
}
