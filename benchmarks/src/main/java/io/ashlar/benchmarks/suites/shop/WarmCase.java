package io.ashlar.benchmarks.suites.shop;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A case without a peer whose system is started and warmed up once, because that takes a minute or
 * more. Its intervals show the noise of the machine, but not the differences between starts.
 */
public class WarmCase implements Case {
  /** One round of a case. */
  public interface Workload {
    Map<String, Double> measure() throws IOException, InterruptedException;
  }

  /** Starts the system, prepares its data, and warms it up. */
  public interface Setup {
    Workload prepare(Session session) throws IOException, InterruptedException;
  }

  private final String suite;
  private final String name;
  private final String title;
  private final List<Metric> metrics;
  private final Setup setup;
  private @Nullable Workload workload;

  public WarmCase(String suite, String name, String title, List<Metric> metrics, Setup setup) {
    this.suite = suite;
    this.name = name;
    this.title = title;
    this.metrics = metrics;
    this.setup = setup;
  }

  @Override
  public String suite() {
    return suite;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String title() {
    return title;
  }

  @Override
  public List<Subject> subjects() {
    return List.of(Subject.ours("ashlar", "the " + suite, "this checkout"));
  }

  @Override
  public List<Metric> metrics() {
    return metrics;
  }

  @Override
  public Measurement measure(Subject subject, Round round) throws InterruptedException {
    try {
      if (workload == null) {
        workload = setup.prepare(round.session());
      }
      return Measurement.of(workload.measure());
    } catch (IOException e) {
      throw new MeasurementException("the " + suite + " has failed: " + e, e);
    }
  }
}
