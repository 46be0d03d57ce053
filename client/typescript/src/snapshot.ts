// Streams the rows or the open holds as of one sequence number.
import { type Cluster, traceHeaders } from "./cluster.js";
import { AbortError, ProtocolError } from "./errors.js";
import type { Hold, Problem, Row, SnapshotEnd, SnapshotHead } from "./generated.js";
import { LineStream, awaitReconnect, streamError } from "./line-stream.js";
import type { CallOptions } from "./options.js";
import { Backoff, Scope } from "./timing.js";

/** A node that sends no part of a snapshot for this long is considered dead. */
const IDLE_TIMEOUT_MS = 15_000;

interface Records {
  row: Row;
  hold: Hold;
}

type Line = Partial<Records & { snapshot: SnapshotHead; end: SnapshotEnd; error: Problem }>;

export interface SnapshotQuery {
  storeId?: string | undefined;
}

/** It can be iterated once. A truncated snapshot always ends with an error: open a new one in that case. */
export interface Snapshot<Item> extends AsyncIterable<Item> {
  head: SnapshotHead;
  /** The position to subscribe to the feed from. */
  cursor: string;
  /** Releases the connection. Only a snapshot that is never iterated needs this. */
  close(): void;
}

export async function openSnapshot<Kind extends keyof Records>(
  cluster: Cluster,
  kind: Kind,
  path: string,
  options: CallOptions,
): Promise<Snapshot<Records[Kind]>> {
  const backoff = new Backoff(cluster.timeoutOf(options));
  const headers = traceHeaders(options);
  const scope = new Scope(cluster.closed, options.signal);
  let node: string | undefined;
  for (;;) {
    let stream: LineStream<Line> | undefined;
    try {
      await cluster.discovery.bootstrap(scope.signal, backoff.remainingMs);
      node = cluster.nodes.next(node);
      const openTimeoutMs = Math.min(cluster.attemptTimeoutMs, backoff.remainingMs);
      const request = { path, headers, openTimeoutMs, idleTimeoutMs: IDLE_TIMEOUT_MS };
      stream = await LineStream.open<Line>(cluster, node, request, scope.signal);
      const { snapshot: head } = await stream.next();
      if (!head) throw stream.broken("the snapshot has no header line");
      return snapshotOf(kind, head, stream, scope);
    } catch (error) {
      stream?.close();
      await awaitReconnect(cluster, error, backoff, scope.signal).catch((final: unknown) => {
        scope.dispose();
        throw final;
      });
    }
  }
}

function snapshotOf<Kind extends keyof Records>(
  kind: Kind,
  head: SnapshotHead,
  stream: LineStream<Line>,
  scope: Scope,
): Snapshot<Records[Kind]> {
  const close = (): void => {
    stream.close();
    scope.dispose();
  };
  async function* records(): AsyncGenerator<Records[Kind], void, undefined> {
    try {
      for (let count = 0; ; count++) {
        const line = await stream.next();
        if (line.error) throw streamError(stream.node, line.error);
        if (line.end?.[`${kind}s` as const] === count) return;
        const record = (line as Partial<Records>)[kind];
        if (!record)
          throw new ProtocolError(`${stream.node}: unexpected line after ${count} records of the snapshot`, 200);
        yield record;
      }
    } catch (error) {
      throw scope.signal.aborted ? new AbortError(scope.signal.reason) : error;
    } finally {
      close();
    }
  }
  return { head, cursor: head.cursor, close, [Symbol.asyncIterator]: records };
}
