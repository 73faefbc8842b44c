package io.ashlar.benchmarks.suites.btree;

import io.ashlar.benchmarks.harness.fork.Adapters;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The operations of an index under measurement: a map from numbers to numbers. Each system has one
 * final class, so that the JIT compiler of a fork sees one receiver type and binds every call
 * statically.
 */
public interface IndexSubject {

  /** Sets the value of the key. */
  void put(Long key, Long value);

  /** Returns the value of the key, or null. */
  @Nullable Long get(Long key);

  /** Adds all entries in the fastest way of the system. Called on an empty index. */
  void load(SortedMap<Long, Long> entries);

  /** Adds all entries, sorted by key, in the fastest way of the system without a sorted map. */
  default void load(List<Map.Entry<Long, Long>> entries) {
    for (Map.Entry<Long, Long> entry : entries) {
      put(entry.getKey(), entry.getValue());
    }
  }

  /** Returns the sum of all values. Reads them in the order of the keys if there is one. */
  long sum();

  /** Returns the sum of the values of the keys from one, inclusive, to another, exclusive. */
  long sum(Long from, Long to);

  /** Returns the number of keys from one, inclusive, to another, exclusive. */
  int count(Long from, Long to);

  /** Returns the index itself, whose object graph is measured. */
  Object index();

  /** Returns a new, empty adapter of the given class. */
  static IndexSubject named(String adapter) {
    return Adapters.create(adapter, IndexSubject.class);
  }
}
