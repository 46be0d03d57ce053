// @ts-check
// Finds the movements that may have booked goods already which somebody is about to add to a balance.

/**
 * @typedef {{ seq: number, at: string, kind: string, qty: number, onHand: number, version: number, orderId?: string | null,
 *   receiptKind?: string | null, reversesSeq?: number | null, alreadyCounted?: boolean }} Movement What both pages know of one.
 */

/** Two reports of one arrival are at most this far apart, as in the cluster's own pairing. */
export const SAME_ARRIVAL_MS = 3.5 * 86_400_000;

/** Several days of an item that sells well. */
export const SEARCHED_MOVEMENTS = 200;
/** They fit a dialog, and few quantities equal a sum of them by chance. */
const LATEST_GAINS = 5;

/** @param {Movement} movement */
function isGain({ kind, qty, orderId, receiptKind, alreadyCounted, version, onHand }) {
  if (kind === "RECEIVED" || kind === "TRANSFER_IN") return qty > 0 && !orderId && receiptKind !== "RETURN";
  const isOpeningStock = version <= 2 && qty === onHand;
  return (kind === "COUNTED" || kind === "ADJUSTED") && qty > 0 && !alreadyCounted && !isOpeningStock;
}

/**
 * The receipts, and the counts, adjustments and files that added units. A later count hides none: it only confirms that the goods are in.
 * @template {Movement} M
 * @param {M[]} history The row's latest movements, newest first.
 * @param {number} now
 */
export function recentGains(history, now) {
  const reversed = new Set(history.map(({ reversesSeq }) => reversesSeq));
  const recent = history.filter(({ at, seq }) => now - Date.parse(at) <= SAME_ARRIVAL_MS && !reversed.has(seq));
  return recent.filter(isGain).slice(0, LATEST_GAINS);
}

/**
 * Whether `qty` equals one gain, or several in a row, as a delivery in parts does.
 * @type {(gains: Pick<Movement, "qty">[], qty: number) => boolean}
 */
export const repeatsGains = (gains, qty) =>
  gains.some((_, start) => {
    let total = 0;
    return gains.slice(start).some((gain) => (total += gain.qty) === qty);
  });
