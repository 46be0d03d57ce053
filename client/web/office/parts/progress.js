// @ts-check
// The progress of a job.

import { h } from "../../shared/elements.js";
import { steps, text } from "../messages/messages-office.js";

export function progressBar() {
  const [label, bar] = [h("span", {}, text.starting()), h("progress", { "aria-label": text.progress() })];
  /** @param {import("../data/jobs.js").Progress} progress */
  function onProgress({ step, done, total }) {
    const name = Object.hasOwn(steps, step) ? steps[/** @type {keyof typeof steps} */ (step)]() : text.progress();
    // The step `read` counts bytes.
    label.textContent = total > 0 && step !== "read" ? text.stepOf({ step: name, done, total }) : name;
    if (total > 0) Object.assign(bar, { max: total, value: done });
  }
  return { element: h("div", { class: "o-progress" }, label, bar), onProgress };
}
