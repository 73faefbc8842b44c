package io.ashlar.sharding.replica;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.Databases;
import io.ashlar.sharding.ShardedDatabase;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.postgres.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
@Tag("server")
class ReplicatedDatabaseTest {
  private final Databases databases = new Databases();
  private final List<PostgresServer> servers = new ArrayList<>();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private ReplicatedDatabase db;

  private void start(int replicas, String... settings) throws SQLException {
    servers.add(PostgresServer.start(settings));
    for (int i = 0; i <= replicas; i++) {
      if (i > 0) {
        servers.add(servers.get(0).startReplica());
      }
      pools.add(databases.pool(servers.get(i).jdbcUrl()));
      pools.get(i).setConnectionTimeout(2_000);
    }
    db = builder().build();
    WalPosition created = write("create table note(id int primary key)");
    eventually(() -> assertThat(db.stats().healthyReplicas()).isEqualTo(replicas));
    eventually(() -> assertThat(read(created, "select pg_is_in_recovery()")).isEqualTo("t"));
  }

  private ReplicatedDatabaseBuilder builder() {
    ReplicatedDatabaseBuilder builder =
        ReplicatedDatabase.builder()
            .checkInterval(Duration.ofMillis(50))
            .maxLag(Duration.ofHours(1));
    for (int i = 0; i < pools.size(); i++) {
      builder.node("n" + i, pools.get(i));
    }
    return builder;
  }

  @AfterEach
  void stop() {
    Jdbc.closeQuietly(db);
    databases.close();
    servers.forEach(PostgresServer::close);
  }

  private String read(WalPosition position, String sql, Object... values) throws SQLException {
    return value(db.replica(position), sql, values);
  }

  private WalPosition write(String sql, Object... values) throws SQLException {
    try (Connection connection = db.primary().getConnection()) {
      Jdbc.update(connection, sql, values);
      return db.positionOf(connection);
    }
  }

  private void stopReplay(int replica) throws SQLException {
    value(pools.get(replica), "select pg_wal_replay_pause()");
    eventually(() ->
        assertThat(value(pools.get(replica), "select pg_get_wal_replay_pause_state()"))
            .isEqualTo("paused"));
  }

  private void follow(int replica, String connectionInfo) throws SQLException {
    update(pools.get(replica), "alter system set primary_conninfo = '" + connectionInfo + "'");
    value(pools.get(replica), "select pg_reload_conf()");
  }

  @Test
  @Tag("long")
  void replicaThatStoppedReplayingServesNoStaleRead() throws Exception {
    start(1, "fsync=off", "synchronous_commit=off");
    for (int id = 1; id <= 50; id++) {
      assertThat(read(write("insert into note values (?)", id), "select count(*) from note"))
          .as("with asynchronous commit")
          .isEqualTo("" + id);
    }
    eventually(() -> assertThat(value(pools.get(1), "select count(*) from note")).isEqualTo("50"));

    AtomicLong nanos = new AtomicLong();
    try (ReplicatedDatabase other =
        builder().name("other").maxLag(Duration.ofSeconds(1)).ticker(nanos::get).build()) {
      eventually(() -> assertThat(other.stats().healthyReplicas()).isOne());
      stopReplay(1);
      WalPosition position = write("insert into note values (51)");

      assertThat(read(WalPosition.NONE, "select count(*) from note")).isEqualTo("50");
      assertThat(value(other.replica(position), "select count(*) from note")).isEqualTo("51");
      assertThat(other.stats().primaryReads()).isOne();

      nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
      eventually(
          () -> assertThat(other.describe()).containsPattern("n1: replica .* \\(not used\\)"));
      assertThat(value(other.replica(WalPosition.NONE), "select count(*) from note"))
          .isEqualTo("51");
    }
  }

  @Tag("long")
  @Test
  void ofTwoPrimariesOnlyTheNewerGetsWritesAndLostCommitsFail() throws Exception {
    start(2, "fsync=off");
    WalPosition survived = write("insert into note values (1)");
    for (int replica = 1; replica <= 2; replica++) {
      DataSource pool = pools.get(replica);
      eventually(() -> assertThat(value(pool, "select to_regclass('note')")).isNotNull());
      eventually(() -> assertThat(value(pool, "select count(*) from note")).isEqualTo("1"));
      follow(replica, "");
      eventually(() ->
          assertThat(value(pool, "select count(*) from pg_stat_wal_receiver")).isEqualTo("0"));
    }
    WalPosition lost = write("insert into note values (2)");
    try (Connection unfenced = db.primary().getConnection()) {
      value(pools.get(1), "select pg_promote()");
      eventually(() -> assertThat(db.stats().failovers()).isOne());
      Jdbc.update(unfenced, "update note set id = id");
      WalPosition late = db.positionOf(unfenced);
      assertThatThrownBy(() -> read(late, "select 1")).hasMessageContaining("may have been lost");
    }

    assertThatThrownBy(() -> read(lost, "select 1")).hasMessageContaining("may have been lost");
    assertThat(db.stats().lostCommits()).isEqualTo(2);
    assertThat(write("insert into note values (5)")).isGreaterThan(lost);
    assertThat(read(survived, "select array_agg(id) from note")).isEqualTo("{1,5}");
    assertThat(value(pools.get(0), "select array_agg(id) from note")).isEqualTo("{1,2}");

    value(pools.get(2), "select pg_promote()"); // also begins timeline 2
    eventually(() -> assertThat(db.describe()).contains("n2: primary on timeline 2"));
    assertNoPrimary();
    servers.get(1).kill();
    assertNoPrimary();
  }

  private void assertNoPrimary() {
    assertThatThrownBy(() ->
            Deadline.after(Duration.ofMillis(100)).call(() -> write("insert into note values (6)")))
        .hasMessageContaining("No node is the only primary on timeline 2");
  }

  /** Clients that write a row and read it back, and count what goes wrong. */
  private final class Load {
    final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
    final AtomicInteger failed = new AtomicInteger();
    final AtomicInteger stale = new AtomicInteger();
    final AtomicInteger ids = new AtomicInteger();
    final AtomicBoolean running = new AtomicBoolean(true);
    final List<Thread> threads = Stream.generate(() -> new Thread(this::run)).limit(4).toList();

    Load() {
      threads.forEach(Thread::start);
      awaitProgress();
    }

    void run() {
      while (running.get()) {
        int id = ids.incrementAndGet();
        try {
          WalPosition position = write("insert into note values (?)", id);
          acknowledged.add(id);
          String count = read(position, "select count(*) from note where id = ?", id);
          stale.addAndGet(1 - Integer.parseInt(count));
        } catch (SQLException e) {
          failed.incrementAndGet();
        }
      }
    }

    void awaitProgress() {
      int goal = acknowledged.size() + Tier.select(100, 100, 5_000);
      eventually(() -> assertThat(acknowledged).hasSizeGreaterThan(goal));
    }

    /** Returns the number of acknowledged commits that the new primary lacks. */
    int stop(String event) throws Exception {
      awaitProgress();
      running.set(false);
      for (Thread thread : threads) {
        thread.join();
      }
      Set<Integer> lost = new HashSet<>(acknowledged);
      Jdbc.with(
          pools.get(1),
          c -> Jdbc.list(c, "select id from note", row -> lost.remove(row.getInt(1))));
      System.out.printf(
          "%s: %s requests, %s failed, %s commits lost, %s stale reads; %s%n",
          event, ids, failed, lost.size(), stale, db.stats());
      return lost.size();
    }
  }

  @Tag("long")
  @Test
  void killedPrimaryCausesNoSilentlyStaleRead() throws Exception {
    start(1);
    Load load = new Load();

    AtomicLong nanos = new AtomicLong();
    try (ReplicatedDatabase observer = builder().ticker(nanos::get).build()) {
      eventually(() -> assertThat(observer.stats().healthyReplicas()).isOne());
      servers.get(0).kill();
      eventually(() -> assertThat(observer.describe()).doesNotContain("n0: primary"));
      nanos.set(TimeUnit.DAYS.toNanos(1));
      assertThat(observer.stats().healthyReplicas()).as("the lag grows without a primary").isZero();
    }
    value(pools.get(1), "select pg_promote()");
    load.stop("kill");

    assertThat(load.stale).hasValue(0);
    assertThat(db.stats().failovers()).isOne();
    assertThat(db.describe()).contains("n1: primary on timeline 2");
  }

  @Tag("long")
  @Test
  void shardWithASynchronousReplicaLosesNoCommitInAFailover() throws Exception {
    start(1, "fsync=off");
    update(pools.get(0), "alter system set synchronous_standby_names = '*'");
    value(pools.get(0), "select pg_reload_conf()");
    eventually(() ->
        assertThat(value(pools.get(0), "select sync_state from pg_stat_replication"))
            .isEqualTo("sync"));
    try (ShardedDatabase sharded =
        ShardedDatabase.builder().shard("s0", db.primary()).table("note", "id").build()) {
      Load load = new Load();

      servers.get(0).kill();
      value(pools.get(1), "select pg_promote()");

      assertThat(load.stop("synchronous")).isZero();
      assertThat(load.stale).hasValue(0);
      sharded.insert("insert into note (id) values (-1)");
      assertThat(value(sharded, "select min(id) from note")).isEqualTo("-1");
    }
  }

  @Tag("long")
  @Test
  void lendsThePoolsConnectionsAndReportsTrouble() throws Exception {
    start(1, "fsync=off");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    ShardingMetrics.of(db).bindTo(registry);
    assertThat(registry.getMeters())
        .hasSize(5)
        .allMatch(meter -> meter.measure().iterator().next().getValue() >= 0);
    try (Connection connection = db.replica(WalPosition.NONE).getConnection()) {
      assertThat(connection.getClass().getName()).startsWith("com.zaxxer.hikari");
      assertThatThrownBy(() -> db.positionOf(connection)).hasMessageContaining("primary()");
    }
    DataSource primary = db.primary();
    assertThat(primary.unwrap(DataSource.class).getLoginTimeout()).isZero();
    assertThatThrownBy(() -> primary.unwrap(String.class)).isInstanceOf(SQLException.class);
    assertThatThrownBy(() -> primary.getConnection("a", "b")).hasMessageContaining("pools");
    assertThatThrownBy(() -> primary.setLoginTimeout(1)).hasMessageContaining("pools");
    assertThatThrownBy(
            builder().maxWait(Duration.ofSeconds(20)).node("foreign", databases.create())::build)
        .hasMessageContaining("different PostgreSQL clusters");
    assertThatThrownBy(() -> db.replica(new WalPosition(1, 1, 1)))
        .hasMessageContaining("another cluster");

    servers.get(1).kill();

    assertThat(read(WalPosition.NONE, "select pg_is_in_recovery()")).isEqualTo("f");
    db.close();
    assertThat(registry.getMeters()).isEmpty();
    assertThatThrownBy(primary::getConnection).hasMessageContaining("closed");
  }

  @Test
  void positionsAndOptionsAreChecked() {
    WalPosition position = new WalPosition(-5, 3, 1L << 40);

    assertThat(WalPosition.parse(position.toString())).isEqualTo(position);
    assertThat(List.of(8_192L + 24, 8_192L + 40, 8_192L + 48).stream().map(Status::withoutHeader))
        .containsExactly(8_192L, 8_192L, 8_240L);
    assertThatThrownBy(() -> WalPosition.parse("0/16B3748"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(ReplicatedDatabase.builder()::build).hasMessageContaining("no node");
    DataSource pool = databases.pool("unused");
    assertThatThrownBy(() -> ReplicatedDatabase.builder().node("a", pool).node("a", pool))
        .hasMessageContaining("twice");
  }

  @Test
  @Tag("long")
  void writesResumeBehindWriterAndReaderNames() throws Exception {
    start(1, "fsync=off");
    AtomicInteger writer = new AtomicInteger(0);
    try (ReplicatedDatabase named =
        ReplicatedDatabase.builder()
            .node("writer", (PlainDataSource) () -> pools.get(writer.get()).getConnection())
            .node("reader", (PlainDataSource) () -> pools.get(1 - writer.get()).getConnection())
            .build()) {
      value(pools.get(1), "select pg_promote()");
      eventually(() -> assertThat(named.stats().failovers()).isOne());
      writer.set(1);

      update(named.primary(), "insert into note values (2)");
    }
    assertThat(value(pools.get(1), "select max(id) from note")).isEqualTo("2");
  }
}
