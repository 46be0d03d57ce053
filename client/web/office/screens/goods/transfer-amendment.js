// @ts-check
// Amends a transfer or a delivery: its quantities, its items and its date.

import { day } from "../../../shared/locale.js";
import { localDate } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { amount, nameOf } from "../../data/catalog.js";
import { checkOnce } from "../../data/precondition.js";
import { storeName } from "../../data/stores.js";
import { may, seesCosts } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-documents.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, endOfDay, field, input } from "../../parts/fields.js";
import { writeForm } from "../../parts/forms.js";
import { card, filterBar, hint, page } from "../../parts/layout.js";
import { entryQuestions } from "../stock/entry-questions.js";
import { noteDateField } from "../stock/note-date-field.js";
import { amendment, isAmendable, leastQuantity, priced, redated } from "./transfer-commands.js";
import { dueAt, isOnItsWay, isOpen, isRequested, lastShippedAt, orderedCost } from "./transfer-document.js";
import { routeOf, titleOf } from "./transfer-labels.js";
import { lineEditor } from "./transfer-lines.js";
import { documentUrl, documentWriter, readDocument } from "./transfer-records.js";

/** @typedef {import("./transfer-document.js").TransferDocument} TransferDocument */

/** @param {TransferDocument} shipment The role `floor` can only add goods, and that takes a reference. */
export function mayAmend({ header: { fromStoreId, toStoreId, reference }, lines }) {
  const store = fromStoreId || toStoreId;
  return reference ? may.floor(store) : may.stock(store) && lines.some(isAmendable);
}

/** @param {TransferDocument["lines"]} lines */
export function dueDateInput(lines) {
  const time = dueAt(lines);
  return input("expected", { type: "date", value: time && localDate(time) });
}

/** @type {(shipment: TransferDocument, wanted: Map<string, number>, onlyAdds: boolean) => import("./transfer-commands.js").Command[][]} */
function changesByItem({ header, rows }, wanted, onlyAdds) {
  const rowOf = new Map(rows.map((row) => [row.itemId, row]));
  return [...wanted].map(([itemId, qty]) => {
    const row = rowOf.get(itemId);
    if (!row && !header.reference) throw new InputError(text.needsReference());
    if (!row) return qty > 0 ? [{ op: "transfer", itemId, qty }] : [];
    if (onlyAdds && qty < row.qty) throw new InputError(text.onlyAdds());
    const least = leastQuantity(row);
    if (qty < least) throw new InputError(text.belowLeast({ item: nameOf(itemId), amount: amount(least, itemId) }));
    return amendment(onlyAdds ? { ...row, lines: [] } : row, qty);
  });
}

/** @type {(shipment: TransferDocument, isRequest: boolean) => string} */
function effectText({ header, lines }, isRequest) {
  const store = storeName(header.fromStoreId);
  if (isRequest) return text.amendsRequest({ store });
  if (header.reference) return text.amendsShipment({ store });
  // Without a reference, further units join the only line, and so take its date.
  return text.amendsLine({ store, day: day(lastShippedAt(lines.filter(isAmendable)) ?? new Date().toISOString()) });
}

/** @type {import("../../app/router.js").Screen} */
export async function amendmentScreen({ ids: [transferId] }) {
  const shipment = await readDocument(transferId);
  if (!mayAmend(shipment)) throw new RequestError(403, { code: "forbidden" });
  const { header, lines, rows } = shipment;
  const onlyAdds = !may.stock();
  const isRequest = Boolean(header.fromStoreId) && (lines.some(isRequested) || !lines.some(isOnItsWay));
  const date = dueDateInput(lines);
  date.readOnly = onlyAdds;
  date.required = !header.fromStoreId && !header.supplier;
  const booked = rows
    .filter(({ qty }) => qty > 0)
    .map((row) => ({ ...row, isRemovable: !onlyAdds && leastQuantity(row) === 0, cost: orderedCost(row.lines) }));
  const hasCosts = !header.fromStoreId && seesCosts();
  const before = new Map(rows.map(({ itemId, qty }) => [itemId, qty]));
  const editor = lineEditor(async () => header.fromStoreId, { booked, hasCosts });
  void editor.showAllStock();
  const save = documentWriter(shipment);
  const questions = entryQuestions();
  const departure = noteDateField(text.addedOn());
  departure.show(Boolean(header.fromStoreId && header.reference) && !isRequest);

  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act(attempt) {
    const wanted = new Map(rows.map(({ itemId }) => [itemId, 0]));
    const entered = editor.read();
    for (const { itemId, qty } of entered) wanted.set(itemId, qty);
    if (![...wanted.values()].some(Boolean)) throw new InputError(text.cancelInstead());
    const items = [...wanted.keys()];
    const changes = changesByItem(shipment, wanted, onlyAdds).map((commands, position) => {
      const line = entered.find(({ itemId }) => itemId === items[position]);
      if (!hasCosts || !line) return commands;
      const shown = booked.find(({ itemId }) => itemId === line.itemId);
      if (!line.cost && shown?.cost && shown.lines.some(isOpen)) throw new InputError(text.costStays({ item: nameOf(line.itemId) }));
      return line.cost ? priced(commands, shown?.lines ?? [], line.cost, line.cost !== shown?.cost) : commands;
    });
    const changedItems = items.filter((_, position) => changes[position].length > 0);
    const defaults = { requested: isRequest || undefined, expectedAt: dueAt(lines), occurredAt: departure.read() };
    const commands = changes.flat().map((command) => (command.op === "transfer" ? { ...defaults, ...command } : command));
    const added = commands
      .filter(({ op }) => op === "transfer")
      .map(({ itemId, occurredAt }) => ({ itemId, occurredAt, qty: (wanted.get(itemId) ?? 0) - (before.get(itemId) ?? 0) }));
    await checkOnce(attempt, () => questions.checkShipments(added, header.fromStoreId));
    const { commands: sent, response } = await (date.value === date.defaultValue
      ? save(attempt, commands, changedItems)
      : save(attempt, redated(commands, lines, endOfDay(date) ?? null)));
    const hasAdded = added.some(({ qty }) => qty > 0);
    const message = hasAdded ? await departure.confirm(text.amended(), header.fromStoreId, response) : text.amended();
    // The line in the address may have been replaced.
    return { message, url: documentUrl(sent.find(({ op }) => op === "transfer")?.transferId ?? transferId) };
  }
  const effect = header.fromStoreId && effectText(shipment, isRequest);
  const content = [
    card(common.details(), filterBar(field(goods.expected(), date)), departure.element),
    card(common.items(), hint([text.amendExplained(), effect, onlyAdds && text.onlyAdds()].filter(Boolean).join(" ")), editor.elements),
    questions.element,
  ];
  return page(
    `${text.amend()}: ${titleOf(shipment)}`,
    { back: [documentUrl(transferId), titleOf(shipment)], detail: routeOf(header) },
    writeForm({ content, submit: text.saveChanges(), act }),
  );
}
