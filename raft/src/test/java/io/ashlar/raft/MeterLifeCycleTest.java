package io.ashlar.raft;

import io.ashlar.conventions.MeterBinderContract;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class MeterLifeCycleTest extends MeterBinderContract {
  @TempDir Path directory;

  @Override
  protected AutoCloseable bindNew(MeterRegistry registry) throws Exception {
    TestCluster cluster =
        TestCluster.started(Files.createTempDirectory(directory, "owner"), "alone");
    new RaftMetrics(cluster.awaitLeader()).bindTo(registry);
    return cluster;
  }
}
