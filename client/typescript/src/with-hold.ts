// Holds stock for the duration of a block of code.
import { platform } from "#platform";
import type { Coalescer } from "./coalescer.js";
import {
  ConflictError,
  HoldfastError,
  InvalidArgumentError,
  OutcomeUnknownError,
  RefusedError,
  messageOf,
} from "./errors.js";
import type { ErrorCode, Hold, NewHold } from "./generated.js";
import type { CallOptions } from "./options.js";

/** `signal` applies only to creating the hold, because confirming or releasing it must not be cut short. */
export interface WithHoldOptions extends CallOptions {
  /** Called if the hold should have been released and that failed. The default emits a process warning. */
  onReleaseError?: ((error: unknown, holdId: string) => void) | undefined;
}

interface HoldClient {
  hold(body: NewHold, options: CallOptions): Promise<Hold>;
  confirm(holdId: string, body: object, options: CallOptions): Promise<Hold>;
  release(holdId: string, body: object, options: CallOptions): Promise<Hold>;
}

/** Refusals of a release that leave nothing to clean up. */
const NOTHING_TO_RELEASE: readonly ErrorCode[] = [
  "hold_confirmed",
  "hold_released",
  "hold_expired",
  "hold_of_order",
  "unknown_hold",
];

/** Refusals of a confirmation which show that the units are sold, or belong to an order. */
const SOLD_OR_ORDERED: readonly ErrorCode[] = ["hold_confirmed", "hold_of_order"];

export async function withHold<Result>(
  client: HoldClient,
  coalescer: Coalescer | undefined,
  request: NewHold,
  block: (hold: Hold) => Result | PromiseLike<Result>,
  { signal, timeoutMs, traceparent, onReleaseError = warn }: WithHoldOptions,
): Promise<Result> {
  const options = { timeoutMs, traceparent };
  const release = async (holdId: string): Promise<void> => {
    try {
      await client.release(holdId, {}, options);
    } catch (error) {
      if (!(error instanceof RefusedError && NOTHING_TO_RELEASE.includes(error.code)))
        report(onReleaseError, error, holdId);
    }
  };
  const hold = await client.hold(request, { ...options, signal }).catch(async (error: unknown) => {
    // The hold may exist, and the block will not run.
    if (error instanceof OutcomeUnknownError && error.ids.holdId !== undefined) {
      if (signal?.aborted) await coalescer?.awaitAbandoned();
      await release(error.ids.holdId);
    }
    throw error;
  });
  const { holdId } = hold;
  if (hold.status !== "HELD") {
    throw new InvalidArgumentError(`${holdId} is already ${hold.status} and reserves nothing: use a new holdId`);
  }
  let result: Result;
  try {
    result = await block(hold);
  } catch (blockError) {
    await release(holdId);
    throw blockError;
  }
  try {
    await client.confirm(holdId, {}, options);
  } catch (error) {
    if (error instanceof RefusedError && SOLD_OR_ORDERED.includes(error.code)) return result;
    if (error instanceof HoldfastError) error.ids = { holdId };
    if (error instanceof OutcomeUnknownError) error.message += `; the block has run, so only confirm ${holdId}`;
    if (error instanceof ConflictError && !NOTHING_TO_RELEASE.includes(error.code)) await release(holdId);
    throw error;
  }
  return result;
}

/** Not even a failing callback may replace the block's error. */
function report(callback: (error: unknown, holdId: string) => void, error: unknown, holdId: string): void {
  try {
    callback(error, holdId);
  } catch {
    warn(error, holdId);
  }
}

function warn(error: unknown, holdId: string): void {
  platform.warn(`${holdId} could not be released: ${messageOf(error)}`);
}
