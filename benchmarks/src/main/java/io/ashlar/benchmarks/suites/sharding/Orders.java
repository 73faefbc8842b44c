package io.ashlar.benchmarks.suites.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.ShardedDataSource;
import io.ashlar.sharding.ShardedDataSourceBuilder;
import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.sql.SQLException;

/**
 * The server of a run: a million orders in the shards {@code s0} to {@code s3}, and in {@code
 * whole}.
 */
public final class Orders {
  static final int ORDERS = 1_000_000;
  static final int ITEMS = 10_000;
  static final String SCHEMA =
      """
      CREATE TABLE orders (id bigint PRIMARY KEY, cents int, placed timestamp, paid timestamp);
      CREATE INDEX ON orders (paid);
      CREATE TABLE item (id bigint PRIMARY KEY, name text)\
      """;

  private Orders() {}

  /** Starts and fills the server, prints its URL, and runs until its input ends. */
  public static void main(String[] arguments) throws IOException, SQLException {
    String url = PostgresServer.start("wal_level=logical", "shared_buffers=512MB").jdbcUrl();
    try (HikariDataSource server = Trial.pool(url, "postgres")) {
      for (int shard = -1; shard < 4; shard++) {
        String name = shard < 0 ? "whole" : "s" + shard;
        String own = shard < 0 ? "true" : "hashint8(id) & 3 = " + shard;
        Trial.send(server, "CREATE DATABASE " + name);
        try (HikariDataSource pool = Trial.pool(url, name)) {
          Trial.send(pool, SCHEMA);
          Trial.send(pool, insertOrders(own));
          String items =
              "SELECT id, 'item ' || id FROM generate_series(0::bigint, "
                  + (ITEMS - 1)
                  + ") id WHERE ";
          Trial.send(pool, "INSERT INTO item " + items + own);
          if (shard >= 0) { // ShardingSphere's tables, which its MOD algorithm names by shard.
            Trial.send(pool, "CREATE TABLE peer_item_" + shard + " (LIKE item INCLUDING ALL)");
            Trial.send(pool, "INSERT INTO peer_item_" + shard + " " + items + "id % 4 = " + shard);
          }
          Trial.send(pool, "VACUUM ANALYZE");
        }
      }
      Trial.send(server, "CHECKPOINT");
    }
    System.out.println(url);
    System.in.readAllBytes();
    System.exit(0);
  }

  /** The newest order has the id 0, and the others are shuffled in time. */
  private static String insertOrders(String condition) {
    return """
    INSERT INTO orders SELECT id, 0, at, at FROM generate_series(0::bigint, %s) id,
      LATERAL (SELECT timestamp '2026-01-01' - id * 7919 %% 1000000 * interval '1 s') t(at) WHERE %s\
    """
        .formatted(ORDERS - 1, condition);
  }

  /** Returns a data source over the databases with a prefix and the numbers below a count. */
  static ShardedDataSource sharded(String prefix, int count) throws SQLException {
    ShardedDataSourceBuilder builder =
        ShardedDataSource.builder().table("orders", "id").table("item", "id");
    for (int i = 0; i < count; i++) {
      builder.shard(prefix + i, Trial.pool(prefix + i));
    }
    return builder.build();
  }
}
