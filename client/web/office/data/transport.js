// @ts-check
// Sends one request to the back office's server, and turns every failure into a `RequestError`.

/** It exceeds the server's own limit for a request to the cluster, so that the server's error arrives first. */
const TIMEOUT_MS = 30_000;

export class RequestError extends Error {
  /**
   * @param {number} status 0 if there was no response.
   * @param {Partial<import("../../shared/api-types.d.ts").Problem> & Record<string, any>} [problem]
   */
  constructor(status, problem = {}) {
    super(problem.detail ?? `HTTP ${status}`);
    this.status = status;
    /** @type {string} */
    this.code = problem.code ?? "unreachable";
    this.problem = problem;
  }
}

/** @typedef {{ method?: string, body?: object, headers?: Record<string, string>, signal?: AbortSignal | null }} Options A `body` implies POST. */

/** @type {(path: string, options?: Options) => Promise<Response>} Resolves to a successful response, whose body has yet to come. */
export async function open(path, { body, method = body ? "POST" : "GET", headers = {}, signal = AbortSignal.timeout(TIMEOUT_MS) } = {}) {
  const isJson = body !== undefined && !(body instanceof Blob);
  const content = isJson ? JSON.stringify(body) : body;
  const response = await fetch(path, { method, body: content, signal, headers: { ...headers, ...(isJson && { "content-type": "application/json" }) } }).catch(unreachable);
  if (response.ok) return response;
  throw new RequestError(response.status, await response.json().catch(() => undefined));
}

/** @type {(path: string, options?: Options) => Promise<any>} */
export const send = async (path, options) => (await open(path, options)).json().catch(unreachable);

/** @returns {never} */
export function unreachable() {
  throw new RequestError(0);
}
