// @ts-check
// An upload or a posted stocktake: its movements, and undoing them.

import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { refresh } from "../../app/router.js";
import { at, find, listOf, request } from "../../data/client.js";
import { failureText } from "../../data/failures.js";
import { runJob } from "../../data/jobs.js";
import { may, requiredStore } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-files.js";
import { text as common } from "../../messages/messages-office.js";
import { openDialog } from "../../parts/forms.js";
import { action, banner, card, figures, hint, page } from "../../parts/layout.js";
import { movementList } from "../../parts/movement-list.js";
import { progressBar } from "../../parts/progress.js";
import { itemColumns, listCard, quantityColumn, storeColumn } from "../../parts/table.js";
import { english } from "./upload-report.js";
import { running, uploads } from "./uploads.js";

/**
 * @typedef {{ storeId: string, itemId: string, before: number, after: number | null, reason?: string }} ListedRow
 * @typedef {{ undone: number, alreadyUndone: number, skipped: number, refused: number, changes: ListedRow[], skippedRows: ListedRow[],
 *   refusedRows: ListedRow[], mergedRows: ListedRow[], failure?: string }} UndoReport
 */

/** @param {string | undefined} reason */
const reasonOf = (reason) =>
  reason === "counted since" ? text.countedSince() : reason === "removed since" ? text.removedSince() : reason && english(reason);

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
function openUndo(runId, { undone, alreadyUndone }) {
  const progress = progressBar();
  progress.element.hidden = true;
  async function act() {
    progress.element.hidden = false;
    /** @type {UndoReport} */
    const report = await runJob("undo", { run: runId }, progress).finally(() => (progress.element.hidden = true));
    // After a lost response, the rows of the earlier submission count too.
    return {
      message:
        text.undoneRows({ count: report.undone + report.alreadyUndone - alreadyUndone }) +
        (report.skipped + report.refused > 0 ? ` ${text.leftRows({ count: report.skipped + report.refused })}` : ""),
    };
  }
  openDialog(text.undo(), {
    content: [h("p", {}, text.confirmUndo({ count: undone })), progress.element],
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
    if (report.failure && report.refused === 0) throw new Error(text.runIsGrowing());
    const lists = await Promise.all([
      rowList("undo-changes", text.undoWouldChange(), report.changes),
      rowList("undo-merged", text.undoMerged(), report.mergedRows),
      rowList("undo-skipped", text.undoLeaves(), [...report.skippedRows, ...report.refusedRows]),
    ]);
    const top =
      report.undone === 0
        ? banner(
            report.alreadyUndone > 0 ? "good" : "warn",
            h("b", {}, report.alreadyUndone > 0 ? text.alreadyUndone() : text.nothingToUndo()),
          )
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
  await request(at`/runs/${runId}`);
  const source = listOf("/movements", "movements", { runId, storeId: requiredStore(query) });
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
      text.postingOf({ name: stocktake.reference ?? stocktake.storeId }),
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
