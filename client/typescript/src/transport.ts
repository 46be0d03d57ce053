// Sends HTTP requests. It owns the connection pool and the TLS settings, and never retries.
import { platform } from "#platform";
import { messageOf } from "./errors.js";
import type { Config } from "./options.js";
import { ConnectError, type Connections, type HttpMessage, type HttpResponse, type Signal } from "./platform/types.js";

export interface HttpRequest extends HttpMessage {
  path: string;
}

/** Why no complete response arrived. `misconfigured` is a `not-sent` that a retry will not change. */
export interface TransportFailure {
  kind: "not-sent" | "misconfigured" | "unknown";
  detail: string;
}

export class Transport {
  readonly #connections: Connections;
  readonly #scheme: string;

  constructor(config: Config) {
    this.#scheme = config.tls ? "https" : "http";
    this.#connections = platform.connect(config);
  }

  /** Resolves when the response's headers have arrived. Aborting `signal` closes the connection. */
  send(node: string, request: HttpRequest, signal: Signal): Promise<HttpResponse> {
    const headers = { ...request.headers };
    if (request.body !== undefined) {
      headers["content-type"] = typeof request.body === "string" ? "application/json" : "application/octet-stream";
    }
    // The scheme is always the client's own, so neither a redirect nor an advertised address can turn TLS off.
    return this.#connections.send(`${this.#scheme}://${node}${request.path}`, { ...request, headers }, signal);
  }

  close(): void {
    this.#connections.close();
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
