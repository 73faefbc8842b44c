package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.planner.plan.Costs;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The charts that a model asks for, and those of its costs, its uncertainty and its growth. */
public final class Charts {
  private Charts() {}

  /** {@return the bar charts} */
  static List<Svg> bars(Plan plan) {
    List<Svg> charts = new ArrayList<>();
    plan.heading()
        .charts()
        .forEach((title, names) -> charts.add(bars(plan, title, plan.rows(names))));
    Costs costs = Costs.of(plan);
    List<Value> monthly =
        costs.items().stream()
            .filter(item -> !item.isOnce())
            .map(item -> plan.value(item.name()))
            .toList();
    if (!monthly.isEmpty()) {
      charts.add(
          bars(plan, costs.isGrowing() ? "Costs of the first month" : "Costs a month", monthly));
    }
    return charts;
  }

  /** {@return all charts as files, by their titles} */
  public static Map<String, String> files(Plan plan) {
    Map<String, String> files = new LinkedHashMap<>();
    Stream.of(bars(plan), TornadoChart.pictures(plan), ForecastRenderer.pictures(plan))
        .flatMap(List::stream)
        .forEach(chart -> files.put(chart.title(), chart.file()));
    return files;
  }

  /** {@return the name of an entry with spaces instead of underscores} */
  static String words(String name) {
    return name.replace('_', ' ');
  }

  private static Svg bars(Plan plan, String title, List<Value> values) {
    List<BarChart.Bar> bars = new ArrayList<>();
    for (Value value : values) {
      SampleSummary spread = plan.simulation().spread(value);
      bars.add(
          new BarChart.Bar(
              words(plan.titleOf(value)),
              value.quantity().value(),
              spread.low(),
              spread.high(),
              RangeFormatter.withInterval(plan, value)));
    }
    return BarChart.draw(title, bars);
  }
}
