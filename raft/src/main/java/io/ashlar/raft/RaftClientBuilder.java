package io.ashlar.raft;

import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.peer.PeersBuilder;
import io.ashlar.raft.client.RemoteRoute;
import io.ashlar.raft.wire.Announcement;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link RaftClient} that runs outside the group. All options have defaults. Not
 * thread-safe.
 */
public final class RaftClientBuilder {
  private final PeersBuilder peers;
  private Duration timeout = Duration.ofSeconds(10);
  private LongSupplier ticker = System::nanoTime;
  private @Nullable Executor executor;

  RaftClientBuilder(Cluster cluster) {
    if (!cluster.isClient()) {
      throw new IllegalArgumentException(
          cluster + " must describe a client: Cluster.ofClient(...)");
    }
    peers = Peers.builder(cluster).discover(Announcement.SERVICE);
  }

  /**
   * Sets how long a call may take. A shorter {@link Deadline} takes precedence. Default: 10
   * seconds.
   *
   * @param timeout from 1 millisecond to 366 days
   * @return this builder
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public RaftClientBuilder timeout(Duration timeout) {
    this.timeout = requireTimeout(timeout);
    return this;
  }

  static Duration requireTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0
        || timeout.compareTo(Duration.ofDays(366)) > 0) {
      throw new IllegalArgumentException("timeout=" + timeout + ", must be from 1 ms to 366 days");
    }
    return timeout;
  }

  /**
   * Sets the transport, for example a simulated one. Default: TCP with the cluster's TLS.
   *
   * @param transport a single-threaded transport, which the client does not close
   * @return this builder
   */
  public RaftClientBuilder transport(Transport transport) {
    peers.transport(transport);
    return this;
  }

  /**
   * Sets the time source for timeouts and leases. Default: {@link System#nanoTime}.
   *
   * @param ticker returns monotonic nanoseconds
   * @return this builder
   */
  public RaftClientBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the executor that completes futures. Default: daemon threads of the client.
   *
   * @param executor the executor, which the client never shuts down
   * @return this builder
   */
  public RaftClientBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Sets the source of randomness for retry backoff. Default: one with a random seed.
   *
   * @param random a generator that is seeded differently for each client
   * @return this builder
   */
  public RaftClientBuilder random(RandomGenerator random) {
    peers.random(random);
    return this;
  }

  /** {@return a new client, which connects in the background and must be closed} */
  public RaftClient build() {
    RemoteRoute route = new RemoteRoute(peers.build(), ticker, executor, timeout.toNanos());
    return new RaftClient(route.caller(), route::close);
  }
}
