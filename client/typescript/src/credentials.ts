// The bearer token of one call, or of one connection of a stream.
import { UnavailableError, messageOf } from "./errors.js";
import { type Config, checkToken } from "./options.js";
import { type Signal, toAbortSignal } from "./platform/types.js";
import { Scope, whenAborted } from "./timing.js";

export class Credentials {
  #refresh: "unused" | "due" | "used" = "unused";

  constructor(private readonly config: Pick<Config, "apiKey" | "tokenProvider">) {}

  /** The headers for the next attempt. Throws `UnavailableError` if the provider fails or takes too long. */
  async headers(timeoutMs: number, signal: Signal): Promise<Record<string, string>> {
    const { apiKey, tokenProvider } = this.config;
    if (tokenProvider === undefined) return apiKey === undefined ? {} : { authorization: `Bearer ${apiKey}` };
    const refresh = this.#refresh === "due";
    const scope = new Scope(signal).setTimeout(Math.ceil(timeoutMs), "it timed out");
    let token;
    try {
      token = await Promise.race([tokenProvider({ refresh, signal: toAbortSignal(scope) }), whenAborted(scope.signal)]);
      if (scope.aborted) throw scope.reason;
    } catch (cause) {
      throw new UnavailableError(`the token provider failed: ${messageOf(cause)}`, { cause });
    } finally {
      scope.dispose();
    }
    if (refresh) this.#refresh = "used";
    return { authorization: `Bearer ${checkToken("the result of tokenProvider", token)}` };
  }

  /** Whether to retry after a response with this status. If so, the next attempt requests a fresh token. */
  refreshAfter(status: number): boolean {
    if (status !== 401 || this.config.tokenProvider === undefined || this.#refresh !== "unused") return false;
    this.#refresh = "due";
    return true;
  }
}
