package io.ashlar.sharding.sql;

import static java.util.Objects.requireNonNull;

import io.ashlar.sharding.cluster.ShardMap;
import io.ashlar.sharding.schema.Partitioning;
import io.ashlar.sharding.schema.Table;
import io.ashlar.sharding.sql.Select.Operator;
import io.ashlar.sharding.sql.Select.Test;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The shards that a query's conditions leave under one shard map, and the keys that each of them
 * must look up. Each key is hashed once. Immutable.
 */
final class Routing {
  private final ShardMap map;
  private final List<Test> tests;
  private final BitSet buckets = new BitSet();

  /** For each test of the form {@code key = ANY(?)} that can be split, its keys by their shard. */
  private final IdentityHashMap<Test, Map<String, List<Object>>> splits = new IdentityHashMap<>();

  Routing(List<Test> tests, Table table, ShardMap map) {
    this.map = map;
    this.tests = tests;
    buckets.set(0, Partitioning.BUCKETS);
    for (Test test : tests) {
      List<?> keys = keysOf(test, table);
      if (keys != null) {
        restrict(test, keys, table);
      }
    }
  }

  /**
   * Returns the shard keys to which a condition restricts the query, or null if it does not
   * restrict them to a list.
   */
  private static @Nullable List<?> keysOf(Test test, Table table) {
    Value value = test.value();
    if (value == null || !test.column().text().equals(table.key())) {
      return null;
    } else if (test.operator() == Operator.EQUAL) {
      return Collections.singletonList(value.content());
    }
    return test.operator() == Operator.ANY ? value.elements() : null;
  }

  private void restrict(Test test, List<?> keys, Table table) {
    BitSet keyBuckets = new BitSet();
    Map<String, List<Object>> byShard = new HashMap<>();
    for (Object key : keys) {
      if (key != null) { // Null matches no row.
        int bucket = table.bucketOf(key);
        if (bucket < 0) {
          return; // PostgreSQL might convert this value in its own way, so any shard can match.
        }
        keyBuckets.set(bucket);
        byShard.computeIfAbsent(map.owners().get(bucket), _ -> new ArrayList<>()).add(key);
      }
    }
    buckets.and(keyBuckets);
    if (test.operator() == Operator.ANY) {
      splits.put(test, byShard);
    }
  }

  /** Returns the shards that can have matching rows, and at least one. */
  List<String> shards() {
    return buckets.isEmpty() ? map.shards().subList(0, 1) : map.ownersOf(buckets);
  }

  /** Returns the conditions for one shard, whose lists lack the keys of the other shards. */
  List<Test> testsOn(String shard) {
    return tests.stream().map(test -> narrow(test, shard)).toList();
  }

  private Test narrow(Test test, String shard) {
    Map<String, List<Object>> byShard = splits.get(test);
    if (byShard == null) {
      return test;
    }
    Value own = requireNonNull(test.value()).withElements(byShard.getOrDefault(shard, List.of()));
    return new Test(test.column(), test.operator(), own);
  }
}
