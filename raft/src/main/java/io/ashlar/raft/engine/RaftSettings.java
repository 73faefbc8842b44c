package io.ashlar.raft.engine;

import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.core.CoreOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a member. Its builder documents them.
 *
 * @param group empty unless several groups share the connections
 * @param sharedPeers connections that the application owns, or null
 * @param transport for connections that the member owns; null for TCP
 * @param executors null for threads that the member owns
 */
public record RaftSettings(
    Cluster cluster,
    List<String> founders,
    String group,
    boolean isInMemory,
    boolean servesClients,
    List<String> administrators,
    @Nullable Peers sharedPeers,
    @Nullable Transport transport,
    StateMachine stateMachine,
    CommandSchema commands,
    long maxLogBytes,
    Duration electionTimeout,
    Duration timeout,
    @Nullable Function<String, Executor> executors,
    LongSupplier ticker,
    RandomGenerator random,
    Tuning tuning,
    EngineObserver observer) {
  /** The maximum number of voters and learners. */
  public static final int MAX_MEMBERS = 99;

  /** The default time source. */
  public static final LongSupplier SYSTEM_TICKER = System::nanoTime;

  /** An election timeout is at least this many ticks of the algorithm. */
  private static final int MIN_TICKS = 15;

  private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 10;

  /** A leader waits at least this many election timeouts for its disk before it steps down. */
  private static final int ELECTION_TIMEOUTS_PER_DISK_TIMEOUT = 3;

  private static final long MAX_BUFFER_BYTES = 64L << 20;
  private static final int BUFFER_HEAP_DIVISOR = 16;
  private static final long MIN_SEGMENT_BYTES = 4L << 20;

  /**
   * Returns the limit of a buffer that clients can fill: 64 MiB, or a sixteenth of a small heap.
   */
  public static long bufferBytes() {
    return Math.min(MAX_BUFFER_BYTES, Runtime.getRuntime().maxMemory() / BUFFER_HEAP_DIVISOR);
  }

  /**
   * Returns this member's name for threads and log lines. It includes the names of the cluster and
   * the group, if they are set, to distinguish members in the same process.
   */
  String label() {
    String member = group.isEmpty() ? cluster.self() : group + "/" + cluster.self();
    return cluster.name().equals("default") ? member : cluster.name() + "/" + member;
  }

  /**
   * Returns the size of a log segment. Recovery reads whole segments, so a segment should not be
   * much larger than the snapshot interval.
   */
  int segmentBytes() {
    return (int) Math.min(tuning.segmentBytes(), Math.max(MIN_SEGMENT_BYTES, maxLogBytes));
  }

  LogLimits newLogLimits() {
    HeapBudget heap = ticker.equals(SYSTEM_TICKER) ? tuning.heap() : tuning.heap().inSimulation();
    return new LogLimits(maxLogBytes, tuning, heap, isInMemory);
  }

  long tickNanos() {
    return Math.min(electionTimeout.toNanos() / MIN_TICKS, tuning.maxTickNanos());
  }

  CoreOptions coreOptions(int self) {
    int ticks = (int) (electionTimeout.toNanos() / tickNanos());
    CoreOptions defaults = CoreOptions.of(self);
    return tuning
        .core()
        .apply(
            defaults
                .withMaxElectionTicks(2 * ticks)
                .withMinElectionTicks(ticks)
                .withHeartbeatTicks(
                    Math.max(defaults.heartbeatTicks(), ticks / HEARTBEATS_PER_ELECTION_TIMEOUT))
                .withMaxDiskTicks(
                    Math.max(defaults.maxDiskTicks(), ELECTION_TIMEOUTS_PER_DISK_TIMEOUT * ticks)));
  }
}
