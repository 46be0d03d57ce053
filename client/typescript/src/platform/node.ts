// The platform for Node.js. It uses node:http, because Node's fetch takes no CA and hides whether a request was sent.
import { X509Certificate } from "node:crypto";
import { setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { setImmediate } from "node:timers/promises";
import { createSecureContext } from "node:tls";
import { InvalidArgumentError, messageOf } from "../errors.js";
import {
  ConnectError,
  type ConnectionSettings,
  type Connections,
  type HttpMessage,
  type HttpResponse,
  type Platform,
  type Signal,
} from "./types.js";

/** Shorter than a node's 20 s, so that no request is sent on a connection that the node is closing. */
const IDLE_CONNECTION_MS = 10_000;

/** The globals that identify Deno, Vercel Edge and workerd. */
const EDGE_GLOBALS = ["Deno", "EdgeRuntime", "WebSocketPair"];

const decoder = new TextDecoder();

export const platform: Platform = {
  isLongLived: true,
  mayBeEdge: () => EDGE_GLOBALS.some((name) => name in globalThis),
  env: () => process.env,
  readText,
  loadCa,
  connect: (settings) => new Pool(settings),
  allowManyListeners: (signal) => setMaxListeners(0, signal),
  yieldTurn: () => setImmediate(),
  warn: (message) => process.emitWarning(message, "HoldfastWarning"),
};

class Pool implements Connections {
  readonly #pooled: http.Agent;
  readonly #unpooled: http.Agent;

  constructor(private readonly settings: ConnectionSettings) {
    const { tls, ca } = settings;
    // Without a shared context, every connection would parse the CA certificates again.
    const trust = tls ? { secureContext: createSecureContext({ ca }), rejectUnauthorized: true } : {};
    const { Agent } = tls ? https : http;
    this.#pooled = new Agent({ ...trust, keepAlive: true, timeout: IDLE_CONNECTION_MS });
    this.#unpooled = new Agent({ ...trust, keepAlive: false });
  }

  send(url: string, { method, headers, body, newConnection, isBackground }: HttpMessage, signal: Signal): Promise<HttpResponse> {
    const { tls, connectTimeoutMs } = this.settings;
    return new Promise((resolve, reject) => {
      if (signal.aborted) throw signal.reason;
      const request = (tls ? https : http).request(url, {
        method,
        headers,
        agent: newConnection ? this.#unpooled : this.#pooled,
      });
      let response: http.IncomingMessage | undefined;
      let isSent = false;
      let timer: NodeJS.Timeout | undefined;
      const abort = (): void => void (response ?? request).destroy(new Error(messageOf(signal.reason)));
      const connected = (): void => {
        clearTimeout(timer);
        isSent = true;
        const content = typeof body === "function" ? body() : body;
        // Node would not frame the body of a DELETE by itself.
        if (content !== undefined) request.setHeader("content-length", Buffer.byteLength(content));
        request.end(content);
      };
      signal.addEventListener("abort", abort);
      request.on("socket", (socket) => {
        // The agent undoes this when it reuses the socket.
        if (isBackground) socket.unref();
        if (!socket.connecting) return connected();
        timer = setTimeout(() => request.destroy(new Error("the connection timed out")), connectTimeoutMs);
        if (isBackground) timer.unref();
        socket.setNoDelay().once(tls ? "secureConnect" : "connect", connected);
      });
      request.on("response", (message) => {
        response = message;
        resolve(responseOf(message));
      });
      request.on("error", (cause) => reject(isSent ? cause : new ConnectError(cause.message, { cause })));
      request.on("close", () => {
        clearTimeout(timer);
        signal.removeEventListener("abort", abort);
      });
    });
  }

  close(): void {
    this.#pooled.destroy();
    this.#unpooled.destroy();
  }
}

function responseOf(message: http.IncomingMessage): HttpResponse {
  return {
    status: message.statusCode ?? 0,
    headers: { get: (name) => message.headers[name]?.toString() ?? null },
    body: message,
    text: () => textOf(message),
  };
}

/** Listens for events, which costs less than the async iterator behind `stream/consumers`. */
function textOf(message: http.IncomingMessage): Promise<string> {
  return new Promise((resolve, reject) => {
    if (message.destroyed) return reject(message.errored ?? new Error("the response was interrupted"));
    const chunks: Buffer[] = [];
    message.on("data", (chunk: Buffer) => chunks.push(chunk));
    message.on("end", () => resolve(decoder.decode(Buffer.concat(chunks))));
    message.on("error", reject);
  });
}

function loadCa(ca: string | Uint8Array): string {
  if (ca.length === 0) throw new InvalidArgumentError("ca (HOLDFAST_CA) is empty: name a PEM file, or unset it");
  let pem = typeof ca === "string" ? ca : new TextDecoder().decode(ca);
  if (typeof ca === "string" && !ca.includes("-----BEGIN")) pem = readText("ca (HOLDFAST_CA)", ca);
  try {
    new X509Certificate(pem);
  } catch (cause) {
    throw new InvalidArgumentError("ca (HOLDFAST_CA) contains no PEM certificate", { cause });
  }
  return pem;
}

function readText(setting: string, path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    throw new InvalidArgumentError(`cannot read the file in ${setting}: ${messageOf(cause)}`, { cause });
  }
}
