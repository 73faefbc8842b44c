package io.ashlar.sharding;

import com.zaxxer.hikari.HikariDataSource;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.List;
import java.util.Locale;
import javax.sql.DataSource;

/** Four shards and one unsharded database with the same rows: nulls, ties and umlauts. */
final class Twins implements AutoCloseable {
  static final List<String> SCHEMA =
      List.of(
          "create table t_status(code text collate \"und-x-icu\" primary key, weight int)",
          "create table t_order(id bigint primary key, user_id int, amount numeric(10,2), status text collate \"und-x-icu\", note text, at timestamp)",
          "create table t_item(order_id int references t_order, line int, quantity int, code char(3), primary key (order_id, line))");
  static final List<String> STATUSES = List.of("new", "paid", "Sent", "änd", "_x");

  enum Verdict {
    EQUAL,
    REJECTED,
    BOTH_FAIL,
    DIFFERENT
  }

  record Comparison(Verdict verdict, List<String> sharded, List<String> whole) {}

  final Databases databases = new Databases();
  final List<HikariDataSource> pools = databases.create(4);
  final DataSource whole = databases.create();
  final ShardedDataSource sharded;

  Twins(int orders) throws SQLException {
    sharded = builder().build();
    for (DataSource source : List.of(whole, sharded)) {
      Databases.update(source, String.join(";", SCHEMA));
      Databases.update(
          source, "insert into t_status values ('new', 1), ('paid', 2), ('änd', 2), ('Öd', null)");
    }
    fill(whole, orders);
    fill(sharded.forMigrations(), orders);
  }

  ShardedDataSourceBuilder builder() {
    return Databases.shards(pools)
        .table("t_order", "id")
        .table("t_item", "order_id")
        .referenceTable("t_status");
  }

  private static void fill(DataSource source, int orders) throws SQLException {
    try (Connection connection = source.getConnection();
        PreparedStatement order =
            connection.prepareStatement("insert into t_order values (?, ?, ?, ?, ?, ?)");
        PreparedStatement item =
            connection.prepareStatement("insert into t_item values (?, ?, ?, ?)")) {
      for (int id = 0; id < orders; id++) {
        order.setLong(1, id);
        order.setInt(2, id * id % 41 % 40);
        order.setBigDecimal(3, id % 5 == 0 ? null : BigDecimal.valueOf(id * 37 % 61 * 35, 2));
        order.setString(4, STATUSES.get(id * id / 7 % 5));
        order.setString(
            5,
            id % 3 == 0
                ? null
                : List.of("Äb", "ab", "Zü", "", "a\"{,}\\", "NULL", "ß").get(id % 7));
        order.setTimestamp(
            6, Timestamp.valueOf("2026-01-%02d 12:00:00.%d".formatted(1 + id * 7 % 28, id % 4)));
        order.addBatch();
        for (int line = 0; line < id % 3; line++) {
          item.setInt(1, id);
          item.setInt(2, line);
          item.setObject(3, id % 11 == 0 ? null : id % 4, Types.INTEGER);
          item.setString(4, id % 2 == 0 ? "a" : "Öb");
          item.addBatch();
        }
      }
      order.executeBatch();
      item.executeBatch();
    }
  }

  /** Runs a statement on both. Rows must have the same order if it has an {@code order by}. */
  Comparison compare(String sql, Object... values) {
    List<String> actual;
    boolean failed = false;
    try {
      actual = Databases.table(sharded, sql, values);
    } catch (SQLFeatureNotSupportedException e) {
      return new Comparison(Verdict.REJECTED, List.of(e.getMessage()), List.of());
    } catch (SQLException e) {
      actual = List.of(e.toString());
      failed = true;
    }
    try {
      List<String> expected = Databases.table(whole, sql, values);
      boolean ordered = sql.toLowerCase(Locale.ROOT).contains("order by");
      boolean equal = ordered ? actual.equals(expected) : sorted(actual).equals(sorted(expected));
      return new Comparison(equal ? Verdict.EQUAL : Verdict.DIFFERENT, actual, expected);
    } catch (SQLException e) {
      return new Comparison(
          failed ? Verdict.BOTH_FAIL : Verdict.DIFFERENT, actual, List.of(e.toString()));
    }
  }

  private static List<String> sorted(List<String> rows) {
    return rows.stream().sorted().toList();
  }

  @Override
  public void close() {
    sharded.close();
    databases.close();
  }
}
