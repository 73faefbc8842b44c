package io.ashlar.benchmarks.simulators.eviction;

import java.util.List;

/**
 * The results for one trace: the hit ratio of each policy at each cache size.
 *
 * @param trace its label
 * @param requests how many it has
 * @param sizes entries the caches could hold
 * @param curves one a rule
 */
record Played(String trace, long requests, List<Integer> sizes, List<Curve> curves) {

  /**
   * One rule.
   *
   * @param rule which
   * @param percents hits in percent of the requests, one a size
   */
  record Curve(Rule rule, List<Double> percents) {}
}
