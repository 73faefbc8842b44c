package io.ashlar.sharding.plan;

import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Parameters;
import io.ashlar.sharding.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** An {@code INSERT ... VALUES} into a sharded table, reduced to the keys of its rows. */
public record Insert(Table table, List<Pin.Value> keys) {
  /** Reads an insert. The index is that of the token after the table's name. */
  static Insert of(Sql sql, Table table, int afterName) throws SQLException {
    int next = sql.at(afterName).is("as") ? afterName + 2 : afterName;
    List<String> columns = table.columns();
    if (sql.at(next).is("(")) {
      int end = sql.skip(next);
      columns = sql.slice(next + 1, end - 1).split(",").stream().map(c -> c.at(0).name()).toList();
      next = end;
    }
    int position = columns.indexOf(table.key());
    List<Pin.Value> keys = new ArrayList<>();
    while (sql.at(next).is(keys.isEmpty() ? "values" : ",") && sql.at(next + 1).is("(")) {
      int end = sql.skip(next + 1);
      List<Sql> values = sql.slice(next + 2, end - 1).split(",");
      Pin.Value key =
          position < 0 || position >= values.size()
              ? null
              : Pin.Value.of(values.get(position), table);
      if (key == null) {
        throw Errors.rejected(
            "The INSERT gives no plain value for the shard key " + table.name() + "." + table.key(),
            "Pass it as a parameter or a literal");
      }
      keys.add(key);
      next = end;
    }
    Sql tail = sql.from(next);
    if (keys.isEmpty() || !(tail.isEmpty() || tail.at(0).is("on") || tail.at(0).is("returning"))) {
      throw Errors.rejected(
          "An INSERT into the sharded table " + table.name() + " needs a plain VALUES list",
          Errors.BIND);
    }
    return new Insert(table, keys);
  }

  /** Returns the bucket of a row. */
  public int bucket(int row, Parameters parameters) throws SQLException {
    Object key = keys.get(row).in(parameters);
    int bucket = key == null ? -1 : table.bucket(key);
    if (bucket < 0) {
      throw Errors.rejected(
          "The shard key " + table.name() + "." + table.key() + " cannot be " + key,
          "Pass a value that has the column's type, fits its length, and is not null");
    }
    return bucket;
  }
}
