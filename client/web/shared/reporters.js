// @ts-check
// Words what each system has reported of an order's line or a transfer.

import { totals } from "./messages/messages-reporters.js";

/** @type {(line: { itemId: string, reported?: Record<string, number> | null }, amount: (qty: number, item: string) => string) => string} */
export const reportedText = ({ itemId, reported }, amount) =>
  Object.entries(totals)
    .flatMap(([reporter, wording]) => (reported?.[reporter] ? wording({ qty: amount(reported[reporter], itemId) }) : []))
    .join(" · ");
