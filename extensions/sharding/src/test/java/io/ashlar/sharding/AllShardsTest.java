package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.eventually;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import io.ashlar.testkit.Tier;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes on all of four shards, on servers with and without two-phase commit. */
@Tag("ci")
@Timeout(1_800)
class AllShardsTest {
  private static final AtomicInteger ROUND_TRIPS = new AtomicInteger();
  private static final String STATE =
      "select concat((select array_agg(c order by c) from country c), (select array_agg(distinct to_jsonb(a) - 'id' - 'cents') from account a))";

  private final Databases databases = new Databases();
  private List<HikariDataSource> pools;
  private ShardedDataSource db;

  /** Counts the requests on the driver's sockets, each of which ends with a flush. */
  public static final class CountingSockets extends SocketFactory {
    @Override
    public Socket createSocket() {
      return new Socket() {
        @Override
        public OutputStream getOutputStream() throws IOException {
          return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
              out.write(bytes, offset, length);
            }

            @Override
            public void flush() {
              ROUND_TRIPS.incrementAndGet();
            }
          };
        }
      };
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }

  private static ShardedDataSourceBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools).tableByModulo("account", "id", 4).referenceTable("country");
  }

  private void start(boolean canPrepare) throws SQLException {
    pools =
        Stream.generate(() ->
                canPrepare ? databases.create() : databases.createWithoutPreparedTransactions())
            .limit(4)
            .toList();
    pools.forEach(
        pool -> pool.addDataSourceProperty("socketFactory", CountingSockets.class.getName()));
    db = builder(pools).maxWait(Duration.ofMinutes(5)).build();
    update(
        db,
        "create table country(code text primary key, flag bytea); create table account(id int primary key, cents int)");
    for (int id = 0; id < 4; id++) {
      update(db, "insert into account values (?, 0)", id);
    }
  }

  @AfterEach
  void stop() {
    db.close();
    databases.close();
  }

  private void migrate(DataSource source, int number) throws SQLException {
    Jdbc.transaction(
        source,
        connection -> {
          Jdbc.update(
              connection, "insert into country values (?, ?)", "it's " + number, new byte[] {1});
          Jdbc.execute(
              connection,
              "alter table account drop if exists extra, add extra int default " + number);

          assertThat(Jdbc.update(connection, "update account set extra = extra + ?", 1))
              .isEqualTo(4);

          return true;
        });
  }

  private void assertShardsAreEqual() throws SQLException {
    for (DataSource pool : pools) {
      assertThat(value(pool, STATE)).isEqualTo(value(pools.get(0), STATE));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shardsAreEqualAfterADeathAtEachRoundTrip(boolean canPrepare) throws SQLException {
    start(canPrepare);
    Outage outage = new Outage();
    AtomicInteger repaired = new AtomicInteger();
    try (ShardedDataSource dying =
        builder(pools.stream().map(outage::wrap).toList()).ticker(() -> 0).build()) {
      int deaths = 0;
      for (boolean hasDied = true; hasDied; deaths++) {
        int number = deaths;
        // The CI tier counts from the commit, and the soak tier from the first statement.
        AtomicBoolean isCounting = new AtomicBoolean(Tier.select(0, 0, 1) == 1);
        AtomicInteger steps = new AtomicInteger();
        dying.cluster().suspectSchema();
        dying.explain("select cents from account"); // Loads the schema, so that the steps repeat.
        outage.at(event -> {
          isCounting.compareAndSet(false, event.contains("SET CONSTRAINTS"));
          return isCounting.get() && steps.getAndIncrement() == number;
        });
        Throwable failure = catchThrowable(() -> migrate(dying, number));
        hasDied = outage.hasHappened();
        outage.end();
        assertThat(failure != null).as("%s", failure).isEqualTo(hasDied);
        eventually(() ->
            assertThat(
                    value(
                        pools.get(0),
                        "select count(*) from pg_stat_activity where backend_xid is not null and backend_type = 'client backend'"))
                .isEqualTo("0"));
        repaired.addAndGet(db.recover());
        for (DataSource pool : pools) {
          assertThat(update(pool, "update account set cents = 0"))
              .as("accepts writes again")
              .isOne();
        }
        assertShardsAreEqual();
      }
      System.out.printf("%d deaths, %d shards repaired%n", deaths - 1, repaired.get());
    }
    assertThat(repaired).hasPositiveValue();
  }

  @Test
  void nextWriteCompletesAHalfAppliedOneAndARestoredShardIsReported() throws SQLException {
    start(false);
    Outage outage = new Outage();
    try (ShardedDataSource dying = builder(pools.stream().map(outage::wrap).toList()).build()) {
      outage.at("after commit"::equals);
      assertThatThrownBy(() -> migrate(dying, 1)).hasFieldOrPropertyWithValue("SQLState", "08007");
    }

    migrate(db, 2);

    assertShardsAreEqual();
    assertThatThrownBy(() ->
            Jdbc.transaction(
                db,
                c ->
                    Jdbc.update(c, "delete from account where id = 1")
                        + Jdbc.update(c, "delete from country")))
        .hasMessageContaining("atomically");
    assertThatThrownBy(() ->
            Jdbc.transaction(
                db,
                c ->
                    Jdbc.update(c, "delete from country")
                        + Jdbc.update(c, "delete from account where id = 1")))
        .hasMessageContaining("atomically");
    assertThat(update(db.forMigrations(), "insert into account(id) values (5)")).isOne();
    update(pools.get(2), "update ashlar_sharding.change set number = 0");
    assertThatThrownBy(db::recover).hasMessageContaining("Shard s2 has 0 changes");
  }

  @Test
  void recoveryDoesNotRunTheStatementsOfAnotherUser() throws SQLException {
    start(false);
    update(
        pools.get(0),
        """
        create role intruder; grant select, update on ashlar_sharding.change to intruder;
        set session authorization intruder;
        update ashlar_sharding.change
        set number = number + 1, author = author, statements = '{drop table account}', targets = '{""}';
        reset session authorization
        """);

    assertThatThrownBy(db::recover).hasMessageContaining("its author intruder");
    assertThat(value(db, "select count(*) from account")).isEqualTo("4");
  }

  /** A reader that visits the shards in the opposite order used to deadlock with ALTER TABLE. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void migrationsFinishUnderBusyReadersAndWriters(boolean canPrepare) throws Exception {
    start(canPrepare);
    AtomicBoolean isMigrating = new AtomicBoolean(true);
    AtomicInteger deposits = new AtomicInteger();
    Jdbc.Work<Object, SQLException> read =
        c ->
            Jdbc.string(c, "select cents from account where id = 3")
                + Jdbc.string(c, "select cents from account where id = 0");
    Callable<Object> reader = () -> Jdbc.transaction(db, read);
    Callable<Object> writer =
        () ->
            deposits.addAndGet(
                update(db.forKey(2), "update account set cents = cents + 1 where id = 2"));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<Object>> clients =
        Stream.of(reader, reader, writer, writer)
            .map(client ->
                threads.submit(() -> {
                  while (isMigrating.get()) {
                    client.call();
                  }
                  return null;
                }))
            .toList();

    try {
      for (int i = 0; i < Tier.select(3, 3, 100); i++) {
        migrate(db, i);
      }
    } finally {
      isMigrating.set(false);
      threads.shutdown();
    }

    for (Future<?> client : clients) {
      client.get();
    }
    assertShardsAreEqual();
    assertThat(value(db, "select sum(cents) from account")).isEqualTo(deposits.toString());
    try (Connection report = db.forKey(3).getConnection();
        ShardedDataSource impatient = builder(pools).maxWait(Duration.ofMillis(300)).build()) {
      report.setAutoCommit(false);
      Jdbc.update(report, "table account");
      assertThatThrownBy(() -> migrate(impatient, -1))
          .hasMessageContaining("Could not lock all shards");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void roundTripsStayWithinTheirBudgets(boolean canPrepare) throws Exception {
    start(canPrepare);
    String lookup = "select cents from account where (id, cents) in ((1, 0))";

    assertThat(roundTrips(() -> Jdbc.transaction(db, c -> Jdbc.string(c, lookup)))).isEqualTo(2);
    assertThat(roundTrips(() -> Jdbc.transaction(db.forKey(1), c -> Jdbc.string(c, lookup))))
        .isEqualTo(3);
    assertThat(
            roundTrips(() ->
                Jdbc.transaction(
                    db.forKey(1),
                    c -> Jdbc.update(c, "set local work_mem = '8MB'") + Jdbc.string(c, lookup))))
        .isEqualTo(4);
    Callable<?> referenceWrite =
        () ->
            update(db, "insert into country values (?) -- a comment", UUID.randomUUID().toString());
    assertThat(roundTrips(referenceWrite)).isEqualTo(canPrepare ? 13 : 10);
    update(db, "alter table account add country text references country on delete cascade");
    assertThat(roundTrips(referenceWrite)).as("with a cascading foreign key").isEqualTo(13);
    try (ReplicatedDataSource replicated =
        ReplicatedDataSource.builder().node("only", pools.get(1)).build()) {
      assertThat(roundTrips(() -> value(replicated, lookup))).isEqualTo(2);
      assertThat(
              roundTrips(() ->
                  Jdbc.with(
                      replicated,
                      c -> {
                        c.setReadOnly(true);
                        return Jdbc.string(c, lookup);
                      })))
          .isEqualTo(1);
    }
  }

  /** Returns the median, which leaves out the occasional health check or renewal of a lease. */
  private static int roundTrips(Callable<?> operation) throws Exception {
    int[] counts = new int[15];
    for (int i = 0; i < counts.length; i++) {
      ROUND_TRIPS.set(0);
      operation.call();
      counts[i] = ROUND_TRIPS.get();
    }
    Arrays.sort(counts);
    return counts[counts.length / 2];
  }

  /** The recovery used to repeat a change on rows that were written after its commit. */
  @Test
  void shardThatMissedAChangeAcceptsNoWritesUntilItIsRecovered() throws SQLException {
    start(false);
    update(db, "alter table account add country text references country on delete cascade");
    Outage outage = new Outage();
    String insert = "insert into account(id) values (5)";
    try (ShardedDataSource dying = builder(pools.stream().map(outage::wrap).toList()).build()) {
      for (String change :
          List.of(
              "delete from country",
              "alter table account drop cents",
              "delete from account",
              "truncate account")) {
        outage.at("after commit"::equals);
        assertThatThrownBy(() -> update(dying.forMigrations(), change))
            .hasFieldOrPropertyWithValue("SQLState", "08007");
        outage.end();

        for (DataSource writer : List.of(db, db.forKey(5), pools.get(1))) {
          assertThatThrownBy(() -> update(writer, insert), change)
              .hasFieldOrPropertyWithValue("SQLState", "40001");
        }
        assertThat(db.recover()).isEqualTo(3);
        assertThat(update(db, insert)).isOne();
        assertThat(update(db, "delete from account where id = 5")).isOne();
      }
    }
    assertThat(value(db, "select count(*) from account")).isEqualTo("0");
  }

  @Test
  void singleStatementIsCheckedOnEveryShardBeforeItCommits() throws SQLException {
    start(false);
    update(
        db,
        "alter table account add country text references country deferrable initially deferred");
    update(db, "insert into country values ('de')");
    update(db, "update account set country = 'de' where id = 3");
    update(pools.get(2), "set local ashlar.maintenance = on; insert into country values ('fr')");

    assertThatThrownBy(() -> update(db, "delete from country where code = 'de'"))
        .hasFieldOrPropertyWithValue("SQLState", "23503");
    assertThatThrownBy(() -> update(db, "update country set flag = 'x'"))
        .hasMessageContaining("copies would differ");

    assertThat(value(db, "select count(*) from country where flag is null")).isEqualTo("1");
  }
}
