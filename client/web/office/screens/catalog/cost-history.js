// @ts-check
// An item's costs over time, and the dialog that corrects one of them.

import { h } from "../../../shared/elements.js";
import { dateTime } from "../../../shared/locale.js";
import { localDate } from "../../../shared/time-zone.js";
import { at, write } from "../../data/client.js";
import { costCorrection, costText, exactCostOf } from "../../data/costs.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-catalog.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { hint } from "../../parts/layout.js";
import { costDateField, costFields, costLabel } from "./detail-fields.js";

/** @typedef {import("../../../shared/api-types.d.ts").CatalogItem} CatalogItem */
/** @typedef {import("../../data/costs.js").DatedCost} DatedCost */

/** The time of a first cost that has no date. */
const EARLIEST = "1970-01-01T00:00:00Z";

/** @type {(entry: CatalogItem) => DatedCost[]} Oldest first. */
const costsOf = (entry) =>
  (entry.costHistory ?? (entry.cost ? [{ ...entry, from: EARLIEST }] : [])).map((it) => ({ from: it.from, cost: exactCostOf(it) }));

/**
 * Warns of the cost that has the same date, and of the later ones if the put replaces those too.
 * @type {(entry: CatalogItem, put: { cost?: DatedCost["cost"], costFrom?: string }, replacesLater?: boolean) => string[]}
 */
export function replacedCosts(entry, { cost, costFrom = "" }, replacesLater = false) {
  const isReplaced = (/** @type {number} */ ms) => ms === Date.parse(costFrom) || (replacesLater && ms > Date.parse(costFrom));
  return costsOf(entry)
    .filter((it) => it.cost && isReplaced(Date.parse(it.from)) && costText(it.cost) !== costText(cost))
    .map((it) => text.replacesCost({ cost: costText(it.cost) ?? "", time: dateTime(it.from) }));
}

/** @type {(cost: DatedCost, isFirst: boolean) => import("../../../shared/components.js").Child[]} */
function startOf({ from }, isFirst) {
  if (Date.parse(from) === 0) return [text.fromTheStart()];
  return [dateTime(from), isFirst && h("small", { class: "o-below" }, text.alsoEarlier())];
}

/** @type {(entry: CatalogItem, costs: DatedCost[], wrong: DatedCost) => void} */
function openCorrection({ itemId, unit, version }, costs, wrong) {
  const position = costs.indexOf(wrong);
  const day = localDate(wrong.from);
  const [amount, date] = [costFields(wrong.cost, unit), position > 0 ? costDateField("", day) : undefined];

  /** @param {import("../../parts/forms.js").Attempt} attempt */
  async function act({ key }) {
    const cost = amount.read();
    if (!cost) throw new InputError(text.costNeeded(), amount.control);
    const from = (date && date.control.value !== day && date.read()) || wrong.from;
    const puts = costCorrection(costs, position, { from, cost });
    if (!puts) throw new InputError(text.costOutOfOrder(), date?.control);
    // One by one, so that a refusal stops the rest.
    for (const [step, put] of puts.entries()) {
      const body = { cost: put.cost, costFrom: put.from, ifVersion: step === 0 ? version : undefined };
      await write(`${key}-${step}`, "PATCH", at`/catalog/${itemId}`, body);
    }
    return { message: text.saved() };
  }
  openDialog(text.correctCost(), { content: [hint(text.correctCostHint()), amount.element, date?.element], submit: common.save(), act });
}

/** @param {CatalogItem} entry */
export async function costHistoryCard(entry) {
  const costs = costsOf(entry);
  const mayCorrect = may.editCatalog() && !entry.mergedInto;
  if (costs.length < (mayCorrect ? 1 : 2)) return null;
  return listCard({
    name: "costs",
    title: text.costHistory(),
    source: costs.toReversed(),
    isPlain: true,
    isDownloadable: false,
    pageSize: 10,
    columns: [
      { title: text.costFrom(), show: (it) => startOf(it, it === costs[0]) },
      { title: costLabel(entry.unit), show: ({ cost }) => costText(cost) ?? "—", isNumber: true },
      mayCorrect && {
        title: common.actions(),
        show: (it) => it.cost && dialogAction("correct-cost", text.correctCost(), () => openCorrection(entry, costs, it)),
      },
    ],
  });
}
