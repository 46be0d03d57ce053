// The pages choose their language when `locale.js` loads, so a test imports this module before any of theirs.

/** @param {string[]} languages */
export function prefer(languages) {
  Object.defineProperty(globalThis, "navigator", { value: { languages }, configurable: true });
}

prefer(["en"]);
