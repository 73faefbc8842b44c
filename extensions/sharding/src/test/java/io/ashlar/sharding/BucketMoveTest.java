package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.transaction.Saga;
import io.ashlar.sharding.transaction.SagaState;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Account 2 moves from s0 to s1 while something else happens. The shards are separate servers, and
 * their user has only the documented privileges.
 */
@Tag("long")
@Timeout(300)
class BucketMoveTest {
  private static final String GRANTS =
      "create role app login replication password 'secret'; grant pg_create_subscription, pg_read_all_stats to app;"
          + " grant set on parameter session_replication_role to app";
  private static final List<PostgresServer> SERVERS = new ArrayList<>();
  private static int tests;

  private final String database = "shop" + ++tests;
  private final Databases databases = new Databases();
  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private ShardedDatabase db;

  @BeforeAll
  static void startServers() throws SQLException {
    for (int i = 0; i < 2; i++) {
      SERVERS.add(
          PostgresServer.start(
              "wal_level=logical",
              "fsync=off",
              "hot_standby_feedback=on",
              "wal_receiver_status_interval=1",
              "wal_retrieve_retry_interval=100ms",
              "wal_keep_size=128MB"));
      administer(SERVERS.get(i), GRANTS);
    }
  }

  @AfterAll
  static void stopServers() {
    SERVERS.forEach(PostgresServer::close);
  }

  @BeforeEach
  void start() throws SQLException {
    for (PostgresServer server : SERVERS) {
      administer(server, "create database " + database + " owner app");
      pools.add(pool(server));
    }
    connect();
    migrate(
        "create table account(id int primary key, cents int check (cents >= 0)) partition by range (id);"
            + " create table any_account partition of account default");
    for (int id = 0; id < 4; id++) {
      db.insert("insert into account (id, cents) values (?, 100)", id);
    }
  }

  @AfterEach
  void stop() throws Exception {
    while (!owned.isEmpty()) {
      owned.pop().close();
    }
    databases.close();
  }

  private <T extends AutoCloseable> T own(T resource) {
    owned.push(resource);
    return resource;
  }

  private static void administer(PostgresServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.jdbcUrl())) {
      Jdbc.execute(connection, sql);
    }
  }

  private HikariDataSource pool(PostgresServer server) {
    return pool(server, "app");
  }

  private HikariDataSource pool(PostgresServer server, String user) {
    return databases.pool(
        "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&password=secret"
            .formatted(server.port(), database, user));
  }

  private void connect() throws SQLException {
    db = own(Databases.shards(pools).byModulo(4).table("account", "id").build());
  }

  private RebalancerBuilder rebalancer() {
    return Databases.rebalancer(db, pools).maxPause(Duration.ofSeconds(1));
  }

  private void migrate(String sql) throws SQLException {
    db.migrate(shard -> update(shard, sql));
  }

  private static MoveReport move(RebalancerBuilder rebalancer) throws SQLException {
    return rebalancer.build().move(Set.of(2), "s1");
  }

  private static int add(Connection connection, int id, int cents) throws SQLException {
    return Jdbc.update(connection, "update account set cents = cents + ? where id = ?", cents, id);
  }

  private void assertBalances(String expected) throws SQLException {
    List<String> balances =
        db.query("select cents from account order by id", row -> row.getString(1));
    assertThat(balances).containsExactly(expected.split(" "));
    assertThatThrownBy(() -> db.transaction(2, c -> add(c, 2, -1_000)))
        .hasMessageContaining("check constraint");
  }

  private void replace(int shard, PostgresServer successor) throws SQLException {
    pools.set(shard, pool(successor));
    connect();
  }

  private PostgresServer backUp(int shard) throws SQLException {
    PostgresServer copy = own(SERVERS.get(shard).startReplica());
    administer(copy, "select pg_promote()");
    return copy;
  }

  @Test
  void migrationWaitsForAMoveAndBlocksTheSwitchIfItBypassesTheLock() throws SQLException {
    List<Throwable> outcomes = new CopyOnWriteArrayList<>();
    String ddl = "create table if not exists late(id int)";
    ShardedDatabase impatient = own(Databases.shards(pools).maxWait(Duration.ofMillis(1)).build());
    RebalancerBuilder withDdl =
        rebalancer()
            .maxPause(Duration.ofMinutes(1))
            .beforeSwitch(source -> {
              outcomes.add(catchThrowable(() -> impatient.migrate(shard -> update(shard, ddl))));
              return catchThrowable(() -> update(pools.get(0), ddl)) == null;
            });

    assertThatThrownBy(() -> move(withDdl)).hasMessageContainingAll("schema of shard s0", "late");

    assertThat(outcomes.get(0)).hasMessageContaining("Another rebalancer");
    assertThat(db.shardOf(2)).isEqualTo("s0");
    assertBalances("100 100 100 100");
  }

  /** The fence must lock the map without the rights of the user who writes. */
  @Test
  void userWhoOwnsNothingStillWritesAtRepeatableReadAfterTheFirstMove() throws SQLException {
    List<HikariDataSource> clerkPools = new ArrayList<>();
    for (PostgresServer server : SERVERS) {
      administer(server, "create role clerk login password 'secret'");
      HikariDataSource pool = pool(server, "clerk");
      pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
      clerkPools.add(pool);
    }
    migrate("grant select, update on account to clerk");

    move(rebalancer());

    ShardedDatabase asClerk =
        own(Databases.shards(clerkPools).byModulo(4).table("account", "id").build());
    asClerk.transaction(0, connection -> add(connection, 0, 1));
    asClerk.transaction(2, connection -> add(connection, 2, 2));

    assertBalances("101 100 102 100");
  }

  @Test
  void sagaAndReservationFollowTheirRowsAndADrainedShardLeaves() throws SQLException {
    Saga saga =
        own(
            Saga.builder(pools.get(0), "transfer")
                .withoutRecovery()
                .stepTimeout(Duration.ofMinutes(2))
                .step(
                    "debit", db, call -> 2, (c, call) -> add(c, 2, -30), (c, call) -> add(c, 2, 30))
                .reservation(
                    "credit",
                    db,
                    call -> 1,
                    (c, call) -> {},
                    (c, call) -> add(c, 1, 30),
                    (c, call) -> {})
                .remoteStep(
                    "move",
                    call -> {
                      if (call.id().equals("fails")) {
                        move(rebalancer());
                        throw new IllegalStateException("declined");
                      }
                      rebalancer().build().remove("s1");
                    },
                    call -> {})
                .build());

    assertThat(saga.start("fails", "").state()).isEqualTo(SagaState.COMPENSATED);
    assertThat(db.shardOf(2)).isEqualTo("s1");
    assertBalances("100 100 100 100");
    assertThat(saga.start("succeeds", "").state()).isEqualTo(SagaState.COMPLETED);

    pools.remove(1).close();
    connect();
    assertBalances("100 130 70 100");
    assertThatThrownBy(() -> rebalancer().build().remove("s0"))
        .hasMessageContaining("not the only one");
    assertThatThrownBy(
            Saga.builder(pools.get(0), "on a pool")
                    .step("debit", pools.get(0), (c, call) -> {}, (c, call) -> {})
                ::build)
        .hasMessageContaining("Name a key");
  }

  @Test
  void switchWaitsForATransactionThatHasOnlyNamedItsKey() throws Exception {
    FutureTask<MoveReport> move = new FutureTask<>(() -> move(rebalancer()));
    String pauses = "select count(*) from pg_locks where locktype = 'advisory' and not granted";

    db.transaction(
        2,
        connection -> {
          new Thread(move).start();
          eventually(() -> assertThat(value(pools.get(0), pauses)).isEqualTo("1"));
          eventually(() -> assertThat(value(pools.get(0), pauses)).as("gives way").isEqualTo("0"));
          return add(connection, 2, -30);
        });
    move.get();

    assertThat(db.shardOf(2)).isEqualTo("s1");
    assertBalances("100 100 70 100");
  }

  /** The target has all rows, but the move can still be undone, which would delete the write. */
  @Test
  void targetRejectsWritesUntilTheSourceHasSwitched() throws SQLException {
    Outage observer = new Outage();
    ShardedDatabase operator =
        own(
            Databases.shards(pools.stream().map(observer::wrap).toList())
                .byModulo(4)
                .table("account", "id")
                .build());
    List<Throwable> outcomes = new ArrayList<>();
    observer.at(event -> {
      if (event.startsWith("after UPDATE ashlar_sharding.shard SET ready")) {
        outcomes.add(catchThrowable(() -> db.transaction(1, c -> add(c, 2, 1))));
      }
      return false;
    });

    move(Databases.rebalancer(operator, pools).maxPause(Duration.ofSeconds(5)));

    assertThat(outcomes)
        .isNotEmpty()
        .allSatisfy(e -> assertThat(e).hasMessageContaining("belongs to shard s0"));
    assertBalances("100 100 100 100");
  }

  @Test
  void switchIsRetriedUntilTheOutboxIsDrained() throws Exception {
    List<String> sent = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> brokerIsBack = new CompletableFuture<>();
    Map<String, Outbox> outboxes = new HashMap<>();
    for (int i = 0; i < 2; i++) {
      Schema.install(pools.get(i));
      outboxes.put(
          "s" + i,
          own(
              Outbox.builder(
                      pools.get(i),
                      (topic, messages) -> {
                        brokerIsBack.join();
                        messages.forEach(message -> sent.add(new String(message.payload(), UTF_8)));
                      },
                      "shop")
                  .build()));
    }
    AtomicInteger messages = new AtomicInteger();
    Callable<UUID> send =
        () ->
            db.transaction(
                2,
                c ->
                    outboxes
                        .get(db.shardOf(2))
                        .send(c, "accounts", "2", "" + messages.incrementAndGet()));
    send.call();
    CountDownLatch draining = new CountDownLatch(1);
    FutureTask<MoveReport> move =
        new FutureTask<>(() ->
            move(
                rebalancer()
                    .beforeSwitch(source -> {
                      draining.countDown();
                      return outboxes.get(source).drain(Duration.ofMinutes(1));
                    })));

    new Thread(move).start();
    draining.await();
    send.call(); // Continues when the hook has timed out.
    assertThat(db.shardOf(2)).isEqualTo("s0");
    brokerIsBack.complete(null);
    move.get();

    assertThat(sent).containsExactly("1", "2");
    send.call();
    eventually(() -> assertThat(sent).containsExactly("1", "2", "3"));
  }

  @Test
  void switchWaitsForTheTargetsReplicaSoThatAFailoverKeepsTheOldRows() throws Exception {
    PostgresServer replica = own(SERVERS.get(1).startReplica());
    eventually(() ->
        assertThat(value(pools.get(1), "select count(*) from pg_stat_replication")).isEqualTo("1"));
    administer(replica, "select pg_wal_replay_pause()");
    assertThatThrownBy(() -> move(rebalancer().maxWait(Duration.ofSeconds(2))))
        .hasMessageContaining("The move is undone");
    administer(replica, "select pg_wal_replay_resume()");

    move(rebalancer());
    administer(replica, "select pg_promote()");
    replace(1, replica);

    assertBalances("100 100 100 100");
  }

  @Test
  void moveIsUndoneAfterAFailoverOfItsSource() throws Exception {
    PostgresServer replica = own(SERVERS.get(0).startReplica());
    eventually(() ->
        assertThat(value(pools.get(0), "select count(*) from pg_stat_replication")).isEqualTo("1"));
    assertThatThrownBy(() -> move(rebalancer())).hasMessageContaining("minReplicas");
    try (Connection onReplica = pool(replica).getConnection()) {
      onReplica.setAutoCommit(false);
      assertThatThrownBy(() -> db.hold(onReplica, 2)).hasMessageContaining("a replica cannot hold");
    }

    pools.get(0).setConnectionTimeout(250);
    Rebalancer dying =
        rebalancer()
            .minReplicas(0)
            .beforeSwitch(source -> {
              pools.get(0).close();
              return true;
            })
            .build();
    assertThatThrownBy(() -> dying.move(Set.of(0), "s1")).isInstanceOf(SQLException.class);
    SERVERS.get(0).kill();
    own(SERVERS.get(0)::restart);
    administer(replica, "select pg_promote()");
    replace(0, replica);
    rebalancer().build().recover();

    assertBalances("100 100 100 100");
    migrate("alter table account add note text");
  }

  @Test
  void shardThatWasRestoredToBeforeAMoveServesNothingUntilItIsRepaired() throws SQLException {
    PostgresServer oldSource = backUp(0);
    PostgresServer oldTarget = backUp(1);
    move(rebalancer());
    db.transaction(2, c -> add(c, 2, -30));

    replace(1, oldTarget);
    assertThatThrownBy(() -> value(db, "select count(*) from account"))
        .hasMessageContaining("s1 is behind");
    assertThatThrownBy(() -> db.transaction(2, c -> true)).hasMessageContaining("s1 is behind");
    assertThatThrownBy(() -> migrate("select 1")).hasMessageContaining("s1 is behind");
    assertThatThrownBy(rebalancer().build()::recover).hasMessageContaining("lacks 1 buckets");

    replace(1, SERVERS.get(1));
    replace(0, oldSource);
    assertThatThrownBy(() -> value(db, "select count(*) from account"))
        .hasMessageContaining("s0 is behind");
    rebalancer().build().recover();
    assertBalances("100 100 70 100");
  }

  /**
   * If the move began, PostgreSQL would reject every update on the source for as long as the move
   * lasts.
   */
  @Test
  void moveIsRejectedIfThePrimaryKeyIsDeferrable() throws SQLException {
    migrate("drop table account; create table account(id int primary key deferrable)");

    assertThatThrownBy(() -> move(rebalancer())).hasMessageContaining("deferrable");
  }

  @Test
  void misplacedRowsThatAPolicyHidesFromTheirOwnerAreNotOverlooked() throws SQLException {
    migrate("create table plan(id int); create table unused(id int); insert into plan values (1)");
    for (String table : List.of("plan", "unused")) {
      migrate("alter table " + table + " enable row level security, force row level security");
    }

    Databases.shards(pools).byModulo(4).table("unused", "id").build().close();
    assertThatThrownBy(Databases.shards(pools).byModulo(4).table("plan", "id")::build)
        .hasMessageContaining("row-level security");
  }
}
