// @ts-check
// Checks, shortens and creates ids. A write names its own, so that a retry finds the record that it has created.

export const MAX_ID_BYTES = 128;

/** @param {string} text */
export const byteLength = (text) => new TextEncoder().encode(text).length;

/**
 * Whether text can be an id in a path. A browser resolves "." and ".." even when they are percent-encoded.
 * @param {string} text
 */
export const canBeId = (text) => !["", ".", ".."].includes(text) && !/\p{Cc}/u.test(text) && byteLength(text) <= MAX_ID_BYTES;

/** @type {(id: string) => string} The end of a generated id. Its start is a time, which hardly differs between records. */
export const tail = (id) => `…${[...id].slice(-8).join("")}`;

/** @param {number} bytes */
export const randomHex = (bytes) =>
  Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (byte) => byte.toString(16).padStart(2, "0")).join("");

/** @param {string} hex 32 digits. */
const uuid = (hex) => hex.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");

/** A version 7 UUID, which sorts by time. `crypto.randomUUID` would need a secure context. */
export function newUuid(nowMs = Date.now()) {
  const random = randomHex(9);
  return uuid(`${nowMs.toString(16).padStart(12, "0")}7${random.slice(0, 3)}8${random.slice(3)}`);
}

/**
 * The same UUID in every browser for the same parts, from their 128-bit FNV-1a hash.
 * @param {unknown[]} parts
 */
export function derivedUuid(...parts) {
  let hash = 0x6c62272e07bb014262b821756295c58dn;
  for (const byte of new TextEncoder().encode(JSON.stringify(parts)))
    hash = BigInt.asUintN(128, (hash ^ BigInt(byte)) * 0x1000000000000000000013bn);
  return uuid(hash.toString(16).padStart(32, "0"));
}
