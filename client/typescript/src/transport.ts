// Sends HTTP requests. It owns the connection pool, the TLS settings and the credential, and never retries.
import type { Socket } from "node:net";
import { createSecureContext } from "node:tls";
// Node 20's global fetch cannot be given a CA. This is the same implementation, with its connection pool exposed.
import { Agent, buildConnector, fetch } from "undici";
import { messageOf } from "./errors.js";
import type { Config } from "./options.js";

/** Shorter than a node's 20 s, so that no request is sent on a connection that the node is closing. */
const IDLE_CONNECTION_MS = 10_000;

export interface HttpRequest {
  method: string;
  path: string;
  headers?: Record<string, string>;
  body?: string | undefined;
  /** Omits the API key. */
  anonymous?: boolean;
}

export interface HttpResponse {
  status: number;
  headers: { get(name: string): string | null };
  body: AsyncIterable<Uint8Array> | null;
  text(): Promise<string>;
}

/** Why no complete response arrived. `misconfigured` is a `not-sent` that a retry will not change. */
export interface TransportFailure {
  kind: "not-sent" | "misconfigured" | "unknown";
  detail: string;
}

/** Marks an error that occurred before any byte of the request was written. */
class ConnectError extends Error {}

export class Transport {
  readonly #agent: Agent;
  readonly #scheme: string;
  readonly #apiKey: string | undefined;
  /** Destroying the agent does not end connections that are still being established. */
  readonly #connecting = new Set<Socket>();

  constructor({ tls, ca, apiKey, connectTimeoutMs }: Config) {
    this.#scheme = tls ? "https" : "http";
    this.#apiKey = apiKey;
    // Without a shared context, every connection would parse the CA certificates again.
    const trust = tls && { secureContext: createSecureContext({ ca }) };
    const connector = buildConnector({ ...trust, rejectUnauthorized: true, timeout: connectTimeoutMs });
    this.#agent = new Agent({
      keepAliveTimeout: IDLE_CONNECTION_MS,
      keepAliveMaxTimeout: IDLE_CONNECTION_MS,
      headersTimeout: 0,
      bodyTimeout: 0,
      connect: (options, callback) => {
        // The connector returns its socket, although its declared type does not say so.
        const socket = connector(options, (cause, connected) => {
          this.#connecting.delete(socket);
          if (cause) callback(new ConnectError(cause.message, { cause }), null);
          else callback(null, connected);
        }) as unknown as Socket;
        this.#connecting.add(socket);
      },
    });
  }

  /** Resolves when the response's headers have arrived. Aborting `signal` closes the connection. */
  send(node: string, request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    const headers = { ...request.headers };
    if (this.#apiKey !== undefined && !request.anonymous) headers.authorization = `Bearer ${this.#apiKey}`;
    if (request.body !== undefined) headers["content-type"] = "application/json";
    // The scheme is always the client's own, so neither a redirect nor an advertised address can turn TLS off.
    return fetch(`${this.#scheme}://${node}${request.path}`, {
      method: request.method,
      headers,
      body: request.body ?? null,
      redirect: "manual",
      dispatcher: this.#agent,
      signal,
    });
  }

  async close(): Promise<void> {
    for (const socket of this.#connecting) socket.destroy(new Error("the client is closed"));
    await this.#agent.destroy();
  }
}

/** Classifies an error from `Transport.send` or from reading a response's body. */
export function transportFailure(node: string, error: unknown): TransportFailure {
  // The outer error of fetch says only "fetch failed".
  const cause = error instanceof TypeError && error.cause !== undefined ? error.cause : error;
  if (!(cause instanceof ConnectError)) {
    return messageOf(cause) === "bad port"
      ? { kind: "misconfigured", detail: `${node}: the Fetch standard blocks this port; use another` }
      : { kind: "unknown", detail: `${node}: ${messageOf(cause)}` };
  }
  const { code = "" } = cause.cause as { code?: string };
  const advice = tlsAdvice(code);
  if (advice === undefined) return { kind: "not-sent", detail: `${node}: ${cause.message || code}` };
  return { kind: "misconfigured", detail: `${node}: ${code}: ${advice}` };
}

/** Names the fix if a TLS handshake failed for a reason that a retry will not change. */
function tlsAdvice(code: string): string | undefined {
  if (code === "ERR_TLS_CERT_ALTNAME_INVALID") return "connect by a name that is in the server's certificate";
  if (code === "CERT_HAS_EXPIRED" || code === "CERT_NOT_YET_VALID") {
    return "replace the server's certificate, or correct this clock";
  }
  if (code === "ERR_SSL_WRONG_VERSION_NUMBER" || code === "ERR_SSL_PACKET_LENGTH_TOO_LONG") {
    return "this port does not use TLS; unset ca (HOLDFAST_CA), or start the server with --tls";
  }
  if (/SELF_SIGNED|^UNABLE_TO_(VERIFY|GET_ISSUER)|^CERT_SIGNATURE/.test(code)) {
    return "set ca (HOLDFAST_CA) to the CA certificate that signed the server's certificate";
  }
  return undefined;
}
