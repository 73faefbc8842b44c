package io.ashlar.raft.engine;

import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.StateMachine;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a member. Its builder documents them.
 *
 * @param sharedPeers connections that the application owns, or null
 * @param transport for connections that the member owns; null for TCP
 * @param executors null for threads that the member owns
 */
public record RaftSettings(
    Cluster cluster,
    @Nullable Peers sharedPeers,
    @Nullable Transport transport,
    StateMachine stateMachine,
    long maxLogBytes,
    Duration electionTimeout,
    Duration timeout,
    @Nullable Function<String, Executor> executors,
    LongSupplier ticker,
    RandomGenerator random,
    Tuning tuning,
    EngineObserver observer) {
  /** An election timeout is so many ticks of the algorithm. */
  private static final int TICKS = 15;

  long tickNanos() {
    return electionTimeout.toNanos() / TICKS;
  }
}
