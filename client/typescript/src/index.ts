export type { ListQuery, RequestOptions, Route, RouteArguments, RouteResponse } from "./base-client.js";
export type { Applied, Outcomes, Refused } from "./batch.js";
export { type AwaitStocktakeOptions, Client, type CodeMatch } from "./client.js";
export { newDeviceSecret } from "./devices.js";
export {
  AbortError,
  AuthError,
  BatchAbortedError,
  type BatchFailure,
  ConflictError,
  CursorError,
  HoldfastError,
  InsufficientStockError,
  InvalidArgumentError,
  NotFoundError,
  OutcomeUnknownError,
  type ProblemLine,
  ProtocolError,
  RecordChangedError,
  RefusedError,
  type RequestIds,
  StockBlockedError,
  UnavailableError,
  WebhookVerificationError,
} from "./errors.js";
export type { Feed, FeedEvent, FeedOptions, FeedQuery, StockSignal } from "./feed.js";
export type * from "./generated.js";
export * from "./ids.js";
export type { CallOptions, ClientOptions, ReadOptions, TokenProvider, WriteOptions } from "./options.js";
export type { Paginated } from "./pages.js";
export type { ApiResponse } from "./response.js";
export type { Snapshot, SnapshotQuery } from "./snapshot.js";
export { type WebhookHeaders, newWebhookSecret, verifyOrderWebhook, verifyWebhook } from "./webhooks.js";
export type { WithHoldOptions } from "./with-hold.js";
