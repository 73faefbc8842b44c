package io.ashlar.benchmarks.simulators.eviction;

import io.ashlar.benchmarks.simulators.eviction.Played.Curve;
import io.ashlar.benchmarks.simulators.trace.Trace;
import io.ashlar.cache.policy.PolicySimulator;
import java.util.ArrayList;
import java.util.List;

/**
 * Plays traces to caches without values: every rule at every size, one after the other over the
 * requests in memory, so that nothing but the rule takes time.
 *
 * @param rules in the order of the table
 * @param sizes entries, each at least 1
 */
record Player(List<Rule> rules, List<Integer> sizes) {
  /**
   * Requests kept in memory, with what the optimum knows 16 bytes each: 44 million fit into 1 GB.
   */
  static final int MAX_TRACE = 50_000_000;

  /** Told what goes on. */
  interface Listener {
    /** One rule has played all requests at one size. */
    void played(Rule rule, int size, long requests, double percent);
  }

  Played play(Trace trace, Listener listener) {
    long[] requests = trace.toArray(MAX_TRACE);
    List<Curve> curves = new ArrayList<>();
    for (Rule rule : rules) {
      List<Double> percents = new ArrayList<>();
      for (int size : sizes) {
        double percent = percent(requests, rule, size);
        percents.add(percent);
        listener.played(rule, size, requests.length, percent);
      }
      curves.add(new Curve(rule, percents));
    }
    return new Played(trace.label(), requests.length, sizes, curves);
  }

  private static double percent(long[] requests, Rule rule, int size) {
    PolicySimulator cache = new PolicySimulator(rule.policy(size, requests), size);
    for (long key : requests) {
      cache.request(key);
    }
    return requests.length == 0 ? 0 : 100.0 * cache.hits() / requests.length;
  }
}
