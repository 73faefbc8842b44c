package io.ashlar.sharding.plan;

import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.sql.Sql;
import io.ashlar.sharding.sql.Token;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The partial rows of a query. They travel as PostgreSQL's own text, and get their types and
 * collations back in the last step. Java never compares or adds them.
 */
final class Partials {
  private static final Token ARRAY = Token.of(Token.Kind.PARAMETER, "?");

  /** The size of a value beyond its characters, in the driver and as a string. */
  private static final int OVERHEAD_BYTES = 32;

  private final Sql query;
  private final List<String> types = new ArrayList<>();
  private final List<String> collations = new ArrayList<>();

  private Partials(Sql query) {
    this.query = query;
  }

  /** Asks PostgreSQL for the type and collation of each column, without reading a row. */
  static Partials describe(Sql query, int width, Scatter.Database database) throws SQLException {
    String columns =
        each(
            width,
            ", ",
            i -> "format_type(pg_typeof(c" + i + "), -1), pg_collation_for(c" + i + "::text)");
    Sql probe =
        Sql.of(
            "SELECT " + columns + " FROM (SELECT) one LEFT JOIN (",
            query,
            ") p" + columnList(width) + " ON false");
    Partials partials = new Partials(query);
    try (PreparedStatement statement = database.prepare(probe);
        ResultSet row = statement.executeQuery()) {
      row.next();
      for (int i = 0; i < width; i++) {
        partials.types.add(row.getString(2 * i + 1));
        String collation = row.getString(2 * i + 2);
        boolean isDefault = collation == null || collation.equals("\"default\"");
        partials.collations.add(isDefault ? "" : " COLLATE " + collation);
      }
    } catch (SQLException e) {
      if (!Errors.state(e).startsWith("42")) {
        throw e;
      }
      throw Errors.rejected(
          "The query cannot be split into steps for the shards: " + e.getMessage(),
          "Select the expressions of GROUP BY as they are, apart from the aggregates");
    }
    if (partials.types.contains("record")) {
      throw Errors.rejected("A row value cannot travel between shards", "List its columns");
    }
    return partials;
  }

  static String columnList(int width) {
    return "(" + each(width, ", ", i -> "c" + i) + ")";
  }

  private static String each(int width, String separator, IntFunction<String> column) {
    return IntStream.rangeClosed(1, width).mapToObj(column).collect(joining(separator));
  }

  int width() {
    return types.size();
  }

  String type(int column) {
    return types.get(column);
  }

  /** Returns the query of a shard. It ends with the first row beyond the limit. */
  Sql query(long maxBytes) {
    String texts = each(width(), ", ", this::asText);
    String size =
        each(width(), " + ", i -> "coalesce(octet_length(c" + i + "), 0)")
            + " + "
            + OVERHEAD_BYTES * width();
    String names = each(width(), ", ", i -> "c" + i);
    return Sql.of(
        "SELECT %s, bytes FROM (SELECT *, sum(%s) OVER (ROWS UNBOUNDED PRECEDING) bytes FROM (SELECT %s FROM ("
            .formatted(names, size, texts),
        query,
        ") p%1$s) t%1$s) s WHERE bytes - (%2$s) <= %3$s"
            .formatted(columnList(width()), size, maxBytes));
  }

  /** A cast of {@code char(n)} to text would drop its padding. */
  private String asText(int number) {
    return types.get(number - 1).equals("bpchar")
        ? "textin(bpcharout(c" + number + "))"
        : "c" + number + "::text";
  }

  /** Returns the {@code FROM} of the last step. */
  Sql from() {
    List<Sql> arrays = Collections.nCopies(width(), Sql.of(ARRAY, "::text[]"));
    return Sql.of(
        "FROM unnest(",
        Sql.list(arrays),
        ") ashlar(" + each(width(), ", ", i -> "ashlar_" + i) + ")");
  }

  /** Returns a column in the last step, counted from 0. */
  String value(int column) {
    return typed("ashlar_" + (column + 1), column);
  }

  /** Returns a column that is equal in all partial rows of a group. */
  String valueOfGroup(int column) {
    return typed("min(ashlar_" + (column + 1) + ")", column);
  }

  private String typed(String text, int column) {
    return "(" + text + "::" + types.get(column) + collations.get(column) + ")";
  }
}
