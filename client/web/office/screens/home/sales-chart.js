// @ts-check
// The items sold on each day of the last four weeks. The bars are a list with a text for each day, which a screen reader can read.

import { badge } from "../../../shared/components.js";
import { h } from "../../../shared/elements.js";
import { day, number } from "../../../shared/locale.js";
import { instantOf } from "../../../shared/time-zone.js";
import { request } from "../../data/client.js";
import { seesCosts } from "../../data/viewer.js";
import { text } from "../../messages/messages-office-home.js";
import { roundUp } from "../../parts/balance-chart.js";
import { hint } from "../../parts/layout.js";
import { link } from "../../parts/links.js";
import { livePart } from "./live-part.js";

/** @typedef {import("../../../shared/api-types.d.ts").Report} Report */

const GRID_LINES = 5;
const WEEK_DAYS = 7;
/** A percentage of fewer items than this says nothing about the trend. */
const LEAST_COMPARED = 20;
/** A node that is still reading its ledger does so for half a second in each request. */
const MOST_REQUESTS = 6;
/** The figure and the chart poll at about the same time, and share a report that is this fresh. */
const SHARED_MS = 10_000;

/** Returns a function that reads the report of the last four weeks. */
export function salesReader() {
  /** @type {(requests?: number) => Promise<Report>} */
  async function read(requests = 1) {
    const report = await request("/report");
    return report.complete || requests >= MOST_REQUESTS ? report : read(requests + 1);
  }
  /** @type {{ at: number, report: Promise<Report> } | undefined} */
  let latest;
  return () => {
    if (!latest || Date.now() - latest.at > SHARED_MS) latest = { at: Date.now(), report: read() };
    return latest.report;
  };
}

/** @type {(sold: number[], isComparable: boolean) => HTMLElement} Today is not over, so the weeks end yesterday. */
function trend(sold, isComparable) {
  const [last, before] = [1, 2].map((week) => sold.slice(-1 - week * WEEK_DAYS, -1 - (week - 1) * WEEK_DAYS).reduce((a, b) => a + b, 0));
  const percent = Math.round((100 * (last - before)) / before);
  const change = `${percent > 0 ? "+" : ""}${number(percent)}\u202f%`;
  return h(
    "div",
    { class: "o-title" },
    hint(text.lastWeek({ count: last })),
    isComparable && before >= LEAST_COMPARED && badge(text.againstWeekBefore({ change }), percent > 0 ? "good" : undefined),
  );
}

/** @type {(report: Report) => HTMLElement[]} */
function chart({ days, ledgerStartsAt }) {
  const sold = days.map(({ soldItems }) => soldItems);
  const most = Math.max(...sold);
  if (most <= 0) return [hint(text.noSales())];
  const step = roundUp(most / GRID_LINES);
  const steps = Math.ceil(most / step);
  const bars = days.map(({ date }, position) => {
    const name = day(instantOf(`${date}T12:00`).getTime());
    const hasLabel = (days.length - 1 - position) % WEEK_DAYS === 0;
    // The content security policy forbids `patch` to copy a style attribute, so a changed bar has another key and is replaced.
    const bar = h("i", { "data-key": `${sold[position]} ${steps * step}` });
    bar.style.height = `${(100 * Math.max(0, sold[position])) / (steps * step)}%`;
    const label = hasLabel && h("small", { "aria-hidden": "true" }, name);
    return h("li", {}, bar, h("span", {}, text.soldOn({ day: name, count: sold[position] })), label);
  });
  const grid = Array.from({ length: steps + 1 }, (_, line) => h("div", {}, h("small", {}, number((steps - line) * step))));
  const plot = h(
    "div",
    { class: "o-bars" },
    h("div", { class: "o-bars-grid", "aria-hidden": "true" }, grid),
    h("ol", { "aria-label": text.soldPerDay() }, bars),
  );
  return [trend(sold, !ledgerStartsAt), plot];
}

/** @type {(readSales: () => Promise<Report>, signal: AbortSignal) => HTMLElement} */
export function salesChart(readSales, signal) {
  async function draw() {
    const report = await readSales().catch(() => null);
    if (!report) return [hint(text.unreadable())];
    return report.complete ? chart(report) : [hint(text.stillAdding())];
  }
  return h(
    "section",
    { class: "o-card o-sales" },
    h("header", {}, h("h2", {}, text.soldPerDay()), seesCosts() && link("/reports/month", text.monthInMoney())),
    livePart(h("div"), draw, signal),
  );
}
