package io.ashlar.benchmarks.suites.coordination;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Counting;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** One measurement in a fork. It checks the work that it measures. */
abstract class Workload implements Counting {
  abstract Map<String, Double> run(Backend backend) throws Exception;

  @Override
  public Map<String, Double> count(String adapter) throws IOException {
    try {
      return run(Adapters.create(adapter, Backend.class));
    } catch (Exception e) {
      throw new IOException(e);
    }
  }

  /** Returns the kind of this fork, for {@link Servers#warmUp}. */
  String kind(Backend backend) {
    return getClass().getSimpleName() + backend.getClass().getSimpleName();
  }

  /** Returns a percentile by the nearest rank, in milliseconds. */
  static double percentile(List<Long> nanos, double share) {
    return nanos.stream().sorted().toList().get((int) Math.ceil(share * nanos.size()) - 1) / 1e6;
  }
}
