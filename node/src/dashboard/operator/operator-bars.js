// @ts-check
// A bar chart with one bar for each day.

import { h, number, s } from "../dom.js";

const HEIGHT = 100;

/**
 * A day without a value has no bar, and a value of 0 has a thin one.
 * @param {string} title
 * @param {{ date: string, value: number | null }[]} days
 * @param {{ tone: string, top?: number, format?: (value: number) => string }} options `top` fixes the scale.
 * @returns {HTMLElement}
 */
export function dayChart(title, days, { tone, top, format = number }) {
  const values = days.flatMap(({ value }) => value ?? []);
  const scale = top ?? Math.max(1, ...values);
  const bars = days.flatMap(({ date, value }, at) => {
    if (value === null) return [];
    const height = Math.max(1, (value / scale) * HEIGHT);
    return s("rect", { x: at + 0.1, width: 0.8, y: HEIGHT - height, height }, s("title", {}, `${date}: ${format(value)}`));
  });
  const label = values.length > 0 ? `${title}: from ${format(Math.min(...values))} to ${format(Math.max(...values))}` : `${title}: no data`;
  return h(
    "figure",
    { class: "day-chart", "data-tone": tone },
    h("figcaption", {}, h("h3", {}, title), h("span", {}, values.length > 0 ? `0 to ${format(scale)}` : "no data")),
    s("svg", { viewBox: `0 0 ${days.length} ${HEIGHT}`, preserveAspectRatio: "none", role: "img", "aria-label": label }, ...bars),
    h("p", {}, h("span", {}, days[0].date), h("span", {}, days.at(-1)?.date)),
  );
}
