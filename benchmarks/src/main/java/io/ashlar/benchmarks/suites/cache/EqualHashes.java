package io.ashlar.benchmarks.suites.cache;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.cache.Cache;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Measures a map with a million keys that have only one or two thousand different hash codes, as
 * the tiles of a map or the edges of a graph do.
 *
 * <p>A hash table sees all keys of one hash code as one bucket. {@code ConcurrentHashMap} sorts
 * such a bucket if its keys are {@code Comparable}, and searches all of it otherwise.
 *
 * <p>A key that was put and is not found is an error, not a miss: the map has space for all of
 * them.
 */
public abstract class EqualHashes implements Counting {
  static final String PUT = "put";
  static final String GET = "get";

  /** A million keys are the pairs of a thousand numbers with a thousand others. */
  private static final int SIDE = 1_000;

  private static final int SIDE_TO_WARM_UP = 100;

  /** One key in so many is looked up. */
  private static final int ASKED = 128;

  /** A prime number. Its multiples visit the keys in an order that is not that of the puts. */
  private static final long STEP = 7_368_787;

  private final int side;

  EqualHashes(int side) {
    this.side = side;
  }

  abstract Object key(int x, int y);

  @Override
  public Map<String, Double> count(String adapter) {
    count(adapter, Math.min(side, SIDE_TO_WARM_UP));
    return count(adapter, side);
  }

  private Map<String, Double> count(String adapter, int side) {
    int keys = side * side;
    ConcurrentMap<Object, Object> map = Adapters.create(adapter, Keeper.class).open(keys);
    long start = System.nanoTime();
    for (int i = 0; i < keys; i++) {
      map.put(key(i / side, i % side), i);
    }
    long filled = System.nanoTime();
    int asked = Math.max(1, keys / ASKED);
    for (int i = 0; i < asked; i++) {
      int n = (int) (i * STEP % keys);
      Object key = key(n / side, n % side);
      if (!Integer.valueOf(n).equals(map.get(key))) {
        throw new AssertionError(adapter + " has lost the key " + key + " of " + keys);
      }
    }
    long end = System.nanoTime();
    if (map.size() != keys) {
      throw new AssertionError(adapter + " has " + map.size() + " of " + keys + " keys");
    }
    return Map.of(PUT, (double) (filled - start) / keys, GET, (double) (end - filled) / asked);
  }

  /** Two ints in a {@code Long}, whose hash code is their exclusive or. */
  public static final class Longs extends EqualHashes {
    /** Creates a count of a million keys. The child calls it by name. */
    public Longs() {
      this(SIDE);
    }

    Longs(int side) {
      super(side);
    }

    @Override
    Object key(int x, int y) {
      return (long) x << 32 | y;
    }
  }

  /** Pairs, whose hash code is the exclusive or of both. They have no order. */
  public static final class Entries extends EqualHashes {
    /** Creates a count of a million keys. The child calls it by name. */
    public Entries() {
      this(SIDE);
    }

    Entries(int side) {
      super(side);
    }

    @Override
    Object key(int x, int y) {
      return Map.entry(x, y);
    }
  }

  /** Sets of two numbers, whose hash code is their sum. They have no order. */
  public static final class Sets extends EqualHashes {
    /** Creates a count of a million keys. The child calls it by name. */
    public Sets() {
      this(SIDE);
    }

    Sets(int side) {
      super(side);
    }

    @Override
    Object key(int x, int y) {
      return Set.of(x, -1 - y);
    }
  }

  /** Opens a map, or the map view of a cache. */
  public interface Keeper {

    /** Returns an empty map that has space for so many entries. */
    ConcurrentMap<Object, Object> open(int capacity);
  }

  /** Our cache. */
  public static final class OurCache implements Keeper {
    @Override
    public ConcurrentMap<Object, Object> open(int capacity) {
      return Cache.builder().maximumSize(capacity).build().asMap();
    }
  }

  /** The JDK's map. */
  public static final class JdkMap implements Keeper {
    @Override
    public ConcurrentMap<Object, Object> open(int capacity) {
      return new ConcurrentHashMap<>(capacity);
    }
  }

  /** Checks that a second put replaces the value of an equal key. */
  public static final class Check implements Conformance {
    @Override
    public void check(String adapter) {
      ConcurrentMap<Object, Object> map = Adapters.create(adapter, Keeper.class).open(2);
      map.put(Map.entry(1, 2), "old");
      map.put(Map.entry(1, 2), "new");
      if (!Map.of(Map.entry(1, 2), "new").equals(map)) {
        throw new AssertionError(adapter + " has " + map + " after two puts of one key");
      }
    }
  }
}
