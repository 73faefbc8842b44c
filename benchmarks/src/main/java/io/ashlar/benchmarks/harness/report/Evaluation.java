package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.CaseOutcome;
import io.ashlar.benchmarks.harness.Direction;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Role;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.goals.Goal;
import io.ashlar.benchmarks.harness.goals.GoalKind;
import io.ashlar.benchmarks.harness.goals.Goals;
import io.ashlar.benchmarks.harness.statistics.Interval;
import io.ashlar.benchmarks.harness.statistics.Ratios;
import io.ashlar.benchmarks.harness.statistics.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Turns rounds into rows: for each comparison its estimate, interval, goal and verdict.
 *
 * <p>An A/A pair is judged only by the headline metric. Its other metrics are not shown, because
 * each would have its own chance of one in twenty to report noise.
 *
 * <p>A result of ours without a goal and without a comparison is shown alone, so that the report
 * contains everything that was measured.
 */
public final class Evaluation {
  private final Goals goals;
  private final String jdk;

  /** Creates an evaluation with the goals, for measurements on the given version of the JDK. */
  public Evaluation(Goals goals, String jdk) {
    this.goals = goals;
    this.jdk = jdk;
  }

  /** Returns the rows of one case; none if it failed before its first round was complete. */
  public List<Row> rows(CaseOutcome outcome) {
    List<Row> rows = new ArrayList<>();
    if (outcome.rounds().isEmpty()) {
      return rows;
    }
    Case measured = outcome.planned().measured();
    for (Metric metric : measured.metrics()) {
      int before = rows.size();
      goals
          .absolute(measured.suite(), measured.name(), metric.name())
          .ifPresent(goal -> rows.add(alone(outcome, metric, goal)));
      for (Subject subject : outcome.planned().subjects()) {
        boolean headline = metric.equals(measured.metrics().get(0));
        if (subject.role() != Role.OURS && (headline || subject.role() != Role.TWIN)) {
          rows.add(comparison(outcome, metric, subject));
        }
      }
      if (rows.size() == before) {
        rows.add(alone(outcome, metric, null));
      }
    }
    return rows;
  }

  /**
   * Returns why the case failed: it ended early, or a comparison with a floor has no ratio. Without
   * this check, a missing ratio would pass.
   *
   * @return the reason, or null if the case has all required results
   */
  public @Nullable String failure(CaseOutcome outcome) {
    if (outcome.failure() != null) {
      return outcome.failure();
    }
    for (Metric metric : outcome.planned().measured().metrics()) {
      for (Subject subject : outcome.planned().subjects()) {
        Goal goal = goal(outcome, metric, subject);
        if (goal != null && goal.floor() != null && !areFinite(outcome.ratios(subject, metric))) {
          return String.format(
              Locale.ROOT,
              "%s against %s: floor=%s, but there is no ratio: ours=%s, theirs=%s",
              metric.name(),
              subject.name(),
              goal.floor(),
              Arrays.toString(outcome.values(outcome.planned().ours(), metric)),
              Arrays.toString(outcome.values(subject, metric)));
        }
      }
    }
    return null;
  }

  private @Nullable Goal goal(CaseOutcome outcome, Metric metric, Subject subject) {
    if (subject.role() == Role.BEFORE) {
      return null;
    }
    Case measured = outcome.planned().measured();
    return goals
        .against(measured.suite(), measured.name(), metric.name(), subject.name())
        .orElse(null);
  }

  private static boolean areFinite(double[] ratios) {
    return Arrays.stream(ratios).allMatch(Double::isFinite);
  }

  private Row alone(CaseOutcome outcome, Metric metric, @Nullable Goal goal) {
    Interval interval = value(outcome, outcome.planned().ours(), metric);
    int rounds = outcome.rounds().size();
    Double floor = goal == null ? null : goal.floor();
    Double target = goal == null ? null : goal.target();
    Verdict verdict =
        metric.direction() == Direction.LOWER_IS_BETTER
            ? Verdict.ofLower(interval, rounds, floor, target)
            : Verdict.ofHigher(interval, rounds, floor, target);
    return row(outcome, metric, null, null, null, interval, goal, verdict);
  }

  private Row comparison(CaseOutcome outcome, Metric metric, Subject subject) {
    Goal goal = goal(outcome, metric, subject);
    double theirs = value(outcome, subject, metric).estimate();
    double[] ratios = outcome.ratios(subject, metric);
    if (!areFinite(ratios)) {
      boolean promised = goal != null && goal.floor() != null;
      Verdict undecided = promised ? Verdict.INCONCLUSIVE : Verdict.SHOWN;
      return row(outcome, metric, subject, theirs, null, null, goal, undecided);
    }
    Interval ratio = Ratios.estimate(ratios);
    Verdict verdict = verdict(subject, ratio, ratios.length, goal);
    return row(outcome, metric, subject, theirs, ratio.estimate(), ratio, goal, verdict);
  }

  /** Returns the subject's value without the fractions that come from the harness. */
  private static Interval value(CaseOutcome outcome, Subject subject, Metric metric) {
    double[] values = outcome.values(subject, metric);
    return Ratios.value(Arrays.stream(values).map(metric::meaningful).toArray());
  }

  private static Verdict verdict(Subject subject, Interval ratio, int rounds, @Nullable Goal goal) {
    if (goal != null && goal.kind() == GoalKind.EXPERIMENT && subject.role() != Role.TWIN) {
      return Verdict.EXPERIMENT;
    }
    Double floor = goal == null ? null : goal.floor();
    Double target = goal == null ? null : goal.target();
    return switch (subject.role()) {
      case TWIN -> Verdict.ofTwins(ratio, rounds);
      case LIMIT -> Verdict.ofShare(ratio, rounds, floor, target);
      default -> Verdict.ofRatio(ratio, rounds, floor, target);
    };
  }

  private Row row(
      CaseOutcome outcome,
      Metric metric,
      @Nullable Subject subject,
      @Nullable Double theirs,
      @Nullable Double ratio,
      @Nullable Interval interval,
      @Nullable Goal goal,
      Verdict verdict) {
    boolean enough = outcome.rounds().size() >= Ratios.ROUNDS_FOR_AN_INTERVAL;
    Case measured = outcome.planned().measured();
    return new Row(
        measured.suite(),
        measured.name(),
        metric.name(),
        value(outcome, outcome.planned().ours(), metric).estimate(),
        theirs,
        subject == null ? null : subject.name(),
        subject == null ? null : subject.version(),
        ratio,
        interval == null || !enough ? null : interval.low(),
        interval == null || !enough ? null : interval.high(),
        goal == null ? null : goal.floor(),
        goal == null ? null : goal.target(),
        verdict.label(),
        jdk);
  }
}
