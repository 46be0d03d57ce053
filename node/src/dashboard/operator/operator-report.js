// @ts-check
// The panel of promises kept and broken, count accuracy and losses, from `GET /report`.

import { Failed, ask } from "../api.js";
import { byId, fill, h, note, number } from "../dom.js";
import { dayChart } from "./operator-bars.js";
import { PagedTable } from "./operator-table.js";

/**
 * @typedef {Record<"kept" | "broken" | "moved" | "counts" | "exactCounts" | "lostUnits" | "foundUnits", number>} Figures
 * @typedef {Figures & { storeId: string }} StoreFigures
 * @typedef {{ complete: boolean, unreadRecords: number, ledgerStartsAt?: string, timeZone?: string, total: Figures,
 *   days: (Figures & { date: string })[],
 *   stores: StoreFigures[], losses: { reason: string, units: number }[] }} Report
 */

const PERIODS_DAYS = [7, 28, 91, 364];
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const TIMEOUT_MS = 30_000;
/** The pause between requests while the node reads its ledger, which leaves it time for other work. */
const PAUSE_MS = 200;

/** @type {(part: number, whole: number, scale: number) => number | null} */
const share = (part, whole, scale) => (whole > 0 ? Math.round((10 * scale * part) / whole) / 10 : null);
/** @type {Record<string, (figures: Figures) => number | null>} */
const MEASURES = {
  "Promises kept": ({ kept }) => kept,
  Broken: ({ broken }) => broken,
  "Broken per 1,000": ({ kept, broken }) => share(broken, kept + broken, 1000),
  Moved: ({ moved }) => moved,
  Counts: ({ counts }) => counts,
  "Exact counts, %": ({ counts, exactCounts }) => share(exactCounts, counts, 100),
  "Units lost": ({ lostUnits }) => lostUnits,
  "Units found": ({ foundUnits }) => foundUnits,
};
const CHARTS = {
  "Promises kept": { tone: "good" },
  "Broken per 1,000": { tone: "bad" },
  "Exact counts, %": { tone: "plain", top: 100 },
  "Units lost": { tone: "warn" },
};

/** @param {number | null} value */
const text = (value) => (value === null ? "–" : number(value));

const period = h(
  "select",
  { id: "report-period", onchange: refresh },
  PERIODS_DAYS.map((days) => h("option", { value: days, selected: days === 28 }, `${days} days`)),
);
const store = h("select", { id: "report-store", onchange: refresh }, h("option", { value: "" }, "all"));
const status = h("p", { class: "hint", role: "status" }, "The first report makes this node read its ledger.");
const body = h("div", { id: "report-body" });
/** @type {PagedTable<StoreFigures>} */
const stores = new PagedTable("Stores, with the most broken promises first", [
  { title: "Store", cell: ({ storeId }) => h("bdi", {}, storeId) },
  ...Object.entries(MEASURES).map(([title, of]) => ({
    title,
    isNumber: true,
    cell: (/** @type {StoreFigures} */ figures) => text(of(figures)),
  })),
]);
/** Identifies the latest read. The response to an earlier one is dropped. */
let turn = 0;
/** The browser's time zone, until the node refuses it. The days are then in UTC. */
let timeZone = new Intl.DateTimeFormat().resolvedOptions().timeZone;

export function startReport() {
  const show = h("button", { type: "button", class: "quiet", id: "report-show", onclick: refresh }, "Show report");
  const head = h("div", { class: "head" }, h("h2", { id: "report-title" }, "Promises, counts and losses"), show);
  const controls = h("div", { class: "controls" }, status, h("label", {}, "Store", store), h("label", {}, "Last", period));
  byId("attention")?.after(h("section", { class: "panel", id: "report", "aria-labelledby": "report-title" }, head, controls, body));
}

/** @returns {Promise<unknown>} */
async function refresh() {
  const own = ++turn;
  const localNow = Date.now() - (timeZone ? new Date().getTimezoneOffset() * MINUTE_MS : 0);
  const from = new Date(localNow - (Number(period.value) - 1) * DAY_MS).toISOString().slice(0, 10);
  const query = new URLSearchParams({
    from,
    consistency: "local",
    ...(timeZone && { timeZone }),
    ...(store.value && { storeId: store.value }),
  });
  fill(body);
  status.textContent = "Loading…";
  for (;;) {
    /** @type {Report | Error} */
    const report = await ask(`/report?${query}`, { patienceMs: TIMEOUT_MS }).catch((/** @type {Error} */ error) => error);
    if (own !== turn) return;
    if (timeZone && report instanceof Failed && report.code === "malformed") {
      timeZone = "";
      return refresh();
    }
    if (report instanceof Error) {
      status.textContent = "";
      return fill(body, note("The report cannot be shown", report.message, "error"));
    }
    if (report.complete) return draw(report);
    status.textContent = `Reading the ledger: ${number(report.unreadRecords)} records to go.`;
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}

/** @param {Report} report */
function draw(report) {
  const trimmed = report.ledgerStartsAt ? ` The ledger is trimmed, so figures before ${report.ledgerStartsAt} are missing.` : "";
  status.textContent = `A promise is a line of a deferred order. Days are in ${report.timeZone ?? "UTC"}.${trimmed}`;
  if (!store.value)
    fill(
      store,
      store.options[0],
      report.stores.map(({ storeId }) => h("option", { value: storeId }, storeId)),
    );
  if (report.stores.length === 0) return fill(body, note("No promise, count or loss in this period", ""));
  const totals = Object.entries(MEASURES).map(([title, of]) => h("div", {}, h("dt", {}, title), h("dd", {}, text(of(report.total)))));
  const charts = Object.entries(CHARTS).map(([title, options]) =>
    dayChart(
      title,
      report.days.map((day) => ({ date: day.date, value: MEASURES[title](day) })),
      options,
    ),
  );
  const losses = report.losses.map(({ reason, units }) =>
    h(
      "li",
      {},
      h("bdi", {}, reason),
      h("progress", { value: units, max: report.total.lostUnits, "aria-hidden": "true" }),
      h("b", {}, number(units)),
    ),
  );
  stores.show(report.stores.toSorted((a, b) => b.broken - a.broken));
  const reasons = losses.length > 0 ? [h("h3", {}, "Units lost, by reason"), h("ul", { class: "losses" }, losses)] : null;
  fill(body, h("dl", { class: "counters" }, totals), h("div", { class: "day-charts" }, charts), stores.element, reasons);
}
