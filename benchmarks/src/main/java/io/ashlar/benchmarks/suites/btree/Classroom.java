package io.ashlar.benchmarks.suites.btree;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The structures with which a course compares a B+tree. */
public final class Classroom {

  private Classroom() {}

  /** No index: all pairs in the order in which they were added. */
  public static final class LinearScan implements IndexSubject {
    private Long[] keys = new Long[16];
    private Long[] values = new Long[16];
    private int size;

    @Override
    public void put(Long key, Long value) {
      int at = find(key);
      if (at == size) {
        append(key, value);
      } else {
        values[at] = value;
      }
    }

    private void append(Long key, Long value) {
      if (size == keys.length) {
        keys = Arrays.copyOf(keys, 2 * size);
        values = Arrays.copyOf(values, 2 * size);
      }
      keys[size] = key;
      values[size++] = value;
    }

    private int find(Long key) {
      int at = 0;
      while (at < size && !keys[at].equals(key)) {
        at++;
      }
      return at;
    }

    @Override
    public @Nullable Long get(Long key) {
      int at = find(key);
      return at == size ? null : values[at];
    }

    /**
     * Adds a pair without searching for the key, because keys are distinct and a search would take
     * hours.
     */
    @Override
    public void load(SortedMap<Long, Long> entries) {
      entries.forEach(this::append);
    }

    @Override
    public long sum() {
      return sum(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    @Override
    public long sum(Long from, Long to) {
      long sum = 0;
      for (int i = 0; i < size; i++) {
        sum += from <= keys[i] && keys[i] < to ? values[i] : 0;
      }
      return sum;
    }

    @Override
    public int count(Long from, Long to) {
      int count = 0;
      for (int i = 0; i < size; i++) {
        count += from <= keys[i] && keys[i] < to ? 1 : 0;
      }
      return count;
    }

    @Override
    public Object index() {
      return this;
    }
  }

  /** A hash index: a range query has to look at all entries. */
  public static final class HashIndex implements IndexSubject {
    private final Map<Long, Long> map = new HashMap<>();

    @Override
    public void put(Long key, Long value) {
      map.put(key, value);
    }

    @Override
    public @Nullable Long get(Long key) {
      return map.get(key);
    }

    @Override
    public void load(SortedMap<Long, Long> entries) {
      map.putAll(entries);
    }

    @Override
    public long sum() {
      return sum(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    @Override
    public long sum(Long from, Long to) {
      long sum = 0;
      for (Map.Entry<Long, Long> entry : map.entrySet()) {
        sum += from <= entry.getKey() && entry.getKey() < to ? entry.getValue() : 0;
      }
      return sum;
    }

    @Override
    public int count(Long from, Long to) {
      int count = 0;
      for (Long key : map.keySet()) {
        count += from <= key && key < to ? 1 : 0;
      }
      return count;
    }

    @Override
    public Object index() {
      return map;
    }
  }
}
