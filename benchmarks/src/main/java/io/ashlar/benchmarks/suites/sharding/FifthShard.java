package io.ashlar.benchmarks.suites.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.benchmarks.harness.servers.SharedServers;
import io.ashlar.sharding.MoveReport;
import io.ashlar.sharding.Rebalancer;
import io.ashlar.sharding.ShardedDataSource;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Adds a shard to copies of the four, while clients update and read random orders. */
public final class FifthShard implements Trial {
  private static final int CLIENTS = 4;

  private final AtomicBoolean moving = new AtomicBoolean(true);
  private final AtomicLong updates = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();

  @Override
  public Map<String, Double> run() throws SQLException, InterruptedException {
    copyShards();
    ShardedDataSource orders = Orders.sharded("m", 5);
    request(orders); // Plans the statements and opens the pools.
    slowestNanos.set(0);
    List<Thread> clients =
        Stream.generate(() -> new Thread(() -> load(orders))).limit(CLIENTS).toList();
    clients.forEach(Thread::start);

    long start = System.nanoTime();
    MoveReport report;
    try {
      String server = SharedServers.address(0).substring("jdbc:".length());
      report =
          Rebalancer.builder(orders, shard -> server.replace("/postgres?", "/" + shard + "?"))
              .build()
              .rebalance();
    } finally {
      moving.set(false);
    }
    double seconds = (double) (System.nanoTime() - start) / 1e9;
    for (Thread client : clients) {
      client.join();
    }

    Trial.expect(1_024 / 5, report.buckets());
    Trial.expect(Orders.ORDERS, Trial.send(orders, "SELECT count(*) FROM orders"));
    long lost = Math.abs(updates.get() - Trial.send(orders, "SELECT sum(cents) FROM orders"));
    return Map.of(
        "failed",
        (double) (failed.get() + lost),
        "pause",
        (double) report.longestPause().toNanos() / 1e6,
        "slowest",
        slowestNanos.doubleValue() / 1e6,
        "duration",
        seconds);
  }

  private static void copyShards() throws SQLException {
    try (HikariDataSource server = Trial.pool("postgres")) {
      for (int shard = 0; shard < 5; shard++) {
        Trial.send(server, "DROP DATABASE IF EXISTS m" + shard + " WITH (FORCE)");
        String template = shard < 4 ? " TEMPLATE s" + shard + " STRATEGY FILE_COPY" : "";
        Trial.send(server, "CREATE DATABASE m" + shard + template);
        try (HikariDataSource copy = Trial.pool("m" + shard)) {
          Trial.send(
              copy, shard < 4 ? "DROP SCHEMA IF EXISTS ashlar_sharding CASCADE" : Orders.SCHEMA);
        }
      }
    }
    Orders.sharded("m", 4).close();
  }

  private void load(DataSource orders) {
    while (moving.get()) {
      request(orders);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private void request(DataSource orders) {
    long id = ThreadLocalRandom.current().nextInt(Orders.ORDERS);
    long start = System.nanoTime();
    try {
      Trial.expect(1, Trial.send(orders, "UPDATE orders SET cents = cents + 1 WHERE id = ?", id));
      updates.incrementAndGet();
      Trial.expect(id, Trial.send(orders, "SELECT id FROM orders WHERE id = ? AND cents > 0", id));
    } catch (SQLException | RuntimeException e) {
      failed.incrementAndGet();
    }
    slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
  }
}
