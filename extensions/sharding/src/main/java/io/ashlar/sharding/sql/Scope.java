package io.ashlar.sharding.sql;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.Cluster;
import io.ashlar.sharding.schema.Catalog;
import io.ashlar.sharding.schema.Table;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The table of a statement, after all of the statement's names have been checked against it. */
record Scope(Table table) {
  /**
   * The types whose text form is exact and means the same on every shard, and whose aggregates do
   * not depend on the order of the rows. Floating-point types are excluded, because their sums
   * depend on that order.
   */
  private static final List<String> TYPES =
      List.of(
          "bool int2 int4 int8 numeric text varchar uuid date timestamp timestamptz bytea jsonb _text"
              .split(" "));

  static Scope of(Select select, Cluster cluster) throws SQLException {
    List<Token> columns = new ArrayList<>(select.groups());
    select.items().stream().map(Select.Item::column).filter(Objects::nonNull).forEach(columns::add);
    select.tests().forEach(test -> columns.add(test.column()));
    select.order().forEach(order -> columns.add(order.column()));
    return of(select.table(), columns, cluster);
  }

  static Scope of(Token table, List<Token> columns, Cluster cluster) throws SQLException {
    try {
      return resolve(table, columns, cluster.catalog());
    } catch (SQLException unknown) {
      // Another process may have migrated the table since it was read.
      return resolve(table, columns, cluster.reloadCatalog());
    }
  }

  private static Scope resolve(Token name, List<Token> columns, Catalog catalog)
      throws SQLException {
    Table table = catalog.fenced(name.text());
    if (table == null) {
      throw name.reject(name.text() + " is not a sharded table that was declared and migrated");
    }
    for (Token token : columns) {
      Table.Column column = table.columns().get(token.text());
      if (column == null) {
        throw token.reject(table.name() + " has no column " + token.text());
      }
      if (!TYPES.contains(column.type())) {
        throw token.reject(
            "the type %s of %s is not among %s".formatted(column.type(), column.name(), TYPES));
      }
    }
    return new Scope(table);
  }

  Table.Column column(Token name) {
    return requireNonNull(table.columns().get(name.text()));
  }
}
