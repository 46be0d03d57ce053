// @ts-check
// Whether the cluster can be reached, judged by the outcome of the store view's requests.

import { Failed, ask } from "./api.js";

let isReachable = true;
let lastResponseAt = -Infinity;

export const isOnline = () => isReachable;

/** @param {boolean} value */
export function setOnline(value) {
  if (value) lastResponseAt = performance.now();
  if (value === isReachable) return;
  isReachable = value;
  document.dispatchEvent(new CustomEvent("store-connection"));
}

/** Resolves when the connection is next lost or regained. */
export const connectionChange = () => new Promise((resolve) => document.addEventListener("store-connection", resolve, { once: true }));

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * "unreadable" is a response from something other than a node, such as a load balancer or a Wi-Fi login page.
 * @param {unknown} error
 */
export const isOutage = (error) => error instanceof Failed && ["unreachable", "unreadable", "no_leader", "stopped"].includes(error.code);

/**
 * Whether the same request may succeed later.
 * @param {unknown} error
 */
export function isTransient(error) {
  if (!(error instanceof Failed)) return false;
  return isOutage(error) || error.status >= 500 || [408, 429].includes(error.status) || /** @type {any} */ (error).problem?.retryable === true;
}

/**
 * Sends a request and returns its JSON response.
 * @param {string} path
 * @param {{ method?: string, body?: unknown, headers?: Record<string, string>, patienceMs?: number }} options
 * @returns {Promise<any>}
 */
export async function request(path, { body, headers, ...options } = {}) {
  const startedAt = performance.now();
  const content = body === undefined ? { headers } : { body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } };
  try {
    const response = await ask(path, /** @type {any} */ ({ ...options, ...content }));
    setOnline(true);
    return response;
  } catch (error) {
    // A request that times out after a later one has succeeded says nothing about the present.
    if (isOutage(error) && lastResponseAt < startedAt) setOnline(false);
    throw error;
  }
}
