package io.ashlar.examples.tuning;

import java.io.IOException;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** The tables of the service, with 50 purchases for each customer. */
final class Database implements AutoCloseable {
  @SuppressWarnings("InlineFormatString")
  private static final String SCHEMA =
      """
      CREATE TABLE product (id int PRIMARY KEY, name text NOT NULL);
      INSERT INTO product SELECT i, 'Brick no. ' || i || '; red clay' FROM generate_series(0, 996) i;
      CREATE TABLE purchase AS
        SELECT i AS id, i %% %1$s AS customer_id, i %% 997 AS product_id, 5 + i %% 9973 AS cents, date '2020-01-01' + i / 500 AS day
        FROM generate_series(0, 50 * %1$s - 1) i;
      CREATE TABLE visit (number bigint NOT NULL, customer_id int NOT NULL)
      """;

  private final String url;
  private final DistantNetwork network;

  /** Fills an empty database. */
  Database(String jdbcUrl, int customers) throws IOException, SQLException {
    url = jdbcUrl;
    run(SCHEMA.formatted(customers));
    run("VACUUM ANALYZE");
    network = new DistantNetwork(port());
  }

  private int port() {
    return URI.create(url.substring("jdbc:".length())).getPort();
  }

  String distantUrl() {
    return url.replace(":" + port() + "/", ":" + network.port() + "/");
  }

  long roundTrips() {
    return network.roundTrips();
  }

  void setIndexed(boolean isIndexed) throws SQLException {
    run(
        isIndexed
            ? "CREATE INDEX IF NOT EXISTS purchase_customer ON purchase (customer_id)"
            : "DROP INDEX IF EXISTS purchase_customer");
  }

  String explain() throws SQLException {
    return String.join(
        "\n", run("EXPLAIN (ANALYZE, COSTS OFF) " + Purchases.OF_CUSTOMER.replace("?", "7")));
  }

  /** Returns the first column of the result. */
  List<String> run(String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      while (rows != null && rows.next()) {
        values.add(rows.getString(1));
      }
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    network.close();
  }
}
