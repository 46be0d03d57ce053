// The TypeScript side of the conformance scenario (scripts/conformance). It reads operations from standard input and
// prints their outcomes and the feed as JSON lines. It has no retry loop: every fault is the SDK's to handle.
import { createInterface } from "node:readline";
import { Client, RefusedError } from "holdfast-sdk";

/**
 * @typedef {{ op: "order", reference: string, lines: import("holdfast-sdk").LineBody[] }} OrderOperation
 * @typedef {{ op: "receive", reference: string, storeId: string, itemId: string, qty: number }} ReceiveOperation
 */

const options = process.argv.includes("--coalesce") ? {} : { coalesce: false };
const client = Client.fromEnv({ callTimeoutMs: 60_000, ...options });

/** @param {object} event */
const print = (event) => console.log(JSON.stringify(event));

/** @param {OrderOperation} operation */
async function order({ reference, lines }) {
  let orderId;
  try {
    ({ orderId } = await client.placeOrder({ reference, lines }));
  } catch (error) {
    if (error instanceof RefusedError) return { outcome: "refused", code: error.code };
    throw error;
  }
  const { status } = await client.payOrder(orderId, { paymentId: `pay-${reference}`, outcome: "SUCCEEDED" });
  if (status !== "PAID") throw new Error(`${orderId} is ${status} after its payment`);
  return { outcome: "paid", orderId };
}

/** @param {ReceiveOperation} operation */
async function receive({ reference, storeId, itemId, qty }) {
  await client.receive(storeId, itemId, { qty, kind: "DELIVERY", reference });
  return { outcome: "ok" };
}

/** @param {AsyncIterator<string>} input */
async function work(input) {
  for (let line = await input.next(); !line.done; line = await input.next()) {
    /** @type {OrderOperation | ReceiveOperation} */
    const operation = JSON.parse(line.value);
    const result = await (operation.op === "order" ? order(operation) : receive(operation)).catch((error) => ({
      outcome: "error",
      detail: String(error),
    }));
    print({ event: operation.op, reference: operation.reference, ...result });
  }
}

/** @param {import("holdfast-sdk").Feed} feed */
async function follow(feed) {
  let isReady = false;
  for await (const { record } of feed) {
    if (!isReady) print({ event: "ready" });
    isReady = true;
    if (record) print({ event: "feed", seq: record.seq });
  }
}

const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
/** @type {{ buyers: number, after: string }} */
const { buyers, after } = JSON.parse((await input.next()).value ?? "");
const workers = Promise.all(Array.from({ length: buyers }, () => work(input)));
await Promise.all([follow(client.subscribe({ after })), workers.then(() => client.close())]);
