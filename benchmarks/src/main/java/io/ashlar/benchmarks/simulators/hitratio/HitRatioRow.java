package io.ashlar.benchmarks.simulators.hitratio;

import java.util.List;

/**
 * The hit ratios for one trace and one size.
 *
 * @param trace label of the trace
 * @param requests number of its requests
 * @param size capacity of each cache in entries
 * @param percents share of the requests that were hits, from 0 to 100, for each policy
 */
record HitRatioRow(String trace, long requests, int size, List<Double> percents) {}
