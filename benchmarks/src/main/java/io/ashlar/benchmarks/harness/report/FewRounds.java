package io.ashlar.benchmarks.harness.report;

import io.ashlar.benchmarks.harness.report.Results.MeasuredCase;
import io.ashlar.benchmarks.harness.statistics.Ratios;
import io.ashlar.benchmarks.harness.statistics.SignedRank;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** The limits of a run with fewer rounds than a verdict needs. */
public final class FewRounds {

  private FewRounds() {}

  /**
   * Returns how certain the results of the run are, as one line for readers; empty if each case has
   * enough rounds for verdicts.
   */
  public static Optional<String> remark(Results results) {
    OptionalInt fewest =
        results.cases().stream().mapToInt(MeasuredCase::rounds).filter(n -> n > 0).min();
    if (fewest.isEmpty() || fewest.getAsInt() >= Ratios.ROUNDS_FOR_A_VERDICT) {
      return Optional.empty();
    }
    int rounds = fewest.getAsInt();
    String worth =
        rounds < Ratios.ROUNDS_FOR_AN_INTERVAL
            ? "too few for intervals"
            : String.format(
                Locale.ROOT,
                "the intervals contain the true ratio in %d of 100 runs",
                (int) (100 * SignedRank.coverage(rounds, Ratios.CONFIDENCE)));
    return Optional.of(
        (rounds == 1 ? "1 round: " : rounds + " rounds: ")
            + worth
            + ". Goals are judged from 7 rounds on (--full)");
  }
}
