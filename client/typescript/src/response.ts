// Classifies one HTTP response by what it says about the request's outcome.
import { parseObject } from "./encoding.js";
import type { Problem } from "./generated.js";
import { parseAddress } from "./options.js";
import type { HttpResponse } from "./platform/types.js";

/** The longest part of a foreign response that an error message quotes. */
const MAX_EXCERPT_LENGTH = 200;

/** Waiting helps only a node that is full. If it has no leader or is stopping, another node may accept the request at once. */
const OVERLOAD_CODES = new Set<string>(["overloaded", "key_table_full", "event_table_full", "rate_limited"]);

/** The statuses of the state machine's refusals. */
const VERDICT_STATUSES = new Set([404, 409, 422]);

/** These have such a status, but a node can return them without looking up the id or the idempotency key. */
const PRECHECK_CODES = new Set<string>([
  "invalid_membership",
  "model_version",
  "no_sync",
  "security_off",
  "setting_out_of_range",
  "unknown_member",
  "unknown_route",
]);

/** A successful response. */
export interface ApiResponse<Body> {
  body: Body;
  status: number;
  /** Whether the write had been applied before, and this is its stored outcome. */
  replayed: boolean;
  /** The last ledger sequence number that the responding node had applied. */
  appliedSeq: number | undefined;
}

/** An attempt that may be retried. After `unknown`, it may have been applied. */
export interface Failure {
  kind: "not-applied" | "unknown";
  detail: string;
  problem?: Problem;
  retryAfterMs?: number | undefined;
}

export type Attempt =
  | Failure
  | { kind: "done"; response: ApiResponse<unknown>; leader: string | undefined }
  | { kind: "refused"; problem: Problem }
  | { kind: "redirect"; leader: string }
  | { kind: "invalid"; detail: string; status: number };

export function classify(node: string, { status, headers }: HttpResponse, text: string): Attempt {
  if (status === 307) {
    const leader = parseAddress(/^https?:\/\/[^/?#]+/.exec(headers.get("location") ?? "")?.[0] ?? "");
    if (leader !== undefined) return { kind: "redirect", leader };
  }
  const body = parseObject(text);
  if (body && status >= 200 && status < 300) {
    const seq = headers.get("holdfast-applied-seq");
    const replayed = headers.get("idempotency-replayed") === "true";
    const response = { body, status, replayed, appliedSeq: seq === null ? undefined : Number(seq) };
    return { kind: "done", response, leader: parseAddress(headers.get("holdfast-leader") ?? "") };
  }
  const retryAfterMs = parseRetryAfter(headers.get("retry-after"));
  if (isProblem(body)) {
    const detail = `${node}: ${body.code}: ${body.detail}`;
    if (body.code === "outcome_unknown") return { kind: "unknown", detail, problem: body };
    // The key has stored an aborted batch, so a retry would get the same refusal.
    if (!body.retryable || body.code === "batch_aborted") return { kind: "refused", problem: body };
    const mustWait = status === 429 || OVERLOAD_CODES.has(body.code);
    return { kind: "not-applied", detail, problem: body, retryAfterMs: mustWait ? retryAfterMs : undefined };
  }
  const detail = `${node}: unexpected response with status ${status}: ${JSON.stringify(text.slice(0, MAX_EXCERPT_LENGTH))}`;
  // A proxy may have forwarded the request before it failed.
  if (status >= 500 || status === 408) return { kind: "unknown", detail, retryAfterMs };
  if (status === 429) return { kind: "not-applied", detail, retryAfterMs };
  return { kind: "invalid", detail, status };
}

/** Takes the place of an attempt when the only addresses left may belong to a replaced site. */
export function noSuccessor(node: string): Failure {
  return { kind: "not-applied", detail: `${node}: a standby has replaced the cluster, and none of its nodes is reachable` };
}

/** Whether a refusal shows that no earlier attempt of the same write was applied either. */
export function isVerdict({ status, code }: Problem): boolean {
  return VERDICT_STATUSES.has(status) && !PRECHECK_CODES.has(code);
}

/** Accepts any `code`, because a newer node's `retryable` says how to treat one that this SDK does not know. */
export function isProblem(value: unknown): value is Problem {
  const { code, retryable, status } = (value ?? {}) as Record<string, unknown>;
  return typeof code === "string" && typeof retryable === "boolean" && typeof status === "number";
}

/** The header has seconds or an HTTP date. */
function parseRetryAfter(header: string | null): number | undefined {
  if (header === null) return undefined;
  const ms = /^\d+$/.test(header) ? Number(header) * 1000 : Date.parse(header) - Date.now();
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}
