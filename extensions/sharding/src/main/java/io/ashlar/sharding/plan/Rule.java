package io.ashlar.sharding.plan;

import java.util.Collections;
import java.util.List;

/**
 * How the rows of a table are distributed.
 *
 * @param key the column; empty for a reference table
 * @param arguments the modulus, or the ascending bounds of the ranges
 */
public record Rule(Strategy strategy, String key, List<Long> arguments) {
  /** The number of buckets. */
  public static final int BUCKETS = 1_024;

  /** The functions from a key to its bucket. Their names are stored in the shards. */
  public enum Strategy {
    HASH,
    MODULO,
    RANGE,
    REFERENCE
  }

  public boolean isSharded() {
    return strategy != Strategy.REFERENCE;
  }

  /** Returns whether equal keys of both rules are in the same bucket. */
  boolean isColocatedWith(Rule other) {
    return strategy == other.strategy && arguments.equals(other.arguments);
  }

  /** Returns the bucket of a converted key. */
  int bucket(Object value) {
    if (strategy == Strategy.HASH) {
      return KeyType.hash(value) & (BUCKETS - 1);
    }
    if (strategy == Strategy.MODULO) {
      return (int) Math.floorMod((Long) value, arguments.get(0));
    }
    return Math.abs(Collections.binarySearch(arguments, (Long) value) + 1);
  }

  /** Returns the same function in SQL. */
  String bucketSql(String column, KeyType type) {
    if (strategy == Strategy.HASH) {
      return "(%s(%s) & %s)".formatted(type.hashFunction(), column, BUCKETS - 1);
    }
    if (strategy == Strategy.MODULO) {
      return "((%s %% %s + %2$s) %% %2$s)".formatted(column, arguments.get(0));
    }
    return "width_bucket(%s::bigint, ARRAY%s::bigint[])".formatted(column, arguments);
  }

  @Override
  public String toString() {
    return (strategy + " " + key + (arguments.isEmpty() ? "" : " " + arguments)).strip();
  }
}
