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
    int valueCount = arguments.size() - 1;
    return switch (function) {
      case CEIL -> roundToStep(1, SheetFunctions::roundUp);
      case FLOOR -> roundToStep(1, x -> "INT((" + x + ")+" + tolerance(x) + ")");
      case ROUND -> roundToStep(1, x -> "ROUND((" + x + ")+" + tolerance(x) + ",0)");
      case SIGNIFICANT -> roundToStep(2, this::significant);
      case MIN -> "MIN(" + String.join(",", arguments) + ")";
      case MAX -> "MAX(" + String.join(",", arguments) + ")";
      case SERIES -> "PRODUCT(" + String.join(",", arguments) + ")";
      case AVERAGE_RATE -> fillInArguments("%s*%s/86400");
      case PEAK_RATE -> fillInArguments("%s*%s/86400*%s");
      case TRANSACTIONS, THROUGHPUT, RESPONSE_TIME -> fillInArguments("%s/%s");
      case IN_FLIGHT, BANDWIDTH, CACHE_SIZE -> fillInArguments("%s*%s");
      case STORAGE -> storage();
      case SERVERS, DATABASE_PRIMARIES -> roundUp(fillInArguments("%s/%s") + dividedByArgument(2));
      case DATABASE_REPLICAS -> roundUp(fillInArguments("%s*(1-%s)/%s") + dividedByArgument(3));
      case CACHE_NODES -> roundUp(fillInArguments("%s*%s/%s"));
      case WITH_SPARE_ZONE ->
          roundUp(roundUp(arguments.get(0)) + "/(" + arguments.get(1) + "-1)")
              + fillInArguments("*%2$s");
      case WAITING_PROBABILITY -> erlangC();
      case QUEUE_WAIT -> erlangC() + fillInArguments("*%2$s/(%3$s-%1$s*%2$s)");
      case PARALLEL -> fillInArguments("(1-(1-%2$s)^%1$s)*%3$s");
      case AT_LEAST ->
          "(1-BINOMDIST(%s-1,%s,%s,TRUE))".formatted(arguments.toArray())
              + fillInArguments("*%4$s");
      case DOWNTIME -> fillInArguments("(1-%s)*%s");
      case PERCENTILE_NEAREST_RANK ->
          "SMALL(" + range() + ",MAX(1," + roundUp(valueCount + fillInArguments("*%s")) + "))";
      case PERCENTILE_R6 -> interpolated((valueCount + 1) + fillInArguments("*%s"));
      case PERCENTILE_R7 -> interpolated((valueCount - 1) + fillInArguments("*%s+1"));
      case ACCUMULATED, QUEUE_RESPONSE, QUEUE_SERVERS, LRU_HIT_RATIO, TTL_HIT_RATIO, TOP_SHARE ->
          "";
    };
  }

  private String significant(String x) {
    return "ROUND(%1$s,%2$s-1-INT(LOG10((%1$s)+((%1$s)=0))))".formatted(x, arguments.get(1));
  }

  private String storage() {
    // 31536000 is the number of seconds in a year.
    String years = argument(1) + "/31536000";
    String sum =
        arguments.size() > 3
            ? "IF((%1$s)=0,%2$s,((1+%1$s)^INT(%2$s)-1)/MAX(%1$s,1E-300)+(%2$s-INT(%2$s))*(1+%1$s)^INT(%2$s))"
                .formatted(arguments.get(3), years)
            : years;
    return argument(0) + "*31536000*" + sum + "*" + argument(2);
  }

  /** Derives Erlang C from Erlang B, which is a Poisson probability over its cumulative sum. */
  private String erlangC() {
    String load = fillInArguments("%s*%s");
    String cumulative = "POISSON(%s,%s,TRUE)".formatted(argument(2), load);
    String busy = "POISSON(%s,%s,FALSE)".formatted(argument(2), load);
    return "IF(%1$s>=%2$s,1,%3$s/(%4$s-%1$s/%2$s*(%4$s-%3$s)))"
        .formatted(load, argument(2), busy, cumulative);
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

  /** Rounds the first argument, to a multiple of the optional argument at {@code stepIndex}. */
  private String roundToStep(int stepIndex, UnaryOperator<String> rounding) {
    return arguments.size() > stepIndex
        ? rounding.apply(argument(0) + dividedByArgument(stepIndex)) + "*" + argument(stepIndex)
        : rounding.apply(arguments.get(0));
  }

  /** {@return the division by an optional argument, or an empty string} */
  private String dividedByArgument(int index) {
    return arguments.size() > index ? "/" + argument(index) : "";
  }

  /** Fills a format with the arguments, each in parentheses if it needs them. */
  @SuppressWarnings("AnnotateFormatMethod") // The arguments are those of the call in the model.
  private String fillInArguments(String format) {
    return format.formatted(arguments.stream().map(SheetFunctions::enclosed).toArray());
  }

  private String argument(int index) {
    return enclosed(arguments.get(index));
  }

  private static String enclosed(String formula) {
    return formula.matches("[A-Za-z_][A-Za-z0-9_]*|[0-9.]+") ? formula : "(" + formula + ")";
  }

  private static String roundUp(String formula) {
    return "ROUNDUP(ROUND((" + formula + ")-" + tolerance(formula) + ",10),0)";
  }

  /** {@return the tolerance of {@link Fleet#whole} as a formula} */
  private static String tolerance(String formula) {
    return "MIN((" + formula + ")*1E-9,0.001)";
  }
}
