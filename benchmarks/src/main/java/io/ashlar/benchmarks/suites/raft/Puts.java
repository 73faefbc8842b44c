package io.ashlar.benchmarks.suites.raft;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.loop.ClosedLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Checks an adapter whose commands put keys, and whose read counts them. */
public final class Puts implements Conformance {
  private static final int KEYS = 10_000;

  /** Called by name. */
  public Puts() {}

  static String key(AtomicLong puts) {
    return "key" + puts.getAndIncrement() % KEYS;
  }

  static void report(CompletableFuture<Long> result, Cluster.Callback callback) {
    Object unused =
        result.whenComplete((value, failure) -> {
          if (failure == null) {
            callback.counted(value);
          } else {
            callback.failed(failure.toString());
          }
        });
  }

  @Override
  public void check(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        Cluster cluster = Cluster.named(adapter)) {
      cluster.start(folder.path());
      ClosedLoop.run(Cluster.calls(callback -> cluster.command(new byte[1], callback)), 100, 100);
      ClusterConformance.Single keys = new ClusterConformance.Single();
      cluster.read(keys);
      if (keys.result.join() != 100) {
        throw new AssertionError(adapter + " has " + keys.result.join() + " keys after 100 puts");
      }
    }
  }
}
