// @ts-check
// The dialog of every change to one balance. It shows the result while the store keeps selling, and has a doubtful change confirmed.

import { userText } from "../../../shared/components.js";
import { LARGE_VALUE_MINOR } from "../../../shared/differences.js";
import { h } from "../../../shared/elements.js";
import { lastCountMs } from "../../../shared/questions.js";
import { amount, decimalsOf, entryOf, nameOf, signed } from "../../data/catalog.js";
import { at, request, write } from "../../data/client.js";
import { exactCostOf, minorOfOne } from "../../data/costs.js";
import { staleError } from "../../data/failures.js";
import { isStopped } from "../../data/off-sale.js";
import { storeName } from "../../data/stores.js";
import { text as catalog } from "../../messages/messages-office-catalog.js";
import { text } from "../../messages/messages-office-stock.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError } from "../../parts/fields.js";
import { openDialog } from "../../parts/forms.js";
import { facts, hint } from "../../parts/layout.js";
import { entryQuestions, readHistory } from "./entry-questions.js";
import { noteDateField } from "./note-date-field.js";
import { oncePerAttempt, typedConfirmation } from "./stock-fields.js";

/** @typedef {import("../../../shared/api-types.d.ts").Row} Row */
/** @typedef {Partial<Pick<Row, "onHand" | "blocked" | "safetyStock" | "backorderLimit" | "retired">>} Effect */

/**
 * @typedef {object} Change
 * @property {string} title
 * @property {import("../../parts/forms.js").Form["content"]} content
 * @property {(row: Row, isCounted: boolean) => Effect} effect The row's new values. It throws `InputError` while the fields do not allow
 *   any. With `isCounted`, a later count includes the change, so on hand does not limit it.
 * @property {(row: Row, attempt: import("../../parts/forms.js").Attempt) => object} command
 * @property {(keyof Row)[]} guarded If one of these changes meanwhile, somebody else may have done the same job. No sale changes them.
 * @property {string} done
 * @property {boolean} [isCorrection] Whether it books a loss or a gain, whose value at cost may need a confirmation.
 * @property {(row: Row) => import("../../../shared/questions.js").Entry} [entry] The change of on hand, if it makes one.
 * @property {boolean} [isDatable] Whether the goods may have moved on an earlier day.
 * @property {() => import("../../../shared/note-date.js").Shipped | undefined} [shipment] The transfer that brought them, if any.
 * @property {boolean} [isDangerous]
 */

/** Often enough to show a sale before the form is filled in. */
const ROW_POLL_MS = 3000;

/** @type {(row: { storeId: string, itemId: string }) => Promise<Row>} */
export const readRow = ({ storeId, itemId }) => request(at`/inventory/${storeId}/items/${itemId}`);

/** @type {(row: Row) => Promise<string>} The computer's own clock may be wrong. */
export const clusterTime = async ({ storeId }) => (await request(at`/stores/${storeId}`)).cluster.now;

/** @type {(row: Row, effect: Effect) => Row} */
function withEffect(row, effect) {
  const next = { ...row, ...effect };
  const reserved = row.reserved + next.blocked - row.blocked;
  const available = next.onHand - reserved;
  const sellable = next.retired || isStopped(row.itemId) ? 0 : available - next.safetyStock + next.backorderLimit;
  return { ...next, reserved, available, sellable };
}

/** @type {(before: Row, after: Row) => HTMLElement} */
function comparison(before, after) {
  /** @param {"onHand" | "blocked" | "sellable"} name */
  function figure(name) {
    const current = amount(before[name], before.itemId);
    return before[name] === after[name] ? current : [`${current} → `, h("strong", {}, amount(after[name], before.itemId))];
  }
  return facts([
    [common.onHand(), figure("onHand")],
    [catalog.blocked(), before.blocked + after.blocked > 0 && figure("blocked")],
    [catalog.forSale(), figure("sellable")],
  ]);
}

/** @type {(change: Change, before: Row, after: Row) => import("./stock-fields.js").Question | null} */
function questionOf({ isCorrection }, before, after) {
  const { itemId } = before;
  const decimals = decimalsOf(itemId);
  const units = after.onHand - before.onHand || before.blocked - after.blocked || after.sellable - before.sellable;
  const cost = exactCostOf(entryOf(itemId));
  const valueMinor = cost ? (Math.abs(units) / 10 ** decimals) * minorOfOne(cost) : 0;
  const breaksPromises = before.reserved > before.blocked && after.available < Math.min(0, before.available);
  const warnings = [
    isCorrection && valueMinor >= LARGE_VALUE_MINOR && text.largeValue({ change: signed(units, itemId) }),
    breaksPromises && text.breaksPromises(),
  ].filter(Boolean);
  return warnings.length > 0 ? { warning: warnings.join(" "), answer: Math.abs(units), decimals } : null;
}

/** @type {(opened: Row, change: Change) => void} `opened` has just been read. */
export function openBalanceDialog(opened, change) {
  const { storeId, itemId } = opened;
  const preview = h("div", { class: "o-card", role: "status", "data-preview": true });
  const confirmation = typedConfirmation();
  const questions = entryQuestions();
  const date = noteDateField();
  let row = opened;
  let countedMs = -Infinity;

  async function readLastCount() {
    if (date.inputs.isEarlier()) countedMs = lastCountMs(await readHistory(opened));
  }
  // If the cluster stays out of reach, submitting says so.
  date.inputs.date.addEventListener("change", () => readLastCount().then(show, () => {}));

  function rowAfter() {
    const isCounted = countedMs >= Date.parse(date.read() ?? "");
    return withEffect(row, { ...change.effect(row, isCounted), ...(isCounted && { onHand: row.onHand }) });
  }

  function show() {
    let after = row;
    try {
      after = rowAfter();
    } catch (error) {
      // Submitting reports what is wrong with a field.
      if (!(error instanceof InputError)) throw error;
    }
    preview.replaceChildren(comparison(row, after));
    if (row.onHand !== opened.onHand) preview.append(hint(text.movedMeanwhile({ change: signed(row.onHand - opened.onHand, itemId) })));
    confirmation.show(questionOf(change, row, after));
  }

  async function follow() {
    if (!preview.isConnected) return;
    // If the cluster stays out of reach, submitting says so.
    const latest = await readRow(opened).catch(() => row);
    // While the fields are locked, the row may already include this change.
    if (latest.version > row.version && !preview.closest(":disabled")) {
      row = latest;
      show();
    }
    setTimeout(follow, ROW_POLL_MS);
  }

  const prepare = oncePerAttempt(async (attempt) => {
    row = await readRow(opened);
    if (row.itemId !== itemId || change.guarded.some((name) => row[name] !== opened[name])) throw staleError();
    await readLastCount();
    show();
    const after = rowAfter();
    const occurredAt = date.read(change.shipment?.());
    const command = { ...change.command(row, attempt), ...(occurredAt && { occurredAt }) };
    if (change.entry) await questions.check([{ storeId, itemId, onHand: row.onHand, occurredAt, ...change.entry(row) }]);
    confirmation.check(questionOf(change, row, after));
    return command;
  });

  openDialog(change.title, {
    content: [
      h("p", {}, h("strong", {}, userText(nameOf(itemId))), " · ", userText(storeName(storeId))),
      h("fieldset", { oninput: show, onchange: show }, ...change.content, change.isDatable && date.element),
      preview,
      questions.element,
      confirmation.element,
    ],
    submit: change.title,
    isDangerous: change.isDangerous,
    async act(attempt) {
      const response = await write(attempt.key, "POST", "/batch", { atomic: true, commands: [await prepare(attempt)] });
      const done = await date.confirm(change.done, storeId, response);
      // The change is saved, whether or not its result can be read.
      const result = await readRow(opened).catch(() => null);
      if (!result) return { message: done };
      return {
        message: `${done} ${text.result({ onHand: amount(result.onHand, itemId), sellable: amount(result.sellable, itemId) })}`,
      };
    },
  });
  show();
  setTimeout(follow, ROW_POLL_MS);
}
