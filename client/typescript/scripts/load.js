// The TypeScript side of the SDK benchmark. For each JSON line on standard input, it runs one round of closed-loop
// callers that reserve single rows, and prints the round's counts and latencies as a JSON line.
import { createInterface } from "node:readline";
import { Client, RefusedError } from "holdfast-sdk";

const plain = Client.fromEnv({ coalesce: false });
const coalescing = Client.fromEnv();

/** @param {{ coalesce: boolean, callers: number, seconds: number, rows: number }} round */
async function run({ coalesce, callers, seconds, rows }) {
  const client = coalesce ? coalescing : plain;
  const counts = { ok: 0, refused: 0, broken: 0 };
  /** @type {number[]} */
  const latenciesMs = [];
  const startedAt = performance.now();
  async function caller() {
    for (let at = performance.now(); at < startedAt + seconds * 1000; at = performance.now()) {
      try {
        await client.reserve("BENCH", `ITEM-${Math.floor(Math.random() * rows)}`, { qty: 1, ttlSeconds: 3600 });
        counts.ok++;
      } catch (error) {
        counts[error instanceof RefusedError ? "refused" : "broken"]++;
      }
      latenciesMs.push(performance.now() - at);
    }
  }
  await Promise.all(Array.from({ length: callers }, caller));
  const elapsedSeconds = (performance.now() - startedAt) / 1000;
  const sorted = Float64Array.from(latenciesMs).sort();
  /** @param {number} share */
  const percentile = (share) => sorted[Math.ceil(share * sorted.length) - 1] ?? 0;
  return { ...counts, seconds: elapsedSeconds, p50Ms: percentile(0.5), p99Ms: percentile(0.99) };
}

for await (const line of createInterface({ input: process.stdin })) {
  if (line.trim() !== "") console.log(JSON.stringify(await run(JSON.parse(line))));
}
await Promise.all([plain.close(), coalescing.close()]);
