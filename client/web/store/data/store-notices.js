// @ts-check
// Finds what went wrong with a write, and words it as notices for the centre. `store-outbox` queues those in the transaction that
// settles the write, so nothing that a user dismisses on the device can lose them.

import { nodeTimeMs } from "./store-clock.js";

/**
 * @typedef {import("./store-outbox.js").Entry} Entry
 * @typedef {import("./store-write.js").Refusal & { isBooked?: boolean }} Finding Without an `index`, it is about the whole write.
 */

const MAX_REASON_BYTES = 256;
/** A decision that is refused this soon is corrected in its dialog, before any goods move. */
const DIALOG_MS = 10_000;

/**
 * The commands of a batch that were refused, or booked in conflict with their document.
 * @type {(entry: Entry, response: { outcomes?: { status: number, body: any }[] }) => Finding[]}
 */
export function findingsOf({ caveat }, { outcomes = [] }) {
  const findings = outcomes.flatMap(({ status, body }, index) => {
    if (status >= 400) return { ...body, index };
    return body.conflict ? { ...body.conflict, index, isBooked: true } : [];
  });
  return caveat ? [caveat, ...findings] : findings;
}

/**
 * Whether the records may differ from the shelf if this write is not booked as it was entered.
 * @param {Entry} entry
 */
export function isPhysical({ body, items = [], createdAt }) {
  const isDated = (body.commands ?? [body]).some((/** @type {{ occurredAt?: string }} */ { occurredAt }) => occurredAt);
  return isDated || (items.length > 0 && nodeTimeMs() - createdAt > DIALOG_MS);
}

/** @param {Finding} finding */
function reasonOf({ code, detail, isBooked }) {
  const reason = `${code}: ${isBooked || code === "outcome_unknown" ? "" : "not booked: "}${detail}`.replace(/\p{Cc}/gu, " ");
  return reason.slice(0, new TextEncoder().encodeInto(reason, new Uint8Array(MAX_REASON_BYTES)).read);
}

/** @type {(entry: Entry, findings: Finding[]) => import("./store-write.js").Write} */
export function noticesOf({ id, store, owner, staff, createdAt, summary, body, entered = body, items = [] }, findings) {
  /** @param {Finding} finding */
  function notice(finding) {
    const request = finding.index === undefined ? entered : body.commands[finding.index];
    const { eventId = `${id}-${finding.index ?? "all"}`, itemId = items.length === 1 ? items[0] : undefined } = request;
    const { orderId, transferId } = request.commands?.[0] ?? request;
    const details = {
      change: summary,
      device: owner ?? undefined,
      staff,
      occurredAt: new Date(createdAt).toISOString(),
      itemId,
      orderId,
      transferId,
      request: JSON.stringify(request),
    };
    return { op: "notice", storeId: store, eventId, cause: finding.code, reason: reasonOf(finding), details };
  }
  return { path: "/batch", body: { commands: findings.map(notice) }, summary, hasOwnIds: true, isNotice: true };
}
