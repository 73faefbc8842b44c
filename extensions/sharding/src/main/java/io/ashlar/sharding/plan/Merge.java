package io.ashlar.sharding.plan;

import io.ashlar.sharding.sql.Sql;
import java.util.List;

/**
 * The two steps of a query across shards.
 *
 * @param partial runs on each shard. It returns {@code width} text columns, and the bytes so far
 * @param last runs on one shard. Its placeholders without a parameter take the partial columns of
 *     all shards, as arrays
 */
public record Merge(Text partial, int width, Text last) {
  /** SQL, and its rendering for JDBC. */
  public record Text(Sql sql, String text, List<Integer> parameters) {
    public static Text of(Sql sql) {
      return new Text(sql, sql.toString(), sql.parameters());
    }
  }

  Merge(Sql partial, int width, Sql last) {
    this(Text.of(partial), width, Text.of(last));
  }
}
