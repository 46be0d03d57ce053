// @ts-check
// Ids for new records. A write names its own, so that a retry finds the record that it has created.

/** @param {string} hex 32 digits. */
const uuid = (hex) => hex.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");

/** A version 7 UUID, which sorts by time. `crypto.randomUUID` would need a secure context. */
export function newUuid() {
  const random = Array.from(crypto.getRandomValues(new Uint8Array(9)), (byte) => byte.toString(16).padStart(2, "0")).join("");
  return uuid(`${Date.now().toString(16).padStart(12, "0")}7${random.slice(0, 3)}8${random.slice(3)}`);
}

/**
 * The same UUID in every browser for the same parts, from their 128-bit FNV-1a hash.
 * @param {unknown[]} parts
 */
export function derivedUuid(...parts) {
  let hash = 0x6c62272e07bb014262b821756295c58dn;
  for (const byte of new TextEncoder().encode(JSON.stringify(parts))) hash = BigInt.asUintN(128, (hash ^ BigInt(byte)) * 0x1000000000000000000013bn);
  return uuid(hash.toString(16).padStart(32, "0"));
}
