// What the SDK needs from its runtime. The build resolves `#platform` to node.ts, or to fetch.ts for the core.

export interface Platform {
  /**
   * Whether the client runs in a process in which it owns its connections and may work in the background. An edge
   * runtime drops timers and I/O when the request that started them ends, so no call may wait for another's.
   */
  isLongLived: boolean;
  /** Whether this may be an edge runtime. Some of them run the Node.js build. */
  mayBeEdge(): boolean;
  env(): Record<string, string | undefined>;
  /** `setting` names the option in an error message. */
  readText(setting: string, path: string): string;
  /** Returns validated PEM. */
  loadCa(ca: string | Uint8Array): string;
  connect(settings: ConnectionSettings): Connections;
  /** Any number of concurrent calls may share a signal, which Node would report as a listener leak. */
  allowManyListeners(signal: AbortSignal): void;
  /** Lets work that is ready run first, without the delay of a timer. */
  yieldTurn(): Promise<void>;
  warn(message: string): void;
}

/** The part of `AbortSignal` that the SDK uses. */
export interface Signal {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}

/** Converts a signal for code outside the SDK. It must be short-lived, because the listener is never removed. */
export function toAbortSignal(signal: Signal): AbortSignal {
  const controller = new AbortController();
  if (signal.aborted) controller.abort(signal.reason);
  signal.addEventListener("abort", () => controller.abort(signal.reason));
  return controller.signal;
}

export interface ConnectionSettings {
  tls: boolean;
  ca: string | undefined;
  connectTimeoutMs: number;
}

export interface Connections {
  /** Resolves when the headers have arrived, and follows no redirect. Aborting `signal` closes the connection. */
  send(url: string, request: HttpMessage, signal: Signal): Promise<HttpResponse>;
  close(): void;
}

export interface HttpMessage {
  method: string;
  headers?: Record<string, string>;
  /** JSON text, or a function that returns binary data. It is called as late as possible before the first byte is written. */
  body?: string | (() => Uint8Array) | undefined;
  /** Bypasses the pool where possible, so that a TCP load balancer chooses a node again. */
  newConnection?: boolean;
  /** Lets the process exit without waiting for the response, where possible. */
  isBackground?: boolean;
}

export interface HttpResponse {
  status: number;
  headers: { get(name: string): string | null };
  body: AsyncIterable<Uint8Array> | null;
  text(): Promise<string>;
}

/** Marks an error that occurred before any byte of the request was written. */
export class ConnectError extends Error {}
