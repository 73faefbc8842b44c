package io.ashlar.examples.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClairvoyantTest {
  private static final long SEED = Long.getLong("ashlar.seed", 20_261_123L);

  @Test
  void keepsWhatIsNeededSoonest() {
    long[] trace = {1, 2, 3, 1, 2, 3};

    assertThat(hits(trace, 1)).isZero();
    assertThat(hits(trace, 2)).isEqualTo(2);
    assertThat(hits(trace, 3)).isEqualTo(3);
  }

  @Test
  void hasItsName() {
    assertThat(new Clairvoyant().name()).isEqualTo("Clairvoyant");
  }

  /** No policy that keeps each new entry has more hits than the one that knows the future. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ASHLAR", "CAFFEINE", "GUAVA", "OPTIMAL"})
  void noPolicyHasMoreHits(Policy simulated) {
    for (int run = 0; run < 100; run++) {
      SplittableRandom random = new SplittableRandom(SEED + run);
      int capacity = 1 + random.nextInt(20);
      long[] trace = random.longs(600, 0, 3L * capacity).toArray();
      PolicySimulator policy = new PolicySimulator(simulated.factory, capacity);
      Arrays.stream(trace).forEach(policy::request);

      assertThat(policy.hits())
          .as("-Dashlar.seed=%d", SEED + run)
          .isLessThanOrEqualTo(hits(trace, capacity));
    }
  }

  /** Fails if the entry just loaded may itself be the victim. */
  @Test
  void alwaysHoldsWhatItJustLoaded() {
    assertThat(hits(new long[] {1, 2, 1, 3, 1}, 1)).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void agreesWithAnExhaustiveSearchOnSmallTraces(int size) {
    for (int run = 0; run < 400; run++) {
      SplittableRandom random = new SplittableRandom(SEED + run);
      long[] trace = random.longs(1 + random.nextInt(11), 0, 2 + random.nextInt(4)).toArray();

      assertThat(hits(trace, size))
          .as("-Dashlar.seed=%d, size %d, %s", SEED + run, size, Arrays.toString(trace))
          .isEqualTo(bestOf(trace, 0, new HashSet<>(), size, new HashMap<>()));
    }
  }

  @Test
  void agreesWithAnOrderedMapOnALongTrace() {
    long[] trace = new long[30_000];
    SplittableRandom random = new SplittableRandom(SEED);
    Arrays.setAll(trace, i -> (long) (500 * random.nextDouble() * random.nextDouble()));

    for (int size : new int[] {1, 7, 100, 499}) {
      assertThat(hits(trace, size)).as("seed %d", SEED).isEqualTo(byOrderedMap(trace, size));
    }
  }

  @Test
  void remembersWhenEachOfManyKeysWasSeenLast() {
    LastSeen seen = new LastSeen();
    for (int time = 0; time < 5_000; time++) {
      assertThat(seen.put(time * 0x9E3779B97F4A7C15L, time)).isNegative();
    }

    assertThat(seen.size()).isEqualTo(5_000);
    assertThat(seen.put(0, 5_000)).isZero();
    assertThat(seen.put(0, 5_001)).isEqualTo(5_000);
  }

  @ParameterizedTest
  @CsvSource({"1,0", "64,63", "65,64", "4096,4095", "4097,4096", "300000,262144"})
  void aTimeSetFindsItsLargestAtEveryDepth(int bound, int element) {
    TimeSet set = new TimeSet(bound);
    set.add(0);
    set.add(element);

    assertThat(set.contains(element)).isTrue();
    assertThat(set.largest()).isEqualTo(element);

    set.remove(element);
    assertThat(set.contains(element)).isFalse();
    if (element > 0) {
      assertThat(set.largest()).isZero();
    }
  }

  private static long hits(long[] trace, int size) {
    PolicySimulator cache = new PolicySimulator(new Clairvoyant(trace), size);
    Arrays.stream(trace).forEach(cache::request);
    return cache.hits();
  }

  /** The best of every choice of a victim at every miss. */
  private static long bestOf(
      long[] trace, int time, Set<Long> resident, int size, Map<String, Long> known) {
    if (time == trace.length) {
      return 0;
    }
    String state = time + ":" + resident;
    Long before = known.get(state);
    if (before != null) {
      return before;
    }
    long key = trace[time];
    long best;
    if (resident.contains(key)) {
      best = 1 + bestOf(trace, time + 1, resident, size, known);
    } else {
      best = 0;
      if (resident.size() < size) {
        Set<Long> more = new HashSet<>(resident);
        more.add(key);
        best = bestOf(trace, time + 1, more, size, known);
      }
      for (Long victim : resident) {
        Set<Long> other = new HashSet<>(resident);
        other.remove(victim);
        other.add(key);
        best = Math.max(best, bestOf(trace, time + 1, other, size, known));
      }
    }
    known.put(state, best);
    return best;
  }

  private static long byOrderedMap(long[] trace, int size) {
    int[] next = new int[trace.length];
    Map<Long, Integer> seen = new HashMap<>();
    for (int time = trace.length - 1; time >= 0; time--) {
      Integer later = seen.put(trace[time], time);
      next[time] = later == null ? Integer.MAX_VALUE : later;
    }
    TreeMap<Integer, Long> byNextUse = new TreeMap<>();
    int unused = Integer.MAX_VALUE;
    long hits = 0;
    for (int time = 0; time < trace.length; time++) {
      if (byNextUse.remove(time) != null) {
        hits++;
      } else if (byNextUse.size() == size) {
        byNextUse.pollLastEntry();
      }
      byNextUse.put(next[time] == Integer.MAX_VALUE ? unused-- : next[time], trace[time]);
    }
    return hits;
  }
}
