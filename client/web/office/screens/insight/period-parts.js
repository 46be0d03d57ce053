// @ts-check
// The closed periods on Month end: whether the days shown are closed, the list of periods, and closing and reopening one.

import { badge, userText } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { dateTime, dayRange } from "../../../shared/locale.js";
import { url } from "../../../shared/navigation.js";
import { addDays, localDate } from "../../../shared/time-zone.js";
import { RequestError } from "../../../shared/transport.js";
import { pollWhileShown } from "../../app/polling.js";
import { refresh } from "../../app/router.js";
import { chainZone } from "../../data/chain-zone.js";
import { find, write } from "../../data/client.js";
import { overlapping } from "../../data/periods.js";
import { may } from "../../data/viewer.js";
import { listCard } from "../../lists/list-card.js";
import { closing as text, text as month } from "../../messages/messages-office-month.js";
import { text as common } from "../../messages/messages-office.js";
import { InputError, checkbox, choice, field } from "../../parts/fields.js";
import { dialogAction, openDialog } from "../../parts/forms.js";
import { banner, hint } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { zoneInput } from "../../parts/zone-form.js";

/** @typedef {import("../../../shared/api-types.d.ts").Period} Period */
/** @typedef {Pick<Period, "from" | "through">} Span */
/** @typedef {{ from: string, to: string }} Days */
/** @typedef {(days: Days) => Promise<(HTMLElement | false)[]>} ReadWarnings */

const POLL_MS = 1000;

/** @returns {Promise<Period[]>} Oldest first. */
export const readPeriods = async () => (await find("/periods"))?.periods ?? [];

/** @param {Span} span The first period has no start. */
export const periodName = ({ from, through }) => (from ? dayRange(from, through) : text.upTo({ day: dayRange(through, through) }));

/** @param {Span & { timeZone?: string }} period It keeps the zone in which it was closed. */
const periodUrl = ({ from, through, timeZone }) => url("/reports/month", { from, to: through, zone: timeZone !== chainZone() && timeZone });

/** @param {Period} period */
const periodLink = (period) => link(periodUrl(period), periodName(period));

/** @type {(report: Days & { closed?: boolean | null }, periods: Period[]) => { badge: HTMLElement, notice: HTMLElement | false }} */
export function closureOf(report, periods) {
  if (report.closed) return { badge: badge(text.closed(), "good"), notice: false };
  const touched = overlapping(periods, report);
  if (touched.length === 0) return { badge: badge(text.open()), notice: false };
  return { badge: badge(text.partlyClosed(), "warn"), notice: banner("warn", h("p", {}, text.partOfClosed()), touched.map(periodLink)) };
}

/** @type {(running: Period, signal: AbortSignal) => HTMLElement} Reads the screen again when the close or the reopening has ended. */
export function progressBanner(running, signal) {
  const label = (running.status === "CLOSING" ? text.closingDays : text.reopeningDays)({ days: periodName(running) });
  const bar = h("progress", { max: 100, value: running.progressPercent, "aria-label": label });
  pollWhileShown(signal, POLL_MS, async () => {
    // The work goes on through a change of leader, so a failed request is only repeated.
    const periods = await readPeriods().catch(() => [running]);
    const latest = periods.find(({ through, status }) => through === running.through && status === running.status);
    if (latest) bar.value = latest.progressPercent;
    else if (!signal.aborted) await refresh({ keepsDialog: true });
  });
  return h("div", { class: "o-card o-progress", role: "status" }, h("span", {}, label), bar);
}

/** @type {(span: Span, shown: Days, readWarnings: ReadWarnings) => Promise<void>} */
async function openClose(span, shown, readWarnings) {
  const zone = !chainZone() && zoneInput();
  if (zone && !may.administer()) throw new InputError(text.askForZone());
  // The days may be too old for a report, or no longer in the ledger.
  const warnings = await readWarnings({ from: span.from ?? shown.from, to: span.through }).catch(() => [banner("warn", text.notChecked())]);
  const acceptsLoss = checkbox("accept-data-loss");
  const lossChoice = Object.assign(choice(acceptsLoss, text.acceptDataLoss()), { hidden: true });
  openDialog(text.close(), {
    content: [
      h("p", {}, h("strong", {}, periodName(span)), !zone && ` · ${chainZone()}`),
      hint(text.closeExplained()),
      warnings,
      zone && field(month.timeZone(), zone, month.zoneExplained()),
      lossChoice,
    ],
    submit: text.close(),
    dismiss: text.goBack(),
    async act({ key }) {
      if (zone) await write(`${key}-zone`, "PUT", "/time-zone", { timeZone: zone.value });
      await write(key, "POST", "/periods/close", { through: span.through, acceptDataLoss: acceptsLoss.checked }).catch((error) => {
        if (!(error instanceof RequestError && error.code === "cursor_compacted")) throw error;
        lossChoice.hidden = false;
        throw new InputError(text.trimmedIntoPeriod(), acceptsLoss);
      });
      return { message: text.closeStarted(), url: periodUrl(span) };
    },
  });
}

/**
 * Offers to close all open days up to the last one that is shown, once that has ended.
 * @type {(shown: Days, periods: Period[], readWarnings: ReadWarnings) => HTMLElement | false}
 */
export function closeAction(shown, periods, readWarnings) {
  const last = periods.at(-1);
  const isClosable = shown.to < localDate(Date.now()) && (!last || (last.status === "CLOSED" && last.through < shown.to));
  const span = { from: last && addDays(last.through, 1), through: shown.to };
  return (
    may.editCatalog() && isClosable && dialogAction("close-period", text.close(), () => openClose(span, shown, readWarnings), "primary")
  );
}

/** @param {Period} period */
function openReopen(period) {
  openDialog(text.reopen(), {
    content: [h("p", {}, h("strong", {}, periodName(period))), hint(text.reopenExplained())],
    submit: text.reopen(),
    dismiss: text.goBack(),
    isDangerous: true,
    async act({ key }) {
      await write(key, "POST", "/periods/reopen", { through: period.through });
      return { message: text.reopenStarted() };
    },
  });
}

/** @param {Period[]} periods */
export async function periodList(periods) {
  const closed = periods.filter(({ status }) => status === "CLOSED");
  if (closed.length === 0) return null;
  return listCard({
    name: "periods",
    title: text.closedPeriods(),
    source: closed.toReversed(),
    isPlain: true,
    isDownloadable: false,
    pageSize: 12,
    columns: [
      { title: text.period(), show: periodLink },
      { title: month.timeZone(), show: ({ timeZone }) => timeZone },
      { title: text.closedAt(), show: ({ closedAt }) => dateTime(closedAt) },
      { title: common.who(), show: ({ closedBy }) => userText(closedBy ?? "–") },
      may.administer() && {
        title: common.actions(),
        show: (period) => period === periods.at(-1) && dialogAction("reopen-period", text.reopen(), () => openReopen(period)),
      },
    ],
  });
}
