package io.ashlar.benchmarks.suites.btree;

import io.ashlar.storage.btree.BPlusTreeMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Our sorted maps and those of the JDK. */
public final class SortedMaps {

  private SortedMaps() {}

  /** Our map with default settings. */
  public static final class Ashlar extends Form<BPlusTreeMap<Long, Long>> {
    /** Creates an empty map. */
    public Ashlar() {
      super(new BPlusTreeMap<>());
    }

    @Override
    public void load(SortedMap<Long, Long> entries) {
      map.bulkLoad(entries.entrySet(), 1);
    }

    @Override
    public void load(List<Map.Entry<Long, Long>> entries) {
      map.bulkLoad(entries, 1);
    }

    @Override
    public int count(Long from, Long to) {
      return map.countRange(from, to);
    }
  }

  /** Our map without key heads. */
  public static final class AshlarCompact extends Form<BPlusTreeMap<Long, Long>> {
    /** Creates an empty map. */
    public AshlarCompact() {
      super(BPlusTreeMap.builder().compact().build());
    }
  }

  /** The JDK's red-black tree. */
  public static final class RedBlackTree extends Form<TreeMap<Long, Long>> {
    /** Creates an empty map. */
    public RedBlackTree() {
      super(new TreeMap<>());
    }
  }

  /** The JDK's sorted map for many threads. */
  public static final class SkipList extends Form<ConcurrentSkipListMap<Long, Long>> {
    /** Creates an empty map. */
    public SkipList() {
      super(new ConcurrentSkipListMap<>());
    }
  }

  /** The code that all sorted maps share. A fork loads only one of them. */
  abstract static class Form<M extends NavigableMap<Long, Long>> implements IndexSubject {
    final M map;

    Form(M map) {
      this.map = map;
    }

    @Override
    public final void put(Long key, Long value) {
      map.put(key, value);
    }

    @Override
    public final @Nullable Long get(Long key) {
      return map.get(key);
    }

    /** Runs in linear time for a TreeMap, which recognises a sorted source. */
    @Override
    public void load(SortedMap<Long, Long> entries) {
      map.putAll(entries);
    }

    @Override
    public final long sum() {
      return sum(map);
    }

    @Override
    public final long sum(Long from, Long to) {
      return sum(map.subMap(from, true, to, false));
    }

    private static long sum(NavigableMap<Long, Long> part) {
      long sum = 0;
      for (Long value : part.values()) {
        sum += value;
      }
      return sum;
    }

    @Override
    public int count(Long from, Long to) {
      return map.subMap(from, true, to, false).size();
    }

    @Override
    public final Object index() {
      return map;
    }
  }
}
