package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * Three shards with four accounts before each test. Account {@code n} is on shard {@code n % 3}.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AccountsFixture {
  final Databases databases = new Databases();
  final List<HikariDataSource> shards = databases.create(3);
  final AtomicLong nanos = new AtomicLong();
  ShardedDataSource db;

  ShardedDataSourceBuilder builder(List<? extends DataSource> pools) {
    return Databases.shards(pools)
        .ticker(nanos::get)
        .tableByModulo("account", "id", 3)
        .table("other", "id")
        .referenceTable("country")
        .referenceTable("lookup");
  }

  @BeforeAll
  void start() throws SQLException {
    db = builder(shards).build();
    update(
        db,
        "create table country(code text primary key); create table plain(id serial, note text)");
    update(
        db,
        "create table account(id int primary key, cents int, photo bytea, country text references country deferrable initially deferred)");
  }

  @BeforeEach
  void reset() throws SQLException {
    update(db, "delete from plain");
    for (DataSource pool : shards) {
      update(
          pool,
          "set local ashlar.maintenance = on; delete from account; delete from country; drop table if exists other, lookup cascade");
    }
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
    for (int id = 0; id < 4; id++) {
      update(db, "insert into account(cents, id) values (10, ?)", id);
    }
  }

  @AfterAll
  void stop() {
    db.close();
    databases.close();
  }

  static void assertRejected(ThrowingCallable call, String reason) {
    assertThatThrownBy(call)
        .isInstanceOf(SQLFeatureNotSupportedException.class)
        .hasMessageContaining(reason);
  }

  Connection transaction() throws SQLException {
    Connection connection = db.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }
}
