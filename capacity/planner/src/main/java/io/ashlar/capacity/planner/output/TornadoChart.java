package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.expression.Unit;
import io.ashlar.capacity.planner.plan.Costs;
import io.ashlar.capacity.planner.plan.InputSensitivity;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tornado charts: one bar for each uncertain input, sorted by how much the input changes a result.
 * The lengths and offsets of the SVG picture are in pixels.
 */
public final class TornadoChart {
  private static final int HALF_BAR_CHARACTERS = 12;
  private static final double PLOT_WIDTH = 420;
  private static final double MARGIN = 76;
  private static final double ROW_HEIGHT = 28;

  private final Plan plan;
  private final Value result;
  private final List<InputSensitivity> sensitivities;

  /** The largest finite distance from the result, to which bars are scaled. */
  private final double maxDeviation;

  private TornadoChart(Plan plan, String name) {
    this.plan = plan;
    this.result = plan.value(name);
    this.sensitivities = InputSensitivity.of(plan, name);
    this.maxDeviation =
        sensitivities.stream()
            .flatMap(sensitivity -> Stream.of(sensitivity.atLow(), sensitivity.atHigh()))
            .mapToDouble(value -> Math.abs(value - result.quantity().value()))
            .filter(Double::isFinite)
            .reduce(Double.MIN_NORMAL, Math::max);
  }

  /** {@return the chart of an entry for terminals} */
  public static String text(Plan plan, String name) {
    return new TornadoChart(plan, name).text();
  }

  /**
   * {@return the charts that the model names, or by default the chart of its total cost or last
   * uncertain result}
   */
  static List<Svg> pictures(Plan plan) {
    List<String> names = plan.heading().tornadoes();
    if (names.isEmpty()) {
      names =
          Stream.concat(plan.heading().summary().stream(), Stream.of(Costs.TOTAL))
              .filter(plan::isUncertain)
              .reduce((first, last) -> last)
              .stream()
              .toList();
    }
    return names.stream()
        .map(name -> new TornadoChart(plan, name))
        .filter(tornado -> !tornado.sensitivities.isEmpty())
        .map(TornadoChart::picture)
        .toList();
  }

  private String text() {
    String headline = plan.titleOf(result) + " = " + result.shown().text();
    if (sensitivities.isEmpty()) {
      return headline + " depends on no range; write an input as 150 KB to 300 KB\n";
    }
    int names =
        sensitivities.stream()
            .mapToInt(sensitivity -> sensitivity.input().length())
            .max()
            .orElse(0);
    String format =
        "%-"
            + Math.max(5, names)
            + "s %9s %"
            + HALF_BAR_CHARACTERS
            + "s|%-"
            + HALF_BAR_CHARACTERS
            + "s %9s\n";
    StringBuilder text = new StringBuilder(headline + "\n");
    text.append(format.formatted("input", "at 5 %", "", "", "at 95 %"));
    for (InputSensitivity sensitivity : sensitivities) {
      double left =
          Math.min(0, Math.min(offset(sensitivity.atLow()), offset(sensitivity.atHigh())));
      double right =
          Math.max(0, Math.max(offset(sensitivity.atLow()), offset(sensitivity.atHigh())));
      text.append(
          format.formatted(
              sensitivity.input(),
              figure(sensitivity.atLow()),
              "#".repeat((int) Math.round(-left * HALF_BAR_CHARACTERS)),
              "#".repeat((int) Math.round(right * HALF_BAR_CHARACTERS)),
              figure(sensitivity.atHigh())));
    }
    return text.toString();
  }

  private Svg picture() {
    String title = "What moves " + Charts.words(result.entry().name());
    double names =
        sensitivities.stream()
            .mapToDouble(sensitivity -> Svg.width(label(sensitivity)))
            .max()
            .orElse(0);
    double center = names + MARGIN + PLOT_WIDTH / 2;
    double bottom = 48 + ROW_HEIGHT * sensitivities.size();
    Svg svg = new Svg(Math.max(760, center + PLOT_WIDTH / 2 + MARGIN), bottom + 30, title);
    svg.text("strong", "start", 0, 16, title);
    svg.text("soft", "middle", center, 38, result.shown().text());
    double y = 48;
    for (InputSensitivity sensitivity : sensitivities) {
      svg.text("soft", "end", names, y + 15, label(sensitivity));
      double low = center + offset(sensitivity.atLow()) * PLOT_WIDTH / 2;
      double high = center + offset(sensitivity.atHigh()) * PLOT_WIDTH / 2;
      svg.rectangle(
          "bar", Math.min(low, center), y + 3, Math.abs(low - center), ROW_HEIGHT - 11, 0);
      svg.rectangle(
          "point", Math.min(high, center), y + 3, Math.abs(high - center), ROW_HEIGHT - 11, 0);
      double left = Math.min(center, Math.min(low, high)) - 6;
      double right = Math.max(center, Math.max(low, high)) + 6;
      svg.text(
          "", "end", left, y + 16, figure(Math.min(sensitivity.atLow(), sensitivity.atHigh())));
      svg.text(
          "", "start", right, y + 16, figure(Math.max(sensitivity.atLow(), sensitivity.atHigh())));
      y += ROW_HEIGHT;
    }
    svg.path("whisker", "M%s 44 V%s".formatted(Svg.at(center), Svg.at(bottom)));
    svg.rectangle("bar", 0, bottom + 9, 11, 11, 0)
        .text("soft", "start", 16, bottom + 19, "input at 5 %");
    svg.rectangle("point", 116, bottom + 9, 11, 11, 0)
        .text("soft", "start", 132, bottom + 19, "input at 95 %");
    return svg;
  }

  private String label(InputSensitivity sensitivity) {
    Value input = plan.value(sensitivity.input());
    return Charts.words(sensitivity.input())
        + ", "
        + Unit.join(RangeFormatter.interval(plan, input), input.shown().unit());
  }

  /** {@return the distance from the result, from -1 to 1} */
  private double offset(double value) {
    return Math.clamp((value - result.quantity().value()) / maxDeviation, -1, 1);
  }

  private String figure(double value) {
    double number = value / result.shown().factor();
    boolean isCount = number == Math.rint(number) && number < 1e4;
    double ratio = Math.abs(result.quantity().value()) / maxDeviation;
    return NumberFormatter.rounded(number, isCount ? 4 : SampleSummary.digits(ratio));
  }
}
