package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.eventually;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import io.ashlar.sharding.transaction.Saga;
import io.ashlar.sharding.transaction.SagaState;
import io.ashlar.sharding.transaction.TwoPhaseCommit;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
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
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Account 2 moves from s0 to s1 while something else happens. The shards are separate servers, and
 * their user has only the documented privileges.
 */
@Tag("ci")
@Timeout(300)
class MoveTroubleTest {
  private static final String GRANTS =
      "create role app login replication password 'secret'; grant pg_create_subscription, pg_read_all_stats to app;"
          + " grant set on parameter session_replication_role to app";
  private static final List<PostgresServer> SERVERS = new ArrayList<>();
  private static int tests;

  private final String database = "shop" + ++tests;
  private final Databases databases = new Databases();
  private final Deque<AutoCloseable> owned = new ArrayDeque<>();
  private final List<HikariDataSource> pools = new ArrayList<>();
  private ShardedDataSource db;

  @BeforeAll
  static void startServers() throws SQLException {
    for (int i = 0; i < 2; i++) {
      SERVERS.add(
          PostgresServer.start(
              "wal_level=logical",
              "max_prepared_transactions=9",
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
    update(
        db,
        "create table account(id int primary key, cents int check (cents >= 0)) partition by range (id);"
            + " create table any_account partition of account default");
    for (int id = 0; id < 4; id++) {
      update(db, "insert into account values (?, 100)", id);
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
    db = own(Databases.shards(pools).tableByModulo("account", "id", 4).build());
  }

  private RebalancerBuilder rebalancer() {
    return Rebalancer.builder(
            db, shard -> Databases.connectionInfo(pools.get(shard.charAt(1) - '0')))
        .maxPause(Duration.ofSeconds(1))
        .bucketsPerGroup(1_024);
  }

  private static MoveReport move(RebalancerBuilder rebalancer) throws SQLException {
    return rebalancer.build().move(Set.of(2), "s1");
  }

  private static void add(Connection connection, int id, int cents) throws SQLException {
    Jdbc.update(connection, "update account set cents = cents + ? where id = ?", cents, id);
  }

  private void assertBalances(String expected) throws SQLException {
    List<String> balances =
        Jdbc.with(db, c -> Jdbc.strings(c, "select cents from account order by id"));
    assertThat(balances).containsExactly(expected.split(" "));
    assertThatThrownBy(() -> update(db.forKey(2), "update account set cents = -1 where id = 2"))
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
  void ddlIsRejectedDuringAMoveAndBlocksTheSwitchIfItBypassesTheRouter() throws SQLException {
    List<Throwable> outcomes = new CopyOnWriteArrayList<>();
    String ddl = "create table if not exists late(id int)";
    RebalancerBuilder withDdl =
        rebalancer()
            .maxPause(Duration.ofMinutes(1))
            .beforeSwitch(source -> {
              outcomes.add(catchThrowable(() -> update(db, ddl)));
              return catchThrowable(() -> update(pools.get(0), ddl)) == null;
            });

    assertThatThrownBy(() -> move(withDdl)).hasMessageContainingAll("schema of shard s0", "late");

    assertThat(outcomes.get(0)).hasMessageContaining("while buckets move");
    assertThat(db.shardOf("account", 2)).isEqualTo("s0");
    assertBalances("100 100 100 100");
  }

  /** The later groups used to switch without the rows of a table that was created in between. */
  @Test
  void ddlIsRejectedBetweenTwoGroupsOfAMove() throws SQLException {
    List<Throwable> outcomes = new CopyOnWriteArrayList<>();
    // The log line after each group is the only point at which a caller's code runs in between.
    AppenderBase<ILoggingEvent> afterEachGroup =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            outcomes.add(catchThrowable(() -> update(db, "create table late(id int)")));
          }
        };
    afterEachGroup.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Rebalancer.class);
    logger.setLevel(Level.INFO);
    logger.addAppender(afterEachGroup);
    try {
      rebalancer().bucketsPerGroup(1).build().move(Set.of(0, 2), "s1");
    } finally {
      logger.detachAppender(afterEachGroup);
      logger.setLevel(null);
    }

    assertThat(outcomes)
        .hasSize(2)
        .allSatisfy(outcome -> assertThat(outcome).hasMessageContaining("while buckets move"));
    assertBalances("100 100 100 100");
  }

  /** The fence used to lock the map with the rights of the user who writes. */
  @Test
  void userWhoOwnsNothingStillWritesAtRepeatableReadAfterTheFirstMove() throws SQLException {
    List<HikariDataSource> clerkPools = new ArrayList<>();
    for (PostgresServer server : SERVERS) {
      administer(server, "create role clerk login password 'secret'");
      clerkPools.add(pool(server, "clerk"));
    }
    update(db, "grant select, update on account to clerk");

    move(rebalancer());

    ShardedDataSource asClerk =
        own(Databases.shards(clerkPools).tableByModulo("account", "id", 4).build());
    try (Connection connection = asClerk.getConnection()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      add(connection, 0, 1);
      add(connection, 2, 2);
    }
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
                    "debit",
                    call -> db.forKey(2),
                    (c, call) -> add(c, 2, -30),
                    (c, call) -> add(c, 2, 30))
                .reservation(
                    "credit",
                    call -> db.forKey(1),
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
    assertThat(db.shardOf("account", 2)).isEqualTo("s1");
    assertBalances("100 100 100 100");
    assertThat(saga.start("succeeds", "").state()).isEqualTo(SagaState.COMPLETED);

    pools.remove(1).close();
    connect();
    assertBalances("100 130 70 100");
    assertThatThrownBy(() -> rebalancer().build().remove("s0")).hasMessageContaining("home shard");
    assertThatThrownBy(
            Saga.builder(pools.get(0), "on a pool")
                    .step("debit", pools.get(0), (c, call) -> {}, (c, call) -> {})
                ::build)
        .hasMessageContaining("forKey");
  }

  @Test
  void switchWaitsForATwoPhaseTransactionThatHasOnlyNamedItsKey() throws Exception {
    TwoPhaseCommit coordinator =
        own(TwoPhaseCommit.builder(pools.get(0)).shards(db).timeout(Duration.ofMinutes(2)).build());
    Connection stale = own(db.forKey(2).getConnection());
    FutureTask<MoveReport> move = new FutureTask<>(() -> move(rebalancer()));
    String pauses = "select count(*) from pg_locks where locktype = 'advisory' and not granted";

    coordinator.run(branches -> {
      Connection payer = branches.forKey("account", 2);
      new Thread(move).start();
      eventually(() -> assertThat(value(pools.get(0), pauses)).isEqualTo("1"));
      eventually(() -> assertThat(value(pools.get(0), pauses)).as("gives way").isEqualTo("0"));
      add(payer, 2, -30);
      add(branches.forKey("account", 1), 1, 30);
    });
    move.get();

    assertThatThrownBy(() -> add(stale, 2, 1)).isInstanceOf(SQLTransactionRollbackException.class);
    try (Connection serializable = db.forKey(2).getConnection()) {
      serializable.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      add(serializable, 2, 1);
    }
    assertBalances("100 130 71 100");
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
                      })
                  .build()));
    }
    AtomicInteger messages = new AtomicInteger();
    Callable<UUID> send =
        () ->
            Jdbc.transaction(
                db.forKey(2),
                c ->
                    outboxes
                        .get(db.shardOf(c))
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
    assertThat(db.shardOf("account", 2)).isEqualTo("s0");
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
  void moveIsUndoneAfterAFailoverOfItsSourceAndAReplicaReadNoticesASwitch() throws Exception {
    PostgresServer replica = own(SERVERS.get(0).startReplica());
    ReplicatedDataSource replicated =
        own(
            ReplicatedDataSource.builder()
                .node("a", pools.get(0))
                .node("b", pool(replica))
                .build());
    eventually(() -> assertThat(replicated.stats().healthyReplicas()).isOne());
    assertThatThrownBy(() -> move(rebalancer())).hasMessageContaining("minReplicas");
    ShardedDataSource withReplica =
        own(Databases.shards(List.of(replicated, pools.get(1))).build());
    eventually(() ->
        assertThat(value(pools.get(0), "select count(backend_xmin) from pg_stat_replication"))
            .as("the feedback that keeps a reader from stalling the replay")
            .isEqualTo("1"));
    AtomicReference<Connection> onReplica = new AtomicReference<>();
    eventually(() -> {
      Connection next = own(withReplica.forKey(2).getConnection());
      Jdbc.closeQuietly(onReplica.getAndSet(next));
      next.setReadOnly(true);
      next.setAutoCommit(false);
      assertThat(Jdbc.string(next, "select pg_is_in_recovery()")).isEqualTo("t");
    });
    Connection reader = onReplica.get();
    move(rebalancer().minReplicas(0));
    eventually(() ->
        assertThatThrownBy(() -> Jdbc.string(reader, "select cents from account where id = 2"))
            .hasMessageContaining("has moved"));
    reader.close();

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
    update(db, "alter table account add note text");
  }

  @Test
  void shardThatWasRestoredToBeforeAMoveServesNothingUntilItIsRepaired() throws SQLException {
    PostgresServer oldSource = backUp(0);
    PostgresServer oldTarget = backUp(1);
    move(rebalancer());
    update(db, "update account set cents = 70 where id = 2");

    replace(1, oldTarget);
    assertThatThrownBy(() -> value(db, "select count(*) from account"))
        .hasMessageContaining("s1 is behind");
    assertThatThrownBy(db.forKey(2)::getConnection).hasMessageContaining("s1 is behind");
    assertThatThrownBy(rebalancer().build()::recover).hasMessageContaining("lacks 1 buckets");

    replace(1, SERVERS.get(1));
    replace(0, oldSource);
    assertThatThrownBy(() -> value(db, "select count(*) from account"))
        .hasMessageContaining("s0 is behind");
    rebalancer().build().recover();
    assertBalances("100 100 70 100");
  }

  @Test
  void twoPhaseBranchMayChangeItsRoleButNotTheSchema() throws SQLException {
    TwoPhaseCommit coordinator =
        own(
            TwoPhaseCommit.builder(pools.get(0))
                .shards(db)
                .timeout(Duration.ofMinutes(2))
                .withoutRecovery()
                .build());

    coordinator.run(branches -> {
      Connection payee = branches.forKey("account", 1);
      add(payee, 1, 30);
      assertThat(db.shardOf(payee)).isEqualTo("s1");
      assertThatThrownBy(() -> Jdbc.update(payee, "alter table account add n int"))
          .hasMessageContaining("forMigrations");
      Jdbc.update(payee, "set local role pg_read_all_stats");
    });

    assertBalances("100 130 100 100");
  }

  /** The update used to skip the moved account and report success. */
  @Test
  void writeOfSeveralKeysFailsIfOneMovesWhileItsThreadIsPaused() throws SQLException {
    Outage pause = new Outage();
    ShardedDataSource slow =
        own(Databases.shards(List.of(pause.wrap(pools.get(0)), pools.get(1))).build());
    String raise = "update account set cents = cents + 1 where id in (0, 2)";
    assertThat(update(slow, raise)).isEqualTo(2);
    pause.at(event -> {
      if (event.equals("before " + raise)) {
        assertThatCode(() -> move(rebalancer())).doesNotThrowAnyException();
      }
      return false;
    });

    assertThatThrownBy(() -> update(slow, raise))
        .isInstanceOf(SQLTransactionRollbackException.class);

    assertBalances("101 100 101 100");
  }

  /** The query used to lock nothing, and reported that the account did not exist. */
  @Test
  void lockingQueryFailsIfItsKeyMovesWhileItsThreadIsPaused() throws SQLException {
    Outage pause = new Outage();
    ShardedDataSource slow =
        own(Databases.shards(List.of(pause.wrap(pools.get(0)), pools.get(1))).build());
    String lock = "select exists (select 1 from account where id = 2 for update)";
    pause.at(event -> {
      if (event.equals("before " + lock)) {
        assertThatCode(() -> move(rebalancer())).doesNotThrowAnyException();
      }
      return false;
    });

    assertThatThrownBy(() -> value(slow, lock)).isInstanceOf(SQLTransactionRollbackException.class);

    assertThat(value(slow, lock)).isEqualTo("t");
  }

  /** PostgreSQL rejected every update on the source for as long as the move lasted. */
  @Test
  void moveIsRejectedIfThePrimaryKeyIsDeferrable() throws SQLException {
    update(db, "drop table account; create table account(id int primary key deferrable)");

    assertThatThrownBy(() -> move(rebalancer())).hasMessageContaining("deferrable");
  }

  /** Starts over with one shard and a new database, and applies a migration to both. */
  private void startWithOneShard(String migration) throws SQLException {
    pools.clear();
    for (PostgresServer server : SERVERS) {
      administer(server, "create database " + database + "b owner app");
      HikariDataSource pool =
          databases.pool(pool(server).getJdbcUrl().replace(database, database + "b"));
      update(
          pool,
          "create table account(id int primary key); create table plan(id int); " + migration);
      pools.add(pool);
    }
    Databases.shards(pools.subList(0, 1)).tableByModulo("account", "id", 4).build().close();
    connect();
  }

  /** The new shard used to repeat the numbers of the home shard. */
  @Test
  void newShardIssuesNoNumbersFromASequenceThatItsMigrationHasUsed() throws SQLException {
    startWithOneShard("create sequence ids; select setval('ids', 1000)");

    move(rebalancer());

    assertThat(value(db.forKey(0), "select nextval('ids')")).isEqualTo("1001");
    assertThatThrownBy(() -> value(db.forKey(2), "select nextval('ids')"))
        .hasMessageContaining("maximum value");
  }

  /** The rows were overlooked by the check of a new rule, and left out of a new shard's copy. */
  @Test
  void rowsThatAPolicyHidesFromTheirOwnerAreNotOverlooked() throws SQLException {
    startWithOneShard("insert into plan values (1)");
    String hide = "alter table plan enable row level security, force row level security";
    ShardedDataSourceBuilder withPlans = Databases.shards(pools).referenceTable("plan");
    update(pools.get(0), hide);
    assertThatThrownBy(withPlans::build).hasMessageContaining("row-level security");

    update(pools.get(0), "alter table plan disable row level security");
    db = own(withPlans.build());
    update(pools.get(0), hide);
    update(pools.get(1), hide);

    assertThatThrownBy(() -> move(rebalancer())).hasMessageContaining("row-level security");
  }
}
