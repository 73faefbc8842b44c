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

/** Tornado charts: one bar for each uncertain input, the one that moves a result most on top. */
public final class TornadoChart {
  private static final int HALF_BAR = 12;
  private static final double PLOT = 420;
  private static final double MARGIN = 76;
  private static final double ROW = 28;

  private final Plan plan;
  private final Value result;
  private final List<InputSensitivity> swings;

  /** The largest finite distance from the result, to which bars are scaled. */
  private final double reach;

  private TornadoChart(Plan plan, String name) {
    this.plan = plan;
    this.result = plan.value(name);
    this.swings = InputSensitivity.of(plan, name);
    this.reach =
        swings.stream()
            .flatMap(swing -> Stream.of(swing.atLow(), swing.atHigh()))
            .mapToDouble(value -> Math.abs(value - result.quantity().value()))
            .filter(Double::isFinite)
            .reduce(Double.MIN_NORMAL, Math::max);
  }

  /** {@return the chart of an entry for terminals} */
  public static String text(Plan plan, String name) {
    return new TornadoChart(plan, name).text();
  }

  /** {@return the charts that the model names, or else that of its total cost or last result} */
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
        .filter(tornado -> !tornado.swings.isEmpty())
        .map(TornadoChart::picture)
        .toList();
  }

  private String text() {
    String head = result.entry().name() + " = " + result.shown().text();
    if (swings.isEmpty()) {
      return head + " depends on no range; write an input as 150 KB to 300 KB\n";
    }
    int names = swings.stream().mapToInt(swing -> swing.input().length()).max().orElse(0);
    String format =
        "%-" + Math.max(5, names) + "s %9s %" + HALF_BAR + "s|%-" + HALF_BAR + "s %9s\n";
    StringBuilder text = new StringBuilder(head + "\n");
    text.append(format.formatted("input", "at 5 %", "", "", "at 95 %"));
    for (InputSensitivity swing : swings) {
      double left = Math.min(0, Math.min(offset(swing.atLow()), offset(swing.atHigh())));
      double right = Math.max(0, Math.max(offset(swing.atLow()), offset(swing.atHigh())));
      text.append(
          format.formatted(
              swing.input(),
              figure(swing.atLow()),
              "#".repeat((int) Math.round(-left * HALF_BAR)),
              "#".repeat((int) Math.round(right * HALF_BAR)),
              figure(swing.atHigh())));
    }
    return text.toString();
  }

  private Svg picture() {
    String title = "What moves " + Charts.words(result.entry().name());
    double names = swings.stream().mapToDouble(swing -> Svg.width(label(swing))).max().orElse(0);
    double center = names + MARGIN + PLOT / 2;
    double bottom = 48 + ROW * swings.size();
    Svg svg = new Svg(Math.max(760, center + PLOT / 2 + MARGIN), bottom + 30, title);
    svg.text("strong", "start", 0, 16, title);
    svg.text("soft", "middle", center, 38, result.shown().text());
    double y = 48;
    for (InputSensitivity swing : swings) {
      svg.text("soft", "end", names, y + 15, label(swing));
      double low = center + offset(swing.atLow()) * PLOT / 2;
      double high = center + offset(swing.atHigh()) * PLOT / 2;
      svg.rectangle("bar", Math.min(low, center), y + 3, Math.abs(low - center), ROW - 11, 0);
      svg.rectangle("point", Math.min(high, center), y + 3, Math.abs(high - center), ROW - 11, 0);
      double left = Math.min(center, Math.min(low, high)) - 6;
      double right = Math.max(center, Math.max(low, high)) + 6;
      svg.text("", "end", left, y + 16, figure(Math.min(swing.atLow(), swing.atHigh())));
      svg.text("", "start", right, y + 16, figure(Math.max(swing.atLow(), swing.atHigh())));
      y += ROW;
    }
    svg.path("whisker", "M%s 44 V%s".formatted(Svg.at(center), Svg.at(bottom)));
    svg.rectangle("bar", 0, bottom + 9, 11, 11, 0)
        .text("soft", "start", 16, bottom + 19, "input at 5 %");
    svg.rectangle("point", 116, bottom + 9, 11, 11, 0)
        .text("soft", "start", 132, bottom + 19, "input at 95 %");
    return svg;
  }

  private String label(InputSensitivity swing) {
    Value input = plan.value(swing.input());
    return Charts.words(swing.input())
        + ", "
        + Unit.join(RangeFormatter.interval(plan, input), input.shown().unit());
  }

  /** {@return the distance from the result, from -1 to 1} */
  private double offset(double value) {
    return Math.max(-1, Math.min(1, (value - result.quantity().value()) / reach));
  }

  private String figure(double value) {
    double number = value / result.shown().factor();
    boolean isCount = number == Math.rint(number) && number < 1e4;
    double ratio = Math.abs(result.quantity().value()) / reach;
    return NumberFormatter.rounded(number, isCount ? 4 : SampleSummary.digits(ratio));
  }
}
