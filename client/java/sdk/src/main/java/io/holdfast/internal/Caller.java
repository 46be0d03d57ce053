package io.holdfast.internal;

import io.holdfast.error.HoldfastException;
import io.holdfast.error.InvalidRequestException;
import io.holdfast.error.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** A session with the options of one view of a client. This package is not public API. */
public record Caller(Session session, long timeoutMs, String consistency, String traceparent) {
  /** A future whose call can be stopped with an error that still says whether it may have been applied. */
  private static final class Pending<T> extends CompletableFuture<T> {
    private final Runnable abort;

    Pending(Runnable abort) {
      this.abort = abort;
    }
  }

  public Call consistent(Call call) {
    return call.with("consistency", consistency);
  }

  public Executor executor() {
    return session.workers;
  }

  public <T> CompletableFuture<T> send(Supplier<Call> request, Function<JsonNode, T> decoder) {
    return send(request, true, decoder);
  }

  /** Invalid arguments fail the future too, so that asynchronous callers have one error path. */
  public <T> CompletableFuture<T> send(Supplier<Call> request, boolean needsJson, Function<JsonNode, T> decoder) {
    Invocation invocation;
    try {
      Call call = request.get();
      // Rejects a query that cannot be encoded before the loop sees it.
      call.target();
      invocation = new Invocation(this, call, needsJson);
    } catch (InvalidRequestException error) {
      return CompletableFuture.failedFuture(error);
    }
    session.loop.execute(invocation::start);
    Pending<T> pending = new Pending<>(() -> session.loop.execute(() -> invocation.fail(interrupted())));
    invocation.result.thenApply(decoder).whenCompleteAsync((value, error) -> settle(pending, value, error), session.callbacks);
    pending.exceptionally(error -> {
      pending.abort.run();
      return null;
    });
    return pending;
  }

  /** Blocks for a result. An interrupt stops the call, and leaves the thread's interrupt flag set. */
  public static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (ExecutionException error) {
      return join(future);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      if (future instanceof Pending<T> pending) {
        pending.abort.run();
      } else {
        future.completeExceptionally(interrupted());
      }
      return join(future);
    }
  }

  /** Blocks for a result, even if the thread is interrupted. */
  public static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException error) {
      if (error.getCause() instanceof HoldfastException cause) {
        // The loop's stack would not show which call failed.
        cause.fillInStackTrace();
        throw cause;
      }
      throw error;
    }
  }

  public static Throwable unwrap(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
  }

  static <T> void settle(CompletableFuture<T> future, T value, Throwable error) {
    if (error == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(unwrap(error));
    }
  }

  static UnavailableException interrupted() {
    return new UnavailableException("the call was interrupted", null, 0, null);
  }
}
