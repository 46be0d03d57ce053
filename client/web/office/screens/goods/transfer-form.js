// @ts-check
// Requests or sends a transfer, or creates an expected delivery. All of its lines are booked, or none.

import { h } from "../../../shared/elements.js";
import { derivedUuid, newUuid } from "../../../shared/ids.js";
import { url } from "../../../shared/navigation.js";
import { RequestError } from "../../../shared/transport.js";
import { refresh, withFilters } from "../../app/router.js";
import { identify } from "../../data/catalog.js";
import { at, find, write } from "../../data/client.js";
import { chainStores } from "../../data/stores.js";
import { hasVersion9, may, seesChain, viewer } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, choice, endOfDay, field, input, optional, radio, storeInput } from "../../parts/fields.js";
import { isUnknown, writeForm } from "../../parts/forms.js";
import { action, actionLink, banner, card, hint, page, tabs } from "../../parts/layout.js";
import { lineEditor, referenceInput } from "./transfer-lines.js";

/**
 * What has been entered, which the tab keeps until it is saved. The lines' ids derive from `id`, so a draft is booked once even across a
 * reload.
 * `sent` has the items of submissions whose outcome is unknown.
 * @typedef {{ id: string, fields: Record<string, string>, lines: [item: string, qty: string][], sent?: string[],
 *   leavesNow?: boolean }} Draft
 */

/** @type {(draftId: string, item: string) => string} */
const transferIdOf = (draftId, item) => `T-${derivedUuid(draftId, item)}`;

/** @type {(draftId: string, item: string | undefined) => Promise<import("../../../shared/api-types.d.ts").Transfer | null>} */
const findLine = async (draftId, item) => (item === undefined ? null : find(at`/transfers/${transferIdOf(draftId, item)}`));

/**
 * A draft whose response was lost is `saved`.
 * @type {(stored: string) => Promise<{ draft: Draft | null, saved: import("../../../shared/api-types.d.ts").Transfer | null }>}
 */
async function readDraft(stored) {
  /** @type {Draft | null} */
  const draft = JSON.parse(sessionStorage.getItem(stored) ?? "null");
  if (!draft?.lines.length && !draft?.sent?.length) return { draft: null, saved: null };
  const saved = await findLine(draft.id, draft.sent?.[0] ?? draft.lines[0][0]);
  if (saved) sessionStorage.removeItem(stored);
  return { draft: saved ? null : draft, saved };
}

/** @type {import("../../app/router.js").Screen} */
export async function newTransferScreen({ query, signal }) {
  if (!may.floor()) throw new RequestError(403, { code: "forbidden" });
  const isDelivery = query.get("kind") === "delivery";
  const stored = `holdfast-office-draft ${isDelivery} ${viewer.name}`;
  const { draft, saved } = await readDraft(stored);
  const [draftId, sentEarlier] = [draft?.id ?? newUuid(), draft?.sent ?? []];
  // A viewer with a store scope may ship to any store. Below model version 9 it cannot list the others.
  const shipsBeyondScope = !isDelivery && !seesChain();
  const among = shipsBeyondScope && hasVersion9() ? await chainStores() : undefined;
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
  const canRequest = !isDelivery && hasVersion9();
  const [later, now] = [radio("leaves", "later", !draft?.leavesNow), radio("leaves", "now", draft?.leavesNow)];
  const lines = lineEditor(async () => (await from?.read()) ?? "");
  from?.control.addEventListener("change", lines.showAllStock);
  const controls = [from?.control ?? supplier, to.control, date, reference];
  if (draft?.lines.length) controls.forEach((control) => (control.value = draft.fields[control.name] ?? ""));
  await lines.restore(draft?.lines ?? []);
  const first = !draft?.lines.length && !saved && query.get("item") && (await identify(query.get("item") ?? ""));
  if (first) lines.addScan(first.entry, 1);

  let [isOpen, sent] = [true, sentEarlier];
  const keepDraft = () =>
    isOpen &&
    sessionStorage.setItem(
      stored,
      JSON.stringify({
        id: draftId,
        fields: Object.fromEntries(controls.map(({ name, value }) => [name, value])),
        lines: lines.asTyped(),
        sent,
        leavesNow: now.checked,
      }),
    );
  function dropDraft() {
    isOpen = false;
    sessionStorage.removeItem(stored);
  }
  function discard() {
    dropDraft();
    // A request may still be on its way. The next draft keeps the id, so that the same goods are not sent twice.
    if (sent.length > 0) sessionStorage.setItem(stored, JSON.stringify({ id: draftId, fields: {}, lines: [], sent }));
    return refresh();
  }
  addEventListener("pagehide", keepDraft, { signal });
  signal.addEventListener("abort", keepDraft);

  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key, isRetry }) {
    const [fromStoreId, toStoreId, wanted] = [await from?.read(), await to.read(), lines.read()];
    if (fromStoreId === toStoreId) throw new InputError(text.sameStore(), to.control);
    const isRequest = canRequest && later.checked;
    const shared = {
      op: "transfer",
      requested: isRequest || undefined,
      fromStoreId,
      toStoreId,
      reference: optional(reference),
      expectedAt: endOfDay(date),
      supplier: isDelivery ? optional(supplier) : undefined,
    };
    const items = wanted.map(({ itemId }) => itemId);
    const booked = await findLine(draftId, isRetry ? undefined : items.find((item) => sentEarlier.includes(item)));
    if (booked) throw new InputError(text.draftWasSaved({ reference: booked.reference ?? "" }));
    sent = [...new Set([...items, ...sentEarlier])];
    try {
      await write(key, "POST", "/batch", {
        atomic: true,
        commands: wanted.map((line) => ({ ...shared, ...line, transferId: transferIdOf(draftId, line.itemId) })),
      });
    } catch (error) {
      if (!isRetry && !isUnknown(error)) sent = sentEarlier;
      throw error;
    }
    dropDraft();
    const sentText = isDelivery ? text.deliveryCreated : text.transferCreated;
    return {
      message: (isRequest ? text.transferRequested : sentText)({ count: wanted.length }),
      url: url("/transfers", { reference: shared.reference }),
    };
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
    {},
    h("legend", {}, text.whenItLeaves()),
    choice(later, text.leavesLater(), text.leavesLaterHint()),
    choice(now, text.leavesNow(), text.transferExplained()),
  );
  const content = [
    card(
      common.details(),
      canRequest ? [header, timing] : [hint(isDelivery ? text.deliveryExplained() : text.transferExplained()), header],
    ),
    card(common.items(), lines.elements),
  ];
  const kinds = tabs([
    [withFilters({ kind: "" }), text.betweenStores(), !isDelivery],
    [withFilters({ kind: "delivery" }), text.fromSupplier(), isDelivery],
  ]);
  const notice = saved
    ? banner(
        "good",
        text.draftWasSaved({ reference: saved.reference ?? "" }),
        actionLink(url("/transfers", { reference: saved.reference }), common.transfers()),
      )
    : draft &&
      banner(
        "warn",
        sent.length > 0 ? text.draftWasSent() : text.draftRestored(),
        draft.lines.length > 0 && action("discard-draft", text.discardDraft(), discard),
      );
  return page(
    isDelivery ? text.newDelivery() : common.newTransfer(),
    { back: ["/transfers", common.transfers()] },
    kinds,
    notice,
    writeForm({ content, submit: isDelivery ? text.announce() : text.createTransfer(), act }),
  );
}
