// @ts-check
// Corrects or excludes one line of an open stocktake. A revised tally keeps its time and place, so sales since the count still apply.

import { h } from "../../../shared/elements.js";
import { newUuid } from "../../../shared/ids.js";
import { dateTime } from "../../../shared/locale.js";
import { amount, nameOf } from "../../data/catalog.js";
import { at, write } from "../../data/client.js";
import { staleError } from "../../data/failures.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { text } from "../../messages/messages-office-stocktakes.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, choice, field, quantityInput, radio } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { facts, hint } from "../../parts/layout.js";
import { oncePerAttempt } from "./stock-fields.js";
import { readLines } from "./stocktake-review.js";

/** @typedef {import("../../../shared/api-types.d.ts").Tally} Tally */
/** @typedef {import("./stocktake-review.js").Line} Line */
/** @typedef {import("./stocktake-review.js").Stocktake} Stocktake */

/** The places that the store view records. */
const PLACES = new Map([
  ["SALES_FLOOR", text.salesFloor()],
  ["BACK_ROOM", text.backRoom()],
]);

/** @type {(line: Line, tally: Tally, qty: number) => object} */
const revised = ({ itemId }, { tallyId, revision }, qty) => ({ tallyId, itemId, qty, revision: revision + 1 });

/** @param {Line} line */
export const withdrawals = (line) => line.tallies.map((tally) => ({ ...revised(line, tally, tally.qty), withdrawn: true }));

/** @type {(stocktake: Stocktake, line: Line, tallies: () => object[], message: string) => import("../../parts/forms.js").Form["act"]} */
function saveIfUnchanged({ stocktakeId }, line, tallies, message) {
  const prepare = oncePerAttempt(async () => {
    const [current] = await readLines(stocktakeId, { itemId: line.itemId });
    if (JSON.stringify([current?.tallies, current?.expected]) !== JSON.stringify([line.tallies, line.expected])) throw staleError();
    return tallies();
  });
  return async (attempt) => {
    await write(attempt.key, "POST", at`/stocktakes/${stocktakeId}/tallies`, await prepare(attempt));
    return { message };
  };
}

/** @param {Line} line */
const lineFacts = ({ itemId, expected, counted }) =>
  facts([
    [goods.inTheBooks(), typeof expected === "number" && amount(expected, itemId)],
    [goods.counted(), counted !== null && amount(counted, itemId)],
  ]);

/** @type {(stocktake: Stocktake, line: Line, hidesBooks: boolean) => void} */
export function openLineCorrection(stocktake, line, hidesBooks) {
  const entries = line.tallies.map((tally) => {
    const label = PLACES.get(tally.place ?? "") ?? tally.place ?? common.quantity();
    const qty = quantityInput(line.itemId, tally.qty, label);
    return { tally, qty, element: field(label, qty.element, [dateTime(tally.occurredAt), tally.by].filter(Boolean).join(" · ")) };
  });
  function tallies() {
    const changed = entries.filter(({ tally, qty }) => qty.read(0) !== tally.qty);
    if (changed.length === 0) throw new InputError(stock.nothingChanged(), entries[0].qty.control);
    return changed.map(({ tally, qty }) => revised(line, tally, qty.read(0)));
  }
  openDialog(text.correctItem({ item: nameOf(line.itemId) }), {
    content: [!hidesBooks && lineFacts(line), hint(text.correctExplained()), entries.map(({ element }) => element)],
    submit: common.save(),
    act: saveIfUnchanged(stocktake, line, tallies, text.corrected()),
  });
}

/** @param {Line} line A tally cannot be negative. */
export const canAcceptBooks = ({ expected }) => typeof expected === "number" && expected >= 0;

/**
 * A withdrawn item is uncounted, and would be zeroed with the others. Counting it as expected keeps its stock either way.
 * @type {(stocktake: Stocktake, line: Line) => void}
 */
export function openLineExclusion(stocktake, line) {
  const { itemId } = line;
  const expected = line.expected ?? 0;
  const canAccept = canAcceptBooks(line);
  const accept = radio("exclusion", "accept", canAccept);
  const tallyId = newUuid();
  function tallies() {
    if (!accept.checked) return withdrawals(line);
    // What is expected of an uncounted item is its stock when the counting began.
    if (line.counted === null) return [{ tallyId, itemId, qty: expected, occurredAt: line.countedAt ?? stocktake.openedAt }];
    return line.tallies.map((tally, index) => revised(line, tally, index === 0 ? expected : 0));
  }
  const choices = h(
    "fieldset",
    { "aria-label": text.exclude() },
    canAccept && choice(accept, text.acceptBooks(), text.acceptBooksHint({ amount: amount(expected, itemId) })),
    line.counted !== null && choice(radio("exclusion", "withdraw", !accept.checked), text.withdraw(), text.withdrawHint()),
  );
  openDialog(text.excludeItem({ item: nameOf(itemId) }), {
    content: [lineFacts(line), choices],
    submit: text.exclude(),
    act: saveIfUnchanged(stocktake, line, tallies, text.excluded()),
  });
}
