package io.ashlar.examples.tuning;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/** Two ways to read the purchases of a customer. */
final class Purchases {
  static final String OF_CUSTOMER =
      "SELECT day, product_id, cents FROM purchase WHERE customer_id = ? ORDER BY id";

  private static final String JOINED =
      """
      SELECT day, name, cents FROM purchase JOIN product ON product.id = product_id
      WHERE customer_id = ? ORDER BY purchase.id
      """;

  private Purchases() {}

  /**
   * One query for the list, and one for each of its N rows, as a lazy association of an ORM does.
   */
  static List<Purchase> oneByOne(Connection connection, int customer) throws SQLException {
    List<Purchase> purchases = new ArrayList<>();
    try (PreparedStatement query = connection.prepareStatement(OF_CUSTOMER)) {
      query.setInt(1, customer);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          purchases.add(
              new Purchase(
                  rows.getObject(1, LocalDate.class),
                  productName(connection, rows.getInt(2)),
                  rows.getInt(3)));
        }
      }
    }
    return purchases;
  }

  private static String productName(Connection connection, int product) throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement("SELECT name FROM product WHERE id = ?")) {
      query.setInt(1, product);
      try (ResultSet row = query.executeQuery()) {
        row.next();
        return row.getString(1);
      }
    }
  }

  static List<Purchase> joined(Connection connection, int customer) throws SQLException {
    List<Purchase> purchases = new ArrayList<>();
    try (PreparedStatement query = connection.prepareStatement(JOINED)) {
      query.setInt(1, customer);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          purchases.add(
              new Purchase(rows.getObject(1, LocalDate.class), rows.getString(2), rows.getInt(3)));
        }
      }
    }
    return purchases;
  }
}
