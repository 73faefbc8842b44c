package io.ashlar.examples.simulators.eviction;

import io.ashlar.examples.simulators.eviction.HitRatios.Curve;
import io.ashlar.examples.simulators.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * Replays traces against every policy at every size in one pass. Each batch of requests goes to one
 * cache after another, so a trace is never kept in memory. Only the optimal policy needs the whole
 * trace in memory, because it has to know the future.
 */
final class Player {
  /**
   * The longest trace for which the optimum is computed. DS1 of the ARC paper, with 44 million
   * requests of 16 bytes each, fits.
   */
  static final int MAX_TRACE = 50_000_000;

  private static final int BATCH = 1 << 13;

  private final List<Policy> policies;
  private final List<Integer> sizes;

  /**
   * Creates a player.
   *
   * @param sizes maximum numbers of entries, each at least 1
   */
  Player(List<Policy> policies, List<Integer> sizes) {
    this.policies = policies.stream().distinct().toList();
    this.sizes = sizes.stream().sorted().distinct().toList();
  }

  /**
   * Returns the hit ratios of a trace.
   *
   * @param progress gets the number of requests so far, every few thousand requests
   * @throws io.ashlar.examples.simulators.trace.TraceTooLongException if the optimum is requested
   *     and the trace has more requests than {@link #MAX_TRACE}
   */
  HitRatios play(Trace trace, LongConsumer progress) {
    long[] keys = policies.contains(Policy.OPTIMAL) ? trace.toArray(MAX_TRACE) : new long[0];
    Pass pass = new Pass(progress);
    for (Policy policy : policies) {
      if (policy != Policy.OPTIMAL) {
        sizes.forEach(size -> pass.caches.add(new CountingCache(cache(policy, size))));
      }
    }
    trace.forEach(pass);
    pass.flush();

    var counted = pass.caches.iterator();
    List<Curve> curves = new ArrayList<>();
    for (Policy policy : policies) {
      List<Double> percents = new ArrayList<>();
      for (int size : sizes) {
        long hits = policy == Policy.OPTIMAL ? optimalHits(keys, size) : counted.next().hits;
        percents.add(pass.requests == 0 ? 0 : 100.0 * hits / pass.requests);
      }
      curves.add(new Curve(policy, percents));
    }
    return new HitRatios(trace.label(), pass.requests, sizes, curves);
  }

  private LongPredicate cache(Policy policy, int size) {
    return switch (policy) {
      case ASHLAR -> RealCaches.ashlar(size);
      case CAFFEINE -> RealCaches.caffeine(size);
      case GUAVA -> RealCaches.guava(size);
      default -> new PolicySimulator(Objects.requireNonNull(policy.factory), size)::request;
    };
  }

  /**
   * Returns the hits of the optimal policy. Sizes are simulated one at a time, because each needs 8
   * bytes per request.
   */
  private static long optimalHits(long[] keys, int size) {
    CountingCache optimum =
        new CountingCache(new PolicySimulator(new Clairvoyant(keys), size)::request);
    optimum.request(keys, keys.length);
    return optimum.hits;
  }

  private static final class CountingCache {
    private final LongPredicate cache;
    private long hits;

    CountingCache(LongPredicate cache) {
      this.cache = cache;
    }

    void request(long[] keys, int count) {
      for (int i = 0; i < count; i++) {
        hits += cache.test(keys[i]) ? 1 : 0;
      }
    }
  }

  private static final class Pass implements LongConsumer {
    private final List<CountingCache> caches = new ArrayList<>();
    private final LongConsumer progress;
    private final long[] batch = new long[BATCH];
    private int filled;
    private long requests;

    Pass(LongConsumer progress) {
      this.progress = progress;
    }

    @Override
    public void accept(long key) {
      batch[filled++] = key;
      if (filled == BATCH) {
        flush();
      }
    }

    void flush() {
      caches.forEach(cache -> cache.request(batch, filled));
      requests += filled;
      filled = 0;
      progress.accept(requests);
    }
  }
}
