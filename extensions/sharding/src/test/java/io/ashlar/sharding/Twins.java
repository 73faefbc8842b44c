package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Three shards and one unsharded database, which get the same statements. */
final class Twins implements AutoCloseable {
  /** The strategies and key types. The two ranges leave the third shard empty. */
  enum Layout {
    HASHED_INTEGER("bigint", builder -> builder),
    HASHED_TEXT("varchar(60)", builder -> builder),
    HASHED_UUID("uuid", builder -> builder),
    MODULO("int", builder -> builder.byModulo(7)),
    RANGE("smallint", builder -> builder.byRange(3));

    final String keyType;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final UnaryOperator<ShardedDatabaseBuilder> strategy;

    Layout(String keyType, UnaryOperator<ShardedDatabaseBuilder> strategy) {
      this.keyType = keyType;
      this.strategy = strategy;
    }

    Object key(int number) {
      return switch (this) {
        case HASHED_INTEGER -> number * 0x1_0000_0001L;
        case HASHED_TEXT -> "ä€😀".repeat(number & 1) + "k".repeat(number + 10);
        case HASHED_UUID -> UUID.nameUUIDFromBytes(new byte[] {(byte) number});
        case MODULO, RANGE -> number;
      };
    }
  }

  /** An array parameter. Ashlar gets the list, and the single database gets the driver's array. */
  record Elements(String type, List<?> values) {}

  /** The outcome of a query: its rows, or the SQLSTATE of its failure. */
  record Outcome(String state, List<String> lines) {}

  private interface Query {
    List<String> run() throws SQLException;
  }

  final Databases databases = new Databases();
  final List<HikariDataSource> pools = databases.create(3);
  final DataSource whole = databases.create();
  final Layout layout;
  final String schema;
  final ShardedDatabase sharded;

  Twins(Layout layout) throws SQLException {
    this.layout = layout;
    schema =
        """
        CREATE TABLE item (owner %s, id int, flag boolean, tiny smallint, small int, big bigint,
          price numeric(8, 2), ratio numeric, note text, "Word" varchar(9) COLLATE "und-x-icu",
          token uuid, day date, local timestamp, moment timestamptz, bytes bytea, doc jsonb, tags text[],
          PRIMARY KEY (owner, id))
        """
            .formatted(layout.keyType);
    sharded = connect(pools);
    sharded.migrate(shard -> update(shard, schema));
    update(whole, schema);
  }

  /** Returns another instance of the application, with its own copy of the shard map. */
  ShardedDatabase connect(List<? extends DataSource> shards) throws SQLException {
    return layout.strategy.apply(Databases.shards(shards)).table("item", "owner").build();
  }

  /** Inserts a row into both, and asserts that both accept it or fail in the same way. */
  boolean insert(ShardedDatabase instance, String sql, List<Object> parameters) {
    Outcome expected = onWhole(sql, parameters);
    Outcome actual =
        outcome(() -> {
          instance.insert(sql, forAshlar(parameters));
          return List.of();
        });
    assertThat(actual.state()).as("%s %s: %s", sql, parameters, actual).isEqualTo(expected.state());
    return actual.state().isEmpty();
  }

  Outcome onShards(ShardedDatabase instance, String sql, List<Object> parameters) {
    return outcome(() -> instance.query(sql, Twins::line, forAshlar(parameters)));
  }

  Outcome onWhole(String sql, List<Object> parameters) {
    return outcome(() -> {
      try (Connection connection = whole.getConnection();
          PreparedStatement statement = connection.prepareStatement(sql)) {
        for (int i = 0; i < parameters.size(); i++) {
          Object value = parameters.get(i);
          statement.setObject(
              i + 1,
              value instanceof Elements array
                  ? connection.createArrayOf(array.type(), array.values().toArray())
                  : value);
        }
        return statement.execute() ? Jdbc.rows(statement, Twins::line) : List.of();
      }
    });
  }

  static Object[] forAshlar(List<Object> parameters) {
    return parameters.stream()
        .map(value -> value instanceof Elements array ? array.values() : value)
        .toArray();
  }

  private static Outcome outcome(Query query) {
    try {
      return new Outcome("", query.run());
    } catch (SQLException e) {
      return new Outcome(String.valueOf(e.getSQLState()), List.of(e.getMessage()));
    }
  }

  /** Returns each value with its label and type. */
  private static String line(ResultSet row) throws SQLException {
    ResultSetMetaData columns = row.getMetaData();
    StringJoiner line = new StringJoiner(" | ");
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      Object value = row.getObject(i);
      if (value instanceof Array array) {
        value = array.getArray();
      }
      String text = Arrays.deepToString(new Object[] {value});
      line.add(columns.getColumnLabel(i) + ":" + columns.getColumnTypeName(i) + text);
    }
    return line.toString();
  }

  @Override
  public void close() {
    sharded.close();
    databases.close();
  }
}
