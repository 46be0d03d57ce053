// @ts-check
// Keeps a decision about an order, such as a cancellation, from being applied to an order that has changed since the picker saw it.
//
// The version that the picker saw is too strict for `ifVersion`, because this device's own queued picks raise it. So a write keeps what
// the decision rests on, and before its first attempt takes the order's current version if all of that is unchanged.

import { listOrdersToPick } from "./store-api.js";

/**
 * @typedef {import("./store-api.js").Order} Order
 * @typedef {{ orderId: string, outline: string }} Basis
 */

/**
 * The open units, the store's picks, and the money that has gone back without a change of the lines.
 * @type {(order: Order, store: string) => string}
 */
function outlineOf({ orderId, lines, refunds = [], payments = [] }, store) {
  const open = lines.filter(({ reserved }) => reserved > 0);
  return JSON.stringify([
    open
      .map(({ storeId, itemId, reserved, picked = 0 }) => JSON.stringify([storeId, itemId, reserved, storeId === store ? picked : 0]))
      .sort(),
    // The cluster derives such an id for another payment's share of a refund, which may be that of this device's short pick.
    refunds
      .filter((refund) => !refund.lines?.length && !refund.refundId.startsWith(`R-${orderId.slice(2)}-`))
      .map(({ refundId }) => refundId),
    payments.filter(({ chargedBack }) => chargedBack).map(({ paymentId }) => paymentId),
  ]);
}

/**
 * Undefined for an order of a stored copy that has no version. The next connection replaces such a copy.
 * @type {(order: Order, store: string) => Basis | undefined}
 */
export const basisOf = (order, store) =>
  order.version === undefined ? undefined : { orderId: order.orderId, outline: outlineOf(order, store) };

/**
 * The batch with the order's current version, or as it is if the order has changed, so that the cluster refuses it.
 * @type {(body: { commands: { ifVersion?: number }[] }, basis: Basis, store: string) => Promise<object>}
 */
export async function withCurrentVersion(body, { orderId, outline }, store) {
  // Only the list shows an order that spans stores as the picker saw it.
  const order = (await listOrdersToPick(store, Infinity)).items.find((listed) => listed.orderId === orderId);
  if (!order || outlineOf(order, store) !== outline) return body;
  return {
    ...body,
    commands: body.commands.map((command) => (command.ifVersion === undefined ? command : { ...command, ifVersion: order.version })),
  };
}
