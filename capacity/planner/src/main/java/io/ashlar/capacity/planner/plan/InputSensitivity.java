package io.ashlar.capacity.planner.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The effect of one uncertain input on a result, with all other inputs at their median.
 *
 * @param input name of the input
 * @param atLow the result, in base units, with the input at its 5th percentile
 * @param atHigh the result with the input at its 95th percentile
 */
public record InputSensitivity(String input, double atLow, double atHigh) {
  /** {@return the sensitivity of an entry to each input that changes it, the strongest first} */
  public static List<InputSensitivity> of(Plan plan, String name) {
    double atMedian = plan.value(name).quantity().value();
    TrialEvaluator trials = new TrialEvaluator(plan, List.of(name), 2);
    List<InputSensitivity> sensitivities = new ArrayList<>();
    trials
        .inputs()
        .forEach((input, column) -> {
          Range range = Objects.requireNonNull(plan.value(input).entry().range());
          // Evaluate the result at both ends of this input's range: index 0 is low, and 1 is high.
          double[] results = new double[2];
          for (int end = 0; end < 2; end++) {
            int index = end;
            column[0] = end == 0 ? range.percentile5() : range.percentile95();
            trials.run(
                1,
                month -> {
                  if (month == plan.reportedMonth(name)) {
                    results[index] = trials.column(name)[0];
                  }
                });
          }
          column[0] = range.median();
          double roundingTolerance = 1e-12 * Math.abs(atMedian);
          if (Math.abs(results[0] - atMedian) > roundingTolerance
              || Math.abs(results[1] - atMedian) > roundingTolerance) {
            sensitivities.add(new InputSensitivity(input, results[0], results[1]));
          }
        });
    sensitivities.sort(
        Comparator.comparingDouble(
            sensitivity -> -Math.abs(sensitivity.atHigh - sensitivity.atLow)));
    return sensitivities;
  }
}
