// @ts-check
// An upload or a posted stocktake: its movements, and undoing them.

import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { referenceText } from "../../../shared/references.js";
import { refresh } from "../../app/router.js";
import { at, find, request } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { runJob } from "../../data/jobs.js";
import { listOf } from "../../data/sources.js";
import { storeName } from "../../data/stores.js";
import { may, requiredStore } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { text } from "../../messages/messages-office-files.js";
import { text as common } from "../../messages/messages-office.js";
import { failureDetails } from "../../parts/english.js";
import { openDialog } from "../../parts/forms.js";
import { action, banner, card, figures, hint, page } from "../../parts/layout.js";
import { movementList } from "../../parts/movement-list.js";
import { progressBar } from "../../parts/progress.js";
import { itemColumns, quantityColumn, storeColumn } from "../../parts/table.js";
import { fieldValue } from "./field-values.js";
import { english, fieldName } from "./file-messages.js";
import { running, uploads } from "./uploads.js";

/**
 * @typedef {{ storeId: string, itemId: string, before: number, after: number | null, reason?: string }} ListedRow
 * @typedef {{ storeId?: string, itemId: string, field: string, before: unknown, after: unknown, reason?: string }} ListedField
 * @typedef {{ restored: number, kept: number, alreadyRestored: number, forgotten: number, restoredValues: ListedField[],
 *   keptValues: ListedField[] }} FieldReport
 * @typedef {{ undone: number, alreadyUndone: number, skipped: number, refused: number, changes: ListedRow[], skippedRows: ListedRow[],
 *   refusedRows: ListedRow[], mergedRows: ListedRow[], fields: FieldReport, failure?: string }} UndoReport
 */

const REASONS = new Map([
  ["counted since", text.countedSince],
  ["removed since", text.removedSince],
  ["changed since", text.changedSince],
  ["the item has stock in this unit", text.unitInUse],
]);

/** @param {string | undefined} reason */
const reasonOf = (reason) => reason && (REASONS.get(reason)?.() ?? english(reason));

/** @type {(name: string, title: string, fields: ListedField[]) => Promise<HTMLElement> | null} */
const fieldList = (name, title, fields) =>
  fields.length === 0
    ? null
    : listCard({
        name,
        title,
        source: fields,
        items: ({ itemId }) => [itemId],
        pageSize: 20,
        columns: [
          { title: common.store(), value: ({ storeId }) => (storeId ? storeName(storeId) : common.allStores()) },
          ...itemColumns((/** @type {ListedField} */ { itemId }) => itemId),
          { title: text.setting(), value: ({ field }) => fieldName(field) },
          { title: text.now(), value: ({ field, before, itemId }) => fieldValue(field, before, itemId) },
          { title: text.after(), value: ({ field, after, itemId }) => fieldValue(field, after, itemId) },
          fields.some(({ reason }) => reason) && {
            title: common.notes(),
            value: ({ reason }) => reason,
            show: ({ reason }) => reasonOf(reason),
          },
        ],
      });

/** @type {(name: string, title: string, rows: ListedRow[]) => Promise<HTMLElement> | null} */
const rowList = (name, title, rows) =>
  rows.length === 0
    ? null
    : listCard({
        name,
        title,
        source: rows,
        items: ({ itemId }) => [itemId],
        pageSize: 20,
        columns: [
          storeColumn((/** @type {ListedRow} */ { storeId }) => storeId),
          ...itemColumns(
            (/** @type {ListedRow} */ { itemId }) => itemId,
            ({ storeId }) => storeId,
          ),
          quantityColumn(text.now(), (/** @type {ListedRow} */ { before }) => before),
          quantityColumn(text.after(), (/** @type {ListedRow} */ { after }) => after),
          {
            title: common.notes(),
            value: ({ reason }) => reason,
            show: ({ reason, after }) => reasonOf(reason) ?? (after === null && text.rowRemoved()),
          },
        ],
      });

/** @type {(runId: string, report: UndoReport) => void} */
function openUndo(runId, { undone, alreadyUndone, fields }) {
  const progress = progressBar();
  progress.element.hidden = true;
  async function act() {
    progress.element.hidden = false;
    /** @type {UndoReport} */
    const report = await runJob("undo", { run: runId }, progress).finally(() => (progress.element.hidden = true));
    // After a lost response, the rows of the earlier submission count too.
    const sentences = [
      undone > 0 && text.undoneRows({ count: report.undone + report.alreadyUndone - alreadyUndone }),
      report.skipped + report.refused > 0 && text.leftRows({ count: report.skipped + report.refused }),
      fields.restored > 0 && text.restoredValues({ count: report.fields.restored }),
      report.fields.kept > 0 && text.keptValues({ count: report.fields.kept }),
    ];
    return { message: sentences.filter(Boolean).join(" ") };
  }
  openDialog(text.undo(), {
    content: [
      undone > 0 && h("p", {}, text.confirmUndo({ count: undone })),
      fields.restored > 0 && h("p", {}, text.restoresValues({ count: fields.restored })),
      progress.element,
    ],
    submit: text.undo(),
    isDangerous: true,
    act,
  });
}

/**
 * Shows what an undo would do, which also tells whether it is done.
 * @type {(runId: string, element: HTMLElement, signal: AbortSignal) => Promise<void>}
 */
async function previewUndo(runId, element, signal) {
  const progress = progressBar();
  element.replaceChildren(card(text.checkingUndo(), progress.element));
  try {
    /** @type {UndoReport} */
    const report = await runJob("undo", { run: runId, "dry-run": true }, { ...progress, signal });
    if (report.failure && report.refused + report.fields.forgotten === 0) throw new Error(text.runIsGrowing());
    const lists = await Promise.all([
      rowList("undo-changes", text.undoWouldChange(), report.changes),
      rowList("undo-merged", text.undoMerged(), report.mergedRows),
      rowList("undo-skipped", text.undoLeaves(), [...report.skippedRows, ...report.refusedRows]),
      fieldList("undo-restored", text.undoWouldRestore(), report.fields.restoredValues),
      fieldList("undo-kept", text.undoWouldKeep(), report.fields.keptValues),
      report.fields.forgotten > 0 ? banner("warn", text.forgottenValues({ count: report.fields.forgotten })) : null,
    ]);
    const isUndone = report.alreadyUndone + report.fields.alreadyRestored > 0;
    const top =
      report.undone + report.fields.restored === 0
        ? banner(isUndone ? "good" : "warn", h("b", {}, isUndone ? text.alreadyUndone() : text.nothingToUndo()))
        : h(
            "section",
            { class: "o-card o-card-top" },
            h("div", {}, h("h2", {}, text.undo()), hint(text.undoExplained())),
            action("undo", text.undo(), () => openUndo(runId, report), "primary"),
          );
    const totals = figures([
      [text.rowsToUndo(), number(report.undone)],
      [text.rowsUndone(), number(report.alreadyUndone)],
      [text.rowsLeft(), number(report.skipped + report.refused), report.skipped + report.refused > 0 && "warn"],
    ]);
    element.replaceChildren(top, totals, ...lists.filter((list) => list !== null));
  } catch (error) {
    element.replaceChildren(
      banner(
        "bad",
        failureText(error),
        failureDetails(error),
        action("preview", common.tryAgain(), () => previewUndo(runId, element, signal)),
      ),
    );
  }
}

/** @type {import("../../app/router.js").Screen} */
export async function runScreen({ ids: [runId], query, signal }) {
  const [job, upload] = [running.get(runId), uploads().find((one) => one.runId === runId)];
  if (job) {
    void job.ended.then(() => void (signal.aborted || refresh()));
    return page(upload?.name ?? common.run(), { back: ["/upload", common.upload()] }, card(text.stillRunning(), job.progress));
  }
  // A run that has changed only the catalog has no movements.
  const hasChanges = may.stock() && (await request(at`/runs/${runId}/changes`, { limit: 1 })).total > 0;
  const hasMovements = await (hasChanges ? find : request)(at`/runs/${runId}`);
  const source = hasMovements ? listOf("/movements", "movements", { runId, storeId: requiredStore(query) }) : [];
  const [movements, undo] = [
    await listCard({ ...movementList(), name: "run", title: common.movements(), source, pageSize: 20 }),
    h("div", { class: "o-stack", id: "undo" }),
  ];
  if (may.stock()) void previewUndo(runId, undo, signal);
  // A posted stocktake's run has its UUID.
  const stocktakeUrl = at`/stocktakes/${runId.replace("RUN", "ST")}`;
  const stocktake = upload ? null : await find(stocktakeUrl, { limit: 1 });
  if (stocktake)
    return page(
      text.postingOf({ name: referenceText(stocktake.reference) ?? storeName(stocktake.storeId) }),
      { back: [stocktakeUrl, common.stocktake()] },
      undo,
      movements,
    );
  return page(
    upload?.name ?? common.run(),
    { back: may.stock() ? ["/upload", common.upload()] : undefined, detail: runId },
    undo,
    movements,
  );
}
