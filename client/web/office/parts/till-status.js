// @ts-check
// The badges and columns that say how a store stands with its till.

import { badge, userText } from "../../shared/components.js";
import { h } from "../../shared/elements.js";
import { agreedFor, writeBackStates } from "../data/tills.js";
import { text as attention } from "../messages/messages-office-attention.js";
import { periods, text, writeBackLabels } from "../messages/messages-office-tills.js";
import { timeColumn } from "./table.js";

/** @typedef {import("../../shared/api-types.d.ts").StoreStatus} StoreStatus */

/** @type {Record<import("../data/tills.js").WriteBackState, "good" | "warn" | undefined>} */
const COLOURS = { shadow: undefined, live: "good", paused: "warn", pausedByOperator: "warn", pauseRequested: "warn" };

/** @param {import("../data/tills.js").Period} period */
export const periodText = ({ unit, count }) => (count === 0 ? text.underAMinute() : periods[unit]({ count }));

/** @param {import("../../shared/components.js").Child[]} content */
const badges = (content) => h("span", { class: "o-badges" }, content);

/** @param {StoreStatus} status */
export function writeBackBadges(status) {
  const states = writeBackStates(status);
  return states.length > 0 && badges(states.map((state) => badge(writeBackLabels[state](), COLOURS[state])));
}

/** @param {StoreStatus} status */
function agreementText(status) {
  if (!status.agent) return null;
  const { comparison } = status.agent;
  if (!comparison) return text.notCompared();
  const period = agreedFor(status);
  if (!period) return text.rowsDiffer({ count: comparison.differingRows, rows: comparison.rows });
  return (status.silent ? text.agreed : text.agrees)({ period: periodText(period) });
}

/** @param {StoreStatus} status */
export function agreement(status) {
  const label = agreementText(status);
  if (!label) return null;
  if (status.agent?.comparison?.differingRows) return badge(label, "bad");
  const isCurrent = status.agreesSince && !status.silent;
  return badges([h("span", { "data-state": !isCurrent && "quiet" }, label), status.readyToCutOver ? badge(text.ready(), "good") : null]);
}

/** @param {StoreStatus} status */
const agentCell = ({ agent }) =>
  (agent?.version || agent?.settingsHash) &&
  h("span", { class: "o-item o-agent" }, userText(agent.version ?? ""), h("small", {}, userText(agent.settingsHash ?? "")));

/**
 * Three columns on the screen. A download has each fact in a column of its own.
 * @template T
 * @param {(record: T) => StoreStatus | undefined} statusOf
 * @returns {import("./table.js").Column<T>[]}
 */
export function tillColumns(statusOf) {
  /** @type {import("./table.js").Column<StoreStatus>[]} */
  const downloaded = [
    { title: text.comparedRows(), value: ({ agent }) => agent?.comparison?.rows },
    { title: text.differingRows(), value: ({ agent }) => agent?.comparison?.differingRows },
    timeColumn(text.agreesSince(), (/** @type {StoreStatus} */ status) => status.agreesSince),
    timeColumn(attention.lastHeard(), (/** @type {StoreStatus} */ status) => status.lastHeartbeatAt),
    { title: text.ready(), value: ({ readyToCutOver }) => (readyToCutOver ? text.yes() : null) },
    { title: text.agentVersion(), value: ({ agent }) => agent?.version },
    { title: text.settingsHash(), value: ({ agent }) => agent?.settingsHash },
  ];
  /** @type {import("./table.js").Column<StoreStatus>[]} */
  const columns = [
    {
      title: text.writeBack(),
      value: (status) =>
        writeBackStates(status)
          .map((state) => writeBackLabels[state]())
          .join(", "),
      show: writeBackBadges,
    },
    { title: text.tillStock(), value: agreementText, show: agreement },
    { title: text.agent(), show: agentCell },
    ...downloaded.map((column) => ({ ...column, isHidden: true })),
  ];
  /** @type {<Cell>(cell: (status: StoreStatus) => Cell) => (record: T) => Cell | undefined} */
  const ofRecord = (cell) => (record) => {
    const status = statusOf(record);
    return status && cell(status);
  };
  return columns.map(({ value, show, sortBy, ...column }) => ({
    ...column,
    sortBy: sortBy && ofRecord(sortBy),
    value: value && ofRecord(value),
    show: show && ofRecord(show),
  }));
}
