package io.ashlar.benchmarks.suites.raft;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a cluster counts each command once, and that a read sees all commands that were
 * acknowledged before.
 */
public final class ClusterConformance implements Conformance {
  private static final int COMMANDS = 1_000;

  /** Called by name. */
  public ClusterConformance() {}

  @Override
  public void check(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create();
        Cluster cluster = Cluster.named(adapter)) {
      cluster.start(folder.path());
      Sum sum = new Sum();
      for (int i = 0; i < COMMANDS; i++) {
        cluster.command(new byte[Cluster.COMMAND_BYTES], sum);
      }
      sum.end.join();
      Single read = new Single();
      cluster.read(read);
      long value = read.result.join();
      if (value != COMMANDS) {
        throw new AssertionError(adapter + " reads " + value + " after " + COMMANDS + " commands");
      }
    }
  }

  /** Expects each number from 1 to {@link #COMMANDS} once. */
  private static final class Sum implements Cluster.Callback {
    private final BitSet missing = new BitSet();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    Sum() {
      missing.set(1, COMMANDS + 1);
    }

    @Override
    public synchronized void counted(long value) {
      if (value < 1 || value > COMMANDS || !missing.get((int) value)) {
        failed("the counter was " + value + " twice, or is not between 1 and " + COMMANDS);
      } else {
        missing.clear((int) value);
        if (missing.isEmpty()) {
          end.complete(null);
        }
      }
    }

    @Override
    public void failed(String reason) {
      end.completeExceptionally(new AssertionError(reason));
    }
  }

  /** The response to a single request, as a future. */
  static final class Single implements Cluster.Callback {
    final CompletableFuture<Long> result = new CompletableFuture<>();

    @Override
    public void counted(long value) {
      result.complete(value);
    }

    @Override
    public void failed(String reason) {
      result.completeExceptionally(new AssertionError(reason));
    }
  }
}
