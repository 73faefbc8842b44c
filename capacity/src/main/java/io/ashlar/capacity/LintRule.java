package io.ashlar.capacity;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The mistakes that the linter finds in a model. */
public enum LintRule {
  /** An input that no result depends on and that is not marked as context. */
  UNUSED_INPUT("no result depends on an input"),
  /** A rounded value that other results are computed from. */
  EARLY_ROUNDING("a value is rounded before it is used"),
  /** A load of which only the average is known, or a peak below the average. */
  MISSING_PEAK("a load has no peak"),
  /** A stated ratio of two inputs that differs from their quotient. */
  RATIO_CONTRADICTION("a stated ratio contradicts the inputs"),
  /** A database that is sized for all reads although the model has a cache. */
  CACHE_IGNORED("a database is sized as if there were no cache"),
  /** A cache that holds all data instead of the working set. */
  CACHE_FOR_ALL_DATA("a cache is sized for all data"),
  /** A machine count that is not derived from the capacity of one machine. */
  UNDEFINED_CAPACITY("machines have no stated limit"),
  /** An input that multiplies a result twice. */
  DOUBLE_FACTOR("the same factor is applied twice"),
  /** Sizes in GB and in GiB in one result. */
  MIXED_UNITS("decimal and binary units are mixed"),
  /** Machines that are sized for the average although the peak is known. */
  MEAN_FOR_PEAK("machines are sized for the average load"),
  /** Machines whose utilization exceeds the model's target. */
  UTILIZATION("machines are used above their target"),
  /** An average of percentiles, which is not itself a percentile. */
  AVERAGED_PERCENTILES("percentiles are averaged"),
  /** A constant that converts a unit manually, although the model already converts it. */
  DOUBLE_CONVERSION("a unit is converted twice"),
  /** A fleet that runs close to its limit at the peak. */
  NO_HEADROOM("machines have no headroom"),
  /** A fleet that cannot carry its load after the loss of one of the model's zones. */
  NO_SPARE_ZONE("machines do not survive the loss of a zone"),
  /** Data that takes months or years to build up, but is billed in full from the first month. */
  STORAGE_BILLED_EARLY("storage is billed before it is filled");

  private final String summary;

  LintRule(String summary) {
    this.summary = summary;
  }

  /**
   * {@return the name in reports and in a model's {@code allow}, such as {@code early-rounding}}
   */
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** {@return what the rule finds, in a few words} */
  public String summary() {
    return summary;
  }

  /** {@return the names of all rules, in the order of this enum} */
  public static List<String> titles() {
    List<String> titles = new ArrayList<>();
    for (LintRule rule : values()) {
      titles.add(rule.title());
    }
    return titles;
  }
}
