package io.ashlar.sharding.sql;

import static java.util.stream.Collectors.joining;

import io.ashlar.sharding.jdbc.Jdbc;
import java.sql.SQLException;
import java.util.List;

/** A parsed insert of one row, with as many values as columns. */
record Insert(Token table, List<Token> columns, List<Value> values) {
  /** Returns the value of the shard key. */
  Value key(Scope scope) throws SQLException {
    String key = scope.table().key();
    int index = columns.stream().map(Token::text).toList().indexOf(key);
    if (index < 0 || scope.table().bucketOf(values.get(index).content()) < 0) {
      throw table.reject(
          "the row needs a shard key %s of type %s".formatted(key, scope.table().keyType()));
    }
    return values.get(index);
  }

  Command toCommand(Scope scope) {
    String names =
        columns.stream().map(column -> Jdbc.identifier(column.text())).collect(joining(", "));
    Command command = new Command();
    command.add("INSERT INTO %s (%s) VALUES (".formatted(scope.table().qualifiedName(), names));
    for (int i = 0; i < values.size(); i++) {
      command.add(i == 0 ? "" : ", ").add(values.get(i), scope.column(columns.get(i)).type());
    }
    return command.add(")");
  }
}
