package io.ashlar.sharding.replica;

import static io.ashlar.sharding.Databases.eventually;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.resilience.Deadline;
import io.ashlar.sharding.Databases;
import io.ashlar.sharding.ShardedDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.PlainDataSource;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.ashlar.sharding.transaction.Saga;
import io.ashlar.sharding.transaction.SagaState;
import io.ashlar.testkit.postgres.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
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
import org.postgresql.PGConnection;

@Timeout(300)
@SuppressWarnings("try")
class ReplicatedDataSourceTest {
  private final Databases databases = new Databases();
  private final List<PostgresServer> servers = new ArrayList<>();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private ReplicatedDataSource db;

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
    update(db, "create table note(id int primary key)");
    eventually(() -> assertThat(db.stats().healthyReplicas()).isEqualTo(replicas));
    eventually(() -> assertThat(read("select pg_is_in_recovery()")).isEqualTo("t"));
  }

  private ReplicatedDataSourceBuilder builder() {
    ReplicatedDataSourceBuilder builder =
        ReplicatedDataSource.builder()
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

  private String read(String sql, Object... values) throws SQLException {
    try (Connection connection = db.getConnection()) {
      connection.setReadOnly(true);
      return Jdbc.string(connection, sql, values);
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
  @Tag("ci")
  void replicaThatStoppedReplayingServesNoStaleRead() throws Exception {
    start(1, "fsync=off", "synchronous_commit=off");
    update(
        db,
        "create function take_lock() returns boolean return pg_try_advisory_xact_lock(2);"
            + " create view locked as select take_lock()");
    for (int id = 0; id < 50; id++) {
      update(db, "insert into note values (?)", id);
      assertThat(read("select count(*) from note"))
          .as("with asynchronous commit")
          .isEqualTo("" + (id + 1));
    }
    eventually(() -> assertThat(read("select pg_is_in_recovery()")).isEqualTo("t"));
    try (Session anyReplica = db.openSession(WalPosition.NONE)) {
      assertThatEachConnectionStaysOnOneNode();
    }
    AtomicLong nanos = new AtomicLong();

    try (ReplicatedDataSource otherService =
            builder().name("other").maxLag(Duration.ofSeconds(1)).ticker(nanos::get).build();
        Connection held = db.getConnection()) {
      eventually(() -> assertThat(otherService.stats().healthyReplicas()).isOne());
      held.setReadOnly(true);
      PreparedStatement count = held.prepareStatement("select count(*) from note");
      count.executeQuery().close();
      stopReplay(1);
      Jdbc.transaction(db, connection -> Jdbc.update(connection, "insert into note values (50)"));
      String token = db.position().toString();

      assertThat(read("select count(*) from note")).isEqualTo("51");
      assertThatThrownBy(() -> Deadline.after(Duration.ofMillis(50)).call(count::executeQuery))
          .hasMessageContaining("n1 is behind");
      try (Session otherSession = db.openSession(WalPosition.NONE)) {
        assertThat(read("select count(*) from note")).isEqualTo("50");
      }
      // snippet: session
      try (Session session = otherService.openSession(WalPosition.parse(token));
          Connection connection = otherService.getConnection()) {
        connection.setReadOnly(true); // sees everything up to the token
        count(connection);
        token = session.position().toString(); // for the next request
      }
      // end
      assertThat(otherService.stats().primaryReads()).isOne();

      nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
      eventually(() ->
          assertThat(otherService.describe()).containsPattern("n1: replica .* \\(not used\\)"));
    }
    assertThatNoCommitEscapesTheSession();
  }

  /** Both kinds of commit used to escape the session, whose next read was then stale. */
  @Test
  @Tag("ci")
  void autoCommitWritesAreTrackedOrRejected() throws SQLException {
    start(1, "fsync=off");
    stopReplay(1);

    try (Connection connection = db.getConnection();
        Statement updatable =
            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)) {
      assertThatThrownBy(() -> updatable.executeQuery("select * from note"))
          .hasMessageContaining("inside a transaction");
    }
    assertThatThrownBy(() ->
            update(db, "do $$ begin insert into note values (1); commit; raise 'late'; end $$"))
        .hasMessageContaining("late");
    assertThat(read("select count(*) from note")).isEqualTo("1");
  }

  private void assertThatEachConnectionStaysOnOneNode() throws SQLException {
    try (Connection serializable = db.getConnection();
        Connection onReplica = db.getConnection()) {
      serializable.setReadOnly(true);
      serializable.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      assertThat(Jdbc.string(serializable, "select pg_is_in_recovery()")).isEqualTo("f");
      serializable.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      assertThat(Jdbc.string(serializable, "select pg_is_in_recovery()")).isEqualTo("f");
      assertThat(read("select pg_is_in_recovery(), pg_advisory_xact_lock(1)")).isEqualTo("f");

      eventually(() -> assertThat(read("select pg_is_in_recovery() from locked")).isEqualTo("f"));
      onReplica.setReadOnly(true);
      onReplica.setAutoCommit(false);
      onReplica.rollback(onReplica.setSavepoint());
      Jdbc.update(onReplica, "select 1; set app.tenant = 'kept'");
      onReplica.commit();
      assertThat(
              Jdbc.string(onReplica, "select current_setting('app.tenant') || pg_is_in_recovery()"))
          .isEqualTo("kepttrue");
      assertThatThrownBy(() -> Jdbc.string(onReplica, "select pg_advisory_xact_lock(1)"))
          .hasMessageContaining("advisory lock on a replica");
      assertThatThrownBy(() -> Jdbc.string(onReplica, "select take_lock()"))
          .hasMessageContaining("advisory lock on a replica");
      onReplica.commit();
      onReplica.setReadOnly(false);
      assertThatThrownBy(() -> Jdbc.update(onReplica, "delete from note"))
          .hasMessageContaining("Get a new connection");
    }
  }

  /** The replica is paused, and the primary commits asynchronously. */
  private void assertThatNoCommitEscapesTheSession() throws SQLException {
    try (Connection connection = db.getConnection()) {
      assertThat(connection.isWrapperFor(PGConnection.class)).isTrue();
      assertThatThrownBy(() -> connection.unwrap(PGConnection.class))
          .hasMessageContaining("auto-commit");
      connection.setAutoCommit(false);
      for (String sql : List.of("commit", "select 1; end")) {
        assertThatThrownBy(() -> Jdbc.execute(connection, sql))
            .hasMessageContaining("Call commit()");
      }
      Jdbc.execute(connection, "select '; commit'");
    }
    update(
        db,
        """
        create function durable() returns trigger language plpgsql
          as $$ begin assert current_setting('synchronous_commit') = 'on'; return null; end $$;
        create constraint trigger durable after delete on note initially deferred
          for each row execute function durable()
        """);
    try (Saga saga =
            Saga.builder(pools.get(0), "clear")
                .withoutRecovery()
                .step("clear", db, (c, call) -> Jdbc.update(c, "delete from note"), (c, call) -> {})
                .build();
        Session session = db.openSession(WalPosition.NONE)) {
      assertThat(saga.start("1", "").state()).as("commits durably").isEqualTo(SagaState.COMPLETED);
      assertThat(read("select count(*) from note")).isEqualTo("0");
    }
  }

  private static void count(Connection connection) throws SQLException {
    assertThat(Jdbc.string(connection, "select count(*) from note")).isEqualTo("51");
  }

  @Tag("ci")
  @Test
  void ofTwoPrimariesOnlyTheNewerGetsWritesAndLostCommitsFail() throws Exception {
    start(2, "fsync=off");
    update(db, "insert into note values (1)");
    WalPosition survived = db.position();
    for (int replica = 1; replica <= 2; replica++) {
      DataSource pool = pools.get(replica);
      eventually(() -> assertThat(value(pool, "select to_regclass('note')")).isNotNull());
      eventually(() -> assertThat(value(pool, "select count(*) from note")).isEqualTo("1"));
      follow(replica, "");
      eventually(() ->
          assertThat(value(pool, "select count(*) from pg_stat_wal_receiver")).isEqualTo("0"));
    }
    update(db, "insert into note values (2)");
    WalPosition lost = db.position();
    Connection open = db.getConnection();
    open.setAutoCommit(false);
    Jdbc.update(open, "insert into note values (3)");

    value(pools.get(1), "select pg_promote()");
    eventually(() -> assertThat(db.stats().failovers()).isOne());

    assertThatThrownBy(open::commit).hasMessageContaining("no longer the only primary");
    open.close();
    assertThatThrownBy(() -> read("select 1")).hasMessageContaining("may have been lost");
    try (Session session = db.openSession(lost)) {
      assertThatThrownBy(() -> read("select 1")).hasMessageContaining("may have been lost");
      assertThatThrownBy(() -> update(db, "insert into note values (4)"))
          .hasMessageContaining("may have been lost");
    }
    try (Session session = db.openSession(survived)) {
      update(db, "insert into note values (5)");
      assertThat(read("select array_agg(id) from note")).isEqualTo("{1,5}");
      assertThat(db.position()).isGreaterThan(lost).isEqualTo(session.position());
    }
    assertThat(value(pools.get(0), "select array_agg(id) from note")).isEqualTo("{1,2}");

    value(pools.get(2), "select pg_promote()"); // also begins timeline 2
    eventually(() -> assertThat(db.describe()).contains("n2: primary on timeline 2"));
    assertNoPrimary();
    servers.get(1).kill();
    assertNoPrimary();
  }

  private void assertNoPrimary() {
    assertThatThrownBy(() ->
            Deadline.after(Duration.ofMillis(100))
                .call(() -> update(db, "insert into note values (6)")))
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
        try (Session session = db.openSession(WalPosition.NONE)) {
          update(db, "insert into note values (?)", id);
          acknowledged.add(id);
          stale.addAndGet(1 - Integer.parseInt(read("select count(*) from note where id = ?", id)));
        } catch (SQLException e) {
          failed.incrementAndGet();
        }
      }
    }

    void awaitProgress() {
      int goal = acknowledged.size() + 500;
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

  @Tag("ci")
  @Test
  void killedPrimaryCausesNoSilentlyStaleRead() throws Exception {
    start(1);
    Load load = new Load();

    AtomicLong nanos = new AtomicLong();
    try (ReplicatedDataSource observer = builder().ticker(nanos::get).build()) {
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

  @Tag("ci")
  @Test
  void switchoverLosesNothingAndFailsNoRequest() throws Exception {
    start(1);
    Load load = new Load();

    db.switchover(() -> value(pools.get(1), "select pg_promote()"));

    assertThat(load.stop("switchover")).isZero();
    assertThat(load.stale).hasValue(0);
    assertThat(load.failed).hasValue(0);
  }

  @Tag("ci")
  @Test
  void worksAsAShardAndReportsTrouble() throws Exception {
    start(1, "fsync=off");
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    ShardingMetrics.of(db).bindTo(registry);
    assertThat(registry.getMeters())
        .hasSize(5)
        .allMatch(meter -> meter.measure().iterator().next().getValue() >= 0);
    try (ShardedDataSource sharded =
        ShardedDataSource.builder().shard("s0", db).table("note", "id").build()) {
      update(sharded, "insert into note values (1), (2)");
      eventually(() -> {
        try (Connection connection = sharded.getConnection()) {
          connection.setReadOnly(true);
          assertThat(
                  Jdbc.string(
                      connection, "select count(*) || current_setting('in_hot_standby') from note"))
              .isEqualTo("2on");
        }
      });
    }
    try (Connection connection = db.getConnection();
        PreparedStatement batch = connection.prepareStatement("insert into note values (?)");
        CallableStatement call = connection.prepareCall("{? = call upper(?)}")) {
      connection.setAutoCommit(false);
      assertThat(connection.unwrap(PGConnection.class).getBackendPID()).isPositive();
      batch.setInt(1, 3);
      batch.addBatch();
      assertThat(batch.executeBatch()).containsExactly(1);
      call.registerOutParameter(1, Types.VARCHAR);
      call.setString(2, "a");
      call.execute();
      assertThat(call.getString(1) + connection).isEqualTo("AReplicatedConnection[n0]");
      assertThatThrownBy(() -> Deadline.after(Duration.ofMillis(50)).call(() -> switchover(db)))
          .hasMessageContaining("write transaction is open");
      connection.rollback();
    }
    assertThatThrownBy(() -> update(db, "insert into note values (1)"))
        .hasMessageContaining("duplicate");
    stopReplay(1);
    update(db, "insert into note values (4)");
    try (ReplicatedDataSource impatient = builder().maxWait(Duration.ofSeconds(2)).build()) {
      assertThatThrownBy(() -> switchover(impatient))
          .hasMessageContaining("not all replicas have caught up");
    }
    assertThatThrownBy(builder().node("foreign", databases.create())::build)
        .hasMessageContaining("different PostgreSQL clusters");
    assertThatThrownBy(() -> db.openSession(new WalPosition(1, 1, 1)))
        .hasMessageContaining("another cluster");

    servers.get(1).kill();
    try (Session session = db.openSession(WalPosition.NONE)) {
      assertThat(read("select count(*) from note")).isEqualTo("3");
    }
    db.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  private static boolean switchover(ReplicatedDataSource source) throws SQLException {
    source.switchover(() -> {
      throw new AssertionError("must not run");
    });
    return true;
  }

  @Test
  void positionsAndOptionsAreChecked() {
    WalPosition position = new WalPosition(-5, 3, 1L << 40);

    assertThat(WalPosition.parse(position.toString())).isEqualTo(position);
    assertThat(List.of(8_192L + 24, 8_192L + 40, 8_192L + 48).stream().map(Status::withoutHeader))
        .containsExactly(8_192L, 8_192L, 8_240L);
    assertThatThrownBy(() -> WalPosition.parse("0/16B3748"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(ReplicatedDataSource.builder()::build).hasMessageContaining("no node");
    DataSource pool = databases.pool("unused");
    assertThatThrownBy(() -> ReplicatedDataSource.builder().node("a", pool).node("a", pool))
        .hasMessageContaining("twice");
  }

  @Test
  @Tag("ci")
  void cursorStaysOnItsReplicaAndWritesResumeBehindWriterAndReaderNames() throws Exception {
    start(1, "fsync=off");
    try (Connection export = db.getConnection()) {
      export.setReadOnly(true);
      Jdbc.update(
          export, "DECLARE export NO SCROLL CURSOR WITH HOLD FOR select pg_is_in_recovery()");
      stopReplay(1);
      update(db, "insert into note values (1)");
      assertThat(Jdbc.string(export, "FETCH 1 FROM export")).isEqualTo("t");
      Jdbc.update(export, "CLOSE export");
    }

    assertThatOnlyAFirstReadSurvivesALostConnection();
    AtomicInteger writer = new AtomicInteger(0);
    try (ReplicatedDataSource named =
        ReplicatedDataSource.builder()
            .node("writer", (PlainDataSource) () -> pools.get(writer.get()).getConnection())
            .node("reader", (PlainDataSource) () -> pools.get(1 - writer.get()).getConnection())
            .build()) {
      value(pools.get(1), "select pg_promote()");
      eventually(() -> assertThat(named.stats().failovers()).isOne());
      writer.set(1);

      update(named, "insert into note values (2)");
    }
    assertThat(value(pools.get(1), "select max(id) from note")).isEqualTo("2");
  }

  private void assertThatOnlyAFirstReadSurvivesALostConnection() throws SQLException {
    value(pools.get(1), "select pg_wal_replay_resume()");
    eventually(() -> assertThat(read("select pg_is_in_recovery()")).isEqualTo("t"));
    String suicide = "select pg_terminate_backend(pg_backend_pid())";
    try (Session anyReplica = db.openSession(WalPosition.NONE)) {
      String pid = read("select pg_backend_pid()");
      assertThat(
              read(
                  "select count(*) from (" + suicide + " where pg_backend_pid() = ?::int) died",
                  pid))
          .isEqualTo("0");
      assertThatThrownBy(() -> read("select 1 / 0")).hasMessageContaining("division");
    }
    for (boolean autoCommit : new boolean[] {true, false}) {
      try (Connection stateful = db.getConnection()) {
        Jdbc.update(stateful, "set work_mem = '8MB'");
        stateful.setReadOnly(true);
        stateful.setAutoCommit(autoCommit);
        assertThatThrownBy(() -> Jdbc.update(stateful, suicide)).isInstanceOf(SQLException.class);
        if (!autoCommit) {
          stateful.rollback();
          assertThat(stateful.isClosed()).isTrue();
        }
      }
    }
  }
}
