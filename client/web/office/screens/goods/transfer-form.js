// @ts-check
// Requests or sends a transfer, or creates an expected delivery. All of its lines are booked, or none.

import { h } from "../../../shared/elements.js";
import { RequestError } from "../../../shared/transport.js";
import { refresh } from "../../app/router.js";
import { identify } from "../../data/catalog.js";
import { write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { chainStores } from "../../data/stores.js";
import { may, seesChain, seesCosts, viewer } from "../../data/viewer.js";
import { text as documents } from "../../messages/messages-office-documents.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, choice, endOfDay, field, input, optional, radio, storeInput } from "../../parts/fields.js";
import { isUnknown, writeForm } from "../../parts/forms.js";
import { action, actionLink, banner, card, hint, page } from "../../parts/layout.js";
import { entryQuestions } from "../stock/entry-questions.js";
import { noteDateField } from "../stock/note-date-field.js";
import { duplicateGuard } from "./transfer-duplicates.js";
import { currentSection, isInSupplierOrders } from "./transfer-labels.js";
import { lineEditor, referenceInput } from "./transfer-lines.js";
import { documentUrl, findLine, isRevisionTaken, withHeader } from "./transfer-records.js";

/**
 * What has been entered, which the tab keeps until it is saved. `sentId` is the first line of a submission whose outcome is unknown.
 * @typedef {{ fields: Record<string, string>, lines: [item: string, fields: string][], sentId?: string, leavesNow?: boolean }} Draft
 */

/**
 * A draft whose response was lost is `saved`.
 * @type {(stored: string) => Promise<{ draft: Draft | null, saved: import("../../../shared/api-types.d.ts").Transfer | null }>}
 */
async function readDraft(stored) {
  /** @type {Draft | null} */
  const draft = JSON.parse(sessionStorage.getItem(stored) ?? "null");
  if (!draft?.lines.length && !draft?.sentId) return { draft: null, saved: null };
  const saved = draft.sentId ? await findLine(draft.sentId) : null;
  if (saved) sessionStorage.removeItem(stored);
  return { draft: saved ? null : draft, saved };
}

/** @type {import("../../app/router.js").Screen} */
export async function newTransferScreen({ query, signal }) {
  if (!may.floor()) throw new RequestError(403, { code: "forbidden" });
  const isDelivery = isInSupplierOrders();
  const stored = `holdfast-office-draft ${isDelivery} ${viewer.name}`;
  const { draft, saved } = await readDraft(stored);
  // A viewer with a store scope may ship to any store.
  const shipsBeyondScope = !isDelivery && !seesChain();
  const among = shipsBeyondScope ? await chainStores() : undefined;
  const [from, known] = await Promise.all([
    isDelivery ? null : storeInput("from", { chosen: query.get("from") ?? "" }),
    storeInput("to", { chosen: query.get("to") ?? "", among }),
  ]);
  const typed = shipsBeyondScope && !among && input("to", { required: true, value: query.get("to") });
  const to = typed ? { element: typed, control: typed, read: async () => typed.value.trim() } : known;
  const [supplier, date] = [
    input("supplier", { required: true, maxlength: 120 }),
    input("expected", { type: "date", required: isDelivery }),
  ];
  const reference = referenceInput(isDelivery ? "PO" : "TR");
  const [later, now] = [radio("leaves", "later", !draft?.leavesNow), radio("leaves", "now", draft?.leavesNow)];
  const lines = lineEditor(async () => (await from?.read()) ?? "", { hasCosts: isDelivery && seesCosts() });
  from?.control.addEventListener("change", lines.showAllStock);
  const departure = noteDateField();
  const controls = [from?.control ?? supplier, to.control, date, reference, departure.inputs.date, departure.inputs.time];
  if (draft?.lines.length) controls.forEach((control) => (control.value = draft.fields[control.name] ?? ""));
  if (draft?.sentId) reference.value = draft.fields.reference;
  await lines.restore(draft?.lines ?? []);
  const first = !draft?.lines.length && !saved && query.get("item") && (await identify(query.get("item") ?? ""));
  if (first) lines.addScan(first.entry, 1);

  let isOpen = true;
  let sentId = draft?.sentId;
  const keepDraft = () =>
    isOpen &&
    sessionStorage.setItem(
      stored,
      JSON.stringify({
        fields: Object.fromEntries(controls.map(({ name, value }) => [name, value])),
        lines: lines.asTyped(),
        sentId,
        leavesNow: now.checked,
      }),
    );
  function dropDraft() {
    isOpen = false;
    sessionStorage.removeItem(stored);
  }
  function discard() {
    dropDraft();
    // A request may still be on its way. The next draft keeps the reference, so that the same goods are not sent twice.
    if (sentId) sessionStorage.setItem(stored, JSON.stringify({ fields: { reference: reference.value }, lines: [], sentId }));
    return refresh();
  }
  addEventListener("pagehide", keepDraft, { signal });
  signal.addEventListener("abort", keepDraft);

  const readHeader = async () => ({
    fromStoreId: (await from?.read()) ?? "",
    toStoreId: await to.read(),
    supplier: isDelivery ? optional(supplier) : undefined,
    reference: optional(reference),
  });
  const duplicates = duplicateGuard();
  const questions = entryQuestions();
  for (const control of [from?.control ?? supplier, to.control, reference])
    control.addEventListener("change", () => duplicates.preview(readHeader));
  if (draft) void duplicates.preview(readHeader);
  const isRequest = () => !isDelivery && later.checked;
  const showDeparture = () => departure.show(!isDelivery && !isRequest());
  showDeparture();

  async function prepareCommands() {
    const entered = await readHeader();
    const wanted = lines.read();
    if (entered.fromStoreId === entered.toStoreId) throw new InputError(text.sameStore(), to.control);
    if (!entered.reference) throw new InputError(documents.referenceMissing(), reference);
    const booked = sentId && (await findLine(sentId));
    if (booked) {
      sentId = undefined;
      throw new InputError(text.draftWasSaved({ reference: booked.reference ?? "" }));
    }
    const timing = { requested: isRequest() || undefined, expectedAt: endOfDay(date), occurredAt: departure.read() };
    const commands = wanted.map((line) => ({ op: "transfer", ...line, ...timing }));
    const revision = await duplicates.check(entered, wanted[0].itemId);
    await questions.checkShipments(commands, entered.fromStoreId);
    return withHeader(commands, entered, revision);
  }

  /** @type {{ key: string, commands: import("./transfer-commands.js").Command[] } | undefined} A retry would find its own document. */
  let submission;
  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key, isRetry }) {
    if (!isRetry || submission?.key !== key) submission = { key, commands: await prepareCommands() };
    const { commands } = submission;
    const [{ transferId, itemId, fromStoreId }] = commands;
    const sentEarlier = sentId;
    sentId = transferId;
    const { outcomes } = await write(key, "POST", "/batch", { atomic: true, commands }).catch(async (error) => {
      if (!isRetry && !isUnknown(error)) sentId = sentEarlier;
      if (!isRevisionTaken(error)) throw error;
      sentId = undefined;
      await duplicates.check(await readHeader(), itemId);
      throw staleError();
    });
    dropDraft();
    const sentText = isDelivery ? text.deliveryCreated : text.transferCreated;
    const created = (isRequest() ? text.transferRequested : sentText)({ count: commands.length });
    const message = await departure.confirm(created, fromStoreId, { outcomes });
    return { message: outcomes[0].replayed && !isRetry ? documents.enteredTwice() : message, url: documentUrl(transferId) };
  }
  const header = h(
    "div",
    { class: "o-pair" },
    from ? field(text.from(), from.element) : field(common.supplier(), supplier),
    field(text.to(), to.element),
    field(text.expected(), date),
    field(common.reference(), reference),
  );
  header.addEventListener("keydown", (/** @type {KeyboardEvent} */ event) => event.key === "Enter" && event.preventDefault());
  const timing = h(
    "fieldset",
    { onchange: showDeparture },
    h("legend", {}, text.whenItLeaves()),
    choice(later, text.leavesLater(), text.leavesLaterHint()),
    choice(now, text.leavesNow(), text.transferExplained()),
  );
  const content = [
    card(common.details(), isDelivery ? [hint(text.deliveryExplained()), header] : [header, timing], !isDelivery && departure.element),
    duplicates.element,
    card(common.items(), lines.elements),
    questions.element,
  ];
  const notice = saved
    ? banner(
        "good",
        text.draftWasSaved({ reference: saved.reference ?? "" }),
        actionLink(documentUrl(saved.transferId), documents.openExisting({ reference: saved.reference ?? "" })),
      )
    : draft &&
      banner(
        "warn",
        sentId ? text.draftWasSent() : text.draftRestored(),
        draft.lines.length > 0 && action("discard-draft", text.discardDraft(), discard),
      );
  return page(
    isDelivery ? text.newDelivery() : common.newTransfer(),
    { back: currentSection() },
    notice,
    writeForm({ content, submit: isDelivery ? text.announce() : text.createTransfer(), act }),
  );
}
