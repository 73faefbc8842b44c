package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** Statements and result sets behave like those of the driver. */
@Tag("ci")
class JdbcApiTest extends AccountsFixture {

  @Test
  void batchOfAMigrationReturnsItsCountsInOrder() throws SQLException {
    try (Connection connection = db.forMigrations().getConnection();
        Statement batch = connection.createStatement()) {
      batch.addBatch("update account set cents = 1 where id = 1");
      batch.addBatch("insert into account(id) values (4), (7), (10)");
      batch.addBatch("delete from account where id in (0, 3)");
      batch.addBatch("insert into country values ('de')");
      batch.addBatch("update account set cents = 1 where id = 99");

      assertThat(batch.executeBatch()).containsExactly(1, 3, 2, 1, 0);
      assertThat(batch.executeLargeBatch()).isEmpty();
      batch.addBatch("select 1");
      assertRejected(batch::executeBatch, "only writes");
    }
  }

  @Test
  void batchKeepsTheValuesThatItWasGiven() throws SQLException {
    try (Connection connection = db.getConnection();
        PreparedStatement insert =
            connection.prepareStatement(
                "insert into account(id, photo, cents) values (?, ?, length(?))",
                Statement.NO_GENERATED_KEYS)) {
      byte[] photo = {0};
      for (int id = 10; id < 13; id++) {
        photo[0] = (byte) id;
        insert.clearParameters();
        insert.setInt(1, 3 * id);
        insert.setBytes(2, photo);
        insert.setAsciiStream(3, id == 10 ? null : new ByteArrayInputStream(photo), 1);
        insert.addBatch();
      }
      insert.cancel();
      assertThat(insert.executeLargeBatch()).containsExactly(1, 1, 1);
      insert.addBatch();
      insert.clearBatch();
      assertThat(insert.executeBatch()).isEmpty();
      assertThat(insert.getLargeUpdateCount()).isEqualTo(-1);
      assertThat(insert.getMoreResults()).isFalse();

      PreparedStatement query =
          connection.prepareStatement(
              "select sum(get_byte(photo, 0)) from account where ?::date is null and ?::timestamp is not null");
      query.setNull(1, Types.DATE);
      query.setTimestamp(2, new Timestamp(0), Calendar.getInstance());
      ResultSet sum = query.executeQuery();
      assertThat(sum.next() ? sum.getInt(1) : 0).isEqualTo(33);
      assertThat(
              sum.isWrapperFor(ResultSet.class)
                  && sum.isWrapperFor(org.postgresql.jdbc.PgResultSet.class))
          .isTrue();
      assertThat(sum.unwrap(ResultSet.class)).isSameAs(sum);
      assertThat(query.getLargeUpdateCount()).isEqualTo(-1);
      assertThat(query.getMoreResults()).isFalse();

      connection.setAutoCommit(false);
      Savepoint released = connection.setSavepoint();
      connection.releaseSavepoint(released);
      assertThatThrownBy(() -> connection.rollback(released))
          .hasMessageContaining(" does not exist");
    }
  }

  @Test
  void streamedResultSurvivesWritesOnItsConnection() throws SQLException {
    try (Connection connection = db.getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(1);
      ResultSet rows = statement.executeQuery("select id from account");
      List<Integer> ids = new ArrayList<>();
      while (rows.next()) {
        ids.add(rows.getInt("id"));
        assertThat(rows.getRow()).isEqualTo(ids.size());
        assertThat(rows.isFirst()).isEqualTo(ids.size() == 1);
        Jdbc.update(connection, "update account set cents = 0 where id = ?", rows.getInt(1));
      }

      assertThat(ids).containsExactlyInAnyOrder(0, 1, 2, 3);
      assertThat(rows.isAfterLast()).isTrue();
      assertThat(rows.getStatement()).isEqualTo(statement);
      assertRejected(rows::isLast, "streamed");
      assertThat(value(db, "select sum(cents) from account")).isEqualTo("0");
      assertThat(statement.getMoreResults()).isFalse();
      assertThat(rows.isClosed()).isTrue();
      assertThatThrownBy(rows::next).hasMessageContaining("closed");
      assertThat(Jdbc.strings(connection, "select name from pg_cursors where name <> ''"))
          .isEmpty();

      connection.setAutoCommit(false);
      statement.setMaxRows(3);
      rows = statement.executeQuery("select id from account");
      assertThat(List.of(rows.next(), rows.next(), rows.next(), rows.next()))
          .containsExactly(true, true, true, false);
      connection.rollback();
      rows.close();
      assertThat(Jdbc.string(connection, "select count(*) from account")).isEqualTo("4");
    }
  }

  @Test
  void statementsBehaveAsTheDriversOwn() throws Exception {
    Connection connection = db.getConnection();
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    connection.setClientInfo("ApplicationName", "shop");
    PreparedStatement insert =
        connection.prepareStatement(
            "insert into account(id, photo, cents) values (?, ?, length(?))",
            new String[] {"cents"});
    assertThat(insert.getParameterMetaData().getParameterCount()).isEqualTo(3);
    assertThat(insert.getUpdateCount()).isEqualTo(-1);
    assertThatThrownBy(insert::execute).hasMessageContaining("parameter 1");
    insert.setInt(1, 7);
    insert.setBinaryStream(2, new ByteArrayInputStream(new byte[] {1, 2}), 1);
    insert.setCharacterStream(3, new StringReader("abc"));
    insert.setQueryTimeout(60);

    assertThat(insert.executeLargeUpdate()).isOne();
    ResultSet keys = insert.getGeneratedKeys();
    assertThat(keys.next() ? keys.getInt(1) : 0).isEqualTo(3);
    assertThat(insert.getQueryTimeout()).isEqualTo(60);
    assertThat((Object) insert.getWarnings()).isNull();
    assertThat(insert.getConnection())
        .isEqualTo(connection.getMetaData().getConnection())
        .hasSameHashCodeAs(connection);
    assertThatThrownBy(() -> insert.execute("select 1")).hasMessageContaining("no further SQL");
    assertThat(value(db, "select photo::text from account where id = 7")).isEqualTo("\\x01");

    Statement plain = connection.createStatement();
    plain.execute("set time zone 'Asia/Tokyo'");
    assertThat(
            Jdbc.string(
                connection,
                "select current_setting('timezone') || current_setting('transaction_isolation') from account where id = 2"))
        .isEqualTo("Asia/Tokyorepeatable read");
    Jdbc.string(
        connection,
        "select set_config('timezone', ?, false)",
        java.util.TimeZone.getDefault().getID());
    assertThat(
            plain.executeUpdate(
                "insert into account(id) values (8)", Statement.RETURN_GENERATED_KEYS))
        .isOne();
    assertThat(plain.getGeneratedKeys().next()).isTrue();
    assertThatThrownBy(() -> plain.executeQuery("delete from account where id = 8"))
        .hasMessageContaining("No results");
    assertThatThrownBy(() -> plain.executeUpdate("select 1"))
        .hasMessageContaining("none was expected");
    assertRejected(plain::closeOnCompletion, "closeOnCompletion");
    assertRejected(() -> connection.unwrap(PGConnection.class), "bypass");
    assertThat(connection.isWrapperFor(PGConnection.class)).isFalse();
    assertRejected(
        () ->
            connection
                .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                .execute("select 1"),
        "updatable");
    assertRejected(
        () ->
            connection
                .createStatement(ResultSet.TYPE_SCROLL_INSENSITIVE, ResultSet.CONCUR_READ_ONLY)
                .execute("select id from account"),
        "scroll");
    assertThat(connection.toString() + insert).contains("s1", "insert into");

    connection.abort(Runnable::run);
    connection.close();
    assertThat(List.of(connection.isClosed(), insert.isClosed(), connection.isValid(1)))
        .containsExactly(true, true, false);
    assertThatThrownBy(insert::execute).hasMessageContaining("closed");
    assertThatThrownBy(connection::createStatement).hasMessageContaining("closed");
    shards.forEach(pool -> pool.getHikariPoolMXBean().softEvictConnections());
  }

  @Test
  void mergedRowsDoNotOpenTheLargeObjectsOfAnotherShard() throws SQLException {
    try (Connection connection = transaction()) {
      ResultSet rows =
          connection.createStatement().executeQuery("select cents from account order by id");
      rows.next();

      assertRejected(() -> rows.getClob(1), "large object");
      assertRejected(() -> rows.getBlob(1), "large object");
    }
  }

  @Test
  void neitherAStreamNorTheKeysOfABatchAreSilentlyTruncated() throws SQLException {
    try (Connection connection = transaction();
        PreparedStatement insert =
            connection.prepareStatement(
                "insert into plain(note) values (?)", new String[] {"id"})) {
      assertThatThrownBy(() -> insert.setBinaryStream(1, new ByteArrayInputStream(new byte[3]), 10))
          .hasMessageContaining("3 of 10 bytes");

      Jdbc.update(connection, "delete from country");
      insert.setString(1, "twice");
      insert.addBatch();
      insert.addBatch();
      assertRejected(insert::executeBatch, "generated keys");
    }
  }

  @Test
  void schemaSurvivesARollbackOnAPoolWithoutAutoCommit() throws SQLException {
    HikariDataSource home = databases.pool(shards.get(0).getJdbcUrl());
    home.setAutoCommit(false);
    try (ShardedDataSource manual = builder(List.of(home, shards.get(1), shards.get(2))).build();
        Connection connection = manual.getConnection()) {
      connection.setSchema("information_schema");
      connection.setAutoCommit(false);
      Jdbc.update(connection, "select 1");

      connection.rollback();

      assertThat(connection.getSchema()).isEqualTo("information_schema");
    }
  }
}
