// @ts-check
// Asks whether goods are those that the till or the shop has reported, or further ones. Only staff can tell, so there is no default.

import { h } from "../../shared/elements.js";
import { reportedText } from "../../shared/reporters.js";
import { amount } from "../data/store-amounts.js";
import { units } from "../data/store-catalog.js";
import { othersOnly } from "../data/store-reports.js";
import { text } from "../messages/messages-sheet.js";
import { notice } from "../store-dom.js";
import { InvalidInput } from "./store-fields.js";

/** @typedef {import("../data/store-reports.js").Reported & { itemId: string }} ReportedLine */

/** @type {(lines: ReportedLine[]) => number} */
const knownUnits = (lines) => lines.reduce((sum, line) => sum + othersOnly(line), 0);

/** @type {(lines: ReportedLine[]) => string} What others have reported on the lines of one item. */
export function othersText(lines) {
  const totals = lines.filter(othersOnly).map((line) => reportedText(line, amount));
  return text.othersReported({ goods: units(knownUnits(lines), lines[0].itemId), totals: totals.join("; ") });
}

/**
 * The field is hidden unless others have reported more than staff. `peek` and `read` return the units that are the same goods, which is 0
 * for further ones. `read` throws `InvalidInput` until the question is answered, and asks again if the reports have changed.
 * @param {string} name
 * @param {() => ReportedLine[]} lines The lines of one item.
 * @param {{ same: string, further: string }} labels
 */
export function sameGoodsField(name, lines, labels) {
  /** @type {HTMLInputElement[]} */
  const [same, further] = ["same", "further"].map((value) => h("input", { type: "radio", name, value }));
  const question = Object.assign(notice(), { id: `sheet-${name}` });
  /** @type {HTMLElement} */
  const element = h(
    "div",
    { class: "s-field", role: "radiogroup", "aria-labelledby": question.id, hidden: true },
    question,
    h("label", { class: "s-check" }, same, labels.same),
    h("label", { class: "s-check" }, further, labels.further),
  );
  let known = 0;
  function update() {
    if (known === knownUnits(lines())) return;
    known = knownUnits(lines());
    same.checked = further.checked = false;
    element.hidden = known === 0;
    question.textContent = othersText(lines());
  }
  const peek = () => (same.checked ? known : 0);
  function read() {
    update();
    if (known > 0 && !same.checked && !further.checked) throw new InvalidInput(text.sameOrFurther());
    return peek();
  }
  update();
  return { element, peek, read };
}
