// @ts-check
// The card on a store's page that compares it with its till, and the dialogs that pause and resume write-back.

import { userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { canBeId } from "../../../shared/ids.js";
import { dateTime } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { entryOf, loadItems } from "../../data/catalog.js";
import { at, request, write } from "../../data/client.js";
import { storeName } from "../../data/stores.js";
import { decimalText } from "../../data/till-quantities.js";
import { WRITE_BACK_PAUSED, periodOf, writeBackStates } from "../../data/tills.js";
import { may } from "../../data/viewer.js";
import { text as attention } from "../../messages/messages-office-attention.js";
import { text, writeBackHints } from "../../messages/messages-office-tills.js";
import { text as common } from "../../messages/messages-office.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { actionLink, banner, facts, hint } from "../../parts/layout.js";
import { detailsOf } from "../../parts/letter-causes.js";
import { itemLink } from "../../parts/links.js";
import { tableFrame, tableParts } from "../../parts/table.js";
import { agreement, periodText, writeBackBadges } from "../../parts/till-status.js";
import { applyTo } from "../attention/letter-forms.js";

/** @typedef {import("../../../shared/api-types.d.ts").StoreStatus} StoreStatus */
/** @typedef {import("../../../shared/api-types.d.ts").TillDifference} Difference */
/** @typedef {import("../../../shared/api-types.d.ts").GroupedLetter} Letter */

/** An agent has one such notice at a time. Others remain only from agents that were replaced. */
const MAX_PAUSE_NOTICES = 20;

/** @type {(storeId: string) => Promise<Letter[]>} */
async function pauseNotices(storeId) {
  /** @type {import("../../../shared/api-types.d.ts").DeadLetterGroups} */
  const { groups } = await request("/dead-letter-groups", { storeId, cause: WRITE_BACK_PAUSED, limit: 10, letters: MAX_PAUSE_NOTICES });
  return groups.flatMap(({ letters }) => letters);
}

/** @param {Letter[]} notices */
const warnings = (notices) =>
  notices.length > 0 &&
  banner(
    "warn",
    h("p", {}, h("strong", {}, text.pausedItself())),
    notices.map(({ reason }) => h("p", {}, detailsOf(reason, WRITE_BACK_PAUSED))),
  );

/** @param {StoreStatus} status */
function openPause({ storeId, silent }) {
  openDialog(text.pauseIn({ store: storeName(storeId) }), {
    content: [h("p", {}, text.pauseExplained()), silent && banner("warn", text.pauseWhileSilent())],
    submit: text.pause(),
    async act({ key }) {
      await write(key, "PUT", at`/stores/${storeId}/write-back`, { paused: true });
      return { message: text.pauseSaved() };
    },
  });
}

/** @param {string} store Deleting a notice approves its warning, so only those that the dialog shows are deleted. */
async function openResume(store) {
  const notices = await pauseNotices(store);
  const approves = notices.length > 0;
  openDialog(text.resumeIn({ store: storeName(store) }), {
    content: [h("p", {}, text.resumeExplained()), warnings(notices), approves && h("p", {}, text.resumeApproves())],
    submit: approves ? text.approveAndResume() : text.resume(),
    isDangerous: approves,
    async act({ key }) {
      await write(key, "PUT", at`/stores/${store}/write-back`, { paused: false });
      if (approves) await applyTo("removeDeadLetter", notices);
      return { message: text.resumeSaved() };
    },
  });
}

/** @param {string | null | undefined} quantity It is absent if only the other side knows the item. */
const side = (quantity) => (quantity ? userText(decimalText(quantity)) : h("span", { "data-state": "quiet" }, text.noRow()));

/** @type {(status: StoreStatus, isOpen: boolean) => Promise<HTMLElement | null>} */
async function differences({ storeId, agent }, isOpen) {
  const { largest = [], differingRows = 0 } = agent?.comparison ?? {};
  if (largest.length === 0) return null;
  // A till's own name for an item may be no valid id, and the table is useful without the catalog's names.
  await loadItems(largest.map(({ itemId }) => itemId).filter(canBeId)).catch(() => {});
  /** @param {Difference} difference */
  function item({ itemId, holdfast }) {
    if (holdfast && canBeId(itemId)) return itemLink(itemId, storeId);
    return entryOf(itemId) ? itemLink(itemId) : userText(itemId);
  }
  const { head, row } = tableParts([
    { title: common.item(), show: item },
    { title: text.inTill(), show: ({ till }) => side(till), isNumber: true },
    { title: text.inHoldfast(), show: ({ holdfast }) => side(holdfast), isNumber: true },
  ]);
  return h(
    "details",
    { open: isOpen },
    h("summary", {}, text.largest()),
    differingRows > largest.length && hint(text.moreDifferences({ shown: largest.length, total: differingRows })),
    tableFrame(text.largest(), head, h("tbody", {}, largest.map(row))),
  );
}

/** @param {StoreStatus} status */
function explanation(status) {
  const { agent, readyToCutOver } = status;
  // An agent in shadow mode never confirms a pause.
  if (agent?.mode === "SHADOW" && status.writeBackPaused) return hint(text.pausedInShadow());
  const state = writeBackStates(status).at(-1);
  if (!state) return null;
  const wait = state === "shadow" && agent?.comparison && !readyToCutOver && agent.readyAfterSeconds;
  return hint(writeBackHints[state](), wait ? ` ${text.readyWhen({ period: periodText(periodOf(wait)) })}` : null);
}

/**
 * Resolves to null for a store whose heartbeats say nothing of a till.
 * @type {(status: StoreStatus, options: { showsDifferences: boolean }) => Promise<HTMLElement | null>}
 */
export async function tillCard(status, { showsDifferences }) {
  const { storeId, agent, writeBackPaused, lastHeartbeatAt } = status;
  if (!agent && !writeBackPaused) return null;
  const [notices, table] = await Promise.all([may.floor(storeId) ? pauseNotices(storeId) : [], differences(status, showsDifferences)]);
  const mayChange = may.administer();
  const actions = [
    may.floor(storeId) && actionLink(url("/attention/notices", { store: storeId }), attention.notices()),
    mayChange && Boolean(agent?.mode) && !writeBackPaused && dialogAction("pause-write-back", text.pause(), () => openPause(status)),
    mayChange &&
      (writeBackPaused || notices.length > 0) &&
      dialogAction("resume-write-back", text.resume(), () => openResume(storeId), "primary"),
  ];
  return h(
    "section",
    { class: "o-card o-list o-till" },
    h("div", { class: "o-card-top" }, h("h2", {}, text.till()), h("div", { class: "o-actions" }, actions)),
    facts([
      [text.writeBack(), writeBackBadges(status)],
      [text.tillStock(), agreement(status)],
      [attention.lastHeard(), lastHeartbeatAt && dateTime(lastHeartbeatAt)],
      [text.agentVersion(), agent?.version && userText(agent.version)],
      [text.settingsHash(), agent?.settingsHash && userText(agent.settingsHash)],
    ]),
    warnings(notices) || explanation(status),
    table,
  );
}
