// @ts-check
// Receives a transfer or a delivery: all or part of it, more than was expected, and damaged goods.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { parseNumber } from "../../../shared/locale.js";
import { REASONS } from "../../../shared/store-reasons.js";
import { RequestError } from "../../../shared/transport.js";
import { amount, decimalsOf, nameOf } from "../../data/catalog.js";
import { costText } from "../../data/costs.js";
import { isStale } from "../../data/failures.js";
import { checkOnce } from "../../data/precondition.js";
import { may, seesCosts } from "../../data/viewer.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-documents.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as lots } from "../../messages/messages-office-lots.js";
import { text as common } from "../../messages/messages-office.js";
import { invoiceCostInput } from "../../parts/cost-fields.js";
import { InputError, checkbox, choice, quantityInput } from "../../parts/fields.js";
import { writeForm } from "../../parts/forms.js";
import { action, banner, card, hint, page } from "../../parts/layout.js";
import { marked } from "../../parts/links.js";
import { stopBadge } from "../../parts/marks.js";
import { quantityColumn, tableFrame, tableParts } from "../../parts/table.js";
import { entryQuestions } from "../stock/entry-questions.js";
import { lotFields } from "../stock/lot-inputs.js";
import { noteDateField } from "../stock/note-date-field.js";
import { receipt } from "./transfer-commands.js";
import { fingerprint, isOnItsWay, orderedCost } from "./transfer-document.js";
import { routeOf, titleOf } from "./transfer-labels.js";
import { documentUrl, documentWriter, readDocument } from "./transfer-records.js";

/** @typedef {import("./transfer-document.js").ItemRow} ItemRow */
/**
 * @typedef {ItemRow & Record<"arrived" | "damaged", ReturnType<typeof quantityInput>>
 *   & { cost?: ReturnType<typeof invoiceCostInput>, lot?: ReturnType<typeof lotFields>, difference: HTMLElement }} Entry
 */

/** The confirmation of an excess names this many items. */
const MOST_NAMED = 5;

/** @typedef {ReturnType<typeof noteDateField>} DateField */

/** @type {{ transferId: string, entries: Entry[], date: DateField } | null} A receipt that a colleague's overtook. */
let refused = null;

/** @type {(row: ItemRow, earlier?: Entry[]) => Entry} */
function newEntry(row, earlier) {
  const item = nameOf(row.itemId);
  const arrived = quantityInput(row.itemId, earlier ? 0 : row.inTransit, text.arrivedOf({ item }));
  const damaged = quantityInput(row.itemId, null, text.damagedOf({ item }));
  Object.assign(damaged.control, { name: "damaged", required: false });
  const cost = !row.lines[0].fromStoreId && seesCosts() ? invoiceCostInput(row.itemId) : undefined;
  // Goods from another store bring their lots.
  const lot = row.lines[0].fromStoreId ? undefined : lotFields([], lots.enter());
  const typed = earlier?.find(({ itemId }) => itemId === row.itemId);
  if (typed && fingerprint(typed.lines) === fingerprint(row.lines)) {
    arrived.control.value = typed.arrived.control.value;
    damaged.control.value = typed.damaged.control.value;
    cost?.controls.forEach((control, at) => (control.value = typed.cost?.controls[at].value ?? ""));
    lot?.controls.forEach((control, at) => (control.value = typed.lot?.controls[at].value ?? ""));
    lot?.element.toggleAttribute("open", Boolean(typed.lot?.element.open));
  }
  return { ...row, arrived, damaged, cost, lot, difference: h("span") };
}

/** @param {Entry} entry Negative if fewer units arrive than are on their way. */
const excessOf = ({ itemId, inTransit, arrived }) => (parseNumber(arrived.control.value, decimalsOf(itemId)) ?? inTransit) - inTransit;

/** @param {Entry} entry */
function differenceText(entry) {
  const excess = excessOf(entry);
  if (excess === 0) return "";
  return (excess > 0 ? text.excess : text.short)({ amount: amount(Math.abs(excess), entry.itemId) });
}

/** @param {Entry} entry */
function readEntry(entry) {
  const arrived = entry.arrived.read(0);
  const damaged = entry.damaged.control.value.trim() ? entry.damaged.read(0) : 0;
  if (damaged > arrived) throw new InputError(text.tooManyDamaged({ item: nameOf(entry.itemId) }), entry.damaged.control);
  return { ...entry, arrived, damaged, cost: entry.cost?.read(), lot: entry.lot?.read() };
}

/** @param {Entry} entry */
function costCell({ cost, lines }) {
  const ordered = costText(orderedCost(lines));
  return [cost?.element ?? null, ordered && h("small", { class: "o-below" }, catalog.orderedAt({ cost: ordered }))];
}

/** @param {Entry[]} entries */
function entryTable(entries) {
  /** @type {import("../../parts/table.js").Column<Entry>[]} */
  const columns = [
    {
      title: common.item(),
      show: ({ itemId }) => [marked(userText(nameOf(itemId)), stopBadge(itemId)), h("small", { class: "o-below" }, userText(itemId))],
    },
    quantityColumn(text.alreadyReceived(), ({ received }) => received),
    quantityColumn(goods.onTheWay(), ({ inTransit }) => inTransit),
    { title: text.arrivesNow(), show: ({ arrived }) => arrived.element },
    {
      title: text.damaged(),
      show: ({ lines, damaged }) =>
        lines.filter(isOnItsWay).every(({ fromBlockId }) => fromBlockId) ? text.arrivesBlocked() : damaged.element,
    },
    ...(entries[0].cost ? [{ title: catalog.invoiceCost(), show: costCell }] : []),
    ...(entries[0].lot ? [{ title: lots.lot(), show: (/** @type {Entry} */ { lot }) => lot?.element }] : []),
    { title: text.difference(), show: ({ difference }) => difference },
  ];
  const { head, row } = tableParts(columns);
  const table = tableFrame(common.items(), head, h("tbody", {}, entries.map(row)));
  // Enter leads to the next line, and does not book half a receipt.
  table.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    const next = event.target.closest("tr")?.nextElementSibling?.querySelector("input");
    next?.focus();
    next?.select();
  });
  return table;
}

/**
 * @type {(shipment: import("./transfer-document.js").TransferDocument, transferId: string, entries: Entry[], date: DateField) =>
 *   HTMLElement}
 */
function receiptForm(shipment, transferId, entries, date) {
  const { fromStoreId, toStoreId, reference } = shipment.header;
  const closing = checkbox("close");
  const closingChoice = choice(
    closing,
    text.restWillNotArrive(),
    fromStoreId ? text.closeTransferExplained() : text.closeDeliveryExplained(),
  );
  const confirmation = checkbox("excess");
  const excessChoice = h("div");
  function update() {
    for (const entry of entries) {
      entry.difference.textContent = differenceText(entry);
      entry.difference.dataset.state = excessOf(entry) > 0 ? "bad" : "quiet";
    }
    const over = entries.filter((entry) => excessOf(entry) > 0);
    const named = over.slice(0, MOST_NAMED).map((entry) => `${nameOf(entry.itemId)}: ${differenceText(entry)}`);
    excessChoice.replaceChildren(choice(confirmation, text.confirmExcess({ count: over.length }), named.join("; ")));
    excessChoice.hidden = over.length === 0;
    confirmation.checked = false;
    closingChoice.hidden = entries.every((entry) => excessOf(entry) >= 0);
  }
  /** @param {(entry: Entry) => number} qtyOf */
  function fill(qtyOf) {
    for (const entry of entries) entry.arrived.set(qtyOf(entry));
    update();
  }
  for (const { arrived } of entries) arrived.control.addEventListener("input", update);
  update();

  const save = documentWriter(shipment);
  const questions = entryQuestions();
  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act(attempt) {
    const closesRest = closing.checked;
    const changed = entries.map(readEntry).filter(({ arrived }) => arrived > 0 || closesRest);
    if (changed.length === 0) throw new InputError(text.nothingArrived(), entries[0].arrived.control);
    if (!confirmation.checked && changed.some(({ arrived, inTransit }) => arrived > inTransit))
      throw new InputError(text.excessUnconfirmed(), confirmation);
    const receipts = changed.flatMap((row) => receipt(row, row.arrived, { closesRest, timeOf: date.read, cost: row.cost, lot: row.lot }));
    /** @type {import("../stock/entry-questions.js").Line[]} */
    const arriving = changed
      .filter(({ arrived }) => arrived > 0)
      .map(({ itemId, arrived, inTransit, lines }) => ({
        storeId: toStoreId,
        itemId,
        kind: "receipt",
        qty: arrived,
        reference,
        occurredAt: date.read(lines.find(isOnItsWay)),
        expected: inTransit,
      }));
    await checkOnce(attempt, () => questions.check(arriving));
    const blocks = changed
      .filter(({ damaged }) => damaged > 0)
      .map(({ itemId, damaged, lot }) => ({
        op: "block",
        holdId: `H-${attempt.uuid(itemId)}`,
        reason: REASONS.DAMAGED_ON_DELIVERY,
        reference,
        ...lot,
        lines: [{ storeId: toStoreId, itemId, qty: damaged }],
      }));
    const items = changed.map(({ itemId }) => itemId);
    const { response } = await save(attempt, [...receipts, ...blocks], items).catch((error) => {
      if (isStale(error)) refused = { transferId, entries, date };
      throw error;
    });
    const count = arriving.length;
    const messages = [count > 0 ? text.linesReceived({ count }) : text.restClosed(), blocks.length > 0 && text.damagedBlocked()];
    return { message: await date.confirm(messages.filter(Boolean).join(" "), toStoreId, response), url: documentUrl(transferId) };
  }
  const shortcuts = h(
    "div",
    { class: "o-actions" },
    action("all-arrived", text.fillExpected(), () => fill(({ inTransit }) => inTransit)),
    action("none-arrived", text.fillZero(), () => fill(() => 0)),
  );
  const content = [
    card(common.items(), hint(text.receiveExplained()), date.element, shortcuts, entryTable(entries), excessChoice, closingChoice),
    questions.element,
  ];
  return writeForm({ content, submit: text.bookReceipt(), restoresItself: true, act });
}

/** @type {import("../../app/router.js").Screen} */
export async function receiptScreen({ ids: [transferId] }) {
  const shipment = await readDocument(transferId);
  if (!may.floor(shipment.header.toStoreId)) throw new RequestError(403, { code: "forbidden" });
  const earlier = refused?.transferId === transferId ? refused.entries : undefined;
  const date = noteDateField();
  if (refused && earlier) date.set(refused.date.inputs.date.value, refused.date.inputs.time.value);
  refused = null;
  const entries = shipment.rows.filter(({ inTransit }) => inTransit > 0).map((row) => newEntry(row, earlier));
  return page(
    `${text.receive()}: ${titleOf(shipment)}`,
    { back: [documentUrl(transferId), titleOf(shipment)], detail: routeOf(shipment.header) },
    earlier && entries.length > 0 && banner("warn", text.receivedMeanwhile()),
    entries.length > 0 ? receiptForm(shipment, transferId, entries, date) : banner("warn", text.nothingToReceive()),
  );
}
