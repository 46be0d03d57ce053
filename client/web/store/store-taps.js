// @ts-check
// Ignores a tap that was aimed at another control: the second half of a double tap, or a tap on a list that has just shifted.

import { beep } from "../shared/store-toast.js";

/** Longer than a double tap, and shorter than it takes to read a control that has just appeared and aim at it. */
const REACTION_MS = 500;
const CONTROLS = "button, a, label";

/** @typedef {{ control: Element, area: DOMRect, at: number }} Position */

/** @type {Position | null} */
let lastTapped = null;
/** @type {Position[]} Where controls were before a recent redraw moved or removed them. */
let vacated = [];
/** @type {WeakMap<Element, number>} When a redraw last moved or added each control. */
const movedAt = new WeakMap();

/** @param {number} at */
const isRecent = (at) => performance.now() - at < REACTION_MS;

/** The keypad is left out: it is replaced by each scan, and the digit that follows at once is meant for the new item. */
const areas = () =>
  new Map(
    [...document.querySelectorAll(`#store main :is(${CONTROLS}):not(.s-keypad *)`)].map((control) => [
      control,
      control.getBoundingClientRect(),
    ]),
  );

/** @type {(area: DOMRect, other?: DOMRect) => boolean} */
const isSamePlace = (area, other) => area.x === other?.x && area.y === other.y;

/** @param {() => void} draw */
export function trackShifts(draw) {
  const before = areas();
  draw();
  const [after, at] = [areas(), performance.now()];
  vacated = vacated.filter((position) => isRecent(position.at));
  for (const [control, area] of before) if (!isSamePlace(area, after.get(control))) vacated.push({ control, area, at });
  for (const [control, area] of after) if (!isSamePlace(area, before.get(control))) movedAt.set(control, at);
}

/**
 * For a moment, no other control takes a tap where this one is now.
 * @param {Element} control
 */
export function claimArea(control) {
  lastTapped = { control, area: control.getBoundingClientRect(), at: performance.now() };
}

/** @param {MouseEvent} event */
function onClick(event) {
  const { target, detail, clientX: x, clientY: y } = event;
  const tapped = target instanceof Element ? target.closest(CONTROLS) : null;
  // A click from the keyboard goes to the focused control, wherever that is.
  if (!tapped || detail === 0) return;
  /** @param {Position} position */
  const wasAimedAt = ({ control, area, at }) =>
    control !== tapped && isRecent(at) && x > area.left && x < area.right && y > area.top && y < area.bottom;
  const isDoubleTap = lastTapped !== null && wasAimedAt(lastTapped);
  const hasShifted = isRecent(movedAt.get(tapped) ?? -Infinity) && vacated.some(wasAimedAt);
  if (!isDoubleTap && !hasShifted) return claimArea(tapped);
  beep("bad");
  event.preventDefault();
  event.stopImmediatePropagation();
}

export const guardTaps = () => addEventListener("click", onClick, { capture: true });
