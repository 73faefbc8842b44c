package io.ashlar.sharding.schema;

import java.util.Collections;
import java.util.List;

/**
 * The function from a key to its bucket. Each strategy is written twice, because the router
 * evaluates it in Java, and the shards evaluate it in SQL.
 */
public sealed interface Partitioning {
  int BUCKETS = 1_024;

  /** Returns the bucket of a key that {@link KeyType#convert} has returned. */
  int bucketOf(Object key);

  /** Returns the same function as an SQL expression. */
  String sql(String column, KeyType type);

  /** Returns how many buckets keys can have. These are the first ones. */
  int usedBuckets();

  /** Spreads keys of any type evenly. */
  record Hash() implements Partitioning {
    @Override
    public int usedBuckets() {
      return BUCKETS;
    }

    @Override
    public int bucketOf(Object key) {
      return KeyType.hash(key) & (BUCKETS - 1);
    }

    @Override
    public String sql(String column, KeyType type) {
      return "(%s(%s) & %s)".formatted(type.hashFunction(), column, BUCKETS - 1);
    }
  }

  /** Uses the non-negative remainder of an integer. */
  record Modulo(int modulus) implements Partitioning {
    @Override
    public int usedBuckets() {
      return modulus;
    }

    @Override
    public int bucketOf(Object key) {
      return Math.floorMod((Long) key, modulus);
    }

    @Override
    public String sql(String column, KeyType type) {
      return "((%s %% %s + %2$s) %% %2$s)::int".formatted(column, modulus);
    }
  }

  /** Counts the ascending bounds that are at most as large as an integer. */
  record Range(List<Long> bounds) implements Partitioning {
    @Override
    public int usedBuckets() {
      return bounds.size() + 1;
    }

    @Override
    public int bucketOf(Object key) {
      return Math.abs(Collections.binarySearch(bounds, (Long) key) + 1);
    }

    @Override
    public String sql(String column, KeyType type) {
      return "width_bucket(%s::bigint, ARRAY%s::bigint[])".formatted(column, bounds);
    }
  }
}
