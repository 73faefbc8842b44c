package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** The cost of a fourth node that joins, while 2,000 calls a second continue. */
public final class JoinCost implements Counting {
  static final String OVERHEAD = "bytes-over-ideal";
  static final String FAILED = "failed";
  static final String TIME = "time";

  private static final long PAUSE_NANOS = 10_000_000;
  private static final int PAIRS_PER_PAUSE = 10;

  private final int keys;

  /** Called by name. */
  public JoinCost() {
    this(1_000_000);
  }

  /** Creates a count with fewer keys, for tests. */
  JoinCost(int keys) {
    this.keys = keys;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (Transfers cluster = new Transfers(keys)) {
      String member = cluster.startAnother();
      double before = cluster.bytes();
      long start = System.nanoTime();
      CompletableFuture<Void> join =
          CompletableFuture.runAsync(() -> cluster.nodes.get(0).join(member));
      List<CompletableFuture<?>> calls = new ArrayList<>();
      while (!join.isDone()) {
        for (int i = 0; i < PAIRS_PER_PAUSE; i++) {
          byte[] key = Transfers.key(ThreadLocalRandom.current().nextInt(keys));
          calls.add(cluster.bucket.putAsync(key, cluster.value()));
          calls.add(cluster.bucket.getAsync(key).thenApply(Objects::requireNonNull));
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      join.join();
      double seconds = (System.nanoTime() - start) / 1e9;
      // The new node takes a quarter of three replicas: the keys and values alone, without
      // versions.
      double ideal = 0.75 * keys * Transfers.ENTRY_BYTES;
      double overhead = (cluster.bytes() - before) / ideal;
      double failed =
          (double)
              calls.stream()
                  .filter(call -> call.handle((result, failure) -> failure != null).join())
                  .count();
      return Map.of(OVERHEAD, overhead, FAILED, failed, TIME, seconds);
    }
  }
}
