// @ts-check
// The screens of orders and holds, by the pattern of their URL.

import { holdScreen, holdsOfCustomerScreen } from "./hold-screen.js";
import { newOrderScreen } from "./new-order-screen.js";
import { ordersScreen } from "./order-list-screen.js";
import { orderScreen } from "./order-screens.js";

/** @type {import("../../app/router.js").Route[]} */
export const ORDER_ROUTES = [
  ["/orders", ordersScreen],
  ["/orders/new", newOrderScreen],
  ["/orders/*", orderScreen],
  ["/holds", holdsOfCustomerScreen],
  ["/holds/*", holdScreen],
];
