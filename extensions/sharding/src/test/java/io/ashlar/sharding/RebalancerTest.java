package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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

@Timeout(300)
@Tag("ci")
class RebalancerTest {
  private static final int ACCOUNTS = 400;
  private static final String SCHEMA =
      "create table country(code text primary key); create table account(id int primary key, cents int);"
          + "create table entry(account int references account, id uuid, primary key (account, id))";
  private static final Set<Integer> EVEN =
      IntStream.range(0, 512).mapToObj(b -> 2 * b).collect(Collectors.toSet());

  private final Databases databases = new Databases();
  private List<HikariDataSource> pools;
  private ShardedDataSource db;

  private static ShardedDataSourceBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools)
        .table("account", "id")
        .table("entry", "account")
        .referenceTable("country");
  }

  /** Fills some shards, and prepares one more. */
  private void start(int shards) throws SQLException {
    pools = databases.create(shards + 1);
    try (ShardedDataSource first = builder(pools.subList(0, shards)).build()) {
      update(first, SCHEMA);
      update(first, "insert into country values ('de')");
      for (int id = 0; id < ACCOUNTS; id++) {
        update(first, "insert into account values (?, 0)", id);
      }
    }
    update(pools.get(shards), SCHEMA);
    db = builder(pools).build();
  }

  private RebalancerBuilder rebalancer(ShardedDataSource source) {
    return Rebalancer.builder(
            source, shard -> Databases.connectionInfo(pools.get(shard.charAt(1) - '0')))
        .bucketsPerGroup(512);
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
    Databases.eventually(() ->
        assertThat(value(pools.get(0), "select count(*) from pg_replication_slots"))
            .isEqualTo("0"));
  }

  @Test
  void newShardJoinsUnderLoadWithoutAFailedRequest() throws Exception {
    int shards = Tier.select(1, 4, 4);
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
                assertThat(
                        value(
                            db, "select count(*) || ' ' || (sum(cents) >= ?) from account", known))
                    .isEqualTo(ACCOUNTS + " true");
              }
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // Paces the load.
            }
            return null;
          }));
    }

    MoveReport report;
    try (ShardedDataSource operator = builder(pools).build()) {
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
    assertThat(value(pools.get(shards), "select code from country")).isEqualTo("de");
    assertSettled();
    assertThat(rebalancer(db).build().rebalance().buckets()).isZero();
  }

  private void deposit(int style, int id) throws SQLException {
    String deposit = "update account set cents = cents + 1 where id = ?";
    try (Connection connection = (style == 3 ? db.forKey(id) : db).getConnection();
        PreparedStatement batch = connection.prepareStatement(deposit)) {
      connection.setAutoCommit(style != 1);
      if (style == 2) {
        batch.setInt(1, id);
        batch.addBatch();
        assertThat(batch.executeBatch()).containsExactly(1);
      } else {
        assertThat(Jdbc.update(connection, deposit, id)).isOne();
      }
      if (style == 1) {
        Jdbc.update(connection, "insert into entry values (?, ?)", id, UUID.randomUUID());
        connection.commit();
      }
    }
  }

  @Test
  void instanceWithAnOldMapCannotWriteToTheOldShard() throws Exception {
    start(1);
    int id =
        IntStream.range(0, ACCOUNTS)
            .filter(key ->
                db.cluster().planner().catalog().tables().get("account").bucket(key) % 2 == 0)
            .findFirst()
            .orElseThrow();
    String insert = "insert into entry values (" + id + ", gen_random_uuid())";
    AtomicLong nanos = new AtomicLong();
    try (ShardedDataSource frozen = builder(pools).ticker(() -> 0).build();
        ShardedDataSource idle = builder(pools).ticker(nanos::get).build();
        ShardedDataSource uninformed = builder(pools.subList(0, 1)).build();
        Connection snapshot = db.getConnection()) {
      update(db, "alter table entry drop constraint entry_account_fkey");
      update(pools.get(1), "alter table entry drop constraint entry_account_fkey");
      value(frozen, "select count(*) from account");
      value(idle, "select count(*) from account");
      snapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      snapshot.setAutoCommit(false);
      Jdbc.string(snapshot, "select 1");

      rebalancer(db).build().move(EVEN, "s1");

      nanos.addAndGet(Cluster.LEASE.toNanos());
      assertThat(value(idle, "select cents from account where id = ?", id)).isEqualTo("0");
      assertThatThrownBy(() -> update(pools.get(0), insert))
          .hasMessageContaining("belongs to shard s1, not to s0");
      assertThat(update(frozen, insert)).isOne();
      assertThat(value(pools.get(1), "select count(*) from entry")).isEqualTo("1");
      assertThatThrownBy(() -> value(uninformed, "select count(*) from account"))
          .hasMessageContaining("Add it to the builder");
      assertThatThrownBy(() -> Jdbc.string(snapshot, "select count(*) from account"))
          .isInstanceOf(SQLTransactionRollbackException.class);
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
    try (ShardedDataSource dying = builder(pools.stream().map(outage::wrap).toList()).build()) {
      outage.at(happening -> happening.startsWith(event));
      assertThatThrownBy(rebalancer(dying).build()::rebalance).isInstanceOf(SQLException.class);
      assertThat(outage.hasHappened()).isTrue();
    }

    assertThat(Databases.table(db, "select id from account")).hasSize(ACCOUNTS + 1);
    assertThat(db.describe()).contains("are being");
    assertThatThrownBy(() -> update(db, "truncate entry"))
        .hasMessageContaining("while buckets move");
    Databases.eventually(
        () -> assertThat(catchThrowable(rebalancer(db).build()::recover)).isNull());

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

    try (ShardedDataSource observed =
        builder(pools.stream().map(observer::wrap).toList()).build()) {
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
    update(db, "alter table account add constraint only_once unique (id, cents)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("only_once");
    update(db, "alter table account drop constraint only_once");
    update(db, "alter table entry replica identity nothing");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("replica identity");
    update(db, "alter table entry replica identity full");
    update(pools.get(0), "grant select on account to pg_monitor");
    assertThatThrownBy(rebalancer::rebalance)
        .hasMessageContaining("grant SELECT on account to pg_monitor");
    value(pools.get(0), "select lo_create(0)");
    assertThatThrownBy(rebalancer::rebalance).hasMessageContaining("lo_unlink");

    try (ShardedDataSource physical =
        builder(List.of(databases.pool(PostgresServer.shared().createDatabase()))).build()) {
      try (ShardedDataSource grown =
          builder(List.of(physical.cluster().pool("s0"), pools.get(1))).build()) {
        assertThatThrownBy(rebalancer(grown).build()::rebalance).hasMessageContaining("wal_level");
      }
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
  void newShardInheritsGrantsAndRejectsConnectionsWithOlderSessionState() throws SQLException {
    start(1);
    update(pools.get(0), "grant update on ashlar_sharding.change to pg_monitor");

    try (Connection configured = db.getConnection()) {
      Jdbc.update(configured, "set work_mem = '8MB'");
      rebalancer(db).build().move(Set.of(0), "s1");

      assertThatThrownBy(() -> Jdbc.string(configured, "select count(*) from account"))
          .hasMessageContaining("since this connection ran SET");
    }

    assertThat(
            value(
                pools.get(1),
                "select has_table_privilege('pg_monitor', 'ashlar_sharding.change', 'update')::text"))
        .isEqualTo("true");
  }
}
