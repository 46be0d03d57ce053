// @ts-check
// A part of the home page that loads by itself, so that a slow or failed read delays nothing else.

import { patch } from "../../../shared/components.js";
import { pollWhileShown } from "../../app/polling.js";

/** Many people leave the home page open. */
const POLL_MS = 60_000;

/**
 * Fills `element` with what `draw` resolves to. With a `signal`, it does so again each minute until that aborts.
 * @type {(element: HTMLElement, draw: () => Promise<import("../../../shared/components.js").Child[]>, signal?: AbortSignal) => HTMLElement}
 */
export function livePart(element, draw, signal) {
  const fill = async () => patch(element, await draw());
  element.setAttribute("aria-busy", "true");
  void fill()
    .finally(() => element.removeAttribute("aria-busy"))
    .then(() => signal && pollWhileShown(signal, POLL_MS, fill));
  return element;
}
