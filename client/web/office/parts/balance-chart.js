// @ts-check
// A row's units on hand over time. The table beside it has the same movements for those who cannot see it.

import { h, s } from "../../shared/elements.js";
import { dateTime, day, number } from "../../shared/locale.js";
import { amount, decimalsOf } from "../data/catalog.js";
import { text } from "../messages/messages-office-catalog.js";
import { changeOf, labelOf, occurredAt } from "./movement-list.js";

/** @typedef {import("../../shared/api-types.d.ts").Movement} Movement */

const HEIGHT = 230;
/** The drawing is scaled to its card, and on a phone a wide one would have illegible labels. */
const [WIDE, NARROW] = [
  { width: 720, timeLabels: 4 },
  { width: 340, timeLabels: 2 },
];
const MARGIN = { left: 48, right: 12, top: 12, bottom: 26 };
const GRID_LINES = 4;
const DAY_MS = 86_400_000;
/** An undone import's book entry is dated 1970, which must not stretch the axis. */
const EARLIEST_MS = Date.UTC(2000, 0);

/**
 * The balance after each change, in the order in which they occurred, so that a sale that was reported late is drawn on its own day.
 * @param {Movement[]} movements Newest first.
 */
function balances(movements) {
  const timeOf = (/** @type {Movement} */ movement) =>
    [occurredAt(movement), movement.at].map(Date.parse).find((time) => time > EARLIEST_MS) ?? 0;
  const changes = movements
    .filter((movement) => changeOf(movement) !== 0)
    .sort((one, other) => timeOf(other) - timeOf(one) || other.seq - one.seq);
  let balance = movements[0]?.onHand ?? 0;
  const points = changes.map((movement) => ({
    movement,
    time: timeOf(movement),
    onHand: (balance -= changeOf(movement)) + changeOf(movement),
  }));
  return points.reverse();
}

/** @param {number} value The next of 1, 2, 5, 10, 20 and so on. */
export function roundUp(value) {
  const size = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return size * ([1, 2, 5].find((step) => step * size >= value) ?? 10);
}

/** @type {(movements: Movement[], item: string) => HTMLElement | null} */
export function balanceChart(movements, item) {
  const points = balances(movements);
  if (points.length === 0) return null;
  const { width, timeLabels } = matchMedia("(width < 36rem)").matches ? NARROW : WIDE;
  const [start, end] = [points[0].time, Math.max(Date.now(), points[points.length - 1].time + 1)];
  const values = points.map(({ onHand }) => onHand);
  const step = roundUp((Math.max(...values, 1) - Math.min(...values, 0)) / GRID_LINES);
  const [low, high] = [Math.floor(Math.min(...values, 0) / step) * step, Math.ceil(Math.max(...values, 1) / step) * step];
  const x = (/** @type {number} */ time) => MARGIN.left + ((time - start) / (end - start)) * (width - MARGIN.left - MARGIN.right);
  const y = (/** @type {number} */ value) =>
    HEIGHT - MARGIN.bottom - ((value - low) / (high - low)) * (HEIGHT - MARGIN.top - MARGIN.bottom);

  const summary = text.chartSummary({
    since: dateTime(start),
    low: amount(Math.min(...values), item),
    high: amount(Math.max(...values), item),
  });
  const drawing = s("svg", { class: "chart", viewBox: `0 0 ${width} ${HEIGHT}`, role: "img", "aria-label": summary });
  for (let value = low; value <= high; value += step) {
    drawing.append(
      s("line", { class: value === 0 && low < 0 ? "zero" : "grid", x1: MARGIN.left, x2: width - MARGIN.right, y1: y(value), y2: y(value) }),
    );
    drawing.append(s("text", { x: MARGIN.left - 8, y: y(value) + 4, "text-anchor": "end" }, number(value, decimalsOf(item))));
  }
  for (let label = 0; label <= timeLabels; label++) {
    const [time, anchor] = [start + ((end - start) * label) / timeLabels, label === 0 ? "start" : label === timeLabels ? "end" : "middle"];
    drawing.append(
      s("text", { x: x(time), y: HEIGHT - 6, "text-anchor": anchor }, end - start > timeLabels * DAY_MS ? day(time) : dateTime(time)),
    );
  }
  const segments = points.map(({ time, onHand }) => `H${x(time).toFixed(1)}V${y(onHand).toFixed(1)}`);
  const line = `M${x(start)},${y(values[0])}${segments.join("")}H${x(end)}`;
  const marker = s("circle", { class: "point", r: 4.5, visibility: "hidden" });
  drawing.append(s("path", { class: "under", d: `${line}V${y(0)}H${x(start)}Z` }), s("path", { class: "available", d: line }), marker);

  const caption = h("figcaption", { class: "o-hint" }, summary);
  drawing.addEventListener("pointermove", (/** @type {PointerEvent} */ event) => {
    const box = drawing.getBoundingClientRect();
    const { movement, time, onHand } =
      points.findLast((point) => x(point.time) <= ((event.clientX - box.left) * width) / box.width) ?? points[0];
    for (const [name, value] of Object.entries({ cx: x(time), cy: y(onHand), visibility: "visible" }))
      marker.setAttribute(name, String(value));
    caption.textContent = text.chartPoint({ time: dateTime(time), what: labelOf(movement), amount: amount(onHand, item) });
  });
  drawing.addEventListener("pointerleave", () => {
    marker.setAttribute("visibility", "hidden");
    caption.textContent = summary;
  });
  return h("figure", { class: "o-chart" }, drawing, caption);
}
