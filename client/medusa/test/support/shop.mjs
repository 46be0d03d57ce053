// What shoppers and staff do, through the HTTP API of one Medusa process.
import jwt from "jsonwebtoken";

export const ADMIN_ID = "user_admin";
const TOKEN = jwt.sign({ actor_id: ADMIN_ID, actor_type: "user", auth_identity_id: "admin" }, "test");
const PRICES = [{ currency_code: "gbp", amount: 5 }];

export class Shop {
  constructor(server, ids = {}) {
    this.server = server;
    this.ids = ids;
  }

  async call(method, path, body) {
    const auth = path.startsWith("/admin")
      ? { authorization: `Bearer ${TOKEN}` }
      : { "x-publishable-api-key": this.ids.key };
    const headers = { "content-type": "application/json", ...auth };
    const response = await fetch(this.server.url + path, { method, headers, body: JSON.stringify(body) });
    const json = await response.json();
    if (response.ok) return json;
    const log = json.code === "unknown_error" ? `\n${this.server.log.slice(-4000)}` : "";
    throw Object.assign(new Error(`${method} ${path}: ${json.message}${log}`), {
      status: response.status,
      code: json.code,
    });
  }

  get = (path) => this.call("GET", path);
  post = (path, body = {}) => this.call("POST", path, body);

  async open() {
    const { sales_channel: channel } = await this.post("/admin/sales-channels", { name: "Web" });
    const { api_key: key } = await this.post("/admin/api-keys", { title: "Web", type: "publishable" });
    await this.post(`/admin/api-keys/${key.id}/sales-channels`, { add: [channel.id] });
    const { region } = await this.post("/admin/regions", {
      name: "UK",
      currency_code: "gbp",
      countries: ["gb"],
      payment_providers: ["pp_system_default"],
    });
    const { stock_location: location } = await this.post("/admin/stock-locations", { name: "Warehouse" });
    const path = `/admin/stock-locations/${location.id}`;
    await this.post(`${path}/sales-channels`, { add: [channel.id] });
    await this.post(`${path}/fulfillment-providers`, { add: ["manual_manual"] });
    const sets = await this.post(`${path}/fulfillment-sets?fields=*fulfillment_sets`, {
      name: "Post",
      type: "shipping",
    });
    const zones = await this.post(
      `/admin/fulfillment-sets/${sets.stock_location.fulfillment_sets[0].id}/service-zones`,
      { name: "UK", geo_zones: [{ type: "country", country_code: "gb" }] },
    );
    const { shipping_profile: profile } = await this.post("/admin/shipping-profiles", { name: "Box", type: "box" });
    const { shipping_option: shipping } = await this.post("/admin/shipping-options", {
      name: "Post",
      service_zone_id: zones.fulfillment_set.service_zones[0].id,
      shipping_profile_id: profile.id,
      provider_id: "manual_manual",
      price_type: "flat",
      type: { label: "Post", code: "post" },
      prices: PRICES,
    });
    this.ids = {
      key: key.token,
      channel: channel.id,
      region: region.id,
      location: location.id,
      profile: profile.id,
      shipping: shipping.id,
    };
  }

  async listing(sku, variant) {
    const { product } = await this.post("/admin/products?fields=id,variants.id", {
      title: sku,
      status: "published",
      shipping_profile_id: this.ids.profile,
      sales_channels: [{ id: this.ids.channel }],
      options: [{ title: "Size", values: ["M"] }],
      variants: [{ title: sku, sku, manage_inventory: true, options: { Size: "M" }, prices: PRICES, ...variant }],
    });
    return { sku, id: product.id, variantId: product.variants[0].id };
  }

  async product(sku, stock, variant = {}) {
    const listing = await this.listing(sku, variant);
    const itemId = (await this.get(`/admin/inventory-items?sku=${sku}`)).inventory_items[0].id;
    const levels = `/admin/inventory-items/${itemId}/location-levels`;
    await this.post(levels, { location_id: this.ids.location, stocked_quantity: stock });
    return { ...listing, itemId, levels };
  }

  /** Stocked, reserved and available. */
  async level(product) {
    const [level] = (await this.get(product.levels)).inventory_levels;
    return [level.stocked_quantity, level.reserved_quantity, level.available_quantity];
  }

  setStock(product, stocked_quantity) {
    return this.post(`${product.levels}/${this.ids.location}`, { stocked_quantity });
  }

  async pageQuantity({ id }) {
    const { product } = await this.get(`/store/products/${id}?fields=*variants,%2Bvariants.inventory_quantity`);
    return product.variants[0].inventory_quantity;
  }

  /** A cart that is ready to complete, with one line for each quantity. */
  async cart(product, ...quantities) {
    const { cart } = await this.post("/store/carts?fields=id", {
      region_id: this.ids.region,
      email: `${product.sku}@shop.example`,
      shipping_address: { country_code: "gb" },
      items: quantities.map((quantity, line) => ({ variant_id: product.variantId, quantity, metadata: { line } })),
    });
    await this.post(`/store/carts/${cart.id}/shipping-methods?fields=id`, { option_id: this.ids.shipping });
    const { payment_collection: payments } = await this.post("/store/payment-collections", { cart_id: cart.id });
    await this.post(`/store/payment-collections/${payments.id}/payment-sessions`, { provider_id: "pp_system_default" });
    return cart;
  }

  async complete(cart) {
    const { order } = await this.post(`/store/carts/${cart.id}/complete`);
    return { id: order.id, lineId: order.items[0].id };
  }

  async order(product, quantity) {
    return this.complete(await this.cart(product, quantity));
  }

  /** Returns the fulfillment's path. */
  async fulfil({ id, lineId }, quantity) {
    const path = `/admin/orders/${id}/fulfillments`;
    const body = { location_id: this.ids.location, items: [{ id: lineId, quantity }] };
    const { order } = await this.post(`${path}?fields=id,*fulfillments`, body);
    return `${path}/${order.fulfillments.find((fulfillment) => !fulfillment.canceled_at).id}`;
  }

  async ship(order, quantity) {
    await this.post(`${await this.fulfil(order, quantity)}/shipments`, { items: [{ id: order.lineId, quantity }] });
  }

  /** Returns the path that confirms the edit. */
  async requestEdit({ id, lineId }, quantity) {
    await this.post("/admin/order-edits", { order_id: id });
    await this.post(`/admin/order-edits/${id}/items/item/${lineId}`, { quantity });
    await this.post(`/admin/order-edits/${id}/request`);
    return `/admin/order-edits/${id}/confirm`;
  }

  /** Returns the path that confirms the receipt. */
  async requestReturn({ id, lineId }, quantity) {
    const created = await this.post("/admin/returns", { order_id: id, location_id: this.ids.location });
    const path = `/admin/returns/${created.return.id}`;
    const items = [{ id: lineId, quantity }];
    await this.post(`${path}/request-items`, { items });
    await this.post(`${path}/request`);
    return this.receive(created.return.id, items);
  }

  async receive(returnId, items) {
    const path = `/admin/returns/${returnId}`;
    await this.post(`${path}/receive`);
    await this.post(`${path}/receive-items`, { items });
    return `${path}/receive/confirm`;
  }

  async draft(product, quantity) {
    const { draft_order: draft } = await this.post("/admin/draft-orders", {
      region_id: this.ids.region,
      sales_channel_id: this.ids.channel,
      email: `${product.sku}@shop.example`,
      shipping_address: { country_code: "gb" },
      items: [{ variant_id: product.variantId, quantity }],
      shipping_methods: [{ name: "Post", shipping_option_id: this.ids.shipping, amount: 5 }],
    });
    return { id: draft.id, lineId: draft.items[0].id };
  }

  /** Exchanges one unit of the order for one of `product`. */
  async exchange({ id, lineId }, product) {
    const { exchange } = await this.post("/admin/exchanges", { order_id: id });
    const path = `/admin/exchanges/${exchange.id}`;
    const inbound = await this.post(`${path}/inbound/items`, { items: [{ id: lineId, quantity: 1 }] });
    await this.post(`/admin/returns/${inbound.return.id}`, { location_id: this.ids.location });
    await this.post(`${path}/outbound/items`, { items: [{ variant_id: product.variantId, quantity: 1 }] });
    await this.post(`${path}/outbound/shipping-method`, { shipping_option_id: this.ids.shipping });
    await this.post(`${path}/request`);
    return { id: exchange.id, returnId: inbound.return.id };
  }

  cancel({ id }) {
    return this.post(`/admin/orders/${id}/cancel`);
  }
}
