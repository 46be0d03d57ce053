// @ts-check
// What a till has sent in a dead letter, and the notices about one order.

import { find } from "./client.js";
import { may } from "./viewer.js";

/** @typedef {import("../../shared/api-types.d.ts").DeadLetter} DeadLetter */

/** A page looks at this many of a store's oldest letters. */
const SEARCHED_LETTERS = 200;
/** With these causes, an event's plain `reference` has matched an order. Otherwise it may be a receipt's number. */
const ORDER_CONFLICTS = ["order_conflict", "exceeds_order", "over_return"];

/** @type {(letter: DeadLetter) => Record<string, any>} A body can be anything, and is then taken as empty. */
export function bodyOf({ bodyBase64 }) {
  try {
    return Object(JSON.parse(new TextDecoder().decode(Uint8Array.from(atob(bodyBase64), (byte) => byte.charCodeAt(0)))));
  } catch {
    return {};
  }
}

/** @type {(stores: string[]) => Promise<DeadLetter[]>} */
export async function oldestLetters(stores) {
  const pages = await Promise.all(
    [...new Set(stores)].filter(may.floor).map((storeId) => find("/dead-letters", { storeId, limit: SEARCHED_LETTERS })),
  );
  return pages.flatMap((page) => page?.deadLetters ?? []);
}

/** @type {(body: Record<string, any>, cause?: string | null) => string | null} The id or the reference of a letter's order. */
export function orderNamedIn({ orderId, orderReference, reference }, cause) {
  const named = orderId ?? orderReference ?? (ORDER_CONFLICTS.includes(cause ?? "") ? reference : null);
  return typeof named === "string" ? named : null;
}

/** @type {(order: { orderId: string, reference?: string | null }, stores: string[]) => Promise<DeadLetter[]>} */
export async function lettersAbout({ orderId, reference }, stores) {
  return (await oldestLetters(stores)).filter((letter) => {
    const named = letter.direction === "FROM_STORE" && orderNamedIn(bodyOf(letter), letter.cause);
    return named && [orderId, reference].includes(named);
  });
}
