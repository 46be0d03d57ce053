// @ts-check
// Scans with the device's camera. The decoder is zxing-wasm, in ../../vendor, and is loaded when the camera is first used.

import { h } from "./dom.js";
import { button, icon } from "./store-dom.js";

/** @typedef {{ readBarcodes: (image: ImageData, options: object) => Promise<{ text: string }[]> }} Decoder */

const FRAME_MS = 120;
/** A code counts again only after it was out of view for this long and this many frames, so that one product is one scan. */
const ABSENCE = { ms: 700, frames: 4 };

/** @type {Promise<Decoder> | null} */
let decoder = null;

/** @returns {Promise<Decoder>} */
async function loadDecoder() {
  await new Promise((onload, onerror) => document.head.append(h("script", { src: "/dashboard/zxing_reader.js", onload, onerror })));
  const library = /** @type {any} */ (window).ZXingWASM;
  library.purgeZXingModule();
  await library.prepareZXingModule({ overrides: { locateFile: () => "/dashboard/zxing_reader.wasm" }, fireImmediately: true });
  return library;
}

/** @param {unknown} error */
function failureText(error) {
  if (!isSecureContext) return "The camera needs an address that starts with https. Ask your administrator.";
  const name = error instanceof DOMException ? error.name : "";
  if (name === "NotAllowedError") return "The camera is not allowed. Allow it in the browser's settings for this site.";
  if (name === "NotFoundError") return "This device has no camera.";
  return name ? "The camera cannot be started. Close other apps that use it." : "The barcode reader cannot be loaded. Check the connection.";
}

export class Camera {
  /** @type {HTMLVideoElement} */
  #video = h("video", { playsinline: true, "aria-label": "Camera picture" });
  #canvas = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d", { willReadFrequently: true }));
  /** @type {AbortController | null} */
  #session = null;

  /**
   * @param {(code: string) => void} onCode
   * @param {(text: string) => void} onFailure
   */
  constructor(onCode, onFailure) {
    this.onCode = onCode;
    this.onFailure = onFailure;
    this.#video.muted = true;
    /** @type {HTMLElement} */
    this.element = h("div", { class: "s-camera", hidden: true }, this.#video);
    const toggle = () => (this.#session ? this.close() : this.#open());
    this.button = button("", toggle, { class: "s-secondary s-camera-button", "aria-label": "Scan with the camera", "aria-pressed": "false" });
    this.button.append(icon("camera"));
    document.addEventListener("visibilitychange", () => document.hidden && this.close());
  }

  close() {
    this.#session?.abort();
    this.#session = null;
    this.element.hidden = true;
    this.button.setAttribute("aria-pressed", "false");
  }

  async #open() {
    const { signal } = (this.#session = new AbortController());
    this.element.hidden = false;
    this.button.setAttribute("aria-pressed", "true");
    try {
      const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment", width: { ideal: 1280 } } });
      const stop = () => stream.getTracks().forEach((track) => track.stop());
      if (signal.aborted) return stop();
      signal.addEventListener("abort", stop);
      this.#video.srcObject = stream;
      const [reader] = await Promise.all([(decoder ??= loadDecoder()), this.#video.play()]);
      await this.#watch(reader, signal);
    } catch (error) {
      if (signal.aborted) return;
      decoder = null;
      this.close();
      this.onFailure(failureText(error));
    }
  }

  /** @type {(reader: Decoder, signal: AbortSignal) => Promise<void>} */
  async #watch(reader, signal) {
    /** @type {Map<string, { at: number, frame: number }>} */
    const seen = new Map();
    for (let frame = 0; !signal.aborted; frame += 1) {
      const image = this.#visiblePart();
      const codes = image ? (await reader.readBarcodes(image, { maxNumberOfSymbols: 2 })).map(({ text }) => text) : [];
      const [at, last] = [performance.now(), seen.get(codes[0])];
      // With two codes in view, it is not known which one the user means.
      if (new Set(codes).size === 1) {
        const isNew = !last || (at - last.at > ABSENCE.ms && frame - last.frame > ABSENCE.frames);
        seen.set(codes[0], { at, frame });
        if (isNew && !signal.aborted && !document.querySelector("dialog[open]")) this.onCode(codes[0]);
      } else {
        for (const code of codes.filter((known) => seen.has(known))) seen.set(code, { at, frame });
      }
      await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
    }
  }

  /** The picture is cropped to fit the screen, and a code that the user cannot see must not be read. */
  #visiblePart() {
    const { videoWidth, videoHeight, clientWidth, clientHeight } = this.#video;
    if (!videoWidth || !clientWidth) return null;
    const scale = Math.min(videoWidth / clientWidth, videoHeight / clientHeight);
    const [width, height] = [Math.floor(clientWidth * scale), Math.floor(clientHeight * scale)];
    Object.assign(this.#canvas.canvas, { width, height });
    this.#canvas.drawImage(this.#video, (width - videoWidth) / 2, (height - videoHeight) / 2);
    return this.#canvas.getImageData(0, 0, width, height);
  }
}
