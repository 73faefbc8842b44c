package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.planner.expression.Function;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The functions of a model as formulas for spreadsheets, in English names with commas. Each formula
 * computes the same as its {@link Function}.
 */
final class SheetFunctions {
  /** Puts values side by side into cells of a spreadsheet and returns their range. */
  @FunctionalInterface
  interface Sample {
    String range(List<String> formulas);
  }

  /** Cells or formulas, in base units. */
  private final List<String> arguments;

  private final Sample sample;

  SheetFunctions(List<String> arguments, Sample sample) {
    this.arguments = arguments;
    this.sample = sample;
  }

  /** {@return the formula, or an empty string if spreadsheets cannot compute the function} */
  String call(Function function) {
    int values = arguments.size() - 1;
    return switch (function) {
      case CEIL -> inSteps(1, SheetFunctions::whole);
      case FLOOR -> inSteps(1, x -> "INT((" + x + ")+" + noise(x) + ")");
      case ROUND -> inSteps(1, x -> "ROUND((" + x + ")+" + noise(x) + ",0)");
      case SIGNIFICANT -> inSteps(2, this::significant);
      case MIN -> "MIN(" + String.join(",", arguments) + ")";
      case MAX -> "MAX(" + String.join(",", arguments) + ")";
      case SERIES -> "PRODUCT(" + String.join(",", arguments) + ")";
      case AVERAGE_RATE -> factors("%s*%s/86400");
      case PEAK_RATE -> factors("%s*%s/86400*%s");
      case TRANSACTIONS, THROUGHPUT, RESPONSE_TIME -> factors("%s/%s");
      case IN_FLIGHT, BANDWIDTH, CACHE_SIZE -> factors("%s*%s");
      case STORAGE -> storage();
      case SERVERS, DATABASE_PRIMARIES -> whole(factors("%s/%s") + over(2));
      case DATABASE_REPLICAS -> whole(factors("%s*(1-%s)/%s") + over(3));
      case CACHE_NODES -> whole(factors("%s*%s/%s"));
      case WITH_SPARE_ZONE ->
          whole(whole(arguments.get(0)) + "/(" + arguments.get(1) + "-1)") + factors("*%2$s");
      case WAITING_PROBABILITY -> erlangC();
      case QUEUE_WAIT -> erlangC() + factors("*%2$s/(%3$s-%1$s*%2$s)");
      case PARALLEL -> factors("(1-(1-%2$s)^%1$s)*%3$s");
      case AT_LEAST ->
          "(1-BINOMDIST(%s-1,%s,%s,TRUE))".formatted(arguments.toArray()) + factors("*%4$s");
      case DOWNTIME -> factors("(1-%s)*%s");
      case PERCENTILE_NEAREST_RANK ->
          "SMALL(" + range() + ",MAX(1," + whole(values + factors("*%s")) + "))";
      case PERCENTILE_R6 -> interpolated((values + 1) + factors("*%s"));
      case PERCENTILE_R7 -> interpolated((values - 1) + factors("*%s+1"));
      case ACCUMULATED, QUEUE_RESPONSE, QUEUE_SERVERS, LRU_HIT_RATIO, TTL_HIT_RATIO, TOP_SHARE ->
          "";
    };
  }

  private String significant(String x) {
    return "ROUND(%1$s,%2$s-1-INT(LOG10((%1$s)+((%1$s)=0))))".formatted(x, arguments.get(1));
  }

  private String storage() {
    String years = factor(1) + "/31536000";
    String sum =
        arguments.size() > 3
            ? "IF((%1$s)=0,%2$s,((1+%1$s)^INT(%2$s)-1)/MAX(%1$s,1E-300)+(%2$s-INT(%2$s))*(1+%1$s)^INT(%2$s))"
                .formatted(arguments.get(3), years)
            : years;
    return factor(0) + "*31536000*" + sum + "*" + factor(2);
  }

  /** Derives Erlang C from Erlang B, which is a Poisson probability over its cumulative sum. */
  private String erlangC() {
    String load = factors("%s*%s");
    String cumulative = "POISSON(%s,%s,TRUE)".formatted(factor(2), load);
    String busy = "POISSON(%s,%s,FALSE)".formatted(factor(2), load);
    return "IF(%1$s>=%2$s,1,%3$s/(%4$s-%1$s/%2$s*(%4$s-%3$s)))"
        .formatted(load, factor(2), busy, cumulative);
  }

  private String interpolated(String position) {
    String range = range();
    int count = arguments.size() - 1;
    String rank = "MIN(MAX(" + position + ",1)," + count + ")";
    String below = "SMALL(" + range + ",INT(" + rank + "))";
    String above = "SMALL(" + range + ",MIN(INT(" + rank + ")+1," + count + "))";
    return below + "+(" + rank + "-INT(" + rank + "))*(" + above + "-" + below + ")";
  }

  /** {@return the range with the values of a percentile} */
  private String range() {
    return sample.range(arguments.subList(1, arguments.size()));
  }

  private String inSteps(int step, UnaryOperator<String> rounding) {
    return arguments.size() > step
        ? rounding.apply(factor(0) + over(step)) + "*" + factor(step)
        : rounding.apply(arguments.get(0));
  }

  /** {@return the division by an optional argument, or an empty string} */
  private String over(int index) {
    return arguments.size() > index ? "/" + factor(index) : "";
  }

  /** Fills a format with the arguments, each in parentheses if it needs them. */
  @SuppressWarnings("AnnotateFormatMethod") // The arguments are those of the call in the model.
  private String factors(String format) {
    return format.formatted(arguments.stream().map(SheetFunctions::enclosed).toArray());
  }

  private String factor(int index) {
    return enclosed(arguments.get(index));
  }

  private static String enclosed(String formula) {
    return formula.matches("[A-Za-z_][A-Za-z0-9_]*|[0-9.]+") ? formula : "(" + formula + ")";
  }

  private static String whole(String formula) {
    return "ROUNDUP(ROUND((" + formula + ")-" + noise(formula) + ",10),0)";
  }

  /** {@return the tolerance of {@link Fleet#whole} as a formula} */
  private static String noise(String formula) {
    return "MIN((" + formula + ")*1E-9,0.001)";
  }
}
