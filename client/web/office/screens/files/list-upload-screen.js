// @ts-check
// Uploads a list of stores or of transfers: a preview first, and then the same bytes and options for real.

import { h } from "../../../shared/elements.js";
import { number } from "../../../shared/locale.js";
import { notify } from "../../../shared/store-toast.js";
import { RequestError } from "../../../shared/transport.js";
import { failureText } from "../../data/failures.js";
import { runJob } from "../../data/jobs.js";
import { forgetStoreNames } from "../../data/stores.js";
import { may } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-files.js";
import { text as common } from "../../messages/messages-office.js";
import { field } from "../../parts/fields.js";
import { action, banner, card, figures, hint, page } from "../../parts/layout.js";
import { progressBar } from "../../parts/progress.js";
import { listCard } from "../../parts/table.js";
import { LIST_KINDS } from "./list-kinds.js";
import { errorBanner, fileInput, takeFile, uploadTabs } from "./upload-parts.js";
import { english, rejectedList, skippedNotes } from "./upload-report.js";

/** @typedef {import("./upload-parts.js").ChosenFile} ChosenFile */
/** @typedef {import("../../data/client.js").Parameters} Parameters */
/**
 * @typedef {object} ListReport
 * @property {boolean} dryRun
 * @property {number} applied
 * @property {number} unchanged
 * @property {number} rejected
 * @property {Record<string, number>} skippedByReason
 * @property {{ line: number, id: string, change: string }[]} changes
 * @property {import("./upload-report.js").Rejection[]} rejections
 * @property {string[]} warnings
 */

/** @type {(report: ListReport, namesStores: boolean) => Promise<HTMLElement[]>} */
async function reportParts({ dryRun, applied, unchanged, rejected, skippedByReason, changes, rejections, warnings }, namesStores) {
  /** @type {(listed: unknown[], total: number) => string | false} */
  const firstOf = (listed, total) => total > listed.length && text.firstOf({ count: listed.length, total });
  const notes = [...skippedNotes(skippedByReason), ...warnings.map((warning) => h("p", {}, english(warning)))];
  const parts = await Promise.all([
    figures([
      [dryRun ? text.linesToApply() : text.linesApplied(), number(applied)],
      [text.linesUnchanged(), number(unchanged)],
      [text.rejectedLines(), number(rejected), rejected > 0 && "bad"],
    ]),
    notes.length > 0 && banner("warn", notes),
    rejected > 0 && rejectedList(rejections, [text.listRejectedAbout(), firstOf(rejections, rejected)]),
    applied > 0 &&
      listCard({
        name: "changes",
        title: text.changes(),
        about: firstOf(changes, applied) || undefined,
        source: changes,
        pageSize: 20,
        columns: [
          { title: text.line(), value: ({ line }) => line, isNumber: true },
          { title: namesStores ? common.store() : common.id(), value: ({ id }) => id, isHidden: !namesStores },
          { title: common.change(), value: ({ change }) => change, show: ({ change }) => english(change) },
        ],
      }),
  ]);
  return parts.filter((part) => part !== false);
}

/** @type {import("../../app/router.js").Screen} */
export async function listUploadScreen({ ids: [name], signal }) {
  if (!may.stock()) throw new RequestError(403, { code: "forbidden" });
  const describe = LIST_KINDS.get(name);
  if (!describe) throw new RequestError(404);
  const kind = await describe();
  const [chooser, result] = [fileInput(), h("div", { class: "o-stack", id: "upload-result" })];
  const fields = h("fieldset", {}, field(text.file(), chooser, kind.fileHint), kind.elements);
  /** @type {ChosenFile | null} */
  let file = null;
  let previewing = new AbortController();

  async function preview() {
    previewing.abort();
    const own = (previewing = new AbortController());
    if (!file) return result.replaceChildren();
    const [chosen, progress] = [file, progressBar()];
    result.replaceChildren(card(text.reading(), progress.element));
    try {
      const parameters = { ...(await kind.read()), file: chosen.name };
      const options = { ...progress, file: await chosen.bytes, signal: AbortSignal.any([signal, own.signal]) };
      /** @type {ListReport} */
      const report = await runJob(kind.job, { ...parameters, "dry-run": true }, options);
      const parts = await reportParts(report, name === "stores");
      if (own.signal.aborted) return;
      result.replaceChildren(
        report.applied > 0 ? decision(parameters, chosen) : card(text.preview(), hint(text.nothingWouldChange())),
        ...parts,
      );
    } catch (error) {
      if (!own.signal.aborted) result.replaceChildren(errorBanner(error), h("div", {}, action("preview", common.tryAgain(), preview)));
    }
  }

  /** @type {(parameters: Parameters, chosen: ChosenFile) => HTMLElement} */
  function decision(parameters, chosen) {
    const [status, unsaved] = [h("div", { class: "o-stack" }), hint([text.previewHint(), kind.caveat].join(" "))];
    const confirm = action("apply", text.apply(), apply, "primary");
    async function apply() {
      const progress = progressBar();
      fields.disabled = confirm.disabled = true;
      unsaved.remove();
      status.replaceChildren(progress.element, hint(text.keepsRunning()));
      try {
        /** @type {ListReport} */
        const report = await runJob(kind.job, parameters, { ...progress, file: await chosen.bytes }).finally(forgetStoreNames);
        const outcome = report.rejected > 0 ? text.appliedInPart({ count: report.rejected }) : text.applied();
        if (signal.aborted) return void notify(outcome, "good");
        const done = Object.assign(banner(report.rejected > 0 ? "warn" : "good", h("b", {}, outcome)), { role: "status" });
        result.replaceChildren(done, ...(await reportParts(report, name === "stores")));
        [file, chooser.value] = [null, ""];
      } catch (error) {
        if (signal.aborted) return void notify(failureText(error), "bad");
        status.replaceChildren(errorBanner(error), hint(text.applyAgain()));
      } finally {
        fields.disabled = confirm.disabled = false;
      }
    }
    const top = h("div", { class: "o-card-top" }, h("div", {}, h("h2", {}, text.preview()), unsaved), confirm);
    return h("section", { class: "o-card" }, top, status);
  }

  fields.addEventListener("change", (/** @type {Event} */ event) => {
    if (event.target !== chooser) return file && preview();
    const taken = takeFile(chooser);
    file = taken.file;
    preview();
    if (taken.error) result.replaceChildren(errorBanner(taken.error));
  });
  return page(kind.title, { detail: text.listExplained() }, uploadTabs(), h("div", { class: "o-card o-form" }, fields), result);
}
