// @ts-check
// The title, the sender and the status of a transfer or a delivery.

import { tail } from "../../../shared/ids.js";
import { nameOf } from "../../data/catalog.js";
import { storeName } from "../../data/stores.js";
import { text } from "../../messages/messages-office-documents.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { isCancelled, isOnItsWay, isRequested } from "./transfer-document.js";

/** @typedef {import("./transfer-document.js").Transfer} Transfer */

export const isInSupplierOrders = () => location.pathname.startsWith("/supplier-orders");

/** @returns {[href: string, label: string]} The list of the section that is open. */
export const currentSection = () =>
  isInSupplierOrders() ? ["/supplier-orders", common.supplierOrders()] : ["/transfers", common.transfers()];

/** @type {(lines: Transfer[]) => [string, ("good" | "bad" | "warn")?]} */
export function statusOf(lines) {
  if (lines.every(isCancelled)) return [goods.cancelled()];
  if (lines.some(isRequested)) return [goods.requested(), "warn"];
  const open = lines.filter(isOnItsWay);
  if (open.some(({ expectedAt }) => expectedAt && Date.parse(expectedAt) < Date.now())) return [goods.overdue(), "bad"];
  if (open.length > 0) return lines.some(({ received }) => received > 0) ? [text.partlyReceived(), "warn"] : [goods.onTheWay()];
  if (!lines.some(({ shortfall }) => shortfall > 0)) return [goods.received(), "good"];
  return [lines.some(({ received }) => received > 0) ? goods.closedShort() : goods.shortfall(), "warn"];
}

/** @param {import("./transfer-document.js").Header} header */
export const senderOf = ({ fromStoreId, supplier }) => (fromStoreId ? storeName(fromStoreId) : (supplier ?? goods.aSupplier()));

/** @param {import("./transfer-document.js").Header} header */
export const routeOf = (header) => text.route({ from: senderOf(header), to: storeName(header.toStoreId) });

/** @param {Transfer} line */
export const numberOf = ({ reference, transferId }) => reference ?? tail(transferId);

/** @param {import("./transfer-document.js").TransferDocument} shipment */
export function titleOf({ header: { fromStoreId, reference }, rows }) {
  if (reference) return (fromStoreId ? text.transferNamed : text.deliveryNamed)({ reference });
  return (fromStoreId ? goods.transferOf : goods.deliveryOf)({ item: nameOf(rows[0].itemId) });
}
