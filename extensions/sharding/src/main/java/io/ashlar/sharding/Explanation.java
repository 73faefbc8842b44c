package io.ashlar.sharding;

import java.util.List;

/**
 * Describes how a query would run, as returned by {@link ShardedDatabase#explain}.
 *
 * @param shards the names of the shards that would receive the query
 * @param statement the SQL that each of these shards would run
 * @param merge the query with which the first shard would merge the partial results, or an empty
 *     string if no merge is needed
 */
public record Explanation(List<String> shards, String statement, String merge) {
  /** {@return one line for each step} */
  @Override
  public String toString() {
    return "on "
        + String.join(", ", shards)
        + ": "
        + statement
        + (merge.isEmpty() ? "" : "\nthen on " + shards.get(0) + ": " + merge);
  }
}
