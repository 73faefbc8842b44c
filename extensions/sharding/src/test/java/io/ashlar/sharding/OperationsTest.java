package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.table;
import static io.ashlar.sharding.Databases.update;
import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.FailureKind;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.metrics.ShardingMetrics;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Configuration, schema changes by other processes, and shards that fail. */
@Tag("ci")
class OperationsTest extends AccountsFixture {

  @Test
  void operationalErrorsNameTheirCause() throws SQLException {
    assertThat(db.describe()).contains("other: HASH id (does not exist)");
    assertThatThrownBy(() -> db.shardOf("missing", 1)).hasMessageContaining("not a key");
    assertThatThrownBy(() -> builder(shards).tableByModulo("a", "id", 1_025))
        .hasMessageContaining("1025");
    assertThatThrownBy(() -> builder(shards).tableByRange("a", "id"))
        .hasMessageContaining("bounds");
    assertThatThrownBy(
            () -> builder(shards).tableByRange("a", "id", LongStream.range(0, 1_024).toArray()))
        .hasMessageContaining("bounds");
    try (Connection other = shards.get(0).getConnection()) {
      Jdbc.update(other, "select pg_advisory_lock(" + (Jdbc.INSTALL_LOCK + 3) + ")");
      assertThatThrownBy(Rebalancer.builder(db, shard -> "").build()::recover)
          .hasMessageContaining("Another rebalancer");
      Jdbc.update(other, "select pg_advisory_unlock_all()");
    }
    update(shards.get(1), "update ashlar_sharding.shard set format = 2");
    Throwable newer = catchThrowable(builder(shards)::build);
    update(shards.get(1), "update ashlar_sharding.shard set format = 1");
    assertThat(newer).hasMessageContaining("Upgrade");
  }

  @Test
  void viewsAndFunctionsAreRejectedEvenIfAnotherProcessHasJustCreatedThem() throws SQLException {
    update(shards.get(0), "create view rich as select * from account");
    assertRejected(() -> table(db, "select * from plain, rich"), "view");

    for (DataSource pool : shards) {
      update(
          pool, "create function twice(int) returns int immutable language sql as 'select 2 * $1'");
    }
    assertRejected(() -> table(db, "select twice(cents) from account"), "trustedFunction");
    try (ShardedDataSource trusting = builder(shards).trustedFunction("Twice").build()) {
      assertThat(value(trusting, "select sum(twice(cents)) from account")).isEqualTo("80");
    }
  }

  @Test
  void noticesThatAnotherProcessHasUndoneItsDdl() throws SQLException {
    update(db, "create table other(id int)");
    update(db, "insert into other values (1)");
    for (DataSource shard : shards) {
      update(shard, "drop table other");
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

    value(db, "select count(*) from account");

    assertThat(db.describe()).containsPattern("table other: .*does not exist");
  }

  @Test
  void cachedPlanFollowsDdlOfAnotherProcess() throws SQLException {
    update(db, "create table other(id int)");
    assertThat(table(db, "select * from other order by id")).containsExactly("id:int4");

    for (DataSource pool : shards) {
      update(pool, "alter table other add note text");
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

    assertThat(table(db, "select * from other order by id")).containsExactly("id:int4 | note:text");
  }

  @Test
  void slowShardEndsAtTheTimeoutOrDeadlineAndIsNamed() throws SQLException {
    try (Connection blocker = shards.get(1).getConnection()) {
      blocker.setAutoCommit(false);
      Jdbc.update(blocker, "lock account");

      assertThatThrownBy(() ->
              Deadline.after(Duration.ofMillis(900))
                  .call(() -> value(db, "select count(*) from account")))
          .isInstanceOf(SQLTimeoutException.class)
          .hasMessageMatching("(?s).*(Shard s1|deadline).*");
      assertThat(value(db, "select cents from account where id = 2")).isEqualTo("10");
      blocker.rollback();
    }
  }

  @Test
  void deadShardFailsOnlyTheStatementsThatNeedIt() throws SQLException {
    Outage outage = new Outage();
    try (ShardedDataSource partly =
        builder(List.of(outage.wrap(shards.get(0)), shards.get(1), shards.get(2))).build()) {
      outage.at(event -> true);

      assertThatThrownBy(() -> table(partly, "select id from account"))
          .hasMessageContaining("Shard s0");
      assertThatThrownBy(() -> table(partly, "select count(*) from account"))
          .hasMessageContaining("Shard s0");
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
      assertThat(update(partly, "update account set cents = 0 where id = 1")).isOne();
    }
  }

  @Test
  void connectionLossDuringACommitReportsAnUnknownOutcome() throws SQLException {
    Outage outage = new Outage();
    try (ShardedDataSource lossy =
        builder(List.of(shards.get(0), shards.get(1), outage.wrap(shards.get(2)))).build()) {
      outage.at("after commit"::equals);
      Throwable one =
          catchThrowable(() ->
              Jdbc.transaction(
                  lossy, c -> Jdbc.update(c, "update account set cents = 0 where id = 2")));
      outage.end();
      outage.at(event -> event.startsWith("before COMMIT PREPARED"));
      Throwable several = catchThrowable(() -> update(lossy, "insert into country values ('de')"));

      assertThat(one)
          .hasMessageContaining("outcome is unknown")
          .hasFieldOrPropertyWithValue("SQLState", "08007");
      assertThat(FailureKind.of(one)).isEqualTo(FailureKind.UNCERTAIN);
      assertThat(value(db, "select cents from account where id = 2")).isEqualTo("0");
      assertThat(several).hasMessageContaining("the recovery completes it");
      assertThat(db.recover()).isOne();
      assertThat(FailureKind.of(catchThrowable(() -> update(db, "delete from account"))))
          .isEqualTo(FailureKind.REJECTED);
    }
  }

  @Test
  void mistakesInTheConfigurationAreRejected() throws SQLException {
    DataSource fresh = databases.create();
    assertThatThrownBy(builder(List.of(shards.get(0), shards.get(2), shards.get(1)))::build)
        .hasMessageContaining("given as s1 is the shard s2");
    assertThatThrownBy(builder(shards.subList(0, 2))::build)
        .hasMessageContaining("The map has the shards");
    assertThatThrownBy(builder(List.of(shards.get(0), shards.get(1), fresh))::build)
        .hasMessageContaining("replaced");
    assertThatThrownBy(Databases.shards(shards).table("account", "cents")::build)
        .hasMessageContaining("distributed by MODULO id");
    update(db, "insert into plain(id) select generate_series(1, 20)");
    assertThatThrownBy(builder(shards).table("plain", "id")::build)
        .hasMessageContaining("already has rows");
    assertThatThrownBy(builder(shards).referenceTable("plain")::build)
        .hasMessageContaining("already has rows");
    assertThatThrownBy(builder(shards).table("plain", "typo")::build)
        .hasMessageContaining("Table plain");
    ShardedDataSource.builder().shard("s2", fresh).build().close();
    assertThatThrownBy(builder(List.of(shards.get(0), shards.get(1), fresh))::build)
        .hasMessageContaining("different sharded clusters");

    for (ThrowingCallable option :
        List.<ThrowingCallable>of(
            () -> builder(shards).shard("s0", fresh),
            () -> builder(shards).table("account", "id"),
            () -> builder(shards).table("a.b", "id"),
            () -> builder(shards).tableByModulo("a", "id", 0),
            () -> builder(shards).tableByRange("a", "id", 2, 1),
            () -> builder(shards).maxMergeBytes(0))) {
      assertThatThrownBy(option).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(ShardedDataSource.builder()::build).hasMessageContaining("no shard");
  }

  @Test
  void instanceOfAnOlderReleaseFollowsRulesThatItDoesNotDeclare() throws SQLException {
    ShardedDataSource older = Databases.shards(shards).name("older").build();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    ShardingMetrics metrics = ShardingMetrics.of(older).withTags(Tags.of("zone", "a"));
    metrics.bindTo(registry);

    assertThat(value(older, "select count(*) from account")).isEqualTo("4");
    assertThat(registry.get("ashlar.sharding.statements.scattered").functionCounter().count())
        .isOne();
    assertThat(registry.getMeters())
        .hasSize(4)
        .allMatch(meter -> meter.measure().iterator().next().getValue() >= 0);
    assertThat(older.unwrap(ShardedDataSource.class).getLoginTimeout()).isZero();
    assertThatThrownBy(() -> older.unwrap(String.class)).isInstanceOf(SQLException.class);
    assertRejected(() -> older.getConnection("a", "b"), "pools");
    assertRejected(() -> older.setLoginTimeout(1), "pools");

    older.close();
    assertThat(registry.getMeters()).isEmpty();
    assertThatThrownBy(older::getConnection).hasMessageContaining("closed");
  }

  /** An instance that used only unsharded tables kept counting the home shard's rows. */
  @Test
  void cachedPlanForTheHomeShardFollowsANewRule() throws SQLException {
    List<? extends DataSource> pools = databases.create(2);
    String count = "select count(*) from event";
    try (ShardedDataSource older = Databases.shards(pools).ticker(nanos::get).build()) {
      update(older, "create table event(id int)");
      assertThat(value(older, count)).isEqualTo("0");
      try (ShardedDataSource newer =
          Databases.shards(pools).tableByModulo("event", "id", 2).build()) {
        update(newer, "insert into event values (1)");
      }
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));

      assertThat(value(older, count)).isEqualTo("1");
    }
  }

  /** The rule was stored without seeing the uncommitted rows, which lookups then missed. */
  @Test
  void newRuleIsNotStoredWhileItsTableHasAnOpenWriter() throws SQLException {
    try (Connection writer = transaction()) {
      Jdbc.update(writer, "insert into plain(id) select generate_series(1, 20)");
      assertThatThrownBy(builder(shards).table("plain", "id")::build)
          .hasMessageContaining("lock timeout");
      writer.commit();
    }

    assertThatThrownBy(builder(shards).table("plain", "id")::build)
        .hasMessageContaining("already has rows");
  }

  /** A function that uses no sharded table may fill a column of an unsharded one. */
  @Test
  void unshardedTableMayHaveADefaultWithALocalFunction() throws SQLException {
    update(
        db,
        "create function seven() returns int return 7; create table local(n int default seven())");

    assertThat(value(db, "insert into local default values returning n")).isEqualTo("7");
  }

  /** Both shards used to issue the same numbers. */
  @Test
  void firstBuildRejectsASequenceInUseAwayFromTheHomeShard() throws SQLException {
    List<? extends DataSource> pools = databases.create(2);
    update(pools.get(1), "create sequence ids; select nextval('ids')");

    assertThatThrownBy(Databases.shards(pools)::build).hasMessageContaining("public.ids");

    update(pools.get(1), "alter sequence ids restart");
    Databases.shards(pools).build().close();
  }

  /** The failed build used to store its rule, which then stopped all other instances. */
  @Test
  void buildThatRejectsATableDoesNotStoreItsRule() throws SQLException {
    assertRejected(builder(shards).table("plain", "id")::build, "from a sequence");

    try (ShardedDataSource previousRelease = builder(shards).build()) {
      assertThat(update(previousRelease, "insert into plain(note) values ('a')")).isOne();
    }
  }

  /** The tenant used to change on only the home shard. */
  @Test
  void trustedFunctionThatChangesASettingIsRejected() throws SQLException {
    update(
        db,
        """
        create function enter(t text) returns text return set_config('app.tenant', t, true);
        create function leave() returns void language plpgsql as $$ begin -- any tenant
          set app.tenant = ''; end $$;
        create function touch() returns int language sql as $$ update plain
          set note = ''; select 1 $$
        """);

    try (ShardedDataSource trusting =
        builder(shards)
            .trustedFunction("enter")
            .trustedFunction("leave")
            .trustedFunction("touch")
            .build()) {
      assertRejected(() -> value(trusting, "select enter('a')"), "changes a setting");
      assertRejected(() -> value(trusting, "select leave()"), "changes a setting");
      assertThat(value(trusting, "select touch()")).isEqualTo("1");
      assertThat(value(trusting.forKey("account", 1), "select enter('a')")).isEqualTo("a");
    }
  }
}
