package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.NoiseSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds signs that the machine did other work during a run. */
public final class OtherWork {
  private static final double LOAD_PER_CORE = 0.25;
  private static final double STEAL = 0.05;
  private static final double SLOWDOWN = 1.5;

  private OtherWork() {}

  /** Returns the signs as one line for readers, or empty if there are none. */
  public static Optional<String> signs(Results results) {
    List<String> signs = new ArrayList<>();
    Environment environment = results.environment();
    if (environment.loadAverage() > LOAD_PER_CORE * environment.cores()) {
      signs.add(
          String.format(
              Locale.ROOT,
              "load %.1f on %d cores before it",
              environment.loadAverage(),
              environment.cores()));
    }
    List<NoiseSample> samples =
        results.cases().stream().flatMap(measured -> measured.noise().stream()).toList();
    double steal = samples.stream().mapToDouble(NoiseSample::steal).max().orElse(0);
    if (steal > STEAL) {
      signs.add(
          String.format(
              Locale.ROOT, "the hypervisor took up to %.0f %% of the processor time", 100 * steal));
    }
    double fastest = samples.stream().mapToDouble(NoiseSample::spinMicros).min().orElse(1);
    double slowest = samples.stream().mapToDouble(NoiseSample::spinMicros).max().orElse(1);
    if (slowest > SLOWDOWN * fastest) {
      signs.add(
          String.format(
              Locale.ROOT, "the same work took up to %.1f times as long", slowest / fastest));
    }
    return signs.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", signs));
  }
}
