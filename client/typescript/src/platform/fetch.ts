// The platform of the core, which uses only web standards.
import { InvalidArgumentError } from "../errors.js";
import { type Platform, toAbortSignal } from "./types.js";

export const platform: Platform = {
  isLongLived: false,
  mayBeEdge: () => true,
  env: () => (typeof process === "undefined" ? {} : process.env),
  readText(setting) {
    throw new InvalidArgumentError(`${setting} needs the Node.js build of the SDK: pass the value instead of a file`);
  },
  loadCa() {
    throw new InvalidArgumentError(
      "fetch cannot be given a ca (HOLDFAST_CA): unset it, use https:// endpoints, and make the runtime trust the CA",
    );
  },
  connect: () => ({
    async send(url, { method, headers = {}, body = null }, signal) {
      const content = typeof body === "function" ? body() : body;
      const response = await fetch(url, { method, headers, body: content, redirect: "manual", signal: toAbortSignal(signal) });
      return {
        status: response.status,
        headers: response.headers,
        body: response.body && chunksOf(response.body as ReadableStream<Uint8Array>),
        text: () => response.text(),
      };
    },
    close: () => undefined,
  }),
  allowManyListeners: () => undefined,
  // No web standard that every runtime has yields to the event loop without a timer.
  yieldTurn: () => Promise.resolve(),
  warn: (message) => console.warn(`HoldfastWarning: ${message}`),
};

/** Not every runtime's streams are async iterable. */
async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) yield chunk.value;
}
