// @ts-check
// The wording of a ledger record's kind and quantity, for the cluster view's feed, row history and chart.

import { number } from "../dom.js";

/** @typedef {{ kind: string, reversedKind?: string, alreadyCounted?: boolean, reasonCode?: string, bookEntry?: boolean }} LedgerRecord */

/** These say more than the kind of their movement. */
const TELLING_CODES = ["SALE_STOPPED", "SALE_RESUMED", "STORE_OPENED", "STORE_PAUSED", "STORE_CLOSED", "SUPPLIER_RETURN"];

/** @param {LedgerRecord} record */
export function kindLabel({ kind, reversedKind, alreadyCounted, reasonCode, bookEntry }) {
  if (alreadyCounted) return "already counted";
  if (reasonCode && TELLING_CODES.includes(reasonCode) && ["POLICY", "ADJUSTED", "WRITTEN_OFF"].includes(kind))
    return reasonCode.toLowerCase().replace("_", " ");
  if (reasonCode === "TRANSFER_REQUEST") return kind === "RESERVED" ? "transfer requested" : "request ended";
  if (bookEntry) return "book entry";
  return (reversedKind ? `${reasonCode === "MATCHED" ? reasonCode : kind}: ${reversedKind}` : kind).toLowerCase().replaceAll("_", " ");
}

/**
 * A reversal can add or remove units, so its quantity always has a sign.
 * @param {{ kind: string, qty: number }} movement
 */
export const quantityLabel = ({ kind, qty }) => (kind === "REVERSED" && qty > 0 ? `+${number(qty)}` : number(qty));
