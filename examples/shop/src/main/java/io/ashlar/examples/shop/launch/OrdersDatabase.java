package io.ashlar.examples.shop.launch;

import static java.util.stream.Collectors.joining;

import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Two PostgreSQL servers with synchronous replication. This class plays the operator, or Patroni:
 * it promotes the replica. The orders service only detects which server is the primary. Not
 * thread-safe.
 *
 * <p>A commit waits for the replica, so a failover loses no accepted order. The price is that
 * commits wait while the replica is down.
 */
final class OrdersDatabase implements AutoCloseable {
  private final Path marker;
  private final List<String> names;
  private final List<PostgresServer> servers;
  private int primary;

  OrdersDatabase(Path data) throws IOException {
    marker = data.resolve("orders-primary");
    boolean isB = Files.exists(marker) && Files.readString(marker).equals("orders-db-b");
    names = isB ? List.of("orders-db-b", "orders-db-a") : List.of("orders-db-a", "orders-db-b");
    PostgresServer first =
        PostgresServer.startIn(data.resolve(names.get(0)), "shared_buffers=64MB");
    makePrimary(first);
    servers = List.of(first, first.startReplicaIn(data.resolve(names.get(1))));
  }

  /** Makes a server the primary. Its commits wait until a replica follows. */
  private static void makePrimary(PostgresServer server) {
    JdbcClient sql = Deployment.sql(server.jdbcUrl());
    sql.sql("ALTER SYSTEM SET synchronous_standby_names = '*'").update();
    sql.sql("SELECT pg_reload_conf()").query().listOfRows();
    sql.sql("SELECT pg_promote() WHERE pg_is_in_recovery()").query().listOfRows();
  }

  /**
   * Kills the primary, promotes the replica, and restarts the former primary as the new replica.
   */
  void promote() throws IOException {
    PostgresServer former = servers.get(primary);
    // Fails before anything is changed if the replica is down.
    Deployment.sql(servers.get(1 - primary).jdbcUrl()).sql("SELECT 1").query().listOfRows();
    former.kill(); // Fencing: there are never two primaries.
    primary = 1 - primary;
    Files.writeString(marker, names.get(primary));
    makePrimary(servers.get(primary));
    former.follow(servers.get(primary));
  }

  Map<String, PostgresServer> byName() {
    return Map.of(names.get(0), servers.get(0), names.get(1), servers.get(1));
  }

  String primaryName() {
    return names.get(primary);
  }

  String primaryUrl() {
    return servers.get(primary).jdbcUrl();
  }

  String nodes() {
    return servers.stream()
        .map(server -> server.jdbcUrl() + Deployment.SOCKET_TIMEOUT)
        .collect(joining(","));
  }

  @Override
  public void close() {
    servers.forEach(PostgresServer::close);
  }
}
