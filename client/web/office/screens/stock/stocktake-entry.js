// @ts-check
// Enters counts into an open stocktake from a desk: item by item, or pasted from a spreadsheet. All are saved, or none.

import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { parseNumber } from "../../../shared/locale.js";
import { text as viewText } from "../../../shared/messages/messages-view.js";
import { instantOf } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { decimalsOf, entryOf, identify, loadItems, nameOf } from "../../data/catalog.js";
import { at, write } from "../../data/client.js";
import { text as goods } from "../../messages/messages-office-goods.js";
import { text as stock } from "../../messages/messages-office-stock.js";
import { text } from "../../messages/messages-office-stocktakes.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, choice, field, input, optional, quantityInput, radio } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { itemPicker } from "../../parts/item-picker.js";
import { oncePerAttempt } from "./stock-fields.js";
import { withdrawals } from "./stocktake-line-forms.js";
import { readLines } from "./stocktake-review.js";

/** @typedef {{ itemId: string, qty: number }} Count */

/** The cluster's limit for one request, which it stores whole or not at all. */
const MAX_TALLIES = 1000;
/** The cluster refuses a tally that is this much older than its stocktake. */
const MAX_AGE_DAYS = 7;
const DAY_MS = 86_400_000;
/** A message names this many items or faulty lines. */
const MAX_NAMED = 5;

/** @param {string} [first] The item to start with. */
function pickedCounts(first) {
  /** @type {Map<string, ReturnType<typeof quantityInput>>} */
  const quantities = new Map();
  const list = h("div", { class: "o-pair" });
  const picker = itemPicker(({ itemId }) => fieldOf(itemId).focus());

  /** @type {(itemId: string) => HTMLInputElement} */
  function fieldOf(itemId) {
    const known = quantities.get(itemId);
    if (known) return known.control;
    const qty = quantityInput(itemId, null, nameOf(itemId));
    qty.control.required = false;
    // Enter leads to the next item, and does not save half of a sheet.
    qty.control.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      picker.control.focus();
    });
    quantities.set(itemId, qty);
    list.prepend(field(nameOf(itemId), qty.element));
    return qty.control;
  }
  if (first) fieldOf(first).autofocus = true;
  const read = () => [...quantities].filter(([, qty]) => optional(qty.control)).map(([itemId, qty]) => ({ itemId, qty: qty.read(0) }));
  return { elements: [field(common.item(), picker.element, text.entryHint()), list], read };
}

/** @param {string} line The quantity is the last word, since an id may contain spaces. */
function splitLine(line) {
  const [, code = "", count = ""] = /^(.+?)[\s;]+([^\s;]+)$/.exec(line) ?? [];
  return { line, code, count };
}

/** @type {(parts: ReturnType<typeof splitLine>) => Promise<Count | string>} Text says what is wrong. A case's barcode counts cases. */
async function resolveLine({ line, code, count }) {
  if (!code) return goods.badLine({ line });
  const entry = entryOf(code);
  const found = entry ? { entry, qty: 1 } : await identify(code);
  if (!found) return common.noItemFound({ text: code });
  if (found.isUncertain) return `${code}: ${viewText.uncertainQuantity()}`;
  const itemId = found.entry.mergedInto ?? found.entry.itemId;
  if (found.entry.mergedInto) await loadItems([itemId]);
  const qty = parseNumber(count, found.qty > 1 ? 0 : decimalsOf(itemId));
  if (qty !== null) return { itemId, qty: qty * found.qty };
  return /^\d+[.,]\d{3}$/.test(count) ? `${code}: ${common.ambiguousNumber({ text: count })}` : goods.badLine({ line });
}

/** @type {(control: HTMLTextAreaElement) => Promise<Count[]>} */
async function readPasted(control) {
  const lines = control.value
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean)
    .map(splitLine);
  if (lines.length > MAX_TALLIES) throw new InputError(text.tooManyCounts({ most: MAX_TALLIES }), control);
  await loadItems(lines.map(({ code }) => code).filter(canBeId));
  const counts = [];
  const problems = [];
  for (const line of lines) {
    const result = await resolveLine(line);
    if (typeof result === "string") problems.push(result);
    else counts.push(result);
    if (problems.length === MAX_NAMED) break;
  }
  if (problems.length > 0) throw new InputError(problems.join(" "), control);
  return counts;
}

/** @type {(control: HTMLInputElement, openedAt: string) => string | undefined} */
function readTime(control, openedAt) {
  if (!control.value) return undefined;
  const time = instantOf(control.value).getTime();
  const isInRange = time <= Date.now() && time >= Date.parse(openedAt) - MAX_AGE_DAYS * DAY_MS;
  if (!isInRange) throw new InputError(text.badCountTime({ days: MAX_AGE_DAYS }), control);
  return new Date(time).toISOString();
}

/** Only the user knows whether a second count of an item is a recount or another place, so the question has no default. */
function recountField() {
  const replace = radio("recount", "replace");
  const add = radio("recount", "add");
  const element = h(
    "fieldset",
    { hidden: true },
    h("legend", {}, text.countedBefore()),
    choice(replace, text.replaceCount()),
    choice(add, text.addToCount()),
  );
  /** @type {(lines: import("./stocktake-review.js").Line[]) => object[]} The tallies that withdraw what is replaced. */
  function read(lines) {
    element.hidden = lines.length === 0;
    if (lines.length === 0 || add.checked) return [];
    if (replace.checked) return lines.flatMap(withdrawals);
    const names = lines.slice(0, MAX_NAMED).map(({ itemId }) => nameOf(itemId));
    throw new InputError(text.chooseRecount({ count: lines.length, names: names.join("; ") }), replace);
  }
  return { element, read };
}

/** @param {string} itemId */
function refusalOf(itemId) {
  const item = nameOf(itemId);
  return new InputError(entryOf(itemId)?.components.length ? stock.kitHasNoStock({ item }) : text.cannotBeCounted({ item }));
}

/** @type {(stocktake: import("./stocktake-review.js").Stocktake, firstItem?: string) => void} */
export function openCountEntry({ stocktakeId, openedAt }, firstItem) {
  const picked = pickedCounts(firstItem);
  const pasted = h("textarea", { name: "pasted", rows: 4, spellcheck: "false" });
  const time = input("counted-at", { type: "datetime-local" });
  const recount = recountField();
  const prepare = oncePerAttempt(async ({ uuid }) => {
    const occurredAt = readTime(time, openedAt);
    const added = [...picked.read(), ...(await readPasted(pasted))].map((count, index) => ({ ...count, tallyId: uuid(index), occurredAt }));
    if (added.length === 0) throw new InputError(text.noCounts());
    const items = new Set(added.map(({ itemId }) => itemId));
    const counted = await readLines(stocktakeId, { filter: "counted" });
    const withdrawn = recount.read(counted.filter(({ itemId }) => items.has(itemId)));
    if (added.length + withdrawn.length > MAX_TALLIES) throw new InputError(text.tooManyCounts({ most: MAX_TALLIES }), pasted);
    return { added, withdrawn };
  });
  openDialog(text.enterCounts(), {
    content: [
      picked.elements,
      field(goods.pasteLines(), pasted, goods.pasteHint()),
      field(text.countedAt(), time, text.countedAtHint()),
      recount.element,
    ],
    submit: common.save(),
    async act(attempt) {
      const { added, withdrawn } = await prepare(attempt);
      await write(attempt.key, "POST", at`/stocktakes/${stocktakeId}/tallies`, [...withdrawn, ...added]).catch((error) => {
        const refused = error instanceof RequestError && added.find(({ tallyId }) => tallyId === error.problem.tallyId);
        throw refused ? refusalOf(refused.itemId) : error;
      });
      return { message: text.countsSaved({ count: added.length }) };
    },
  });
}
