package io.ashlar.kv;

import io.ashlar.testkit.simulation.CrashKind;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster that takes many inputs of a fuzzer, because forming one for each is too slow.
 */
final class FuzzedCluster {
  private static final int INPUTS_PER_CLUSTER = 300;

  private final Consumer<Scripts> setup;
  private @Nullable Scripts cluster;
  private int inputs;

  FuzzedCluster(Consumer<Scripts> setup) {
    this.setup = setup;
  }

  /** Returns the cluster for the next input. */
  Scripts next() {
    if (++inputs % INPUTS_PER_CLUSTER == 0) {
      checkAndRelease();
    }
    if (cluster == null) {
      cluster = Scripts.form(BucketStorage.MEMORY, Scripts.PARTITIONS);
      setup.accept(cluster);
    }
    return cluster;
  }

  /** Checks that a node can copy whatever the inputs have stored. */
  void checkAndRelease() {
    Scripts used = cluster;
    cluster = null;
    if (used != null) {
      try {
        used.restart("n1", CrashKind.PROCESS_KILL);
        used.nodes.await("all agree", used.nodes::haveConverged);
      } finally {
        used.nodes.release();
      }
    }
  }
}
