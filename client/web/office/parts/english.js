// @ts-check
// Shows a text of the cluster, an agent or a command, which is always in English.

import { userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { isReadable } from "../../shared/errors.js";
import { RequestError } from "../../shared/transport.js";
import { isStale } from "../data/failures.js";
import { JobError } from "../data/jobs.js";
import { text } from "../messages/messages-office-errors.js";

/** @param {string} english It is folded away unless the viewer can read it. */
export function inEnglish(english) {
  const original = h("span", { lang: "en" }, userText(english));
  return isReadable(english) ? original : h("details", {}, h("summary", {}, text.forOperator()), original);
}

/** @param {unknown} error The original that `failureText` has replaced with a translation. */
export function failureDetails(error) {
  const detail = error instanceof JobError ? error.detail : error instanceof RequestError && !isStale(error) && error.problem.detail;
  return detail && !isReadable(detail) ? [inEnglish(detail)] : [];
}
