// @ts-check
// The screens of transfers, supplier orders and returns to a supplier, by the pattern of their URL.

import { url } from "../../../shared/navigation.js";
import { relocate } from "../../app/router.js";
import { supplierReturnScreen } from "./supplier-return.js";
import { amendmentScreen } from "./transfer-amendment.js";
import { newTransferScreen } from "./transfer-form.js";
import { transferScreen } from "./transfer-page.js";
import { receiptScreen } from "./transfer-receipt.js";
import { findLine } from "./transfer-records.js";
import { transfersScreen } from "./transfer-screens.js";

/** @typedef {import("../../app/router.js").Screen} Screen */

/**
 * Shows a screen under Supplier orders or under Transfers, whichever its address named. Most links know only a line's id.
 * @type {(screen: Screen, isOfSupplier: (place: import("../../app/router.js").Place) => boolean | Promise<boolean>) => Screen}
 */
const inOwnSection = (screen, isOfSupplier) => async (place) => {
  const section = (await isOfSupplier(place)) ? "/supplier-orders" : "/transfers";
  if (place.signal.aborted) return { title: "", content: [] };
  relocate(url(location.pathname.replace(/^\/[^/]+/, section), { ...Object.fromEntries(place.query), kind: null }));
  return screen(place);
};

/** @param {Screen} screen */
const ofDocument = (screen) => inOwnSection(screen, async ({ ids: [id] }) => (await findLine(id))?.fromStoreId === "");

/** @type {import("../../app/router.js").Route[]} */
export const TRANSFER_ROUTES = ["/transfers", "/supplier-orders"].flatMap((section) => [
  [section, transfersScreen],
  [`${section}/new`, inOwnSection(newTransferScreen, ({ query }) => section !== "/transfers" || query.get("kind") === "delivery")],
  [`${section}/return`, inOwnSection(supplierReturnScreen, () => true)],
  [`${section}/*`, ofDocument(transferScreen)],
  [`${section}/*/amend`, ofDocument(amendmentScreen)],
  [`${section}/*/receive`, ofDocument(receiptScreen)],
]);
