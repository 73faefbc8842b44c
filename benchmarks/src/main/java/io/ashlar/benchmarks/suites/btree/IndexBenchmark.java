package io.ashlar.benchmarks.suites.btree;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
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
import org.openjdk.jmh.infra.ThreadParams;

/**
 * Measures the operations of an index with a million entries. Keys are requested in random order.
 * The boxes are equal but not identical to those in the index, as in real callers.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class IndexBenchmark {
  private static final String ADAPTER = "io.ashlar.benchmarks.suites.btree.SortedMaps$Ashlar";
  private static final int RANGE = 100;

  /** An index that was filled in random order. */
  @State(Scope.Benchmark)
  public static class Filled {
    /** Class name of the adapter. */
    @Param(ADAPTER)
    public String adapter = "";

    /** Whether the entries are put one by one, which would take hours for an unsorted array. */
    @Param("true")
    public boolean onebyone;

    IndexSubject index = new TextbookBTree();
    Long[] ascending = {};

    /** Fills the index. */
    @Setup
    public void fill() {
      index = IndexSubject.named(adapter);
      ascending = Numbers.ascending();
      if (onebyone) {
        for (Long key : Numbers.random()) {
          index.put(key, key);
        }
      } else {
        index.load(sorted(ascending));
      }
    }
  }

  /** The entries to fill an empty index. */
  @State(Scope.Benchmark)
  public static class Entries {
    /** Class name of the adapter. */
    @Param(ADAPTER)
    public String adapter = "";

    final Long[] random = Numbers.random();
    final Long[] ascending = Numbers.ascending();
    final SortedMap<Long, Long> sorted = sorted(ascending);
    final List<Map.Entry<Long, Long>> listed = List.copyOf(sorted.entrySet());
  }

  private static SortedMap<Long, Long> sorted(Long[] keys) {
    SortedMap<Long, Long> entries = new TreeMap<>();
    for (Long key : keys) {
      entries.put(key, key);
    }
    return entries;
  }

  /** The requests of a thread. */
  @State(Scope.Thread)
  public static class Requests {
    private long number;

    /** Starts at a distance from the requests of the other threads. */
    @Setup
    public void start(ThreadParams thread) {
      number = (1L + thread.getThreadIndex()) << 40;
    }

    /** Returns a random number from 0 to the limit, exclusive. */
    int next(int limit) {
      return (int) (((Numbers.of(++number) >>> 33) * limit) >>> 31);
    }

    /** Returns a random one of the keys. */
    long nextNumber() {
      return Numbers.of(1L + next(Numbers.ENTRIES));
    }

    Long nextKey() {
      return nextNumber();
    }
  }

  /** Gets the value of a present key. */
  @Benchmark
  public @Nullable Long get(Filled state, Requests requests) {
    return state.index.get(requests.nextKey());
  }

  /** One entry of a scan over all entries, without looking into its value. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public void scan(Filled state, Blackhole hole) {
    for (Object value : ((Map<?, ?>) state.index.index()).values()) {
      hole.consume(value);
    }
  }

  /** The same with the sum of the values, each of which is a box somewhere in memory. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public long sum(Filled state) {
    return state.index.sum();
  }

  /** A hundred consecutive entries, without looking into their values. */
  @Benchmark
  @SuppressWarnings("unchecked") // the maps of all adapters contain numbers
  public void range(Filled state, Requests requests, Blackhole hole) {
    int from = requests.next(Numbers.ENTRIES - RANGE);
    NavigableMap<Long, ?> map = (NavigableMap<Long, ?>) state.index.index();
    Long first = state.ascending[from];
    for (Object value : map.subMap(first, true, state.ascending[from + RANGE], false).values()) {
      hole.consume(value);
    }
  }

  /** The same with the sum of the values. */
  @Benchmark
  public long rangeSum(Filled state, Requests requests) {
    int from = requests.next(Numbers.ENTRIES - RANGE);
    return state.index.sum(state.ascending[from], state.ascending[from + RANGE]);
  }

  /** Counts the entries in a range, half a million on average. */
  @Benchmark
  public int count(Filled state, Requests requests) {
    int from = requests.next(Numbers.ENTRIES / 2);
    return state.index.count(state.ascending[from], state.ascending[from + Numbers.ENTRIES / 2]);
  }

  /** One of a million entries added in random order. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public IndexSubject insertRandom(Entries state) {
    return filled(state.adapter, state.random);
  }

  /** One of a million entries added in ascending order. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public IndexSubject insertSorted(Entries state) {
    return filled(state.adapter, state.ascending);
  }

  private static IndexSubject filled(String adapter, Long[] keys) {
    IndexSubject index = IndexSubject.named(adapter);
    for (Long key : keys) {
      index.put(key, key);
    }
    return index;
  }

  /** One of a million entries loaded at once from a sorted list. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public IndexSubject load(Entries state) {
    IndexSubject index = IndexSubject.named(state.adapter);
    index.load(state.listed);
    return index;
  }

  /** The same from a sorted map. */
  @Benchmark
  @OperationsPerInvocation(Numbers.ENTRIES)
  public IndexSubject copy(Entries state) {
    IndexSubject index = IndexSubject.named(state.adapter);
    index.load(state.sorted);
    return index;
  }
}
