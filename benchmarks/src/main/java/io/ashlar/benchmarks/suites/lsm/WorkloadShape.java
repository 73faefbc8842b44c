package io.ashlar.benchmarks.suites.lsm;

/**
 * A core workload of the Yahoo! Cloud Serving Benchmark (Cooper et al., SoCC 2010), as percentages
 * of its operations. The rest are reads.
 *
 * @param updates writes of a present key
 * @param inserts writes of a new key
 * @param scans reads of up to a hundred consecutive entries
 * @param changes reads of a value followed by a write
 * @param latest whether the newest keys are the most popular ones
 */
record WorkloadShape(int updates, int inserts, int scans, int changes, boolean latest) {
  static final WorkloadShape A = new WorkloadShape(50, 0, 0, 0, false);
  static final WorkloadShape B = new WorkloadShape(5, 0, 0, 0, false);
  static final WorkloadShape C = new WorkloadShape(0, 0, 0, 0, false);
  static final WorkloadShape D = new WorkloadShape(0, 5, 0, 0, true);
  static final WorkloadShape E = new WorkloadShape(0, 5, 95, 0, false);
  static final WorkloadShape F = new WorkloadShape(0, 0, 0, 50, false);
}
