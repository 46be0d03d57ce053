// @ts-check
// Words what a job says about a file, from its codes and parameters.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { isReadable } from "../../../shared/errors.js";
import { dateTime } from "../../../shared/locale.js";
import { refusals } from "../../messages/messages-office-file-refusals.js";
import { rejections, skipLabels } from "../../messages/messages-office-file-rejections.js";
import { warnings } from "../../messages/messages-office-file-warnings.js";
import { text } from "../../messages/messages-office-files.js";
import { inEnglish } from "../../parts/english.js";
import { withFieldNames } from "./upload-options.js";

/** @typedef {import("../../data/jobs.js").FileMessage} FileMessage */

/** @type {Map<string, (values: any) => string>} */
const WORDINGS = new Map(Object.entries({ ...refusals, ...rejections, ...warnings }));
const SKIP_LABELS = new Map(Object.entries(skipLabels));

/** @param {string} message For a text that has no code. */
export const english = (message) => inEnglish(withFieldNames(message));

/** @param {string} name */
export const fieldName = (name) => (Object.hasOwn(text, `field_${name}`) ? text[/** @type {"field_item"} */ (`field_${name}`)]() : name);

/** @type {(name: string, value: any) => unknown} */
function shown(name, value) {
  if (Array.isArray(value)) return value.map((one) => `“${one}”`).join(", ");
  if (name === "field") return fieldName(value);
  return name === "time" ? dateTime(value) : value;
}

/** @param {FileMessage} message */
export function sentence({ code, params, message, reason }) {
  const values = Object.fromEntries(Object.entries(params).map(([name, value]) => [name, shown(name, value)]));
  if (params.identical) return text.identicalLine({ earlier: params.earlier, drop: text.dropDuplicates(), sum: text.sumDuplicates() });
  return WORDINGS.get(code)?.(values) ?? withFieldNames(message ?? reason ?? code);
}

/** @param {FileMessage} message The sentence, with any detail from a lower layer. */
export const fileMessage = (message) =>
  h(
    "span",
    { "data-code": message.code },
    userText(sentence(message)),
    message.params.detail &&
      (isReadable(message.params.detail) ? [" (", english(message.params.detail), ")"] : english(message.params.detail)),
  );

/** @param {{ skippedByReason: Record<string, number>, warningDetails: FileMessage[] }} report */
export const fileNotes = ({ skippedByReason, warningDetails }) => [
  ...Object.entries(skippedByReason).map(([label, count]) =>
    h("p", {}, text.skipped({ count }), " ", SKIP_LABELS.get(label)?.() ?? english(label)),
  ),
  ...warningDetails.map((warning) => h("p", {}, fileMessage(warning))),
];
