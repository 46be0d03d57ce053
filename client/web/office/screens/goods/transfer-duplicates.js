// @ts-check
// Warns when the number of a new transfer or delivery has been entered before, and leads to that document.

import { h } from "../../../shared/elements.js";
import { spellingKey } from "../../../shared/spelling.js";
import { listOf } from "../../data/sources.js";
import { text } from "../../messages/messages-office-documents.js";
import { InputError, checkbox, choice } from "../../parts/fields.js";
import { actionLink, banner } from "../../parts/layout.js";
import { documentsOf, isCancelled, relation } from "./transfer-document.js";
import { numberOf, senderOf, statusOf } from "./transfer-labels.js";
import { distinct, documentUrl, linesWithReference, listLines, readRevisions } from "./transfer-records.js";

/** @typedef {import("./transfer-document.js").Header} Header */

/** A search of the store's archive for other spellings ends after this many lines, or after a few pages. */
const MAX_SEARCHED_LINES = 2000;

/**
 * Finds every spelling of an open or recent document and of one from this form, and the common spellings of any other. The newest part of
 * the archive is also searched for the number's parts, and for the documents that have `itemId`.
 * @param {Header} header
 * @param {string} [itemId]
 */
async function findDocuments(header, itemId) {
  const { fromStoreId, toStoreId } = header;
  const typed = header.reference ?? "";
  // The revision is read first, so that a colleague's document is either found below or collides with ours.
  const revisions = await readRevisions(header);
  const forms = [typed, typed.replace(/\s/g, ""), typed.replace(/[\s-]+/g, "-"), typed.replace(/[\s-]+/g, " ").trim()];
  const spellings = new Set([typed, ...forms.map((form) => form.toUpperCase()), ...revisions.map(({ reference }) => reference)]);
  const contains = spellingKey(typed)
    .match(/\d+|\p{L}+/gu)
    ?.join(" ");
  /** @param {import("../../data/client.js").Parameters} filter */
  async function search(filter) {
    const source = listOf("/transfers", "transfers", { ...filter, fromStoreId, toStoreId, order: "newest" });
    return (await source(undefined, MAX_SEARCHED_LINES)).records;
  }
  const lists = await Promise.all([
    listLines({ fromStoreId, toStoreId, withReference: true }),
    ...[...spellings].filter(Boolean).map((reference) => linesWithReference({ ...header, reference })),
    contains ? search({ contains }) : [],
    itemId ? search({ itemId }) : [],
  ]);
  const lines = distinct([...revisions, ...lists.flat()]).filter((line) => !isCancelled(line) && relation(header, line));
  return { revision: revisions.length, documents: documentsOf(lines) };
}

export function duplicateGuard() {
  const element = h("div", { class: "o-stack", role: "status" });
  const isDifferent = checkbox("different");
  let latestCheck = 0;

  /** @type {(header: Header, stored: import("./transfer-document.js").TransferDocument) => HTMLElement} */
  function warning(header, stored) {
    const values = { reference: numberOf(stored.lines[0]), sender: senderOf(stored.header), status: statusOf(stored.lines)[0] };
    const message = relation(header, stored.header) === "otherSender" ? text.numberShared(values) : text.numberExists(values);
    return banner("warn", message, actionLink(documentUrl(stored.lines[0].transferId), text.openExisting(values)));
  }

  /** @type {(header: Header, itemId?: string) => Promise<{ revision: number, relations: ReturnType<typeof relation>[] }>} */
  async function show(header, itemId) {
    const current = ++latestCheck;
    const { revision, documents } = await findDocuments(header, itemId);
    const relations = documents.map((stored) => relation(header, stored.header));
    if (current === latestCheck) {
      element.replaceChildren(...documents.map((stored) => warning(header, stored)));
      if (relations.includes("similar") && !relations.includes("same")) element.append(choice(isDifferent, text.isOtherSupplier()));
    }
    return { revision, relations };
  }

  /** @param {() => Promise<Header>} readHeader Warns before the lines are typed. `check` reports what fails here. */
  async function preview(readHeader) {
    latestCheck++;
    isDifferent.checked = false;
    const header = await readHeader().catch(() => null);
    if (header?.reference && header.toStoreId && (header.fromStoreId || header.supplier)) await show(header).catch(() => {});
    else element.replaceChildren();
  }

  /** @type {(header: Header, itemId: string) => Promise<number>} Refuses a duplicate. Resolves to the new document's revision. */
  async function check(header, itemId) {
    const { revision, relations } = await show(header, itemId);
    if (relations.includes("same") || (relations.includes("similar") && !isDifferent.checked))
      throw new InputError(text.duplicateRefused(), element.querySelector("a") ?? undefined);
    return revision;
  }
  return { element, preview, check };
}
