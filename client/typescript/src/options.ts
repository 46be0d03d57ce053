// The options of a client and of a call, and their validation.
import { platform } from "#platform";
import { InvalidArgumentError } from "./errors.js";

/**
 * Returns the current token. It is called before every attempt, so it should cache. `refresh` says that the last token
 * got a 401, and `signal` aborts when the call stops waiting.
 */
export type TokenProvider = (request: { refresh: boolean; signal: AbortSignal }) => string | Promise<string>;

export interface ClientOptions {
  /** Some of the cluster's nodes, or a load balancer, as `host:port` or a URL. The other members are discovered. */
  endpoints: string | readonly string[];
  /** An API key or a bearer token. */
  apiKey?: string | undefined;
  /** Supplies short-lived tokens, in place of `apiKey`. */
  tokenProvider?: TokenProvider | undefined;
  /**
   * The CA certificates to trust, as PEM or as the path of a PEM file. Setting it turns on TLS for every connection.
   * So does an `https://` endpoint, which without `ca` uses Node's default CAs.
   */
  ca?: string | Uint8Array | undefined;
  /** The time limit for a call, including all its retries. The default is 15 s. */
  callTimeoutMs?: number | undefined;
  /** The time limit for one attempt. The default is 6 s, which exceeds a node's own request timeout. */
  attemptTimeoutMs?: number | undefined;
  /** The time limit for establishing a connection. The default is 1 s. */
  connectTimeoutMs?: number | undefined;
  /** The limit on calls in flight, not counting streams. Further calls wait. The default is 64, or none in the core. */
  maxConcurrentRequests?: number | undefined;
  /**
   * Sends concurrent small writes together in one request, which raises throughput. Each keeps its own outcome, timeout
   * and retries. The default is true, except in the core and in edge runtimes, where a client that serves several incoming
   * requests must not set it.
   */
  coalesce?: boolean | undefined;
}

export interface CallOptions {
  /** Ends the call with `AbortError`, or with `OutcomeUnknownError` if it is a write that may have been applied. */
  signal?: AbortSignal | undefined;
  /** Overrides the client's `callTimeoutMs`. */
  timeoutMs?: number | undefined;
  /** A W3C Trace Context header to send. */
  traceparent?: string | undefined;
}

export interface ReadOptions extends CallOptions {
  /** `local` reads a node's applied state, which needs no quorum but may be stale. */
  consistency?: "linearizable" | "local" | undefined;
}

export interface WriteOptions extends CallOptions {
  /** Identifies this write across calls and processes. With it, the node chooses any id that the body lacks. */
  idempotencyKey?: string | undefined;
}

/** Validated client options. */
export interface Config {
  seeds: string[];
  tls: boolean;
  ca: string | undefined;
  apiKey: string | undefined;
  tokenProvider: TokenProvider | undefined;
  callTimeoutMs: number;
  attemptTimeoutMs: number;
  connectTimeoutMs: number;
  maxConcurrentRequests: number;
  coalesce: boolean;
}

/** The nodes of a local cluster, which the CLI also defaults to. */
const LOCAL_ENDPOINTS = "127.0.0.1:8082,127.0.0.1:8182,127.0.0.1:8282";

/** Node fires a timer with a longer delay at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export function resolveOptions(options: ClientOptions): Config {
  const given = typeof options.endpoints === "string" ? options.endpoints.split(",") : options.endpoints;
  const endpoints = (given ?? []).map((text) => text.trim()).filter((text) => text !== "");
  if (endpoints.length === 0) throw new InvalidArgumentError("no endpoint was given");
  const tls = options.ca !== undefined || endpoints.some((text) => /^https:/i.test(text));
  const seeds = endpoints.map((text) => {
    const address = parseAddress(text);
    if (address === undefined) {
      const shown = JSON.stringify(text.replace(/[^/]*@/, "...@"));
      throw new InvalidArgumentError(`an endpoint must be host:port, such as 127.0.0.1:8082, got ${shown}`);
    }
    if (tls && options.ca === undefined && /^http:/i.test(text)) {
      throw new InvalidArgumentError(`TLS is configured, but the endpoint ${text} is http://: use https://`);
    }
    return address;
  });
  const { tokenProvider } = options;
  const apiKey = options.apiKey == null ? undefined : checkToken("an API key", options.apiKey);
  if (tokenProvider !== undefined) {
    if (typeof tokenProvider !== "function") throw new InvalidArgumentError("tokenProvider must be a function");
    if (apiKey !== undefined) throw new InvalidArgumentError("pass apiKey or tokenProvider, but not both");
  }
  const { maxConcurrentRequests = platform.isLongLived ? 64 : Number.MAX_SAFE_INTEGER } = options;
  if (!Number.isInteger(maxConcurrentRequests) || maxConcurrentRequests < 1) {
    throw new InvalidArgumentError(`maxConcurrentRequests must be a positive integer, got ${maxConcurrentRequests}`);
  }
  const { coalesce = !platform.mayBeEdge() } = options;
  if (typeof coalesce !== "boolean") throw new InvalidArgumentError(`coalesce must be a boolean, got ${typeof coalesce}`);
  return {
    maxConcurrentRequests,
    coalesce,
    seeds: [...new Set(seeds)],
    tls,
    ca: options.ca === undefined ? undefined : platform.loadCa(options.ca),
    apiKey,
    tokenProvider,
    callTimeoutMs: checkTimeout("callTimeoutMs", options.callTimeoutMs ?? 15_000),
    attemptTimeoutMs: checkTimeout("attemptTimeoutMs", options.attemptTimeoutMs ?? 6_000),
    connectTimeoutMs: checkTimeout("connectTimeoutMs", options.connectTimeoutMs ?? 1_000),
  };
}

/** Fills in the options that `overrides` lacks from the variables that the CLI reads. */
export function optionsFromEnv(
  overrides: Partial<ClientOptions>,
  env: Record<string, string | undefined>,
): ClientOptions {
  return {
    ...overrides,
    endpoints: overrides.endpoints ?? (env.HOLDFAST_ENDPOINTS || LOCAL_ENDPOINTS),
    // An empty HOLDFAST_CA is an error and not "unset", so that a failed substitution cannot turn TLS off.
    ca: overrides.ca ?? env.HOLDFAST_CA,
    apiKey: overrides.apiKey ?? (overrides.tokenProvider ? undefined : keyFromEnv(env)),
  };
}

function keyFromEnv(env: Record<string, string | undefined>): string | undefined {
  const file = env.HOLDFAST_API_KEY_FILE;
  return env.HOLDFAST_API_KEY || (file ? platform.readText("HOLDFAST_API_KEY_FILE", file) : undefined);
}

/** Normalizes an endpoint to `host:port`. A URL may omit its scheme's default port. */
export function parseAddress(text: string): string | undefined {
  const match = /^(?:(https?):\/\/)?(\[[\da-f:.]+\]|[^\s/\\@?#:]+)(?::(\d+))?\/?$/i.exec(text);
  if (!match) return undefined;
  const [, scheme, host = "", port = scheme && (scheme.toLowerCase() === "https" ? "443" : "80")] = match;
  const address = `${host.toLowerCase()}:${Number(port)}`;
  return Number(port) > 0 && URL.canParse(`http://${address}`) ? address : undefined;
}

export function checkTimeout(name: string, ms: number): number {
  if (typeof ms === "number" && ms > 0 && ms <= MAX_TIMEOUT_MS) return ms;
  throw new InvalidArgumentError(`${name} must be above 0 and at most ${MAX_TIMEOUT_MS}, got ${ms}`);
}

export function checkToken(name: string, token: unknown): string {
  if (typeof token === "string" && /^[ -~]+$/.test(token.trim())) return token.trim();
  throw new InvalidArgumentError(`${name} must be printable ASCII, and not empty`);
}
