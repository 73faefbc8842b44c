package io.ashlar.benchmarks.sharding;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/** A table of users that is spread over several databases. */
interface Users extends AutoCloseable {
  String TABLE = "CREATE TABLE users (id int PRIMARY KEY, name text)";
  String ONE = "SELECT name FROM users WHERE id = ?";
  String MANY = "SELECT name FROM users WHERE id = ANY(?)";

  /** Creates the empty tables. */
  static Users of(String library, List<? extends DataSource> shards) throws SQLException {
    return switch (library) {
      case "ashlar" -> new AshlarUsers(shards);
      case "jdbc" -> new PlainUsers(shards);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  static void createTable(DataSource shard) throws SQLException {
    try (Connection connection = shard.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(TABLE);
    }
  }

  /** Returns the index of the database that holds a user. */
  int shardOf(int id) throws SQLException;

  String nameOf(int id) throws SQLException;

  /** Returns the names in any order. */
  List<String> namesOf(int[] ids) throws Exception;

  @Override
  void close();
}
