// @ts-check
// A transfer or a delivery as one document, with all that the viewer can do to it.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime, day, number } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { reportedText } from "../../../shared/reporters.js";
import { amount, nameOf } from "../../data/catalog.js";
import { costText } from "../../data/costs.js";
import { storeName } from "../../data/stores.js";
import { may, sees } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-documents.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, checkbox, choice, endOfDay, field, quantityInput } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { action, actionLink, banner, card, facts, page } from "../../parts/layout.js";
import { link, storeLink } from "../../parts/links.js";
import { itemColumns, quantityColumn } from "../../parts/table.js";
import { costColumns } from "../../parts/total-columns.js";
import { noteDateField } from "../stock/note-date-field.js";
import { requestActions } from "./request-forms.js";
import { dueDateInput, mayAmend } from "./transfer-amendment.js";
import { closure, commandOn, recovery, redated } from "./transfer-commands.js";
import { differingRequest, dueAt, isOnItsWay, isOpen, isRequested, lastShippedAt, orderedCost, totalOf } from "./transfer-document.js";
import { currentSection, senderOf, statusOf, titleOf } from "./transfer-labels.js";
import { printedNote } from "./transfer-note.js";
import { documentUrl, documentWriter, readArrivals, readDocument } from "./transfer-records.js";

/** @typedef {import("./transfer-document.js").TransferDocument} TransferDocument */
/** @typedef {import("./transfer-document.js").ItemRow} ItemRow */
/** @typedef {import("./transfer-records.js").Arrival} Arrival */

/**
 * A button that ends lines after a confirmation. Those of a transfer can be dated, and a cancellation can take its shipment's time.
 * @param {TransferDocument} shipment
 * @param {{ name: string, label: string, explanation: string, commands: import("./transfer-commands.js").Command[], items?: string[],
 *   message: string }} ending
 */
function endingAction(shipment, { name, label, explanation, commands, items, message }) {
  const save = documentWriter(shipment);
  const { fromStoreId, toStoreId } = shipment.header;
  const isCancellation = commands.some(({ op }) => op === "cancelTransfer");
  return dialogAction(name, label, () => {
    const shipped = shipment.lines.filter((line) => isOnItsWay(line) && (items?.includes(line.itemId) ?? true));
    const leftAt = isCancellation && lastShippedAt(shipped);
    const date = noteDateField();
    const asShipped = checkbox("as-shipped");
    asShipped.addEventListener("change", () => date.show(!asShipped.checked));
    const shortcut = leftAt && choice(asShipped, text.cancelAsShipped({ time: dateTime(leftAt) }), text.cancelAsShippedHint());
    openDialog(label, {
      content: [h("p", {}, explanation), shortcut, Boolean(fromStoreId) && date.element],
      submit: label,
      dismiss: text.goBack(),
      isDangerous: true,
      async act(attempt) {
        const dated = commands.map((command) => {
          const line = shipped.find(({ transferId }) => transferId === command.transferId);
          return { ...command, occurredAt: line && (asShipped.checked ? line.shippedAt : date.read(line)) };
        });
        const { response } = await save(attempt, dated, items);
        return { message: await date.confirm(message, isCancellation ? fromStoreId : toStoreId, response) };
      },
    });
  });
}

/** @param {TransferDocument} shipment */
function cancelAction(shipment) {
  const { fromStoreId } = shipment.header;
  const count = shipment.rows.filter(({ lines }) => lines.some(isOpen)).length;
  return endingAction(shipment, {
    name: count > 1 ? "cancel-all" : "cancel",
    label: fromStoreId ? text.cancelTransfer() : text.cancelDelivery(),
    explanation: fromStoreId ? text.cancelTransferExplained({ store: storeName(fromStoreId) }) : goods.cancelDelivery(),
    commands: shipment.lines.filter(isOpen).map((line) => commandOn("cancelTransfer", line)),
    message: text.linesCancelled({ count }),
  });
}

/** @param {TransferDocument} shipment */
function closeAction(shipment) {
  const explain = shipment.header.fromStoreId ? text.closeTransferExplained : text.closeDeliveryExplained;
  return endingAction(shipment, {
    name: "close-rest",
    label: text.closeRest(),
    explanation: `${text.linesOpen({ count: shipment.rows.filter(({ inTransit }) => inTransit > 0).length })} ${explain()}`,
    commands: shipment.lines.filter(isOnItsWay).map((line) => closure(line)),
    message: text.restClosed(),
  });
}

/** @type {(shipment: TransferDocument, row: ItemRow) => HTMLElement} */
const closeRowAction = (shipment, { itemId, inTransit, lines }) =>
  endingAction(shipment, {
    name: "close-short",
    label: goods.closeShort(),
    explanation: `${nameOf(itemId)}. ${goods.closeExplained({ amount: amount(inTransit, itemId) })}`,
    commands: lines.filter(isOnItsWay).map((line) => closure(line)),
    items: [itemId],
    message: goods.lineEnded(),
  });

/** @type {(shipment: TransferDocument, row: ItemRow) => void} */
function openRecovery(shipment, row) {
  const { itemId, shortfall } = row;
  const [qty, date, save] = [quantityInput(itemId, shortfall, common.quantity()), noteDateField(), documentWriter(shipment)];
  const lost = amount(shortfall, itemId);
  openDialog(goods.turnedUp(), {
    content: [
      h("p", {}, userText(nameOf(itemId)), ". ", goods.turnedUpExplained({ amount: lost })),
      field(common.quantity(), qty.element),
      date.element,
    ],
    submit: text.bookReceipt(),
    async act(attempt) {
      if (qty.read() > shortfall) throw new InputError(goods.moreThanLost({ amount: lost }), qty.control);
      const { response } = await save(attempt, recovery(row, qty.read(), date.read), [itemId]);
      return { message: await date.confirm(goods.lossTakenBack(), shipment.header.toStoreId, response) };
    },
  });
}

/** @param {TransferDocument} shipment */
function openNewDate(shipment) {
  const date = dueDateInput(shipment.lines);
  const save = documentWriter(shipment);
  date.required = true;
  openDialog(goods.changeDate(), {
    content: [field(goods.expected(), date)],
    submit: common.save(),
    async act(attempt) {
      await save(attempt, redated([], shipment.lines.filter(isOnItsWay), endOfDay(date) ?? null));
      return { message: goods.dateChanged() };
    },
  });
}

/** @type {(shipment: TransferDocument, address: string) => (HTMLElement | false)[]} */
function actionsOn(shipment, address) {
  const { header, lines } = shipment;
  const isExpected = lines.some(isOnItsWay);
  const mayReceive = isExpected && may.floor(header.toStoreId);
  const maySend = may.stock(header.fromStoreId || header.toStoreId);
  const requests = lines.filter(isRequested);
  return [
    action("print", text.print(), () => print()),
    mayAmend(shipment) && actionLink(`${address}/amend`, text.amend()),
    isExpected && (maySend || may.stock(header.toStoreId)) && dialogAction("change-date", goods.changeDate(), () => openNewDate(shipment)),
    isExpected && maySend && lines.every(({ received }) => received === 0) && cancelAction(shipment),
    mayReceive && closeAction(shipment),
    ...(requests.length > 0 ? requestActions(requests) : []),
    mayReceive && actionLink(`${address}/receive`, text.receive(), "primary"),
  ];
}

/** @param {string | false | null | undefined} remark */
const below = (remark) => (remark ? h("small", { class: "o-below" }, remark) : null);

/** @param {ItemRow} row */
function quantityCell(row) {
  const { itemId, qty, lines } = row;
  if (qty === 0) return h("s", {}, amount(lines[lines.length - 1].qty, itemId));
  const requested = differingRequest(row);
  return [amount(qty, itemId), below(requested !== null && goods.ofRequested({ amount: amount(requested, itemId) }))];
}

/** @type {(row: ItemRow, arrivals?: Arrival[]) => import("../../../shared/components.js").Child[]} */
function receivedCell({ itemId, received, lines }, arrivals = []) {
  const ordered = costText(orderedCost(lines));
  /** @param {Arrival} arrival Its cost is named if that is not the order's. */
  const described = ({ time, cost }) => (cost && costText(cost) !== ordered ? `${day(time)}: ${costText(cost)}` : day(time));
  const days = [...new Set(arrivals.map(described))].join(", ");
  const excess = totalOf(lines, (line) => line.excess ?? 0);
  const reports = lines.filter(({ reported }) => reported?.TILL || reported?.SYSTEM).map((line) => below(reportedText(line, amount)));
  return [amount(received, itemId), below(days), below(excess > 0 && text.excess({ amount: amount(excess, itemId) })), ...reports];
}

/** @param {{ expectedAt?: string | null }} line */
const dueDay = ({ expectedAt }) => (expectedAt ? day(expectedAt) : "–");

/** @param {ItemRow} row A top-up can have its own date. */
const dueDays = ({ itemId, lines }) =>
  lines.filter(isOpen).map((line) => h("div", {}, `${dueDay(line)}: ${amount(line.qty - line.received, itemId)}`));

/** @type {(shipment: TransferDocument, arrivals: Map<string, Arrival[]>) => (import("../../parts/table.js").Column<ItemRow> | false)[]} */
function columnsOf(shipment, arrivals) {
  const { header, lines, rows } = shipment;
  /** @param {ItemRow} row What a supplier did not deliver is no loss. */
  const isLost = ({ shortfall }) => Boolean(header.fromStoreId) && shortfall > 0;
  const hasActions = (lines.some(isOnItsWay) || rows.some(isLost)) && may.floor(header.toStoreId);
  return [
    ...itemColumns(
      (/** @type {ItemRow} */ { itemId }) => itemId,
      () => header.toStoreId,
    ),
    { ...quantityColumn(common.quantity(), (/** @type {ItemRow} */ { qty }) => qty), show: quantityCell },
    {
      ...quantityColumn(goods.received(), (/** @type {ItemRow} */ { received }) => received),
      show: (row) => receivedCell(row, arrivals.get(row.itemId)),
    },
    quantityColumn(goods.onTheWay(), ({ inTransit }) => inTransit),
    rows.some(({ shortfall }) => shortfall > 0) && quantityColumn(goods.shortfall(), ({ shortfall }) => shortfall),
    ...(lines.some(({ cost }) => cost) ? costColumns(catalog.invoiceCost(), (/** @type {ItemRow} */ row) => orderedCost(row.lines)) : []),
    new Set(lines.filter(isOpen).map(dueDay)).size > 1 && { title: goods.expected(), show: dueDays },
    { title: common.status(), value: (row) => statusOf(row.lines)[0], show: (row) => badge(...statusOf(row.lines)) },
    hasActions && {
      title: common.actions(),
      show: (row) => [
        row.inTransit > 0 && closeRowAction(shipment, row),
        isLost(row) && dialogAction("turned-up", goods.turnedUp(), () => openRecovery(shipment, row)),
      ],
    },
    { title: common.id(), value: (row) => row.lines.map(({ transferId }) => transferId).join(" "), isHidden: true },
  ];
}

/** @type {import("../../app/router.js").Screen} */
export async function transferScreen({ ids: [transferId] }) {
  const shipment = await readDocument(transferId);
  const { header, lines, rows } = shipment;
  const { fromStoreId, toStoreId, reference } = header;
  const columns = columnsOf(shipment, await readArrivals(shipment));
  const expectedAt = dueAt(lines);
  const store = fromStoreId && sees(fromStoreId) ? fromStoreId : toStoreId;
  const details = facts([
    fromStoreId ? [goods.from(), storeLink(fromStoreId)] : [common.supplier(), userText(senderOf(header))],
    [goods.to(), storeLink(toStoreId)],
    [goods.expected(), expectedAt && day(expectedAt)],
    [text.lines(), number(rows.filter(({ qty }) => qty > 0).length || rows.length)],
    [common.movements(), reference && link(url("/movements", { store, "movements.q": reference }), reference)],
    [common.id(), lines.length === 1 && transferId],
  ]);
  const next = fromStoreId ? actionLink("/transfers/new", common.newTransfer()) : actionLink("/supplier-orders/new", goods.newDelivery());
  return page(
    titleOf(shipment),
    {
      back: currentSection(),
      badges: [badge(...statusOf(lines))],
      actions: actionsOn(shipment, documentUrl(transferId)),
    },
    shipment.isTooLong &&
      reference &&
      banner("warn", text.tooLong(), actionLink(url(currentSection()[0], { reference }), goods.allLinesOf({ reference }))),
    card(common.details(), details),
    await listCard({ name: "document-lines", title: common.items(), source: rows, columns, pageSize: rows.length }),
    may.floor() && h("div", { class: "o-actions" }, next),
    printedNote(shipment),
  );
}
