// @ts-check
// The fields that state the lot of some goods. They are folded away for an item without lots.

import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { amount } from "../../data/catalog.js";
import { validDay } from "../../lists/list-criteria.js";
import { text } from "../../messages/messages-office-lots.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, field, input, newId, optional, quantityInput } from "../../parts/fields.js";
import { hint } from "../../parts/layout.js";
import { lotText } from "../../parts/lot-columns.js";

/** @typedef {import("../../../shared/api-types.d.ts").StoreLot} StoreLot */

/** A request takes 100 lots, and one more can be typed. */
const MOST_COUNTED_LOTS = 99;

/**
 * @param {StoreLot[]} known Their codes are suggested.
 * @param {Record<string, unknown>} [attributes]
 */
export function lotCodeInput(known, attributes = {}) {
  const options = [...new Set(known.flatMap(({ lot }) => lot ?? []))].map((value) => h("option", { value }));
  const suggestions = h("datalist", { id: newId() }, options);
  const control = input("lot", { list: suggestions.id, ...attributes });
  function read() {
    const code = optional(control)?.normalize("NFC");
    if (code && !canBeId(code)) throw new InputError(text.badCode(), control);
    return code;
  }
  return { element: h("span", {}, control, suggestions), control, read };
}

/** @param {StoreLot[]} known The code of one of them fills in its date. */
function codeAndDate(known, label = text.lot()) {
  const code = lotCodeInput(known);
  const date = input("expires-on", { type: "date" });
  let suggested = "";
  code.control.addEventListener("input", () => {
    if (date.value !== suggested) return;
    const matches = known.filter(({ lot }) => lot?.toUpperCase() === code.control.value.trim().toUpperCase());
    date.value = suggested = (matches.length === 1 && matches[0].expiresOn) || "";
  });
  function read() {
    // A year of two digits would take the goods off sale.
    if (date.validity.badInput || date.value !== validDay(date.value)) throw new InputError(text.badDate(), date);
    return { lot: code.read(), expiresOn: optional(date) };
  }
  return { fields: [field(label, code.element), field(text.expiry(), date)], controls: [code.control, date], read };
}

/** @param {StoreLot[]} known The lots that the store may have. */
export function lotFields(known = [], summary = text.lotOptional()) {
  const { fields, controls, read } = codeAndDate(known);
  const element = h("details", { open: known.length > 0 }, h("summary", {}, summary), h("div", { class: "o-pair" }, fields));
  return { element, controls, read };
}

/**
 * The fields of a date check. `read` returns nothing while they are empty, which leaves the row's lots as they are.
 * @param {string} item
 * @param {StoreLot[]} known
 */
export function lotCounts(item, known) {
  /** @param {string} label */
  function countInput(label) {
    const qty = quantityInput(item, null, label);
    Object.assign(qty.control, { name: "lot-qty", required: false });
    return qty;
  }
  const rows = known.slice(-MOST_COUNTED_LOTS).map((lot) => ({ lot, qty: countInput(lotText(lot)) }));
  const other = codeAndDate([], known.length > 0 ? text.otherLot() : text.lot());
  const otherQty = countInput(common.quantity());
  /** @param {number} counted */
  function read(counted) {
    const lots = rows
      .filter(({ qty }) => optional(qty.control))
      .map(({ lot, qty }) => ({ lot: lot.lot ?? undefined, expiresOn: lot.expiresOn ?? undefined, qty: qty.read(0) }));
    const typed = other.read();
    if (typed.lot || typed.expiresOn) lots.push({ ...typed, qty: otherQty.read(0) });
    else if (optional(otherQty.control)) throw new InputError(text.lotNeeded(), other.controls[0]);
    const sum = lots.reduce((total, { qty }) => total + qty, 0);
    if (sum > counted) throw new InputError(text.moreThanCounted({ amount: amount(sum, item) }));
    return lots.length > 0 ? lots : undefined;
  }
  const fields = h(
    "fieldset",
    {},
    hint(text.byLotExplained()),
    rows.map(({ lot, qty }) => field(lotText(lot), qty.element)),
    h("div", { class: "o-pair" }, other.fields, field(common.quantity(), otherQty.element)),
  );
  return { element: h("details", {}, h("summary", {}, text.byLot()), fields), read };
}
