// Turns arguments into URLs and JSON, and rejects those that would silently change their meaning on the way.
import { InvalidArgumentError, messageOf } from "./errors.js";

type Scalar = string | number | boolean;
export type Query = Record<string, Scalar | readonly Scalar[] | null | undefined>;

/** Fills the `{name}` segments of `template`, and appends the query. An array repeats its parameter. */
export function buildPath(template: string, parameters: Record<string, unknown> = {}, query: Query = {}): string {
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => pathSegment(name, parameters[name]));
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    [value ?? []].flat().map((one) => `${encode(name, name)}=${encode(name, one)}`),
  );
  return pairs.length === 0 ? path : `${path}?${pairs.join("&")}`;
}

function pathSegment(name: string, value: unknown): string {
  // A URL parser resolves dot segments even if they are percent-encoded, so these would address another route.
  if ((typeof value !== "string" && typeof value !== "number") || value === "" || value === "." || value === "..") {
    const shown = typeof value === "string" ? JSON.stringify(value) : typeof value;
    throw new InvalidArgumentError(`${name} must be a non-empty id other than "." and "..", got ${shown}`);
  }
  return encode(name, value);
}

function encode(name: string, value: Scalar): string {
  checkNumber(name, value);
  checkDate(name, value);
  try {
    return encodeURIComponent(value);
  } catch (cause) {
    throw new InvalidArgumentError(`${name} is not valid Unicode: it has a lone surrogate`, { cause });
  }
}

/** JSON would turn NaN into null, and a null `qty` or `ttlSeconds` means "all units" or "the default deadline". */
function checkNumber(name: string, value: unknown): void {
  if (typeof value === "number" && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER)) {
    throw new InvalidArgumentError(`${name} must be a number within ±(2^53 - 1), got ${value}`);
  }
}

/** JSON would turn an invalid Date into null, and a null `occurredAt` means "now". */
function checkDate(name: string, value: unknown): void {
  if (value instanceof Date && Number.isNaN(value.getTime())) throw new InvalidArgumentError(`${name} is an invalid Date`);
}

export function serialize(body: unknown): string {
  try {
    return JSON.stringify(body, function (this: Record<string, unknown>, name, value: unknown) {
      checkNumber(name, value);
      checkDate(name, this[name]);
      return value;
    });
  } catch (cause) {
    throw new InvalidArgumentError(`cannot serialize the request body: ${messageOf(cause)}`, { cause });
  }
}

/** Parses a JSON object. Returns undefined for any other text. */
export function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
