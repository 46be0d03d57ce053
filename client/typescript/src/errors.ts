// The errors of every call. Only `OutcomeUnknownError` means that a write may have been applied.
import type { ErrorCode, Problem } from "./generated.js";

/** The ids in the body of a write, whether the caller or the SDK chose them. */
export interface RequestIds {
  holdId?: string;
  orderId?: string;
  transferId?: string;
  stocktakeId?: string;
  refundId?: string;
  subscriptionId?: string;
  deadLetterId?: string;
}

/** A line for which the request needed more units than were `available`. */
export type ProblemLine = NonNullable<Problem["lines"]>[number];

/** A refused command of an atomic batch, with its `index`. */
export type BatchFailure = NonNullable<Problem["failures"]>[number];

export interface ErrorDetails {
  problem?: Problem | undefined;
  cause?: unknown;
}

/** The base class of every error that the SDK throws. */
export class HoldfastError extends Error {
  override name = "HoldfastError";
  /** The last problem document that the cluster returned, if any. */
  readonly problem: Problem | undefined;
  /** The code of `problem`. A newer cluster may send a code that is not in this union. */
  readonly code: ErrorCode | undefined;
  /** The write's ids. Spread them into the body to repeat the call. */
  ids: RequestIds = {};
  /** The write's idempotency key, if it had one. Pass it in the options to repeat the call. */
  idempotencyKey: string | undefined;

  constructor(message: string, { problem, cause }: ErrorDetails = {}) {
    super(message, cause === undefined ? {} : { cause });
    this.problem = problem;
    this.code = problem?.code;
  }
}

/** A setting or an argument is invalid. */
export class InvalidArgumentError extends HoldfastError {
  override name = "InvalidArgumentError";
}

/** No node served the request in time, or the TLS settings do not suit the nodes. Nothing was applied. */
export class UnavailableError extends HoldfastError {
  override name = "UnavailableError";
  /** The delay that the last response requested with `Retry-After`. */
  readonly retryAfterMs: number | undefined;

  constructor(detail: string, details: ErrorDetails & { retryAfterMs?: number | undefined } = {}) {
    super(`the cluster is not available: ${detail}`, details);
    this.retryAfterMs = details.retryAfterMs;
  }
}

/** The write may or may not have been applied. Repeat the call with this error's `ids` and `idempotencyKey`. */
export class OutcomeUnknownError extends HoldfastError {
  override name = "OutcomeUnknownError";

  constructor(detail: string, details: ErrorDetails = {}) {
    super(`the request may or may not have been applied: ${detail}`, details);
  }
}

/** The response is not Holdfast's, such as a proxy's error page. Nothing was applied. */
export class ProtocolError extends HoldfastError {
  override name = "ProtocolError";

  constructor(
    detail: string,
    /** The HTTP status of the response. */
    readonly status: number,
  ) {
    super(`invalid response: ${detail}`);
  }
}

/** The call's signal was aborted, or the client was closed. Nothing was applied. */
export class AbortError extends HoldfastError {
  override name = "AbortError";

  constructor(reason: unknown) {
    super(`the call was aborted: ${messageOf(reason)}`, { cause: reason });
  }
}

/** A webhook message is not authentic, is too old or is malformed. */
export class WebhookVerificationError extends HoldfastError {
  override name = "WebhookVerificationError";
}

/** The cluster refused the request. Nothing was applied, and retrying will not help. */
export class RefusedError extends HoldfastError {
  override name = "RefusedError";
  declare readonly problem: Problem;
  declare readonly code: ErrorCode;
  /** The HTTP status. */
  readonly status: number;
  /** The offending lines, for codes such as `insufficient_stock` and `exceeds_hold`. Otherwise it is empty. */
  readonly lines: ProblemLine[];

  constructor(problem: Problem) {
    super(`${problem.code}: ${problem.detail}`, { problem });
    this.status = problem.status;
    this.lines = problem.lines ?? [];
  }
}

/** The API key is missing or unknown (401), or lacks a role or a store (403). */
export class AuthError extends RefusedError {
  override name = "AuthError";
}

/** The row, hold, order or other record does not exist (404). */
export class NotFoundError extends RefusedError {
  override name = "NotFoundError";
}

/** The current state does not allow the request (409). */
export class ConflictError extends RefusedError {
  override name = "ConflictError";
}

/** There is not enough stock for the `lines` of this error. */
export class InsufficientStockError extends ConflictError {
  override name = "InsufficientStockError";
  declare readonly code: "insufficient_stock";
}

/** The sale or fulfillment would take blocked units. `lines` has the units that are not blocked. */
export class StockBlockedError extends ConflictError {
  override name = "StockBlockedError";
  declare readonly code: "stock_blocked";
}

/** The order, block or transfer does not match `ifHoldId` or `ifOpenQty`. Read it again. */
export class RecordChangedError extends ConflictError {
  override name = "RecordChangedError";
  declare readonly code: "record_changed";
  /** The order's current hold, if `ifHoldId` did not match. */
  readonly holdId: string | undefined = this.problem.holdId;
  /** The units that are open now, if `ifOpenQty` did not match. */
  readonly openQty: number | undefined = this.problem.openQty;
}

/** No command of an atomic batch was applied, because those in `failures` were refused. */
export class BatchAbortedError extends ConflictError {
  override name = "BatchAbortedError";
  declare readonly code: "batch_aborted";
  readonly failures: BatchFailure[] = this.problem.failures ?? [];
}

/** The ledger cannot be read from this cursor. Start again from a snapshot. */
export class CursorError extends RefusedError {
  override name = "CursorError";
  declare readonly code: "cursor_compacted" | "cursor_ahead" | "cursor_other_epoch";
}

// One program may load several builds, such as the ES module and CommonJS. `instanceof` must hold across them, or a
// caller would miss an `OutcomeUnknownError`.
for (const [name, type] of Object.entries({
  HoldfastError,
  InvalidArgumentError,
  UnavailableError,
  OutcomeUnknownError,
  ProtocolError,
  AbortError,
  WebhookVerificationError,
  RefusedError,
  AuthError,
  NotFoundError,
  ConflictError,
  InsufficientStockError,
  StockBlockedError,
  RecordChangedError,
  BatchAbortedError,
  CursorError,
})) {
  const brand = Symbol.for(`holdfast-sdk.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      // A caller's subclass inherits this method, but has no brand of its own.
      return this === type ? brand in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

/** Wraps a problem in the most specific subclass of `RefusedError`. */
export function refusal(problem: Problem): RefusedError {
  switch (problem.code) {
    case "insufficient_stock":
      return new InsufficientStockError(problem);
    case "stock_blocked":
      return new StockBlockedError(problem);
    case "record_changed":
      return new RecordChangedError(problem);
    case "batch_aborted":
      return new BatchAbortedError(problem);
    case "cursor_compacted":
    case "cursor_ahead":
    case "cursor_other_epoch":
      return new CursorError(problem);
  }
  if (problem.status === 401 || problem.status === 403) return new AuthError(problem);
  if (problem.status === 404) return new NotFoundError(problem);
  return problem.status === 409 ? new ConflictError(problem) : new RefusedError(problem);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
