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

  /** Returns the number of buckets to which keys can map. They are numbered from 0. */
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

  /** Partitions by range: the bucket of a key is the number of bounds that are at most the key. */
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
