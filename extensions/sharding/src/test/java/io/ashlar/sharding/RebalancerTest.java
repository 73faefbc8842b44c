package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@Tag("long")
class RebalancerTest {
  private static final int ACCOUNTS = 100;
  private static final String SCHEMA =
      "create table outbox(note text); create table account(id int primary key, cents int);"
          + "create table entry(account int references account, id uuid, primary key (account, id))";
  private static final Set<Integer> EVEN =
      IntStream.range(0, 512).mapToObj(b -> 2 * b).collect(Collectors.toSet());

  private final Databases databases = new Databases();
  private List<HikariDataSource> pools;
  private ShardedDatabase db;

  private static ShardedDatabaseBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools)
        .table("account", "id")
        .table("entry", "account")
        .localTable("outbox");
  }

  /** Fills some shards, and prepares one more. */
  private void start(int shards) throws SQLException {
    pools = databases.create(shards + 1);
    try (ShardedDatabase first = builder(pools.subList(0, shards)).build()) {
      first.migrate(shard -> update(shard, SCHEMA + "; insert into outbox values ('stays')"));
      for (int id = 0; id < ACCOUNTS; id++) {
        first.insert("insert into account (id, cents) values (?, 0)", id);
      }
    }
    update(pools.get(shards), SCHEMA);
    db = builder(pools).build();
  }

  private RebalancerBuilder rebalancer(ShardedDatabase source) {
    return Databases.rebalancer(source, pools);
  }

  @AfterEach
  void stop() {
    db.close();
    databases.close();
  }

  private void assertSettled() throws SQLException {
    long rows = 0;
    for (DataSource pool : pools) {
      rows += Long.parseLong(value(pool, "select count(*) from account"));
      assertThat(value(pool, "select count(*) from pg_publication")).isEqualTo("0");
    }
    assertThat(rows).isEqualTo(ACCOUNTS);
    assertThat(value(db, "select count(*) from account")).isEqualTo("" + ACCOUNTS);
    eventually(() ->
        assertThat(value(pools.get(0), "select count(*) from pg_replication_slots"))
            .isEqualTo("0"));
  }

  @Test
  void newShardJoinsUnderLoadWithoutAFailedRequest() throws Exception {
    int shards = Tier.select(1, 2, 4);
    start(shards);
    AtomicBoolean moving = new AtomicBoolean(true);
    AtomicInteger deposits = new AtomicInteger();
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> clients = new ArrayList<>();
    for (int kind = 0; kind < 4; kind++) {
      int style = kind;
      clients.add(
          threads.submit(() -> {
            for (int i = 0; moving.get(); i++) {
              deposit(style, i * 7 % ACCOUNTS);
              int known = deposits.incrementAndGet();
              if (style == 0) {
                RowMapper<String> check = row -> row.getInt(1) + " " + (row.getInt(2) >= known);
                assertThat(db.query("select count(*), sum(cents) from account", check))
                    .containsExactly(ACCOUNTS + " true");
              }
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // Paces the load.
            }
            return null;
          }));
    }

    MoveReport report;
    try (ShardedDatabase operator = builder(pools).build()) {
      report = rebalancer(operator).maxPause(Duration.ofSeconds(5)).build().rebalance();
    } finally {
      moving.set(false);
      threads.shutdown();
    }

    for (Future<?> client : clients) {
      client.get();
    }
    assertThat(report.buckets()).isEqualTo(1_024 / (shards + 1));
    assertThat(report.rows()).isPositive();
    assertThat(value(db, "select sum(cents) from account")).isEqualTo(deposits.toString());
    assertThat(value(db, "select count(*) from entry")).isEqualTo(deposits.toString());
    assertThat(value(pools.get(shards), "select count(*) from outbox")).isEqualTo("0");
    assertSettled();
    assertThat(rebalancer(db).build().rebalance().buckets()).isZero();
  }

  /** Styles 0 and 1 use a callback. The others hold the key themselves, as a framework does. */
  private void deposit(int style, int id) throws SQLException {
    TransactionWork<Integer, SQLException> work =
        connection -> {
          assertThat(
                  Jdbc.update(connection, "update account set cents = cents + 1 where id = ?", id))
              .isOne();
          return Jdbc.update(connection, "insert into entry values (?, ?)", id, UUID.randomUUID());
        };
    if (style < 2) {
      db.transaction(id, work);
      return;
    }
    while (true) {
      try (Connection connection = db.poolOf(id).getConnection()) {
        connection.setTransactionIsolation(
            style == 2
                ? Connection.TRANSACTION_READ_COMMITTED
                : Connection.TRANSACTION_REPEATABLE_READ);
        connection.setAutoCommit(false);
        db.hold(connection, id);
        work.run(connection);
        connection.commit();
        return;
      } catch (SQLException e) {
        assertThat(e.getSQLState()).as("%s", e).isEqualTo("40001");
      }
    }
  }

  @Test
  void rebalanceSharesTheRangesAndNotJustUnusedBuckets() throws Exception {
    start(1);
    List<HikariDataSource> fresh = databases.create(2);
    try (ShardedDatabase small =
        Databases.shards(fresh.subList(0, 1)).byRange(10).table("plan", "id").build()) {
      small.migrate(shard -> update(shard, "create table plan(id int primary key)"));
    }
    try (ShardedDatabase grown = Databases.shards(fresh).byRange(10).table("plan", "id").build()) {
      grown.migrate(shard -> update(shard, "create table if not exists plan(id int primary key)"));

      Databases.rebalancer(grown, fresh).bucketsPerGroup(1_024).build().rebalance();

      assertThat(grown.shardOf(5)).isNotEqualTo(grown.shardOf(15));
    }
  }

  @Test
  void instancesWithAnOldMapFindTheNewShard() throws Exception {
    start(1);
    int id = 0;
    while (db.bucketOf(id) % 2 != 0) {
      id++;
    }
    int moved = id;
    String insert = "insert into entry (account, id) values (" + id + ", '" + new UUID(0, 0) + "')";
    try (ShardedDatabase reader = builder(pools).build();
        ShardedDatabase writer = builder(pools).build();
        ShardedDatabase framework = builder(pools).build();
        ShardedDatabase uninformed = builder(pools.subList(0, 1)).build();
        Connection snapshot = framework.poolOf(id).getConnection()) {
      snapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      snapshot.setAutoCommit(false);
      Jdbc.string(snapshot, "select 1");

      rebalancer(db).build().move(EVEN, "s1");

      assertThat(value(reader, "select cents from account where id = ?", id)).isEqualTo("0");
      writer.insert(insert);
      assertThat(value(pools.get(1), "select count(*) from entry")).isEqualTo("1");
      assertThatThrownBy(() -> update(pools.get(0), "insert into account values (?)", moved))
          .hasMessageContaining("belongs to shard s1, not to s0");
      assertThatThrownBy(() -> value(uninformed, "select count(*) from account"))
          .hasMessageContaining("Add it to the builder");
      assertThatThrownBy(() -> framework.hold(snapshot, moved))
          .isInstanceOf(SQLTransactionRollbackException.class);
      assertThat(framework.poolOf(id)).isSameAs(pools.get(1));
    }
  }

  /** One shard is read before a whole move, and the other one afterwards. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void bucketThatMovesBetweenTwoSnapshotsIsCountedOnce(int lateShard) throws Exception {
    start(2);
    Outage early = new Outage();
    Outage late = new Outage();
    List<DataSource> observed = new ArrayList<>(pools);
    observed.set(lateShard, late.wrap(pools.get(lateShard)));
    observed.set(1 - lateShard, early.wrap(pools.get(1 - lateShard)));
    CompletableFuture<Boolean> hasRead = new CompletableFuture<>();
    FutureTask<MoveReport> move =
        new FutureTask<>(() -> hasRead.join() ? rebalancer(db).build().move(EVEN, "s1") : null);
    try (ShardedDatabase reader = builder(observed).build()) {
      early.at(event -> {
        if (event.startsWith("after")) {
          hasRead.complete(true);
        }
        return false;
      });
      late.at(event -> {
        move.run(); // Only the first call has an effect.
        return false;
      });

      assertThat(value(reader, "select count(*) from account")).isEqualTo("" + ACCOUNTS);

      assertThat(move.get().rows()).isPositive();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "before CREATE PUBLICATION, 0",
    "before CREATE SUBSCRIPTION, 0",
    "after SELECT count(*) ||, 0",
    "before DROP SUBSCRIPTION, 512",
    "after DELETE FROM public.account, 512"
  })
  void interruptedMoveIsCompletedOrUndone(String event, int moved) throws Exception {
    start(1);
    Outage outage = new Outage();
    try (ShardedDatabase dying = builder(pools.stream().map(outage::wrap).toList()).build()) {
      outage.at(happening -> happening.startsWith(event));
      assertThatThrownBy(rebalancer(dying).build()::rebalance).isInstanceOf(SQLException.class);
      assertThat(outage.hasHappened()).isTrue();
    }

    assertThat(db.query("select id from account", row -> true)).hasSize(ACCOUNTS);
    assertThat(db.describe()).contains("are being");
    assertThatThrownBy(() -> db.migrate(shard -> {})).hasMessageContaining("recover()");
    eventually(() -> assertThat(catchThrowable(rebalancer(db).build()::recover)).isNull());

    assertThat(db.describe())
        .contains("shard s1: " + moved + " buckets")
        .doesNotContain("are being");
    assertSettled();
  }

  @Test
  void differentChecksumUndoesTheMove() throws Exception {
    start(1);
    Outage observer = new Outage();
    observer.at(event ->
        event.startsWith("before CREATE SUBSCRIPTION")
            && catchThrowable(() ->
                update(
                    pools.get(1),
                    "select set_config('session_replication_role', 'replica', true);"
                        + " insert into account select generate_series(-9, -1)"))
                != null);

    try (ShardedDatabase observed = builder(pools.stream().map(observer::wrap).toList()).build()) {
      assertThatThrownBy(() ->
              rebalancer(observed)
                  .bucketsPerGroup(1_024)
                  .build()
                  .move(IntStream.range(0, 1_024).boxed().collect(Collectors.toSet()), "s1"))
          .hasMessageContaining("checksum of account");
    }

    assertSettled();
  }

  @Test
  void moveThatWouldDoHarmIsRejectedFirst() throws Exception {
    start(1);
    Rebalancer rebalancer =
        rebalancer(db).maxPause(Duration.ofMillis(20)).maxWait(Duration.ofMillis(100)).build();
    update(pools.get(1), "insert into account values (-1)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("has rows");
    update(pools.get(1), "delete from account; alter table account add extra int");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("extra integer");
    update(pools.get(1), "alter table account drop extra");
    update(pools.get(0), "alter table account add constraint only_once unique (id, cents)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("only_once");
    update(pools.get(0), "alter table account drop constraint only_once");
    update(pools.get(0), "alter table entry replica identity nothing");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("replica identity");
    update(pools.get(0), "alter table entry replica identity full; create table forgotten(id int)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("forgotten is not declared");
    update(pools.get(0), "drop table forgotten");
    update(pools.get(0), "grant select on account to pg_monitor");
    assertThatThrownBy(rebalancer::rebalance)
        .hasMessageContaining("grant SELECT on account to pg_monitor");
    value(pools.get(0), "select lo_create(0)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("lo_unlink");

    DataSource physical = databases.pool(PostgresServer.shared().createDatabase());
    builder(List.of(physical)).build().close();
    try (ShardedDatabase grown = builder(List.of(physical, pools.get(1))).build()) {
      assertThatThrownBy(rebalancer(grown).build()::rebalance).hasMessageContaining("wal_level");
    }
    assertThatThrownBy(() -> rebalancer(db).minReplicas(-1)).hasMessageContaining("minReplicas");
    assertThatThrownBy(() -> rebalancer(db).bucketsPerGroup(0))
        .hasMessageContaining("bucketsPerGroup=0");
    assertThatThrownBy(() -> rebalancer(db).maxPause(Duration.ZERO))
        .hasMessageContaining("maxPause");
    assertSettled();
  }

  @Test
  void interruptUndoesTheMove() throws Exception {
    start(1);
    Thread operator = Thread.currentThread();
    CompletableFuture<Boolean> never = new CompletableFuture<>();
    Rebalancer rebalancer =
        rebalancer(db)
            .maxPause(Duration.ofMinutes(1))
            .beforeSwitch(source -> {
              operator.interrupt();
              return never.join();
            })
            .build();

    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("Interrupted");

    assertThat(Thread.interrupted()).isTrue();
    never.complete(true);
    assertSettled();
  }

  @Test
  void newShardInheritsGrantsAndTheFirstShardCanLeave() throws SQLException {
    start(1);
    update(pools.get(0), "grant update on ashlar_sharding.barrier to pg_monitor");
    Rebalancer rebalancer = rebalancer(db).build();
    assertThatThrownBy(() -> rebalancer.remove("s0")).hasMessageContaining("not the only one");

    rebalancer.move(Set.of(0), "s1");
    rebalancer.remove("s0");

    String mayUpdate =
        "select has_table_privilege('pg_monitor', 'ashlar_sharding.barrier', 'update')";
    assertThat(value(pools.get(1), mayUpdate)).isEqualTo("t");
    assertSettled();
    try (ShardedDatabase rest =
        ShardedDatabase.builder().shard("s1", pools.get(1)).table("account", "id").build()) {
      assertThat(value(rest, "select count(*) from account")).isEqualTo("" + ACCOUNTS);
    }
  }
}
