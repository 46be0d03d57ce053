// @ts-check
// Scans with the device's camera. The decoder is zxing-wasm, in ../../vendor, and is loaded when the camera is first used.

import { h } from "../../shared/elements.js";
import { codeKey } from "../../shared/store-barcode.js";
import { text } from "../messages/messages-device.js";
import { button, icon } from "../store-dom.js";

/** @typedef {{ readBarcodes: (image: ImageData, options: object) => Promise<{ text: string }[]> }} Decoder */

const FRAME_MS = 120;
/** A code counts again only after it was out of view for this long and this many frames, so that one product is one scan. */
const ABSENCE = { ms: 700, frames: 4 };
/** Enough to notice a second product beside one that has several codes. */
const MAX_SYMBOLS = 4;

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
  if (!isSecureContext) return text.cameraNeedsHttps();
  const name = error instanceof DOMException ? error.name : "";
  if (name === "NotAllowedError") return text.cameraNotAllowed();
  if (name === "NotFoundError") return text.noCamera();
  return name ? text.cameraBusy() : text.noDecoder();
}

/**
 * The code to scan, unless several products are in view. Of an EAN and a QR code with one GTIN, the longer one may also have the weight.
 * @param {string[]} codes
 */
const soleProduct = (codes) =>
  new Set(codes.map(codeKey)).size === 1 ? codes.reduce((best, code) => (code.length > best.length ? code : best)) : null;

export class Camera {
  /** @type {HTMLVideoElement} */
  #video = h("video", { playsinline: true, "aria-label": text.cameraPicture() });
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
    this.button = button("", toggle, {
      class: "s-secondary s-camera-button",
      "aria-label": text.scanWithCamera(),
      "aria-pressed": "false",
    });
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
      const codes = image ? (await reader.readBarcodes(image, { maxNumberOfSymbols: MAX_SYMBOLS })).map((symbol) => symbol.text) : [];
      const [at, keys, code] = [performance.now(), codes.map(codeKey), soleProduct(codes)];
      const last = seen.get(keys[0]);
      const isNew = !last || (at - last.at > ABSENCE.ms && frame - last.frame > ABSENCE.frames);
      for (const key of keys) if (code || seen.has(key)) seen.set(key, { at, frame });
      if (code && isNew && !signal.aborted) this.onCode(code);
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
