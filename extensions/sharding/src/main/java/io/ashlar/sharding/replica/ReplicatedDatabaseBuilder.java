package io.ashlar.sharding.replica;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.SqlStates;
import io.ashlar.sharding.jdbc.SqlWaits;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.sql.DataSource;

/** Builds a {@link ReplicatedDatabase}. Not thread-safe. */
public final class ReplicatedDatabaseBuilder {
  final Map<String, DataSource> pools = new LinkedHashMap<>();
  String name = "replicated";
  Duration checkInterval = Duration.ofMillis(200);
  Duration maxLag = Duration.ofSeconds(5);
  Duration maxWait = Duration.ofSeconds(30);
  LongSupplier ticker = System::nanoTime;

  ReplicatedDatabaseBuilder() {}

  /**
   * Sets the name in logs and meters.
   *
   * @param name by default {@code replicated}
   * @return this builder
   */
  public ReplicatedDatabaseBuilder name(String name) {
    this.name = requireNonNull(name, "name");
    return this;
  }

  /**
   * Adds a server. A health check detects whether it is the primary or a replica, and permanently
   * holds one connection of its pool.
   *
   * @param node a name for logs
   * @param pool its connection pool, which is never closed by Ashlar
   * @return this builder
   */
  public ReplicatedDatabaseBuilder node(String node, DataSource pool) {
    if (pools.putIfAbsent(requireNonNull(node, "node"), requireNonNull(pool, "pool")) != null) {
      throw new IllegalArgumentException("node " + node + " is added twice");
    }
    return this;
  }

  /**
   * Sets how often each node is asked for its role and position.
   *
   * @param interval by default 200 ms
   * @return this builder
   */
  public ReplicatedDatabaseBuilder checkInterval(Duration interval) {
    checkInterval = SqlWaits.positive("checkInterval", interval);
    return this;
  }

  /**
   * Sets how far a replica may fall behind before it gets no reads. This limits how long a commit
   * can stay invisible to a reader without its position.
   *
   * @param lag by default 5 seconds; should be several check intervals
   * @return this builder
   */
  public ReplicatedDatabaseBuilder maxLag(Duration lag) {
    maxLag = SqlWaits.positive("maxLag", lag);
    return this;
  }

  /**
   * Limits the wait for a primary. The current {@link io.ashlar.resilience.Deadline} can shorten
   * it.
   *
   * @param maxWait by default 30 seconds
   * @return this builder
   */
  public ReplicatedDatabaseBuilder maxWait(Duration maxWait) {
    this.maxWait = SqlWaits.positive("maxWait", maxWait);
    return this;
  }

  /**
   * Sets the time source by which lag is measured.
   *
   * @param ticker monotonic nanoseconds; by default {@link System#nanoTime}
   * @return this builder
   */
  public ReplicatedDatabaseBuilder ticker(LongSupplier ticker) {
    this.ticker = requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Starts the health checks, and waits for a primary.
   *
   * @return the replicated database
   * @throws SQLException if no primary is found within {@code maxWait}, or the nodes belong to
   *     different clusters
   * @throws IllegalStateException if no node was added
   */
  public ReplicatedDatabase build() throws SQLException {
    if (pools.isEmpty()) {
      throw new IllegalStateException("no node was added");
    }
    Router router = new Router(this);
    try {
      router.topology.start(maxWait);
      for (Node node : router.topology.nodes()) {
        if (node.lastFailure instanceof SQLException e
            && Errors.state(e).equals(SqlStates.CONFIG_FILE_ERROR)) {
          throw e;
        }
      }
      router.primary(0).close();
    } catch (SQLException e) {
      router.topology.close();
      throw e;
    }
    return new ReplicatedDatabase(name, router);
  }
}
