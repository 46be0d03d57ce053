package io.holdfast.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.AsyncHoldfastClient;
import io.holdfast.HoldfastClient;
import io.holdfast.error.RefusedException;
import io.holdfast.json.Json;
import io.holdfast.model.Reserve;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;

/** Runs a round of closed-loop reservations for each line of input, and prints one line of results for it. */
public final class LoadDriver {
  private final AsyncHoldfastClient client;
  private final int rows;
  private final long startNanos = System.nanoTime();
  private final long durationNanos;
  private final CountDownLatch callers;
  private final LongStream.Builder latencyNanos = LongStream.builder();
  private long ok;
  private long refused;
  private long broken;

  private LoadDriver(AsyncHoldfastClient client, JsonNode round) {
    this.client = client;
    rows = round.required("rows").asInt();
    durationNanos = (long) (round.required("seconds").asDouble() * 1e9);
    callers = new CountDownLatch(round.required("callers").asInt());
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    try (var plain = HoldfastClient.builder().fromEnv().coalesce(false).build(); var coalescing = HoldfastClient.fromEnv()) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        JsonNode round = Json.parse(line.getBytes(UTF_8));
        System.out.println(new LoadDriver((round.required("coalesce").asBoolean() ? coalescing : plain).async(), round).run());
        System.out.flush();
      }
    }
  }

  private JsonNode run() throws InterruptedException {
    for (long left = callers.getCount(); left > 0; left--) {
      reserve();
    }
    callers.await();
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    long[] sorted = latencyNanos.build().sorted().toArray();
    return Json.tree(Map.of("ok", ok, "refused", refused, "broken", broken, "seconds", seconds,
        "p50Ms", percentileMs(sorted, 50), "p99Ms", percentileMs(sorted, 99)));
  }

  private void reserve() {
    long sentNanos = System.nanoTime();
    if (sentNanos - startNanos >= durationNanos) {
      callers.countDown();
      return;
    }
    String item = "ITEM-" + ThreadLocalRandom.current().nextInt(rows);
    client.reserve("BENCH", item, Reserve.builder().qty(1).ttlSeconds(3600).build()).whenComplete((hold, error) -> {
      count(System.nanoTime() - sentNanos, error);
      reserve();
    });
  }

  private synchronized void count(long nanos, Throwable error) {
    latencyNanos.add(nanos);
    if (error == null) {
      ok++;
    } else if (error instanceof RefusedException) {
      refused++;
    } else {
      broken++;
    }
  }

  private static double percentileMs(long[] sorted, long percent) {
    return sorted.length == 0 ? 0 : sorted[(int) (sorted.length * percent / 100)] / 1e6;
  }
}
