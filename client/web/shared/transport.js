// @ts-check
// Sends one request to the page's server, and turns every failure into a `RequestError`. Each page adds its own credential.

/** It exceeds the back office's limit for a request to the cluster, so that its server's error arrives first. */
const TIMEOUT_MS = 30_000;

export class RequestError extends Error {
  /**
   * @param {number} status 0 if there was no response.
   * @param {Partial<import("./api-types.d.ts").Problem> & Record<string, any>} [problem]
   */
  constructor(status, problem = {}) {
    super(problem.detail ?? `HTTP ${status}`);
    this.status = status;
    /** @type {string} */
    this.code = problem.code ?? "unreachable";
    this.problem = problem;
  }
}

/**
 * @typedef {object} Options
 * @property {string} [method] POST with a body, and GET without.
 * @property {object | string} [body] A string or a `Blob` is sent as it is, and anything else as JSON.
 * @property {Record<string, string>} [headers]
 * @property {AbortSignal | null} [signal] Replaces the default timeout.
 * @property {RequestCache} [cache]
 */

/** @type {(path: string, options?: Options) => Promise<Response>} Resolves to a successful response, whose body has yet to come. */
export async function open(path, { body, headers, signal = AbortSignal.timeout(TIMEOUT_MS), ...options } = {}) {
  const isEncoded = body === undefined || typeof body === "string" || body instanceof Blob;
  const content = isEncoded
    ? { body, headers }
    : { body: JSON.stringify(body), headers: { ...headers, "content-type": "application/json" } };
  const method = options.method ?? (body ? "POST" : "GET");
  const response = await fetch(path, { ...options, ...content, method, signal }).catch(unreachable);
  if (response.ok) return response;
  throw new RequestError(response.status, (await response.json().catch(() => null)) ?? {});
}

/** @type {(path: string, options?: Options) => Promise<any>} */
export const send = async (path, options) => (await open(path, options)).json().catch(unreachable);

/** @returns {never} */
export function unreachable() {
  throw new RequestError(0);
}
