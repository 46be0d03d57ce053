// @ts-check
// The note that travels with the goods. `office-print.css` prints it in place of its document's page.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { language, number } from "../../../shared/locale.js";
import { pageZone } from "../../../shared/time-zone.js";
import { amount, nameOf } from "../../data/catalog.js";
import { storeName } from "../../data/stores.js";
import { text } from "../../messages/messages-office-documents.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as common } from "../../messages/messages-office.js";
import { facts } from "../../parts/layout.js";
import { tableParts } from "../../parts/table.js";
import { dueAt, isOpen } from "./transfer-document.js";
import { numberOf, routeOf, senderOf, statusOf } from "./transfer-labels.js";

/** @typedef {import("./transfer-document.js").ItemRow} ItemRow */

/** @param {string | number} time Paper is read on other days, so this is never "today", and has its year. */
const fullDate = (time) => new Date(time).toLocaleDateString(language, { dateStyle: "long", timeZone: pageZone() });

/** @param {string} store */
const storeWithId = (store) => (storeName(store) === store ? store : `${storeName(store)} (${store})`);

/** @param {ItemRow} row */
function remarks({ itemId, qty, received, inTransit, shortfall, lines }) {
  const all = [
    qty === 0 && goods.cancelled(),
    received > qty && text.excess({ amount: amount(received - qty, itemId) }),
    received > 0 && inTransit > 0 && `${goods.onTheWay()}: ${amount(inTransit, itemId)}`,
    shortfall > 0 && `${goods.shortfall()}: ${amount(shortfall, itemId)}`,
    lines.some(({ fromBlockId }) => fromBlockId) && text.arrivesBlocked(),
  ];
  return all.filter(Boolean).join(" · ");
}

/** @param {import("./transfer-document.js").TransferDocument & { isTooLong: boolean }} shipment */
export function printedNote({ header, lines, rows, isTooLong }) {
  const kept = rows.filter(({ qty }) => qty > 0);
  const listed = kept.length > 0 ? kept : rows;
  /** @type {import("../../parts/table.js").Column<ItemRow>[]} */
  const columns = [
    { title: text.lineNumber(), value: (row) => listed.indexOf(row) + 1, isNumber: true },
    { title: common.itemId(), value: ({ itemId }) => itemId },
    { title: common.item(), value: ({ itemId }) => nameOf(itemId) },
    { title: common.quantity(), value: ({ itemId, qty }) => amount(qty, itemId), isNumber: true },
    // Until goods arrive, the cell is left for a pen.
    {
      title: goods.received(),
      value: (row) => (row.received === 0 && row.lines.some(isOpen) ? "" : amount(row.received, row.itemId)),
      isNumber: true,
    },
    { title: common.notes(), value: remarks },
  ];
  const { head, row } = tableParts(columns);
  const reference = numberOf(lines[0]);
  // The head repeats on every sheet, so a loose one names its document.
  head.prepend(h("tr", {}, h("td", { colspan: columns.length }, userText(reference), ` · ${routeOf(header)}`)));
  const expectedAt = dueAt(lines);
  return h(
    "article",
    { class: "o-note" },
    h("h2", {}, (header.fromStoreId ? text.transferNote : text.deliveryNote)({ reference })),
    isTooLong && h("p", {}, text.tooLong()),
    facts([
      header.fromStoreId ? [goods.from(), storeWithId(header.fromStoreId)] : [common.supplier(), senderOf(header)],
      [goods.to(), storeWithId(header.toStoreId)],
      [goods.expected(), expectedAt && fullDate(expectedAt)],
      [common.status(), statusOf(lines)[0]],
      [text.lines(), number(listed.length)],
      [text.printedOn(), fullDate(Date.now())],
    ]),
    h("table", {}, head, h("tbody", {}, listed.map(row))),
    h("footer", {}, h("p", {}, text.deliveredBy()), h("p", {}, text.receivedBy())),
  );
}
