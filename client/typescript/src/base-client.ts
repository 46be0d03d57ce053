// The part of the client that is the same for every route: it makes a request safe to retry, once, and sends it.
import { v4 as randomUUID } from "uuid";
import { type Call, Cluster } from "./cluster.js";
import { type Query, buildPath, serialize } from "./encoding.js";
import { HoldfastError, InvalidArgumentError, type RequestIds } from "./errors.js";
import { type NewApiKey, type Routes, WRITES_WITHOUT_IDEMPOTENCY_KEY } from "./generated.js";
import { type ClientOptions, type ReadOptions, type WriteOptions, resolveOptions } from "./options.js";
import { Paginated } from "./pages.js";
import type { ApiResponse } from "./response.js";

/** The default `limit` of a list, ten times a node's, because an iterator is usually read to its end. */
const PAGE_SIZE = 1000;

/** A method and a path template, such as `GET /holds/{holdId}`. */
export type Route = keyof Routes;

/** A route's `path` parameters, `query` and `body`. */
export type RouteArguments<R extends Route> = Omit<Routes[R], "response">;
export type RouteResponse<R extends Route> = Routes[R]["response"];

/** The filters of a list. `limit` is the size of a page, not of the whole list. */
export type ListQuery<R extends Route> = Routes[R] extends { query?: infer Q }
  ? { [Name in keyof Q as Exclude<Name, "consistency">]?: Q[Name] | undefined }
  : never;

export interface RequestOptions extends WriteOptions {
  /** Declares that sending this write twice is harmless, so it is retried without an idempotency key. */
  idempotent?: boolean | undefined;
}

/** How a write is made idempotent: by a key, by its own content, or by the ids that these functions generate. */
export type Idempotency = "key" | "inherent" | { [Name in keyof RequestIds]?: () => string | undefined };

/** A fact with an event id, or a write that ends a whole hold or transfer, is idempotent without a key. */
export const keyUnless = (isIdempotent: boolean): Idempotency => (isIdempotent ? "inherent" : "key");

type PagedRoute = { [R in Route]: "next" extends keyof RouteResponse<R> ? R : never }[Route];

interface Arguments {
  path?: Record<string, unknown>;
  query?: Query;
  body?: unknown;
}

export class BaseClient {
  protected readonly cluster: Cluster;

  /** Validates the options. It does not connect until the first call. */
  constructor(options: ClientOptions) {
    this.cluster = new Cluster(resolveOptions(options));
  }

  /** Aborts the calls in flight, ends the feeds and closes all connections. An idle client never keeps a process alive. */
  close(): Promise<void> {
    this.cluster.close();
    return Promise.resolve();
  }

  /**
   * Calls any JSON route of a node, or of the order or sync service that this client points at. A write gets an
   * idempotency key if its route takes one. Otherwise it is not retried once it may have been applied.
   */
  async request<R extends Route>(
    route: R,
    ...[args, options = {}]: object extends RouteArguments<R>
      ? [args?: RouteArguments<R>, options?: RequestOptions]
      : [args: RouteArguments<R>, options?: RequestOptions]
  ): Promise<ApiResponse<RouteResponse<R>>> {
    const given = (args ?? {}) as Arguments;
    if (route.startsWith("GET ") || route === "POST /availability") return this.#send(route, given, "read", options);
    // A retry would not return the secret that the node generated for the first attempt.
    const returnsSecret = route === "POST /keys" && !(given.body as NewApiKey | undefined)?.secretHash;
    const takesKey = !WRITES_WITHOUT_IDEMPOTENCY_KEY.includes(route) && !returnsSecret;
    const idempotencyKey = options.idempotencyKey ?? (takesKey && !options.idempotent ? randomUUID() : undefined);
    const kind = takesKey || options.idempotent ? "idempotent" : "non-idempotent";
    return this.#send(route, given, kind, { ...options, idempotencyKey });
  }

  protected async read<R extends Route>(
    route: R,
    args: RouteArguments<R>,
    options: ReadOptions = {},
  ): Promise<RouteResponse<R>> {
    const given = args as Arguments;
    const query = { ...given.query, consistency: options.consistency };
    return (await this.#send(route, { ...given, query }, "read", options)).body;
  }

  protected async write<R extends Route>(
    route: R,
    args: RouteArguments<R>,
    idempotency: Idempotency,
    options: WriteOptions = {},
  ): Promise<RouteResponse<R>> {
    const given = args as Arguments;
    const ids: RequestIds = {};
    for (const [name, generate] of Object.entries(typeof idempotency === "object" ? idempotency : {})) {
      const own = (given.body as Record<string, string | null | undefined> | undefined)?.[name];
      // Under the caller's key, a generated id would make the caller's own retry differ from the first request.
      const id = own ?? (options.idempotencyKey === undefined ? generate() : undefined);
      if (id !== undefined) ids[name as keyof RequestIds] = id;
    }
    const body = given.body === undefined || Array.isArray(given.body) ? given.body : { ...given.body, ...ids };
    // A write raises the order's version, so its retry must be replayed and not checked against `ifVersion` again.
    const needsKey = idempotency !== "inherent" || (body as { ifVersion?: unknown } | undefined)?.ifVersion != null;
    // An id is stored only if the write succeeds. The key stores a refusal too, so a delayed copy cannot succeed after it.
    const idempotencyKey = options.idempotencyKey ?? (needsKey ? randomUUID() : undefined);
    return (await this.#send(route, { ...given, body }, "idempotent", { ...options, idempotencyKey }, ids)).body;
  }

  protected list<R extends PagedRoute, Item>(
    route: R,
    args: Omit<RouteArguments<R>, "query"> & { query: ListQuery<R> },
    itemsOf: (page: RouteResponse<R>) => Item[],
    options: ReadOptions | undefined,
    { pageSize = PAGE_SIZE, positionName = "after" } = {},
  ): Paginated<Item, RouteResponse<R>> {
    const first = { ...(args.query as Query) };
    first.limit ??= pageSize;
    // `before` reverses the order of a list.
    const cursorName = first.before == null ? positionName : "before";
    return new Paginated<Item, RouteResponse<R>>((position) => {
      const query = position === undefined ? first : { ...first, [cursorName]: position };
      return this.read(route, { ...args, query } as unknown as RouteArguments<R>, options);
    }, itemsOf);
  }

  async #send<R extends Route>(
    route: R,
    args: Arguments,
    kind: Call["kind"],
    options: WriteOptions,
    ids: RequestIds = {},
  ): Promise<ApiResponse<RouteResponse<R>>> {
    const [, method, template] = /^(GET|POST|PUT|PATCH|DELETE) (\/\S*)$/.exec(route) ?? [];
    if (method === undefined || template === undefined) {
      throw new InvalidArgumentError(
        `a route is a method and a path, such as "GET /config", got ${JSON.stringify(route)}`,
      );
    }
    if (method === "GET" && args.body !== undefined) throw new InvalidArgumentError(`${route} takes no body`);
    const idempotencyKey = kind === "read" ? undefined : options.idempotencyKey;
    if (idempotencyKey !== undefined && !/^[!-~]([ -~]{0,253}[!-~])?$/.test(idempotencyKey)) {
      throw new InvalidArgumentError(
        "an idempotency key must have 1 to 255 printable ASCII characters, and no space at either end",
      );
    }
    const path = buildPath(template, args.path, args.query);
    const body = args.body === undefined ? undefined : serialize(args.body);
    try {
      return await this.cluster.call({ method, path, body, idempotencyKey, kind }, options);
    } catch (error) {
      if (error instanceof HoldfastError) Object.assign(error, { ids, idempotencyKey });
      throw error;
    }
  }
}
