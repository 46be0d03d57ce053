// Medusa's locking module cannot guard a whole request. Its default provider covers one process. Its PostgreSQL provider
// either takes a pooled connection per waiter, which starves the holder, or keeps a killed process's lock for ever.
import { setTimeout as sleep } from "node:timers/promises";
import { MedusaError } from "@medusajs/framework/utils";
import type { Database } from "./stock/database";

interface Session {
  query(text: string, values: string[]): Promise<{ rows: { done: boolean }[] }>;
  once(event: "end", listener: () => void): void;
  end(): Promise<void>;
}

const MAX_WAIT_MS = 60_000;
const POLL_MS = 50;

/** Advisory locks on one connection outside the pool. PostgreSQL frees them if the process dies. */
export class OrderLocks {
  private session?: Promise<Session>;
  private lastCall: Promise<unknown> = Promise.resolve();
  /** A session can take its own lock again, so this set excludes requests within the process. */
  private readonly busy = new Set<string>();

  constructor(private readonly db: Database) {}

  async run<T>(orderId: string, work: () => Promise<T>): Promise<T> {
    const deadline = performance.now() + MAX_WAIT_MS;
    const wait = () => {
      if (performance.now() < deadline) return sleep(POLL_MS);
      const message = `Another action on order ${orderId} is still running. Try again shortly.`;
      throw new MedusaError(MedusaError.Types.NOT_ALLOWED, message, "order_busy");
    };
    while (this.busy.has(orderId)) await wait();
    this.busy.add(orderId);
    try {
      const session = await (this.session ??= this.connect());
      while (!(await this.call(session, "pg_try_advisory_lock", orderId))) await wait();
      try {
        return await work();
      } finally {
        await this.call(session, "pg_advisory_unlock", orderId).catch(() => session.end());
      }
    } finally {
      this.busy.delete(orderId);
    }
  }

  async close(): Promise<void> {
    await (await this.session)?.end();
  }

  private async call(session: Session, name: string, orderId: string): Promise<boolean> {
    const query = () => session.query(`select ${name}(hashtextextended($1, 0)) as done`, [`holdfast-order:${orderId}`]);
    // A connection runs one query at a time.
    const result = this.lastCall.then(query, query);
    this.lastCall = result;
    return (await result).rows[0]?.done === true;
  }

  private async connect(): Promise<Session> {
    try {
      const session = await (this.db.client as { acquireRawConnection(): Promise<Session> }).acquireRawConnection();
      session.once("end", () => (this.session = undefined));
      return session;
    } catch (error) {
      this.session = undefined;
      throw error;
    }
  }
}
