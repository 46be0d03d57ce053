package io.holdfast;

import io.holdfast.error.InvalidRequestException;
import io.holdfast.error.ProtocolException;
import io.holdfast.generated.AsyncMethods;
import io.holdfast.internal.Call;
import io.holdfast.internal.Caller;
import io.holdfast.internal.LineReader;
import io.holdfast.json.Json;
import io.holdfast.model.BatchCommand;
import io.holdfast.model.CatalogItem;
import io.holdfast.model.Enrolment;
import io.holdfast.model.FeedQuery;
import io.holdfast.model.Hold;
import io.holdfast.model.LabelLot;
import io.holdfast.model.NewHold;
import io.holdfast.model.Row;
import io.holdfast.model.RowAt;
import io.holdfast.model.Stocktake;
import io.holdfast.stream.Feed;
import io.holdfast.stream.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The methods of {@link HoldfastClient}, returning futures. A call occupies no thread while it waits, and callbacks may block.
 * Cancelling a call's future stops its retries, but a write that was already sent may still be applied.
 */
public class AsyncHoldfastClient extends AsyncMethods implements AutoCloseable {
  private static final long POLL_MS = 250;

  AsyncHoldfastClient(Caller caller) {
    super(caller);
  }

  public HoldfastClient blocking() {
    return new HoldfastClient(caller);
  }

  /** Returns a view with another timeout. Views share the connections, and closing one closes all. */
  public AsyncHoldfastClient withTimeout(Duration timeout) {
    return blocking().withTimeout(timeout).async();
  }

  /** Returns a view whose reads have this consistency. */
  public AsyncHoldfastClient withConsistency(Consistency consistency) {
    return blocking().withConsistency(consistency).async();
  }

  /** Returns a view that sends this W3C trace context. */
  public AsyncHoldfastClient withTraceparent(String traceparent) {
    return blocking().withTraceparent(traceparent).async();
  }

  /** Returns a row's balances as they were right after the ledger record {@code seq}. */
  public CompletableFuture<RowAt> rowAt(String storeId, String itemId, long seq) {
    return caller.send(
        () -> caller.consistent(Call.read(Call.path("/inventory/{storeId}/items/{itemId}", storeId, itemId)).with("atSeq", seq)),
        RowAt::new);
  }

  /** Looks up a scanned barcode. The label of a weighed item matches only if it has a weight. */
  public CompletableFuture<Optional<CodeMatch>> itemWithCode(String code) {
    // An absent parameter would list the whole catalog, and its first entry would pass for the match.
    if (code == null) {
      return CompletableFuture.failedFuture(new InvalidRequestException("code must not be null"));
    }
    return caller.send(() -> caller.consistent(Call.read("/catalog").with("code", code)), page ->
        Optional.ofNullable(page.path("items").get(0))
            .filter(it -> !page.path("weightRequired").asBoolean(false))
            .map(it -> new CodeMatch(new CatalogItem(it), page.path("codeQty").asLong(1),
                page.hasNonNull("label") ? new LabelLot(page.get("label")) : null)));
  }

  /** Returns the enrolments that are not redeemed, including expired ones. */
  public CompletableFuture<List<Enrolment>> enrolments() {
    return caller.send(() -> caller.consistent(Call.read("/enrolments")), json -> Json.list(json.path("enrolments"), Enrolment::new));
  }

  /** Returns a stocktake's status and totals, without its lines. */
  public CompletableFuture<Stocktake> getStocktake(String stocktakeId) {
    return caller.send(() -> caller.consistent(Call.read(Call.path("/stocktakes/{stocktakeId}", stocktakeId)).with("limit", 1)),
        json -> new Stocktake(((ObjectNode) json).remove(List.of("lines", "next"))));
  }

  /** Waits until a stocktake is not {@code POSTING}, or for about {@code maxWait}, and returns it. */
  public CompletableFuture<Stocktake> awaitStocktake(String stocktakeId, Duration maxWait) {
    var done = new CompletableFuture<Stocktake>();
    long start = System.nanoTime();
    // A stale read could still say OPEN after the posting has begun.
    withConsistency(Consistency.LINEARIZABLE)
        .poll(stocktakeId, () -> Duration.ofNanos(System.nanoTime() - start).compareTo(maxWait) >= 0, done);
    return done;
  }

  /** Applies up to 10,000 commands in one request, and returns their outcomes in order. */
  public CompletableFuture<List<BatchOutcome>> batch(List<? extends BatchCommand> commands) {
    return batch(commands, null);
  }

  public CompletableFuture<List<BatchOutcome>> batch(List<? extends BatchCommand> commands, String idempotencyKey) {
    return sendBatch(idempotencyKey, "commands", commands);
  }

  /** Applies all commands, or fails with {@code BatchAbortedException} and applies none. */
  public CompletableFuture<List<BatchOutcome>> atomicBatch(List<? extends BatchCommand> commands) {
    return atomicBatch(commands, null);
  }

  public CompletableFuture<List<BatchOutcome>> atomicBatch(List<? extends BatchCommand> commands, String idempotencyKey) {
    return sendBatch(idempotencyKey, "atomic", true, "commands", commands);
  }

  /** Calls any route. A write that may have been applied is not retried. A response that is not JSON is a binary node. */
  public CompletableFuture<JsonNode> request(String method, String path, Object body) {
    return request(method, path, body, null, false);
  }

  /** Calls any route, and retries a write if it has a key or is declared idempotent. */
  public CompletableFuture<JsonNode> request(String method, String path, Object body, String idempotencyKey, boolean idempotent) {
    return caller.send(() -> Call.untyped(method, path, body, idempotencyKey, idempotent), false, json -> json);
  }

  /** Opens the change feed at its current end. */
  public CompletableFuture<Feed> subscribe() {
    return open(() -> blocking().subscribe());
  }

  /** Opens the change feed after a cursor, or at its end for null. */
  public CompletableFuture<Feed> subscribe(String after) {
    return open(() -> blocking().subscribe(after));
  }

  /** Opens a filtered feed. With {@code storeId}, order events arrive only if {@code kind} names them. */
  public CompletableFuture<Feed> subscribe(FeedQuery query) {
    return open(() -> blocking().subscribe(query));
  }

  /** Streams all rows as of one sequence number. */
  public CompletableFuture<Snapshot<Row>> snapshot() {
    return open(() -> blocking().snapshot());
  }

  public CompletableFuture<Snapshot<Row>> snapshot(String storeId) {
    return open(() -> blocking().snapshot(storeId));
  }

  /** Streams all open holds as of one sequence number. */
  public CompletableFuture<Snapshot<Hold>> openHolds() {
    return open(() -> blocking().openHolds());
  }

  public CompletableFuture<Snapshot<Hold>> openHolds(String storeId) {
    return open(() -> blocking().openHolds(storeId));
  }

  /** See {@link HoldfastClient#withHold}. The action's result ends the hold even if the returned future is cancelled. */
  public <T> CompletableFuture<T> withHold(NewHold body, Function<Hold, ? extends CompletionStage<T>> action) {
    var scope = new HoldScope(this, body);
    return scope.begin().thenCompose(hold ->
        CompletableFuture.completedFuture(hold).thenCompose(action).exceptionallyCompose(scope::abort).thenCompose(scope::confirm)).copy();
  }

  /** Stops probing. Calls in flight fail, and later ones are rejected. */
  @Override
  public void close() {
    caller.session().close();
  }

  private CompletableFuture<List<BatchOutcome>> sendBatch(String key, Object... fields) {
    return caller.send(() -> Call.write("POST", "/batch", Call.fields(fields), key), json -> {
      if (!json.path("outcomes").isArray()) {
        throw new ProtocolException("the response to a batch has no outcomes", 200);
      }
      return Json.list(json.get("outcomes"), BatchOutcome::new);
    });
  }

  private void poll(String stocktakeId, BooleanSupplier isLate, CompletableFuture<Stocktake> done) {
    getStocktake(stocktakeId).thenAccept(stocktake -> {
      if (!stocktake.status().equals("POSTING") || isLate.getAsBoolean() || done.isDone()) {
        done.complete(stocktake);
      } else {
        CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS, caller.executor()).execute(() -> poll(stocktakeId, isLate, done));
      }
    }).exceptionally(error -> {
      done.completeExceptionally(Caller.unwrap(error));
      return null;
    });
  }

  private <S extends LineReader<?>> CompletableFuture<S> open(Supplier<S> opener) {
    var opening = CompletableFuture.supplyAsync(opener, caller.executor());
    var result = opening.copy();
    // After a cancellation nobody else could close the stream.
    result.exceptionally(error -> {
      opening.thenAccept(LineReader::close);
      return null;
    });
    return result;
  }
}
