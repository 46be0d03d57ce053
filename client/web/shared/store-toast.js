// @ts-check
// The message that tells the outcome of an action or a scan.

import { button } from "./components.js";
import { h } from "./elements.js";
import { text } from "./messages/messages-view.js";

const TOAST_MS = 6000;
/** Long enough to read the message and decide to undo. */
const ACTION_TOAST_MS = 12_000;

/** @type {HTMLElement} */
export const toast = h("div", { class: "s-toast", id: "store-toast", role: "status" });
let timer = 0;
/** @type {AudioContext | undefined} */
let audio;

export function hideToast() {
  clearTimeout(timer);
  toast.replaceChildren();
}

/**
 * Returns the message's text element, which can be changed while it is shown.
 * @type {(words: string, state: "good" | "bad", undo?: (() => void) | null) => HTMLElement}
 */
export function notify(words, state, undo) {
  hideToast();
  function onUndo() {
    hideToast();
    undo?.();
  }
  const message = h("p", {}, words);
  toast.append(h("div", { "data-state": state }, message, undo ? button(text.undo(), onUndo, { "data-action": "undo-last" }) : null));
  timer = setTimeout(hideToast, undo ? ACTION_TOAST_MS : TOAST_MS);
  return message;
}

/**
 * People who scan look at the goods and not at the screen.
 * @param {"good" | "bad"} state
 */
export function beep(state) {
  if (!navigator.userActivation?.hasBeenActive) return;
  navigator.vibrate?.(state === "good" ? 40 : [120, 60, 120]);
  audio ??= new AudioContext();
  const tone = new OscillatorNode(audio, { frequency: state === "good" ? 1800 : 220, type: "square" });
  tone.connect(new GainNode(audio, { gain: 0.08 })).connect(audio.destination);
  tone.start();
  tone.stop(audio.currentTime + (state === "good" ? 0.06 : 0.35));
}

/** @param {string} words Why a scan had no effect. */
export function rejectScan(words) {
  notify(words, "bad");
  beep("bad");
}
