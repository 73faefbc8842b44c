package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.plan.DisplayValue;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Simulation;
import io.ashlar.capacity.planner.plan.Timeline;
import io.ashlar.capacity.planner.plan.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Renders the monthly values of entries, and the dates at which they reach their limits. */
public final class ForecastRenderer {
  static final List<String> LIMIT_COLUMNS =
      List.of("entry", "maximum", "5 % by", "50 % by", "95 % by", "at the end");

  private static final int LABEL_STEPS = 6;
  private static final double WIDTH = 760;
  private static final double HEIGHT = 300;
  private static final double LEFT = 70;
  private static final double TOP = 36;
  private static final double RIGHT = WIDTH - 36;
  private static final double BOTTOM = HEIGHT - 52;

  private ForecastRenderer() {}

  /** {@return tables for terminals; without names, those of the plan's own forecasts} */
  public static String text(Plan plan, List<String> names) {
    List<Value> values =
        (names.isEmpty() ? plan.forecasts() : names).stream().map(plan::value).toList();
    if (values.isEmpty() && plan.heading().timeline().limits().isEmpty()) {
      throw new IllegalArgumentException(
          plan.heading().file()
              + (plan.isGrowing()
                  ? " has no growing cost and no `limits`; name the entries to forecast"
                  : " has nothing to forecast; give an input a `growth`, or add `limits`"));
    }
    Simulation simulation = names.isEmpty() ? plan.simulation() : Simulation.of(plan, names);
    StringJoiner parts = new StringJoiner("\n");
    for (Value value : values) {
      List<List<String>> rows = new ArrayList<>(List.of(List.of("", "5 %", "median", "95 %")));
      List<SampleSummary> summaries = simulation.forecast(value.entry().name());
      DisplayValue shown = plan.shown(value, summaries.getLast().median());
      for (int month : labeledMonths(summaries.size())) {
        List<String> row = new ArrayList<>(List.of(plan.heading().timeline().month(month)));
        row.addAll(summaries.get(month).figures(shown));
        rows.add(row);
      }
      parts.add(title(value.entry().name(), shown) + "\n" + alignColumns(rows));
    }
    if (!plan.heading().timeline().limits().isEmpty()) {
      parts.add(limitsText(plan));
    }
    return parts.toString();
  }

  /** {@return the table of limits for terminals} */
  static String limitsText(Plan plan) {
    List<List<String>> rows = new ArrayList<>(List.of(LIMIT_COLUMNS));
    rows.addAll(limits(plan));
    return "Probability that a maximum is reached\n" + alignColumns(rows);
  }

  /** {@return a row of {@link #LIMIT_COLUMNS} for each limit} */
  static List<List<String>> limits(Plan plan) {
    List<List<String>> rows = new ArrayList<>();
    Timeline timeline = plan.heading().timeline();
    timeline
        .limits()
        .forEach((name, limit) -> {
          double[] reached = plan.simulation().reached(name);
          List<String> row = new ArrayList<>(List.of(name, plan.value(limit).shown().text()));
          for (double probability : new double[] {0.05, 0.5, 0.95}) {
            row.add(
                IntStream.range(0, reached.length)
                    .filter(month -> reached[month] >= probability)
                    .mapToObj(timeline::month)
                    .findFirst()
                    .orElse("-"));
          }
          row.add(NumberFormatter.rounded(100 * reached[reached.length - 1], 2) + " %");
          rows.add(row);
        });
    return rows;
  }

  /** {@return a fan chart for each of the plan's forecasts} */
  static List<Svg> pictures(Plan plan) {
    return plan.forecasts().stream().map(name -> picture(plan, plan.value(name))).toList();
  }

  /** {@return the indexes of the first month, of about six more, and of the last} */
  private static List<Integer> labeledMonths(int months) {
    int step = monthsBetweenLabels(months);
    return IntStream.range(0, months)
        .filter(i -> i == 0 || i == months - 1 || ((i + 1) % step == 0 && months - i > step / 2))
        .boxed()
        .toList();
  }

  /**
   * {@return a month, a quarter, half a year or whole years, so that six steps cover the period}
   */
  private static int monthsBetweenLabels(int months) {
    int minStep = Math.ceilDiv(months, LABEL_STEPS);
    return IntStream.of(1, 3, 6)
        .filter(step -> step >= minStep)
        .findFirst()
        .orElse(12 * ((minStep + 11) / 12));
  }

  private static String title(String name, DisplayValue shown) {
    return name + (shown.unit().isEmpty() ? "" : ", in " + shown.unit());
  }

  private static String alignColumns(List<List<String>> rows) {
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        int column = i;
        int width = rows.stream().mapToInt(other -> other.get(column).length()).max().orElse(0);
        String padding = " ".repeat(width - row.get(i).length());
        text.append("  ").append(i == 0 ? row.get(i) + padding : padding + row.get(i));
      }
      text.append('\n');
    }
    return text.toString();
  }

  private static Svg picture(Plan plan, Value value) {
    String name = value.entry().name();
    List<SampleSummary> summaries = plan.simulation().forecast(name);
    String limit = plan.heading().timeline().limits().get(name);
    double max =
        summaries.stream()
            .flatMap(summary -> Stream.of(summary.median(), summary.high()))
            .filter(Double::isFinite)
            .reduce(limit == null ? 0 : plan.inMonth(limit, plan.months() - 1), Math::max);
    // The unit of the first month may be too small for the last.
    DisplayValue shown = plan.shown(value, max);
    double[] ticks = Axis.linear(max / shown.factor());
    double top = Axis.last(ticks) * shown.factor();
    DoubleUnaryOperator y = base -> BOTTOM - (BOTTOM - TOP) * Math.clamp(base / top, 0, 1);
    int months = summaries.size();

    String title = Charts.words(name) + " by month";
    Svg svg = new Svg(WIDTH, HEIGHT, title);
    svg.text("strong", "start", 0, 16, title(title, shown));
    for (double tick : ticks) {
      double at = y.applyAsDouble(tick * shown.factor());
      svg.path("axis", "M%s %s H%s".formatted(Svg.at(LEFT), Svg.at(at), Svg.at(RIGHT)));
      svg.text("soft", "end", LEFT - 8, at + 4, NumberFormatter.rounded(tick, 3));
    }
    for (int month : labeledMonths(months)) {
      svg.text(
          "soft", "middle", x(month, months), BOTTOM + 18, plan.heading().timeline().month(month));
    }
    List<String> low = line(months, month -> y.applyAsDouble(summaries.get(month).low()));
    List<String> high = line(months, month -> y.applyAsDouble(summaries.get(month).high()));
    svg.path(
        "band", "M" + String.join(" L", high) + " L" + String.join(" L", low.reversed()) + " z");
    svg.path(
        "curve",
        "M"
            + String.join(
                " L", line(months, month -> y.applyAsDouble(summaries.get(month).median()))));
    if (limit != null) {
      svg.path(
          "mark",
          "M"
              + String.join(
                  " L", line(months, month -> y.applyAsDouble(plan.inMonth(limit, month)))));
      svg.text(
          "label",
          "start",
          LEFT + 6,
          y.applyAsDouble(plan.inMonth(limit, 0)) - 6,
          "maximum " + plan.value(limit).shown().text());
    }
    String legend = plan.isUncertain(name) ? "Median and 90 % interval." : "";
    return svg.text("soft", "start", LEFT, HEIGHT - 10, legend);
  }

  private static List<String> line(int months, IntToDoubleFunction y) {
    List<String> points = new ArrayList<>();
    for (int month = 0; month < months; month++) {
      points.add(Svg.at(x(month, months)) + " " + Svg.at(y.applyAsDouble(month)));
    }
    return points;
  }

  private static double x(int month, int months) {
    return LEFT + (RIGHT - LEFT) * month / Math.max(1, months - 1);
  }
}
