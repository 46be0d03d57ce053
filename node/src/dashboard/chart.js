// A row's history as a drawing: what was available and what was on hand, by time.

import { clock, h, number, s } from "./dom.js";
import { kindLabel, quantityLabel } from "./operator/operator-movements.js";

const HEIGHT = 184;
const MARGIN = { left: 46, right: 10, top: 10, bottom: 22 };
/** Lines across the drawing, about. */
const LINES = 4;

/** A round number that is about as large. */
function round(value) {
  const size = 10 ** Math.floor(Math.log10(Math.max(1, value)));
  return [1, 2, 5, 10].map((step) => step * size).find((step) => step >= value);
}

/** The drawing of a row's movements, oldest first, and its key. */
export function chart(movements, width) {
  const times = movements.map((movement) => Date.parse(movement.at));
  const [start, end] = [times[0], Math.max(times.at(-1), times[0] + 1)];
  const values = movements.flatMap((movement) => [movement.available, movement.onHand]);
  const step = round((Math.max(...values, 1) - Math.min(...values, 0)) / LINES);
  const low = Math.min(...values, 0);
  const high = Math.max(step, Math.ceil(Math.max(...values, 1) / step) * step);
  const x = (at) => MARGIN.left + ((at - start) * (width - MARGIN.left - MARGIN.right)) / (end - start);
  const y = (value) => HEIGHT - MARGIN.bottom - ((value - low) * (HEIGHT - MARGIN.top - MARGIN.bottom)) / (high - low);
  const steps = (of) => movements.map((movement, place) => `${place === 0 ? "M" : "H"}${x(times[place]).toFixed(1)}${place === 0 ? "," : " V"}${y(of(movement)).toFixed(1)}`).join(" ") + ` H${x(end).toFixed(1)}`;
  const last = movements.at(-1);
  const words = `${movements.length} movements from ${clock(start)} to ${clock(end)}: available went from ${number(movements[0].available)} to ${number(last.available)}, on hand is ${number(last.onHand)}.`;
  const drawing = s("svg", { class: "chart", viewBox: `0 0 ${width} ${HEIGHT}`, role: "img", "aria-label": words });
  for (let value = Math.ceil(low / step) * step; value <= high; value += step) {
    drawing.append(s("line", { class: value === 0 && low < 0 ? "zero" : "grid", x1: MARGIN.left, x2: width - MARGIN.right, y1: y(value), y2: y(value) }));
    drawing.append(s("text", { x: MARGIN.left - 7, y: y(value) + 4, "text-anchor": "end" }, number(value)));
  }
  const available = steps((movement) => movement.available);
  drawing.append(
    s("path", { class: "under", d: `${available} V${y(Math.max(low, 0))} H${x(start)} Z` }),
    s("path", { class: "onhand", d: steps((movement) => movement.onHand) }),
    s("path", { class: "available", d: available }),
    s("text", { x: MARGIN.left, y: HEIGHT - 5 }, clock(start)),
    s("text", { x: width - MARGIN.right, y: HEIGHT - 5, "text-anchor": "end" }, clock(end)),
  );
  const said = h("output", {});
  point(drawing, said, movements, times, { x, y, width });
  return [drawing, h("p", { class: "key" }, h("span", {}, "available"), h("span", { class: "dashed" }, "on hand"), said)];
}

/** Tells of the movement under the pointer. */
function point(drawing, said, movements, times, { x, y, width }) {
  const cross = s("line", { class: "cross", y1: MARGIN.top, y2: HEIGHT - MARGIN.bottom, visibility: "hidden" });
  const dot = s("circle", { class: "point", r: 4.5, visibility: "hidden" });
  drawing.append(cross, dot);
  drawing.addEventListener("pointermove", (event) => {
    const box = drawing.getBoundingClientRect();
    const at = ((event.clientX - box.left) * width) / box.width;
    let place = times.findLastIndex((time) => x(time) <= at);
    if (place < 0) place = 0;
    const movement = movements[place];
    for (const part of [cross, dot]) part.setAttribute("visibility", "visible");
    for (const end of ["x1", "x2"]) cross.setAttribute(end, x(times[place]));
    dot.setAttribute("cx", x(times[place]));
    dot.setAttribute("cy", y(movement.available));
    said.textContent = `${clock(movement.at)} ${kindLabel(movement)} ${quantityLabel(movement)}: available ${number(movement.available)}`;
  });
  drawing.addEventListener("pointerleave", () => {
    for (const part of [cross, dot]) part.setAttribute("visibility", "hidden");
    said.textContent = "";
  });
}
