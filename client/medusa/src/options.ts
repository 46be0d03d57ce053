import type { ClientOptions } from "holdfast-sdk";

export interface HoldfastOptions {
  /** Options for the SDK's client. They override the `HOLDFAST_*` environment variables. */
  client?: Partial<ClientOptions>;
  /** How long a page waits for Holdfast before it shows Medusa's own quantities. */
  readTimeoutMs?: number;
  /** How often each process delivers overdue outbox entries and releases orphan holds. */
  sweepIntervalMs?: number;
  /** How long one half of a fulfillment or an order edit waits for the other. */
  settleSeconds?: number;
  /** How long an unfinished checkout keeps its stock. */
  checkoutTtlSeconds?: number;
}

export type Settings = Required<HoldfastOptions>;

export const DEFAULTS = { readTimeoutMs: 2000, sweepIntervalMs: 10_000, settleSeconds: 10, checkoutTtlSeconds: 60 };

/** A write holds a PostgreSQL connection while it waits, so it gives up sooner than the SDK would. */
const CALL_TIMEOUT_MS = 5000;

export function resolveOptions(options: HoldfastOptions = {}): Settings {
  for (const name of Object.keys(options)) {
    // Medusa adds `database` to every module's options.
    if (!(name in DEFAULTS) && name !== "client" && name !== "database") {
      throw new Error(`holdfast-medusa has no option ${name}: use client, ${Object.keys(DEFAULTS).join(", ")}`);
    }
  }
  const settings = { ...DEFAULTS, client: { callTimeoutMs: CALL_TIMEOUT_MS, ...options.client } };
  for (const name of Object.keys(DEFAULTS) as (keyof typeof DEFAULTS)[]) {
    const value = options[name] ?? DEFAULTS[name];
    if (!Number.isSafeInteger(value) || value < 1) {
      throw new Error(`the holdfast-medusa option ${name} must be a positive integer, got ${JSON.stringify(value)}`);
    }
    settings[name] = value;
  }
  return settings;
}
