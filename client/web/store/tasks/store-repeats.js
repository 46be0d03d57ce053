// @ts-check
// Asks before an unannounced delivery adds the quantity that was added shortly before, because it may be the same goods.

import { dateTime } from "../../shared/locale.js";
import { SEARCHED_MOVEMENTS, recentGains, repeatsGains } from "../../shared/recent-gains.js";
import { recentMovements } from "../data/store-activity.js";
import { amount } from "../data/store-amounts.js";
import { listHistory } from "../data/store-api.js";
import { nodeTimeMs } from "../data/store-clock.js";
import { connectionChange, isOnline } from "../data/store-connection.js";
import { copy } from "../data/store-copy.js";
import { onHandWithUnsent } from "../data/store-unsent.js";
import { text } from "../messages/messages-receipts.js";

/** @param {string} item Without a connection, only the store's latest movements are known. */
async function knownHistory(item) {
  const read = () => listHistory(copy.store, item, SEARCHED_MOVEMENTS).catch(() => null);
  const listing = isOnline() ? await Promise.race([read(), connectionChange().then(() => null)]) : null;
  return listing?.items ?? (recentMovements() ?? []).filter(({ itemId }) => itemId === item);
}

/** @type {(item: string, qty: number) => Promise<string | null>} */
export async function repeatQuestion(item, qty) {
  if (onHandWithUnsent(item) - (copy.rows.get(item)?.onHand ?? 0) === qty) return text.repeatsUnsent({ qty: amount(qty, item) });
  const gains = recentGains(await knownHistory(item), nodeTimeMs());
  if (!repeatsGains(gains, qty)) return null;
  const entries = gains.map(({ qty: added, at, staff, actor }) =>
    [amount(added, item), dateTime(at), staff ?? actor].filter(Boolean).join(" · "),
  );
  return text.repeatsRecent({ entries: entries.join("; ") });
}
