package io.ashlar.kv.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.node.Server;
import io.ashlar.kv.storage.Shard;
import io.ashlar.testkit.simulation.Simulation;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** The work of a heartbeat comes in slices, and leaves out the shards that have not changed. */
class PeriodicWorkTest {
  private static final int MANY_PARTITIONS = 1_024;
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private Simulation simulation;
  private SimulatedNodes nodes;

  @AfterEach
  void release() {
    nodes.release();
  }

  /** A visit of a shard allocates, and the simulation runs all nodes in this thread. */
  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  void idleShardsCostNextToNothing(BucketStorage storage) {
    long few = idleAllocation(4, storage);
    nodes.release();

    assertThat(idleAllocation(MANY_PARTITIONS, storage)).isLessThan(few * 3 / 2);
  }

  private long idleAllocation(int partitions, BucketStorage storage) {
    form(partitions, storage);
    putExpiring(500, Duration.ofDays(1));
    simulation.runFor(SETTLING);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    simulation.runFor(Duration.ofSeconds(5));
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void changedShardsAreReviewedInSlices() {
    form(MANY_PARTITIONS, BucketStorage.MEMORY);
    long before = nodes.server("n0").progress().bytes();
    putExpiring(500, Duration.ofDays(1));
    simulation.runFor(SETTLING);
    assertThat(nodes.server("n0").progress().bytes())
        .isGreaterThan(before)
        .isEqualTo(bytesOf("n0"));
    Replica replica = replicaOf("n0");
    replica.shards().forEach(shard -> shard.observeCounter(shard.high() + 1));

    replica.tick();

    int slices = 1;
    for (; replica.isTicking(); slices++) {
      replica.continueTick();
    }
    assertThat(slices)
        .isGreaterThanOrEqualTo(replica.shards().size() / Replica.SHARDS_PER_TURN)
        .isGreaterThan(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "SYNC"})
  void idleShardFreesAnExpiredValueAndItsTombstoneOnTime(BucketStorage storage) {
    form(16, storage);
    putExpiring(20, Duration.ofSeconds(20));
    simulation.runFor(Duration.ofSeconds(19));
    assertThat(nodes.tombstones()).isZero();

    simulation.runFor(Duration.ofMillis(1_800));
    assertThat(nodes.tombstones()).isEqualTo(3 * 20);

    simulation.runFor(Duration.ofSeconds(7));
    assertThat(nodes.tombstones()).isZero();
    assertThat(nodes.server("n0").progress().bytes()).isZero();
  }

  @Test
  void idleShardNoticesAReplicaThatDiffersWithinARound() {
    form(16, BucketStorage.MEMORY);
    simulation.runFor(SETTLING);
    Shard changed = nodes.server("n0").shards().getFirst();

    changed.observeCounter(changed.high() + 7);
    simulation.runFor(Duration.ofMillis(1_100));

    assertThat(nodes.server("n1").shards().getFirst().high()).isEqualTo(changed.high());
  }

  private void form(int partitions, BucketStorage storage) {
    simulation = SimulatedNodes.simulation(1);
    nodes = new SimulatedNodes(simulation, 3, storage);
    nodes.partitions = partitions;
    nodes.form();
    nodes
        .call(
            "n0",
            at ->
                CompletableFuture.allOf(
                    at.linear().getAsync(""),
                    at.last().getAsync(""),
                    at.all().getAsync(""),
                    at.conditional().getAsync("")))
        .join();
  }

  private void putExpiring(int count, Duration timeToLive) {
    nodes
        .call(
            "n0",
            at ->
                CompletableFuture.allOf(
                    IntStream.range(0, count)
                        .mapToObj(key -> at.linear().putAsync("key " + key, "value", timeToLive))
                        .toArray(CompletableFuture[]::new)))
        .join();
  }

  private long bytesOf(String name) {
    return nodes.server(name).shards().stream().mapToLong(Shard::bytes).sum();
  }

  private Replica replicaOf(String name) {
    try {
      return (Replica)
          ReflectionSupport.tryToReadFieldValue(
                  Server.class.getDeclaredField("memory"), nodes.server(name))
              .get();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
