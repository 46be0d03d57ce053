// @ts-check
// The panel of promises kept and broken, count accuracy and losses, from `GET /report`.

import { minorDigits } from "../../../../client/web/shared/currencies.js";
import { Failed, ask } from "../api.js";
import { byId, count, fill, h, note, number } from "../dom.js";
import { dayChart } from "./operator-bars.js";
import { PagedTable } from "./operator-table.js";

/**
 * @typedef {{ amountMinor: number, currency: string }} Money
 * @typedef {{ qty: number, unit?: { name: string, decimals: number } }} UnitTotal
 * @typedef {{ lostValue?: Money[], lostByUnit?: UnitTotal[] }} Losses
 * @typedef {Record<"kept" | "broken" | "moved" | "counts" | "exactCounts", number> & Losses} Figures
 * @typedef {Figures & { storeId: string }} StoreFigures
 * @typedef {Losses & { complete: boolean, unreadRecords: number, ledgerStartsAt?: string, timeZone?: string, total: Figures,
 *   days: (Figures & { date: string })[],
 *   stores: StoreFigures[], losses: (Losses & { reason: string })[], foundValue?: Money[], foundByUnit?: UnitTotal[],
 *   itemsWithoutCost?: number }} Report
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
};
/** @type {Record<string, (losses: Losses) => string>} */
const LOSSES = {
  Lost: ({ lostByUnit }) => quantitiesText(lostByUnit),
  "Lost at cost": ({ lostValue }) => moneyText(lostValue),
};
/** A chain has few currencies and units. More charts than this would bury the others. */
const MAX_LOSS_CHARTS = 4;
const CHARTS = {
  "Promises kept": { tone: "good" },
  "Broken per 1,000": { tone: "bad" },
  "Exact counts, %": { tone: "plain", top: 100 },
};

/** @param {number | null} value */
const text = (value) => (value === null ? "–" : number(value));

/** @type {(whole: number, decimals: number) => string} */
const decimal = (whole, decimals) =>
  (whole / 10 ** decimals).toLocaleString("en", { minimumFractionDigits: decimals, maximumFractionDigits: decimals }).replace("-", "−");

/** @param {UnitTotal} total */
const quantityText = ({ qty, unit }) => (unit ? `${decimal(qty, unit.decimals)} ${unit.name}` : count(qty, "piece", "pieces"));

/** @param {UnitTotal[]} [totals] */
const quantitiesText = (totals = []) => totals.map(quantityText).join(" + ") || "0";

/** @param {Money[]} [amounts] */
const moneyText = (amounts = []) =>
  amounts.map(({ amountMinor, currency }) => `${decimal(amountMinor, minorDigits(currency))} ${currency}`).join(" + ") || "–";

/**
 * Each currency and each unit in which something was lost. Only figures of one of them can be compared.
 * @type {(report: Losses) => { title: string, decimals: number, of: (losses: Losses) => number }[]}
 */
function lossSeries({ lostValue = [], lostByUnit = [] }) {
  const keyOf = (/** @type {UnitTotal} */ { unit }) => `${unit?.name.toLowerCase()} ${unit?.decimals}`;
  return [
    ...lostValue.map(({ currency }) => ({
      title: `Lost at cost, ${currency}`,
      decimals: minorDigits(currency),
      of: (/** @type {Losses} */ losses) => losses.lostValue?.find((it) => it.currency === currency)?.amountMinor ?? 0,
    })),
    ...lostByUnit.map((total) => ({
      title: `Lost, ${total.unit?.name ?? "pieces"}`,
      decimals: total.unit?.decimals ?? 0,
      of: (/** @type {Losses} */ losses) => losses.lostByUnit?.find((it) => keyOf(it) === keyOf(total))?.qty ?? 0,
    })),
  ];
}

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
  ...Object.entries(LOSSES).map(([title, cell]) => ({ title, isNumber: true, cell })),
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
  const figures = [
    ...Object.entries(MEASURES).map(([title, of]) => [title, text(of(report.total))]),
    ...Object.entries(LOSSES).map(([title, of]) => [title, of(report)]),
    ["Found", quantitiesText(report.foundByUnit)],
    ["Found at cost", moneyText(report.foundValue)],
  ];
  const totals = figures.map(([title, value]) => h("div", {}, h("dt", {}, title), h("dd", {}, value)));
  const charts = Object.entries(CHARTS).map(([title, options]) =>
    dayChart(
      title,
      report.days.map((day) => ({ date: day.date, value: MEASURES[title](day) })),
      options,
    ),
  );
  const series = lossSeries(report);
  const lossCharts = series.slice(0, MAX_LOSS_CHARTS).map(({ title, decimals, of }) =>
    dayChart(
      title,
      report.days.map((day) => ({ date: day.date, value: of(day) })),
      { tone: "warn", format: (value) => decimal(value, decimals) },
    ),
  );
  const losses = report.losses.map((loss) =>
    h(
      "li",
      {},
      h("bdi", {}, loss.reason),
      h("progress", { value: series[0]?.of(loss) ?? 0, max: series[0]?.of(report), "aria-hidden": "true" }),
      h("b", {}, LOSSES.Lost(loss), loss.lostValue && ` · ${moneyText(loss.lostValue)}`),
    ),
  );
  const uncosted = report.itemsWithoutCost
    ? h("p", { class: "hint" }, `The value leaves out ${count(report.itemsWithoutCost, "lost item", "lost items")} without a cost.`)
    : null;
  stores.show(report.stores.toSorted((a, b) => b.broken - a.broken));
  const reasons = losses.length > 0 ? [h("h3", {}, "Losses by reason"), h("ul", { class: "losses" }, losses)] : null;
  fill(
    body,
    h("dl", { class: "counters" }, totals),
    uncosted,
    h("div", { class: "day-charts" }, charts, lossCharts),
    stores.element,
    reasons,
  );
}
