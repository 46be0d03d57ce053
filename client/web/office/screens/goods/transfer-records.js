// @ts-check
// Reads the lines of a transfer or a delivery from the cluster, and writes changes to them.

import { newUuid } from "../../../shared/ids.js";
import { withoutReversed } from "../../../shared/questions.js";
import { RequestError } from "../../../shared/transport.js";
import { loadItems } from "../../data/catalog.js";
import { at, find, request, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { listOf, readAll } from "../../data/sources.js";
import { sees } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-documents.js";
import { InputError } from "../../parts/fields.js";
import { readHistory } from "../stock/entry-questions.js";
import { documentKey, documentOf, fingerprint, lineId } from "./transfer-document.js";

/**
 * @typedef {import("./transfer-document.js").Transfer} Transfer
 * @typedef {import("./transfer-document.js").Header} Header
 * @typedef {import("./transfer-document.js").TransferDocument} TransferDocument
 * @typedef {import("./transfer-commands.js").Command} Command
 * @typedef {{ time: string, cost: Transfer["cost"] }} Arrival
 */

/** A receipt has up to three commands for each line, and they must fit one atomic batch. */
const MAX_DOCUMENT_LINES = 3000;
/** A browser opens this many connections to one server. */
const CONCURRENT_READS = 6;
/** Each takes a request, and the lines of one note share their date. */
const MAX_DATED_ITEMS = 24;

/** @param {string} transferId Any line's id leads to its document. */
export const documentUrl = (transferId) => at`/transfers/${transferId}`;

/** @type {(transferId: string) => Promise<Transfer | null>} */
export const findLine = (transferId) => find(at`/transfers/${transferId}`);

/** @param {Transfer[]} lines The later reading of a line wins. */
export const distinct = (lines) => [...new Map(lines.map((line) => [line.transferId, line])).values()];

/**
 * Requests have a list of their own. It is read first, so that one that is shipped meanwhile is not missed.
 * @type {(filters: import("../../data/client.js").Parameters, most?: number) => Promise<Transfer[]>}
 */
export async function listLines(filters, most = Infinity) {
  const requests = await readAll(listOf("/transfers", "transfers", { ...filters, status: "REQUESTED" }), most);
  return distinct([...requests, ...(await readAll(listOf("/transfers", "transfers", filters), most))]);
}

/** @type {(header: Header) => Promise<Transfer[]>} The lines of all suppliers with this exact reference and route, even archived ones. */
export const linesWithReference = ({ reference, fromStoreId, toStoreId }) =>
  listLines({ reference, fromStoreId, toStoreId, withReference: true, order: "oldest" }, MAX_DOCUMENT_LINES);

/** @type {(named: Transfer) => Promise<TransferDocument & { isTooLong: boolean }>} Of a document that is too long, only that line. */
async function documentWith(named) {
  const listed = named.reference ? await linesWithReference(named) : [];
  const isTooLong = listed.length > MAX_DOCUMENT_LINES;
  const lines = isTooLong ? [] : listed.filter((line) => documentKey(line) === documentKey(named));
  // No list has a cancelled request.
  if (!lines.some((line) => line.transferId === named.transferId)) lines.push(named);
  return { ...documentOf(lines), isTooLong };
}

/** @param {string} transferId */
export async function readDocument(transferId) {
  const shipment = await documentWith(await request(at`/transfers/${transferId}`));
  await loadItems(shipment.lines.map(({ itemId }) => itemId));
  return shipment;
}

/** @type {(parts: TransferDocument[]) => Promise<TransferDocument[]>} Adds the lines that a list's filter has left out. */
export async function wholeDocuments(parts) {
  const documents = [];
  for (let start = 0; start < parts.length; start += CONCURRENT_READS)
    documents.push(...(await Promise.all(parts.slice(start, start + CONCURRENT_READS).map(({ lines }) => documentWith(lines[0])))));
  return documents.map((whole, position) => (whole.isTooLong ? parts[position] : whole));
}

/**
 * When each item's goods arrived and at what cost, oldest first. A transfer does not store that, so it comes from
 * the latest movements of the first items.
 * @type {(shipment: TransferDocument) => Promise<Map<string, Arrival[]>>}
 */
export async function readArrivals({ header: { toStoreId: storeId }, rows }) {
  const unread = sees(storeId) ? rows.filter(({ received }) => received > 0).slice(0, MAX_DATED_ITEMS) : [];
  const arrivals = new Map();
  /** @param {import("./transfer-document.js").ItemRow} row */
  async function read({ itemId, lines }) {
    const history = await readHistory({ storeId, itemId });
    const own = withoutReversed(history).filter(({ transferId }) => lines.some((line) => line.transferId === transferId));
    const moved = own.filter(({ kind }) => kind === "RECEIVED" || kind === "TRANSFER_IN");
    const found = moved.map((it) => ({ time: it.occurredAt ?? it.at, cost: it.cost }));
    arrivals.set(
      itemId,
      found.sort((one, other) => Date.parse(one.time) - Date.parse(other.time)),
    );
  }
  while (unread.length > 0) await Promise.all(unread.splice(0, CONCURRENT_READS).map(read));
  return arrivals;
}

/** @type {(header: Header) => Promise<Transfer[]>} The first line of each revision. Their number is the next revision. */
export async function readRevisions(header) {
  const firstLines = [];
  for (;;) {
    const line = await findLine(lineId(header, firstLines.length, 0));
    if (!line) return firstLines;
    firstLines.push(line);
  }
}

/** @type {(commands: Command[], header: Header, revision: number) => Command[]} Completes the commands that create lines. */
export function withHeader(commands, header, revision) {
  let position = 0;
  return commands.map((command) => {
    if (command.op !== "transfer") return command;
    const transferId = header.reference ? lineId(header, revision, position++) : `T-${newUuid()}`;
    return { ...command, ...header, fromStoreId: header.fromStoreId || undefined, transferId };
  });
}

/** @param {unknown} error Whether a colleague has taken the revision. */
export const isRevisionTaken = (error) =>
  error instanceof RequestError && error.problem.failures?.some((/** @type {{ code: string }} */ { code }) => code === "transfer_exists");

/**
 * Returns the function with which one form changes `shown`: wholly or not at all, and only if the `items`, or else all, are as shown.
 * It resolves to the commands as they were sent, and the response.
 * @param {TransferDocument} shown
 * @returns {(attempt: import("../../parts/forms.js").Attempt, commands: Command[], items?: string[]) =>
 *   Promise<{ commands: Command[], response: any }>}
 */
export function documentWriter(shown) {
  /** @type {{ key: string, commands: Command[] } | undefined} A retry repeats this, because it may find its own change. */
  let sent;
  return async ({ key, isRetry }, commands, items) => {
    if (commands.length === 0) throw new InputError(text.nothingChanged());
    if (!isRetry || sent?.key !== key) {
      // The revision is read first, so that a colleague's new lines are either seen below or collide with ours.
      const revisions = commands.some(({ op }) => op === "transfer") ? await readRevisions(shown.header) : [];
      const latest = await readDocument(shown.lines[0].transferId);
      const stateOf = (/** @type {TransferDocument} */ { lines }) =>
        fingerprint(lines.filter(({ itemId }) => items?.includes(itemId) ?? true));
      if (stateOf(latest) !== stateOf(shown)) throw staleError();
      sent = { key, commands: withHeader(commands, shown.header, revisions.length) };
    }
    try {
      return { commands: sent.commands, response: await write(key, "POST", "/batch", { atomic: true, commands: sent.commands }) };
    } catch (error) {
      throw isRevisionTaken(error) ? staleError() : error;
    }
  };
}
