// The change feed as an iterator that survives node failures: it resumes from its cursor on another node.
import { type Cluster, traceHeaders } from "./cluster.js";
import { buildPath } from "./encoding.js";
import { InvalidArgumentError, UnavailableError } from "./errors.js";
import type { FeedLine, LedgerRecord, NewSubscription } from "./generated.js";
import { LineStream, awaitReconnect, streamError } from "./line-stream.js";
import { type CallOptions, checkTimeout } from "./options.js";
import type { Signal } from "./platform/types.js";
import { Backoff, Scope } from "./timing.js";

/** A node that sends nothing for this long is considered dead. A healthy one sends a bookmark after three idle seconds. */
const IDLE_TIMEOUT_MS = 4_000;

/** The time limit for opening the feed. It grows by this much with each failure, up to the attempt timeout. */
const OPEN_TIMEOUT_MS = 1_000;

export type StockSignal = NonNullable<NewSubscription["signals"]>[number];

/** Selects feed records. An absent or empty list matches everything. */
export interface FeedQuery {
  /** A cursor (`epoch.seq`) or a sequence number. Without it, the feed starts when the iteration does. */
  after?: string | number | undefined;
  /** Keeps these stores' movements, and their order events if `kinds` names those. */
  stores?: readonly string[] | undefined;
  items?: readonly string[] | undefined;
  /** Kinds of record, such as `SOLD` or `ORDER_READY`. */
  kinds?: readonly string[] | undefined;
  /** Keeps only the movements that carry one of these signals. */
  signals?: readonly StockSignal[] | undefined;
}

/** `timeoutMs` limits only the first connection. */
export interface FeedOptions extends CallOptions {
  /** Ends the feed with `UnavailableError` after an outage of this length. By default it reconnects for ever. */
  maxOutageMs?: number | undefined;
  /** Called with each failure after which the feed tries again. */
  onReconnect?: ((error: UnavailableError) => void) | undefined;
}

/** A ledger record, or a bookmark: there are no further matching records up to its cursor. */
export type FeedEvent =
  { type: "record"; cursor: string; record: LedgerRecord } | { type: "bookmark"; cursor: string; record?: undefined };

interface Position {
  epoch: string | undefined;
  seq: number;
}

function parseCursor(cursor: unknown): Position | undefined {
  const match = /^(?:([A-Za-z0-9-]{1,64})\.)?(\d+)$/.exec(String(cursor));
  return match && Number.isSafeInteger(Number(match[2])) ? { epoch: match[1], seq: Number(match[2]) } : undefined;
}

/** Yields each record once and in order. A new loop over the same feed continues where the last one stopped. */
export class Feed implements AsyncIterable<FeedEvent> {
  readonly #cluster: Cluster;
  readonly #options: FeedOptions;
  readonly #filter: Record<string, readonly string[] | undefined>;
  readonly #isFiltered: boolean;
  #position: Position | undefined;

  /** Use `Client.subscribe`. */
  constructor(cluster: Cluster, { after, stores, items, kinds, signals, ...unknown }: FeedQuery, options: FeedOptions) {
    // A misspelt filter would otherwise deliver every store's records.
    const [name] = Object.keys(unknown);
    if (name !== undefined) {
      throw new InvalidArgumentError(`a feed query has after, stores, items, kinds and signals, but no ${name}`);
    }
    this.#cluster = cluster;
    this.#options = options;
    this.#filter = { storeId: stores, itemId: items, kind: kinds, signal: signals };
    this.#isFiltered = Object.values(this.#filter).some((values) => values?.length);
    this.#position = parseCursor(after);
    if (after !== undefined && !this.#position) {
      throw new InvalidArgumentError(`after must be epoch.seq or a sequence number, got ${JSON.stringify(after)}`);
    }
    if (options.maxOutageMs !== undefined) checkTimeout("maxOutageMs", options.maxOutageMs);
  }

  /** The position after the last event that was yielded. Pass it as `after` to resume. */
  get cursor(): string | undefined {
    if (!this.#position) return undefined;
    const { epoch, seq } = this.#position;
    return epoch === undefined ? String(seq) : `${epoch}.${seq}`;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<FeedEvent, void, undefined> {
    const scope = new Scope(this.#cluster.closed, this.#options.signal);
    try {
      yield* this.#follow(scope.signal);
    } catch (error) {
      // Closing the client is the orderly way to end its feeds.
      if (!this.#cluster.closed.aborted) throw error;
    } finally {
      scope.dispose();
    }
  }

  async *#follow(signal: Signal): AsyncGenerator<FeedEvent, void, undefined> {
    const cluster = this.#cluster;
    const { maxOutageMs = Infinity, onReconnect } = this.#options;
    const headers = traceHeaders(this.#options);
    let backoff: Backoff | undefined = new Backoff(cluster.timeoutOf(this.#options));
    let hasOpened = false;
    let failures = 0;
    let node: string | undefined;
    for (;;) {
      let stream: LineStream<FeedLine> | undefined;
      try {
        await cluster.discovery.bootstrap(signal, backoff?.remainingMs ?? Infinity);
        node = cluster.nodes.next(node);
        const request = {
          path: buildPath("/feed", {}, { after: this.cursor, ...this.#filter }),
          headers,
          openTimeoutMs: Math.min(
            OPEN_TIMEOUT_MS * ++failures,
            cluster.attemptTimeoutMs,
            backoff?.remainingMs ?? Infinity,
          ),
          idleTimeoutMs: IDLE_TIMEOUT_MS,
        };
        stream = await LineStream.open<FeedLine>(cluster, node, request, signal);
        for (let isGreeting = true; ; isGreeting = false) {
          const event = this.#advance(stream, await stream.next());
          // A node that fails right after its opening bookmark is not serving the feed, so that line ends no outage.
          if (!isGreeting || !hasOpened) backoff = undefined;
          hasOpened = true;
          failures = 0;
          if (event) yield event;
        }
      } catch (error) {
        stream?.close();
        backoff ??= new Backoff(maxOutageMs);
        await awaitReconnect(cluster, error, backoff, signal);
        if (error instanceof UnavailableError) onReconnect?.(error);
      } finally {
        stream?.close();
      }
    }
  }

  /** Moves the position past `line`. Returns undefined for a duplicate, and throws rather than skip a record. */
  #advance(stream: LineStream<FeedLine>, { cursor, record, error }: FeedLine): FeedEvent | undefined {
    if (error && this.#cluster.newCredentials().refreshAfter(error.status)) {
      throw stream.broken("the feed's key has expired or was revoked");
    }
    if (error) throw streamError(stream.node, error);
    const position = parseCursor(cursor);
    if (!cursor || !position) throw stream.broken("a feed line has no cursor");
    if (record && record.seq !== position.seq)
      throw stream.broken(`the record at ${cursor} has another sequence number`);
    const last = this.#position;
    if (last) {
      if (last.epoch !== undefined && last.epoch !== position.epoch) {
        throw stream.broken(`${cursor} is from another epoch than ${this.cursor}`);
      }
      const expected = last.seq + (record ? 1 : 0);
      if (position.seq < expected) {
        // Adopting the epoch lets a later change of epoch be detected.
        this.#position = { epoch: position.epoch, seq: last.seq };
        return undefined;
      }
      if (position.seq > expected && !this.#isFiltered) {
        throw stream.broken(`the records between ${this.cursor} and ${cursor} are missing`);
      }
    }
    this.#position = position;
    return record ? { type: "record", cursor, record } : { type: "bookmark", cursor };
  }
}
