package io.ashlar.benchmarks.simulators.hitratio;

import io.ashlar.benchmarks.simulators.eviction.Clairvoyant;
import io.ashlar.benchmarks.simulators.trace.Trace;
import io.ashlar.cache.policy.PolicySimulator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Plays a trace to every policy at every size in one pass. Each batch of requests goes to one cache
 * after another, so the trace is never kept in memory and each key is boxed once. Only the optimum
 * reads the trace again and keeps it, because it has to know the future.
 */
final class Simulation {
  /**
   * Length of the longest trace for which the optimum is computed. DS1 of the ARC paper, with 44
   * million requests, fits; each request takes 16 bytes.
   */
  static final int MAX_TRACE = 50_000_000;

  private static final int BATCH = 1 << 13;

  private final Policies policies;
  private final List<Integer> sizes;
  private final List<List<Policy>> caches = new ArrayList<>();
  private final LongConsumer progress;
  private final Long[] batch = new Long[BATCH];
  private int filled;
  private long requests;

  private Simulation(Policies policies, List<Integer> sizes, LongConsumer progress) {
    this.policies = policies;
    this.sizes = sizes;
    this.progress = progress;
    sizes.forEach(size -> caches.add(policies.caches(size)));
  }

  /**
   * Returns the hit ratios of a trace, one row for each size.
   *
   * @param sizes capacities in entries, each at least 1
   * @param progress receives the number of requests so far, every few thousand requests
   * @throws io.ashlar.benchmarks.simulators.trace.TraceTooLongException if the optimum is requested
   *     and the trace has more requests than {@link #MAX_TRACE}
   */
  static List<HitRatioRow> run(
      Trace trace, Policies policies, List<Integer> sizes, LongConsumer progress) {
    Simulation simulation = new Simulation(policies, sizes, progress);
    trace.forEach(simulation::request);
    simulation.flush();
    return simulation.rows(trace);
  }

  private void request(long key) {
    batch[filled++] = key;
    if (filled == BATCH) {
      flush();
    }
  }

  private void flush() {
    for (List<Policy> ofSize : caches) {
      for (Policy cache : ofSize) {
        cache.request(batch, filled);
      }
    }
    requests += filled;
    filled = 0;
    progress.accept(requests);
  }

  private List<HitRatioRow> rows(Trace trace) {
    boolean optimum = policies.kinds().contains(PolicyKind.OPTIMAL);
    long[] keys = optimum ? trace.toArray(MAX_TRACE) : new long[0];
    List<HitRatioRow> rows = new ArrayList<>();
    for (int i = 0; i < sizes.size(); i++) {
      var simulated = caches.get(i).iterator();
      List<Double> percents = new ArrayList<>();
      for (PolicyKind kind : policies.kinds()) {
        long hits =
            kind == PolicyKind.OPTIMAL ? bestHits(keys, sizes.get(i)) : simulated.next().hits();
        percents.add(requests == 0 ? 0 : 100.0 * hits / requests);
      }
      rows.add(new HitRatioRow(trace.label(), requests, sizes.get(i), percents));
    }
    return rows;
  }

  private static long bestHits(long[] keys, int size) {
    PolicySimulator optimum = new PolicySimulator(new Clairvoyant(keys), size);
    for (long key : keys) {
      optimum.request(key);
    }
    return optimum.hits();
  }
}
