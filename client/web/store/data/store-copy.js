// @ts-check
// The device's copy of the store, as last seen. Screens are drawn from it without waiting for the network, and it is kept in the
// browser's storage for a reload without a connection. `store-sync` keeps it current.

import { Checkpoint } from "./store-checkpoint.js";
import { clockOffset, nodeTimeMs, restoreClock } from "./store-clock.js";
import { clear, keepOnly, save } from "./store-storage.js";

/**
 * @typedef {import("./store-api.js").Row} Row
 * @typedef {import("./store-api.js").StocktakeLine} StocktakeLine
 * @typedef {{ orders: import("./store-api.js").Order, transfers: import("./store-api.js").Transfer,
 *   blocks: import("./store-api.js").Block, stocktakes: import("./store-api.js").Stocktake,
 *   requests: import("./store-api.js").TransferRequest }} Records
 * @typedef {keyof Records} ListName
 * @typedef {import("./store-api.js").Tally & { stocktakeId: string, itemId: string }} ItemTally
 * @typedef {{ [Name in ListName]?: Records[Name][] }} Lists
 * @typedef {Lists & { tally?: ItemTally }} Effects The records as a write leaves them.
 * @typedef {{ id: string, seq: number, at: number, lists: Lists }} ConfirmedWrite `seq` is its last ledger record, or 0.
 * @typedef {{ items: string[], movements: import("./store-api.js").Movement[], stocktakes: boolean }} Change What the node has reported.
 * @typedef {{ itemId: string, at: string, left: number }} Gap An empty shelf, and the units that the records had left when it was seen.
 */

/** These parts are stored together with the position in the feed, and the others each by itself. */
const CHECKPOINT_PARTS = /** @type {const} */ (["rows", "catalog", "lists"]);
const SEPARATE_PARTS = /** @type {const} */ (["tallies", "scopes", "notes", "stopped", "directory", "counts", "dates", "recalls"]);
const SAVE_DELAY_MS = 300;
/** Changed rows are stored apart from the rest until there are this many, so that a sale does not rewrite a whole store. */
const MAX_CHANGED_ROWS = 1000;
/** The stream lists a stocktake within seconds. One that it lacks for this long has ended and expired while the device was away. */
const STOCKTAKE_LAG_MS = 60_000;
const ID_FIELDS = { orders: "orderId", transfers: "transferId", blocks: "holdId", stocktakes: "stocktakeId", requests: "transferId" };

export const copy = {
  store: "",
  /** @type {Map<string, Row>} */
  rows: new Map(),
  /**
   * @type {{ digest: string, items: Map<string, import("./store-api.js").CatalogItem>,
   *   scaleLabels?: import("../scan/store-labels.js").ScaleLabel[] }}
   */
  catalog: { digest: "", items: new Map() },
  /** @type {Map<string, import("./store-api.js").CatalogItem>} The entries of stopped items, aliases and kits that have no row here. */
  stopped: new Map(),
  /**
   * The stores are absent until they have been read, and the chain's time zone until it has been set.
   * @type {{ stores?: import("./store-api.js").StoreEntry[], timeZone?: string, readAt: number }}
   */
  directory: { readAt: 0 },
  /** @type {import("./store-day-counts.js").DayCounts | null} */
  counts: null,
  /** @type {import("./store-dates.js").Dates} */
  dates: { readAt: 0, today: "", listed: [], checked: [], lots: new Map(), dated: new Set(), tasks: [], knownBlocks: new Set() },
  /** @type {{ lots: { itemId: string, lot: string, reason: string }[], timeZone?: string }} The recalled lots, and the zone of dates. */
  recalls: { lots: [] },
  /**
   * `seenAt` is the last time at which the node responded. `modelVersion` is part of the stored format, and is never read: the page of
   * release 0.6 needs a number there when it opens this copy after a rollback.
   * @type {{ modelVersion: number, clockOffsetMs: number, seenAt: number, snapshotAt: number,
   *   record?: Partial<import("./store-api.js").StoreEntry> }}
   */
  status: { modelVersion: 10, clockOffsetMs: 0, seenAt: 0, snapshotAt: 0 },
  /** The stream's token, and the ledger record up to which it has brought every change. */
  position: { resume: "", seq: 0 },
  /** @type {import("./store-api.js").StoreChanges[]} The lines of an incomplete load. */
  staged: [],
  /** @type {ConfirmedWrite[]} This device's writes that the cluster has applied, and the stream has yet to bring. */
  confirmed: [],
  /** @type {Lists} A list is absent until it has been read. */
  lists: {},
  /** @type {Record<string, Map<string, StocktakeLine>>} By stocktake and item. */
  tallies: {},
  /** @type {Record<string, Map<string, string>>} For each stocktake that was opened with a list of items, their names by id. */
  scopes: {},
  /**
   * What the user has entered, and the cluster does not keep.
   * @type {{ place: string, destinations: string[], picks: Record<string, Map<string, number>>, gaps?: Gap[],
   *   packed?: Record<string, number>, packedLots?: Record<string, import("./store-lots.js").LotMark[]>,
   *   isListBlind?: boolean, isStocktakeBlind?: boolean }}
   */
  notes: { place: "SALES_FLOOR", destinations: [], picks: {} },
};

/** @type {Checkpoint} */
let checkpoint;
/** @type {Set<string>} */
const changedRows = new Set();
/** @type {Set<keyof typeof copy>} */
const unsaved = new Set();
let saveTimer = 0;
/** @type {Map<string, number>} When a write last changed each record. */
const writtenAt = new Map();

/** @param {string} item */
export const entryOf = (item) => copy.catalog.items.get(item) ?? (isFollowed(item) ? undefined : copy.stopped.get(item));

/**
 * Whether the stream brings this item's row and catalog entry.
 * @param {string} item
 */
export const isFollowed = (item) => copy.position.seq > 0 && copy.rows.has(item);

export const redraw = () => void document.dispatchEvent(new CustomEvent("store-changed"));

/**
 * Makes the screen read what it shows beyond the copy.
 * @param {number} [delayMs]
 */
export const refreshScreen = (delayMs) => void document.dispatchEvent(new CustomEvent("store-refresh", { detail: delayMs }));

/** @param {Change} change */
export const announceChange = (change) => void document.dispatchEvent(new CustomEvent("store-reported", { detail: change }));

/**
 * Restores what this caller last saw of the store. A browser without storage starts with an empty copy.
 * @type {(caller: import("./store-api.js").Caller, store: string) => Promise<void>}
 */
export async function openCopy(caller, store) {
  copy.store = store;
  checkpoint = new Checkpoint(JSON.stringify([caller.name, store]));
  const { parts, staged } = await checkpoint.load();
  for (const part of [...CHECKPOINT_PARTS, ...SEPARATE_PARTS]) copy[part] = parts.get(part) ?? copy[part];
  if (parts.has("status")) {
    const { status, rows, position = copy.position, confirmed = [] } = parts.get("status");
    Object.assign(copy, { status: parts.has("rows") ? status : { ...status, snapshotAt: 0 }, position, staged, confirmed });
    restoreClock(copy.status.clockOffsetMs);
    rows.forEach(putRow);
  }
  document.addEventListener("visibilitychange", flush);
  document.addEventListener("store-storage-closed", () => changed("status", ...SEPARATE_PARTS));
}

/** Tabs with the same scope show the same store to the same caller. */
export const copyScope = () => checkpoint.scope;

/**
 * Removes the stores' copies from the device, after a sign-out or a revocation.
 * @param {import("./store-api.js").Caller} [enrolled] The device's own caller, whose copy and notes outlast somebody else's sign-out.
 */
export const eraseCopies = (enrolled) =>
  (enrolled ? keepOnly("copy", `[${JSON.stringify(enrolled.name)},`) : clear("copy")).catch(() => {});

/** Stores the changed parts now. */
export async function flush() {
  clearTimeout(saveTimer);
  saveTimer = 0;
  const saves = SEPARATE_PARTS.filter((part) => unsaved.delete(part)).map((part) =>
    save("copy", checkpoint.scope + part, copy[part]).catch(() => unsaved.add(part)),
  );
  // The page works without a stored copy. It only cannot be reloaded offline.
  await Promise.allSettled([...saves, unsaved.size > 0 && checkpoint.save(takeUnsaved)]);
}

/** @param {boolean} isWhole */
function takeUnsaved(isWhole) {
  if (isWhole || changedRows.size > MAX_CHANGED_ROWS) unsaved.add("rows");
  if (unsaved.has("rows")) changedRows.clear();
  unsaved.delete("status");
  copy.status.clockOffsetMs = clockOffset();
  const { status, position, staged, confirmed } = copy;
  /** @type {[string, unknown][]} */
  const parts = CHECKPOINT_PARTS.filter((part) => unsaved.delete(part) || isWhole).map((part) => [part, copy[part]]);
  return { status: { status, position, confirmed, rows: [...changedRows].flatMap((item) => copy.rows.get(item) ?? []) }, parts, staged };
}

/**
 * Redraws the screen, and stores the parts that have changed.
 * @param {(keyof typeof copy)[]} parts
 */
export function changed(...parts) {
  for (const part of parts) unsaved.add(part);
  // Notes cannot be read from the cluster again, and a browser may drop a save that starts while the page unloads.
  if (unsaved.has("notes")) flush();
  else saveTimer ||= setTimeout(flush, SAVE_DELAY_MS);
  redraw();
}

/** Makes the next stream load the store again. The copy stays in use until then. */
export function forgetPosition() {
  Object.assign(copy, { position: { resume: "", seq: 0 }, staged: [], confirmed: [] });
  changed("status");
}

/** @param {Row} row It is ignored if it is older than the copy's. */
export function putRow(row) {
  if (row.storeId !== copy.store || row.lastSeq < (copy.rows.get(row.itemId)?.lastSeq ?? 0)) return;
  copy.rows.set(row.itemId, row);
  changedRows.add(row.itemId);
}

/**
 * Takes rows from a response. One that the stream has passed may since have been removed, or have other incoming units.
 * @param {Row[]} rows
 */
export function putRows(rows) {
  rows.filter(({ lastSeq }) => lastSeq > copy.position.seq).forEach(putRow);
  changed("status");
}

/** @type {(name: ListName, record: any) => string} */
export const idOf = (name, record) => record[ID_FIELDS[name]];

/**
 * `records`, with each of `newer` in place of the one that has its id, or else at the end.
 * @template T
 * @param {ListName} name
 * @param {T[]} records
 * @param {T[]} newer
 * @returns {T[]}
 */
export const merged = (name, records, newer) => [...new Map([...records, ...newer].map((record) => [idOf(name, record), record])).values()];

/**
 * A list with the effects of this device's confirmed writes, and then those of `later` ones.
 * @template {ListName} Name
 * @param {Name} name
 * @param {Lists[]} later
 * @returns {Records[Name][]}
 */
export function listed(name, later = []) {
  const effects = [...copy.confirmed.map(({ lists }) => lists), ...later].flatMap((lists) => /** @type {any[]} */ (lists[name] ?? []));
  return merged(name, copy.lists[name] ?? [], effects);
}

/** Forgets the tallies, scopes and picks of records that are no longer listed. */
export function pruneDetails() {
  /** @type {[ListName, keyof typeof copy, Record<string, unknown>][]} */
  const details = [
    ["stocktakes", "tallies", copy.tallies],
    ["stocktakes", "scopes", copy.scopes],
    ["orders", "notes", copy.notes.picks],
    ["requests", "notes", copy.notes.packed ?? {}],
    ["requests", "notes", copy.notes.packedLots ?? {}],
  ];
  for (const [name, part, byId] of details) {
    for (const id of Object.keys(byId)) {
      if (!copy.lists[name] || listed(name).some((record) => idOf(name, record) === id)) continue;
      delete byId[id];
      changed(part);
    }
  }
}

/**
 * Replaces the requests with those that were read. One that this device has written since the read began keeps its newer state.
 * @type {(requests: Records["requests"][], readAt: number) => void}
 */
export function putRequests(requests, readAt) {
  const newer = (copy.lists.requests ?? []).filter(({ transferId }) => (writtenAt.get(transferId) ?? -1) >= readAt);
  copy.lists.requests = merged("requests", requests, newer);
  changed("lists");
}

/**
 * Stores a stocktake's lines like `putRequests`. `replaced` are the items that the read covered, which may have lost their line.
 * @type {(stocktakeId: string, lines: StocktakeLine[], replaced: Iterable<string>, readAt: number) => void}
 */
export function putStocktakeLines(stocktakeId, lines, replaced, readAt) {
  const known = (copy.tallies[stocktakeId] ??= new Map());
  const isOlder = (/** @type {string} */ item) => (writtenAt.get(stocktakeId + item) ?? -1) < readAt;
  for (const item of [...replaced].filter(isOlder)) known.delete(item);
  for (const line of lines) if (isOlder(line.itemId) && line.tallies.length > 0) known.set(line.itemId, line);
  changed("tallies");
}

/** @type {(line: StocktakeLine | undefined, tally: ItemTally) => StocktakeLine} */
export function withTally(line, tally) {
  const others = (line?.tallies ?? []).filter(({ tallyId }) => tallyId !== tally.tallyId);
  const tallies = tally.withdrawn ? others : [...others, tally];
  return { ...line, itemId: tally.itemId, variance: undefined, varianceValue: undefined, tallies };
}

/**
 * Takes over the effects of a write that the cluster has applied, so that the screen does not fall back until the next read.
 *
 * The stream sends a record only once, and may be ahead of the write's response. So effects never replace what it has sent: they are
 * shown over it until it has reached the write.
 * @type {(id: string, effects: Effects, seq: number) => void}
 */
export function absorb(id, { tally, requests, ...lists }, seq) {
  if (tally) absorbTally(tally);
  // The stream does not bring requests.
  if (requests) absorbRequests(requests);
  if (!copy.confirmed.some((write) => write.id === id)) copy.confirmed.push({ id, seq, at: nodeTimeMs(), lists });
  dropArrivedWrites();
}

/** @param {Records["requests"][]} requests */
function absorbRequests(requests) {
  copy.lists.requests = merged("requests", copy.lists.requests ?? [], requests);
  for (const { transferId } of requests) writtenAt.set(transferId, performance.now());
  changed("lists");
}

/** Forgets the confirmed writes that the lists include. A stocktake has no ledger record, but it is only ever opened and then ended. */
export function dropArrivedWrites() {
  /** @param {Records["stocktakes"]} written */
  const isListed = (written) =>
    copy.lists.stocktakes?.some(
      ({ stocktakeId, status }) => stocktakeId === written.stocktakeId && (written.status === "OPEN" || status !== "OPEN"),
    );
  /** @param {ConfirmedWrite} write */
  const hasArrived = ({ seq, at, lists: { stocktakes = [] } }) =>
    seq <= copy.position.seq && (stocktakes.every(isListed) || nodeTimeMs() - at > STOCKTAKE_LAG_MS);
  copy.confirmed = copy.confirmed.filter((write) => !hasArrived(write));
  changed("status");
}

/** @param {ItemTally} tally */
function absorbTally(tally) {
  const lines = (copy.tallies[tally.stocktakeId] ??= new Map());
  lines.set(tally.itemId, withTally(lines.get(tally.itemId), tally));
  writtenAt.set(tally.stocktakeId + tally.itemId, performance.now());
  changed("tallies");
}
