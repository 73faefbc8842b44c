package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures reads of a store, usually with a million entries whose blocks all fit into the cache.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class StoreReadBenchmark {
  private static final int SHORT_WALK = 11;
  private static final int TOGETHER = 100;

  /** A filled store whose blocks are in its cache. */
  @State(Scope.Benchmark)
  public static class Filled extends OpenStore {
    /** Number of keys; divides a million. */
    @Param("1000000")
    public int keys;

    /** Whether a comparator written in Java orders the keys. */
    @Param("false")
    public boolean ownOrder;

    /**
     * Whether each fork loads a store of its own. The load leaves more or fewer tables in the first
     * level, and a short scan reads each of them.
     */
    @Param("false")
    public boolean ownLoad;

    /** Number of keys that are deleted one by one after the load, beginning with the first. */
    @Param("0")
    public int deleted;

    /** Opens the store and reads all entries once. */
    @Setup
    public void fill() {
      Settings settings = new Settings(false, ownOrder);
      StoreSubject store =
          ownLoad
              ? FilledStores.load(adapter, settings, keys, folder.path())
              : FilledStores.open(adapter, settings, keys, folder.path());
      opened = store;
      try (StoreSubject.Walk walk = store.walk()) {
        int count =
            walk.copyInto(
                Entries.key(0),
                Integer.MAX_VALUE,
                new byte[Entries.KEY_BYTES],
                new byte[Entries.VALUE_BYTES]);
        require(keys, count);
      }
      for (int i = 0; i < deleted; i++) {
        store.delete(Entries.key(i));
      }
    }
  }

  /** An iterator of a thread, opened once. */
  @State(Scope.Thread)
  public static class Walking {
    private StoreSubject.@Nullable Walk opened;

    /** Opens the iterator. */
    @Setup
    public void open(Filled state) {
      opened = state.walk();
    }

    StoreSubject.Walk walk() {
      return Objects.requireNonNull(opened);
    }
  }

  private static void require(int expected, int actual) {
    if (expected != actual) {
      throw new IllegalStateException("expected " + expected + ", was " + actual);
    }
  }

  /** Reads the value of a present key into an existing array. */
  @Benchmark
  public byte[] get(Filled state, Requests requests) {
    byte[] key = requests.nextKey(state.keys);
    require(Entries.VALUE_BYTES, state.store().get(key, requests.value));
    return requests.value;
  }

  /** Searches for an absent key between two present ones. */
  @Benchmark
  public int getAbsent(Filled state, Requests requests) {
    int length =
        state
            .store()
            .get(
                Entries.absentKey(requests.random.nextInt(state.keys), requests.key),
                requests.value);
    if (length >= 0) {
      throw new IllegalStateException("a value that was never written");
    }
    return length;
  }

  /** Reads the values of a hundred present keys in one call; the time is per key. */
  @Benchmark
  @OperationsPerInvocation(TOGETHER)
  public int getAll(Filled state, Requests requests) {
    List<byte[]> keys = new ArrayList<>(TOGETHER);
    for (int i = 0; i < TOGETHER; i++) {
      keys.add(Entries.key(requests.random.nextInt(state.keys)));
    }
    int present = state.store().getAll(keys);
    require(TOGETHER, present);
    return present;
  }

  /** One entry of scans over all entries, with new arrays for its key and value. */
  @Benchmark
  @OperationsPerInvocation(Entries.KEYS)
  public void scan(Filled state, Walking walking, Blackhole hole) {
    for (int read = 0; read < Entries.KEYS; read += state.keys) {
      int count =
          walking
              .walk()
              .copy(
                  Entries.key(0),
                  Integer.MAX_VALUE,
                  (key, value) -> {
                    hole.consume(key);
                    hole.consume(value);
                  });
      require(state.keys, count);
    }
  }

  /** One entry of scans over all entries, copied into existing arrays. */
  @Benchmark
  @OperationsPerInvocation(Entries.KEYS)
  public byte[] scanInto(Filled state, Walking walking, Requests requests) {
    for (int read = 0; read < Entries.KEYS; read += state.keys) {
      int count =
          walking.walk().copyInto(Entries.key(0), Integer.MAX_VALUE, requests.key, requests.value);
      require(state.keys, count);
    }
    return requests.value;
  }

  /** Finds the first entry after the deleted ones, as a consumer of a queue does. */
  @Benchmark
  public int seekPastDeleted(Filled state, Requests requests) {
    try (StoreSubject.Walk walk = state.store().walk()) {
      int count = walk.copyInto(Entries.key(0), 1, requests.key, requests.value);
      require(1, count);
      require(0, Arrays.compare(Entries.key(state.deleted), requests.key));
      return count;
    }
  }

  /** Seeks to a key and reads it and the ten entries that follow. */
  @Benchmark
  public void seek(Filled state, Walking walking, Requests requests, Blackhole hole) {
    byte[] from = Entries.key(requests.random.nextInt(state.keys - SHORT_WALK), requests.key);
    int count =
        walking
            .walk()
            .copy(
                from,
                SHORT_WALK,
                (key, value) -> {
                  hole.consume(key);
                  hole.consume(value);
                });
    require(SHORT_WALK, count);
  }
}
