package io.ashlar.benchmarks.suites.messaging;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.Counting;
import java.io.IOException;
import java.util.Map;

/** One measurement in a fork. It fails unless all of its work was done, and done once. */
public interface Workload {
  /** The metric of most cases, in operations a second. */
  String RATE = "rate";

  /** The payload of every message and task. */
  String PAYLOAD = "x".repeat(200);

  /** Does the work, and returns the metrics. */
  Map<String, Double> run() throws Exception;

  /** Runs a workload for the harness. */
  final class Runner implements Counting, Conformance {
    /** Does nothing, because a workload checks the work that is measured. */
    @Override
    public void check(String adapter) {}

    @Override
    public Map<String, Double> count(String adapter) throws IOException {
      try {
        return Adapters.create(adapter, Workload.class).run();
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }
}
