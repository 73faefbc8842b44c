package io.ashlar.benchmarks.map;

import io.ashlar.storage.btree.map.BPlusTreeMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A way to find entries by their keys. */
interface MeasuredIndex {
  static MeasuredIndex of(String library) {
    return switch (library) {
      case "ashlar" -> new SortedIndex(new BPlusTreeMap<>());
      case "treemap" -> new SortedIndex(new TreeMap<>());
      case "textbook" -> new TextbookBTree();
      case "hashmap" -> new HashIndex(new HashMap<>());
      case "linear" -> new LinearSearch(new ArrayList<>(), new ArrayList<>());
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Adds an entry whose key is new. */
  void put(Long key, Long value);

  @Nullable Long get(Long key);

  /** Returns the sum of the values from the first key, inclusive, to the second, exclusive. */
  long sum(Long from, Long to);

  /** A sorted map finds the start of a range, and then reads only the entries in it. */
  record SortedIndex(NavigableMap<Long, Long> map) implements MeasuredIndex {
    @Override
    public void put(Long key, Long value) {
      map.put(key, value);
    }

    @Override
    public @Nullable Long get(Long key) {
      return map.get(key);
    }

    @Override
    public long sum(Long from, Long to) {
      long sum = 0;
      for (Long value : map.subMap(from, to).values()) {
        sum += value;
      }
      return sum;
    }
  }

  /** A hash table has no order, so it must read all entries to find those in a range. */
  record HashIndex(Map<Long, Long> map) implements MeasuredIndex {
    @Override
    public void put(Long key, Long value) {
      map.put(key, value);
    }

    @Override
    public @Nullable Long get(Long key) {
      return map.get(key);
    }

    @Override
    public long sum(Long from, Long to) {
      long sum = 0;
      for (Map.Entry<Long, Long> entry : map.entrySet()) {
        sum += entry.getKey() >= from && entry.getKey() < to ? entry.getValue() : 0;
      }
      return sum;
    }
  }

  /** Without an index, a lookup reads half of the entries on average. */
  record LinearSearch(List<Long> keys, List<Long> values) implements MeasuredIndex {
    @Override
    public void put(Long key, Long value) {
      keys.add(key);
      values.add(value);
    }

    @Override
    public @Nullable Long get(Long key) {
      int position = keys.indexOf(key);
      return position < 0 ? null : values.get(position);
    }

    @Override
    public long sum(Long from, Long to) {
      long sum = 0;
      for (int i = 0; i < keys.size(); i++) {
        sum += keys.get(i) >= from && keys.get(i) < to ? values.get(i) : 0;
      }
      return sum;
    }
  }
}
