package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;

/** Formats the uncertainty ranges of a plan, so that all outputs show them in the same way. */
final class RangeFormatter {
  /** The note on the second row of a one-time cost that grows. */
  static final String FINAL_AMOUNT = "the final amount, as in the total";

  private RangeFormatter() {}

  /** {@return the 90% interval in the unit of the value, or "" if the value is certain} */
  static String interval(Plan plan, Value value) {
    return varies(plan, value) ? spread(plan, value).interval(value.shown()) : "";
  }

  /** {@return the median of the trials in the unit of the value, or "" if the value is certain} */
  static String median(Plan plan, Value value) {
    return varies(plan, value) ? spread(plan, value).figures(value.shown()).get(1) : "";
  }

  /** {@return a value, followed by its interval in parentheses if it has one} */
  static String withInterval(Plan plan, Value value) {
    return value.shown().text() + (varies(plan, value) ? " (" + interval(plan, value) + ")" : "");
  }

  /** {@return sentences on how to read the numbers, or "" for a plan without ranges and growth} */
  static String legend(Plan plan) {
    String month =
        plan.isGrowing() ? "Values are those of " + plan.heading().timeline().month(0) + ". " : "";
    if (!plan.isUncertain()) {
      return month.strip();
    }
    return month
        + "Each value uses the medians of the inputs; its own median and 90 %% interval come from %s trials with seed %s."
            .formatted(NumberFormatter.number(plan.sampling().trials()), plan.sampling().seed());
  }

  static boolean varies(Plan plan, Value value) {
    return plan.isUncertain(value.entry().name())
        && spread(plan, value).low() < spread(plan, value).high();
  }

  static SampleSummary spread(Plan plan, Value value) {
    return plan.simulation().spread(value);
  }
}
