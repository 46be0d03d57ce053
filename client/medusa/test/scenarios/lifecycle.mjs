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
