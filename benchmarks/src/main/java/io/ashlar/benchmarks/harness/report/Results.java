package io.ashlar.benchmarks.harness.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.ashlar.benchmarks.harness.NoiseSample;
import io.ashlar.benchmarks.harness.statistics.Verdict;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All results of a run, as written to {@code results.json}.
 *
 * @param schemaVersion version of this structure, raised when a reader of the old version would
 *     misunderstand the new one
 * @param effort the effort: {@code quick}, {@code look} or {@code full}
 * @param started start of the run in ISO 8601, UTC
 * @param seed determines the order within the rounds
 * @param environment the environment of the run
 * @param noisySuites suites whose A/A pair was different, and then also those without a pair; do
 *     not quote their results
 * @param rows the comparisons
 * @param cases the measured cases, in order
 * @param raw every measurement as its tool reported it
 */
public record Results(
    int schemaVersion,
    String effort,
    String started,
    long seed,
    Environment environment,
    List<String> noisySuites,
    List<Row> rows,
    List<MeasuredCase> cases,
    List<RawMeasurement> raw) {

  /** The current version. */
  public static final int SCHEMA_VERSION = 1;

  public Results {
    noisySuites = List.copyOf(noisySuites);
    rows = List.copyOf(rows);
    cases = List.copyOf(cases);
    raw = List.copyOf(raw);
  }

  /**
   * Returns whether a floor was certainly missed. Nothing is certain in a noisy suite, whatever the
   * intervals say. The exceptions are goals for our own bytes or counts, which noise does not
   * change.
   */
  public boolean floorMissed() {
    return rows.stream().anyMatch(row -> isMissed(row) && !isInDoubt(row));
  }

  /** Returns the rows that missed their floor in a noisy suite and have to be measured again. */
  public List<Row> missedInDoubt() {
    return rows.stream().filter(row -> isMissed(row) && isInDoubt(row)).toList();
  }

  private static boolean isMissed(Row row) {
    return row.verdict().equals(Verdict.MISSED.label());
  }

  private boolean isInDoubt(Row row) {
    return noisySuites.contains(row.suite()) && (row.peerName() != null || !isExact(row));
  }

  private boolean isExact(Row row) {
    return cases.stream()
        .filter(c -> c.has(row))
        .flatMap(c -> c.metrics().stream())
        .anyMatch(metric -> metric.name().equals(row.metric()) && metric.exact());
  }

  /** Returns whether a case ended without its results. */
  public boolean failed() {
    return cases.stream().anyMatch(measured -> measured.failure() != null);
  }

  /**
   * A case of the run.
   *
   * @param suite the suite
   * @param caseName the case
   * @param title what was measured
   * @param rounds number of rounds
   * @param conditions the conditions fixed before them
   * @param metrics the metrics, with their units
   * @param subjects the subjects, ours first
   * @param noise the state of the machine before each round
   * @param failure the reason why it ended early, or null
   * @param skipped what the machine lacks for it, or null
   */
  public record MeasuredCase(
      String suite,
      @JsonProperty("case") String caseName,
      String title,
      int rounds,
      Map<String, String> conditions,
      List<MeasuredMetric> metrics,
      List<MeasuredSubject> subjects,
      List<NoiseSample> noise,
      @Nullable String failure,
      @Nullable String skipped) {

    /** Returns whether a row is a result of this case. */
    boolean has(Row row) {
      return suite.equals(row.suite()) && caseName.equals(row.caseName());
    }
  }

  /**
   * A metric of a case.
   *
   * @param name its name
   * @param unit unit of its results
   * @param lowerIsBetter whether lower values are better
   * @param exact whether a busy machine does not change its results
   */
  public record MeasuredMetric(String name, String unit, boolean lowerIsBetter, boolean exact) {}

  /**
   * A subject of a case.
   *
   * @param name its name in the rows
   * @param title its name for readers
   * @param version its version
   * @param role its role in the comparison
   */
  public record MeasuredSubject(String name, String title, String version, String role) {}

  /**
   * One measurement.
   *
   * @param caseName the case, with its suite
   * @param round the round
   * @param subject the subject
   * @param values its results
   * @param report the report of the tool, verbatim
   */
  public record RawMeasurement(
      @JsonProperty("case") String caseName,
      int round,
      String subject,
      Map<String, Double> values,
      @JsonRawValue String report) {}
}
