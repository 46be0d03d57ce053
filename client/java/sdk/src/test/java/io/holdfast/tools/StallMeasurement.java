package io.holdfast.tools;

import io.holdfast.HoldfastClient;
import io.holdfast.model.NewSku;
import io.holdfast.model.Receive;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Prints the longest call of four callers behind a load balancer, for several pauses of the leader. */
public final class StallMeasurement {
  private static final int PAUSES = 3;
  private static final int CALLERS = 4;
  private static final long PAUSE_MS = 4000;

  private StallMeasurement() {}

  public static void main(String[] arguments) throws Exception {
    for (String kind : List.of("TCP", "HTTP")) {
      for (int round = 0; round < PAUSES; round++) {
        try (var balancer = new Balancer(); var client = balancer.client(kind.equals("HTTP"))) {
          measure(client, kind + "-" + round);
        }
      }
    }
  }

  private static void measure(HoldfastClient client, String store) throws Exception {
    client.createSku(NewSku.builder().storeId(store).itemId("A").available(0).build());
    var isDone = new AtomicBoolean();
    var writes = new AtomicLong();
    var longestMs = new AtomicLong();
    List<Runnable> calls = List.of(() -> client.row(store, "A"), () -> client.receive(store, "A", Receive.builder().qty(1).build()));
    var callers = IntStream.range(0, CALLERS).mapToObj(n -> CompletableFuture.runAsync(() -> {
      while (!isDone.get()) {
        for (Runnable call : calls) {
          long start = System.nanoTime();
          call.run();
          longestMs.accumulateAndGet(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), Math::max);
        }
        writes.incrementAndGet();
        sleep(50);
      }
    }, task -> new Thread(task).start())).toList();
    try {
      sleep(PAUSE_MS / 2);
      longestMs.set(0);
      Programs.whileLeaderIsPaused(client, () -> sleep(PAUSE_MS));
      sleep(1000);
    } finally {
      isDone.set(true);
    }
    callers.forEach(CompletableFuture::join);
    System.out.println(store + ": longest call " + longestMs + " ms, " + writes + " writes, " + client.row(store, "A").onHand()
        + " applied");
  }

  private static void sleep(long durationMs) {
    new CompletableFuture<>().completeOnTimeout(null, durationMs, TimeUnit.MILLISECONDS).join();
  }
}
