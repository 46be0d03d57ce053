// @ts-check
// What a till has sent in a dead letter, and the notices about one order.

import { find } from "./client.js";
import { may } from "./viewer.js";

/** @typedef {import("../../shared/api-types.d.ts").DeadLetter} DeadLetter */

/** An order's page looks at this many of a store's oldest letters. */
const SEARCHED_LETTERS = 200;

/** @type {(letter: DeadLetter) => Record<string, any>} A body can be anything, and is then taken as empty. */
export function bodyOf({ bodyBase64 }) {
  try {
    return Object(JSON.parse(new TextDecoder().decode(Uint8Array.from(atob(bodyBase64), (byte) => byte.charCodeAt(0)))));
  } catch {
    return {};
  }
}

/** @type {(orderId: string, stores: string[]) => Promise<DeadLetter[]>} */
export async function lettersAbout(orderId, stores) {
  const pages = await Promise.all(stores.filter(may.floor).map((storeId) => find("/dead-letters", { storeId, limit: SEARCHED_LETTERS })));
  /** @type {DeadLetter[]} */
  const letters = pages.flatMap((page) => page?.deadLetters ?? []);
  return letters.filter(
    (letter) => letter.direction === "FROM_STORE" && (bodyOf(letter).orderId === orderId || letter.reason.includes(orderId)),
  );
}
