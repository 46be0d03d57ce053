// @ts-check
// Checks a queued shipment against the cluster before it is sent. `store-outbox` calls it, so it also covers what an older page has queued.

import { list } from "./store-api.js";
import { findStore, readDirectory, storeCalled } from "./store-directory.js";

/** @typedef {import("./store-outbox.js").Entry} Entry */

/** @type {(entry: Entry, op: string) => any[]} */
const commandsOf = ({ body }, op) => (body.commands ?? []).filter((/** @type {{ op: string }} */ command) => command.op === op);

/** @param {Entry} entry */
const unknownDestinations = (entry) => commandsOf(entry, "transfer").filter((it) => it.fromStoreId && !findStore(it.toStoreId));

/** @param {Entry} entry */
export const isShipment = (entry) => commandsOf(entry, "transfer").length + commandsOf(entry, "shipTransfer").length > 0;

/**
 * A dated shipment would create a store whose id is mistyped, so one that names an unknown store has not been applied yet. Returns the
 * write for the store that was meant, or the refusal if that is not clear, or null if the write can be sent as it is.
 * @type {(entry: Entry) => Promise<Pick<Entry, "body" | "caveat"> | import("./store-write.js").Refusal | null>}
 */
export async function checkDestination(entry) {
  if (unknownDestinations(entry).length === 0) return null;
  await readDirectory();
  const [shipment] = unknownDestinations(entry);
  if (!shipment) return null;
  const [typed, meant] = [shipment.toStoreId, storeCalled(shipment.toStoreId)?.storeId];
  if (!meant || meant === entry.store) return { code: "unknown_store", detail: `there is no store ${JSON.stringify(typed)}` };
  const commands = entry.body.commands.map((/** @type {object} */ it) => (it === shipment ? { ...it, toStoreId: meant } : it));
  const caveat = { code: "store_corrected", detail: `there is no store ${JSON.stringify(typed)}, so the goods are sent to ${meant}` };
  return { body: { ...entry.body, commands }, caveat: { ...caveat, isBooked: true } };
}

/**
 * Whether a request that the write ships has been shipped or cancelled since the device saw it. The response would not always tell:
 * the cluster takes a colleague's shipment of as many units for an earlier attempt of this one.
 * @param {Entry} entry
 */
export async function hasEndedRequest(entry) {
  const shipments = commandsOf(entry, "shipTransfer");
  if (shipments.length === 0 || entry.attempts > 0 || entry.entered) return false;
  const { items } = await list("/transfers", "transfers", { fromStoreId: entry.store, status: "REQUESTED" }, Infinity);
  const open = new Set(items.map(({ transferId }) => transferId));
  return shipments.some(({ transferId }) => !open.has(transferId));
}
