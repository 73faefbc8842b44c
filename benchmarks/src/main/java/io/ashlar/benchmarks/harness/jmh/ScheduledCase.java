package io.ashlar.benchmarks.harness.jmh;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Conditions;
import io.ashlar.benchmarks.harness.Measurement;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Role;
import io.ashlar.benchmarks.harness.Round;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.fork.Schedule;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A case whose requests come by a schedule, at a rate that each subject can bear. Before the first
 * round, each subject runs without a schedule, and the rate becomes a share of the slowest one's.
 *
 * @param work what is counted in the end; its {@link io.ashlar.benchmarks.harness.fork.Counting}
 *     asks {@link Schedule} for the rate
 * @param share the share of the slowest subject's highest rate, above 0 and at most 1
 */
public record ScheduledCase(CountCase work, double share) implements Case {
  /** Checks the share. */
  public ScheduledCase {
    if (!(share > 0) || share > 1) {
      throw new IllegalArgumentException("share=" + share + ", must be in (0, 1]");
    }
  }

  @Override
  public String suite() {
    return work.suite();
  }

  @Override
  public String name() {
    return work.name();
  }

  @Override
  public String title() {
    return work.title();
  }

  @Override
  public List<Subject> subjects() {
    return work.subjects();
  }

  @Override
  public List<Metric> metrics() {
    return work.metrics();
  }

  @Override
  public Optional<String> missing(Subject subject) {
    return work.missing(subject);
  }

  @Override
  public Conditions prepare(List<Subject> planned, Session session) throws InterruptedException {
    Round before = new Round(0, 0, Conditions.NONE, session);
    double slowest = Double.MAX_VALUE;
    for (Subject subject : planned) {
      if (subject.role() != Role.TWIN) {
        Measurement highest = work.measure(subject, before);
        slowest = Math.min(slowest, highest.values().getOrDefault(Schedule.RATE, 0.0));
      }
    }
    return new Conditions(Map.of(Schedule.RATE, Long.toString(Math.round(share * slowest))));
  }

  @Override
  public Measurement measure(Subject subject, Round round) throws InterruptedException {
    String rate = round.conditions().value(Schedule.RATE);
    return work.withFlags(Schedule.flag(rate)).measure(subject, round);
  }
}
