import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

export const PACKAGE = join(import.meta.dirname, "../..");
export const ROOT = join(PACKAGE, "../..");

export async function run(program, args, options = {}) {
  return (await promisify(execFile)(program, args, { timeout: 600_000, maxBuffer: 2 ** 26, ...options })).stdout;
}

/** Waits for background work, until `check` stops throwing. */
export async function eventually(check, timeoutMs = 180_000) {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(100);
    }
  }
}

export async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

export const isRunning = (child) => child.exitCode === null && child.signalCode === null;

export async function stop(child, signal) {
  if (!isRunning(child)) return;
  child.kill(signal);
  await once(child, "exit");
}
