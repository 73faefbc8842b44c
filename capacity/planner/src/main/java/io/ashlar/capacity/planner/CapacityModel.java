package io.ashlar.capacity.planner;

import io.ashlar.capacity.Percent;
import io.ashlar.capacity.planner.expression.Unit;
import io.ashlar.capacity.planner.output.Charts;
import io.ashlar.capacity.planner.output.Diagram;
import io.ashlar.capacity.planner.output.Explanation;
import io.ashlar.capacity.planner.output.ForecastRenderer;
import io.ashlar.capacity.planner.output.HtmlReport;
import io.ashlar.capacity.planner.output.JsonReport;
import io.ashlar.capacity.planner.output.TextTable;
import io.ashlar.capacity.planner.output.TornadoChart;
import io.ashlar.capacity.planner.output.WorkbookWriter;
import io.ashlar.capacity.planner.plan.DisplayValue;
import io.ashlar.capacity.planner.plan.InputSensitivity;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.PlanReader;
import io.ashlar.capacity.planner.plan.SampleSummary;
import io.ashlar.capacity.planner.plan.Simulation;
import io.ashlar.capacity.planner.plan.Timeline;
import io.ashlar.capacity.planner.plan.Value;
import io.ashlar.capacity.planner.plan.Warnings;
import io.ashlar.capacity.planner.text.TextFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * An estimate that has been read, checked and computed. Immutable and thread-safe; {@link #with}
 * returns a changed copy.
 *
 * <p>A model names its inputs with their units and computes results from them:
 *
 * <pre>{@code
 * inputs:
 *   daily_users: 1 M users
 *   requests: 20 requests/user/day
 *   peak_factor: 3
 * results:
 *   load: daily_users * requests in requests/s
 *   peak_load: load * peak_factor
 * }</pre>
 *
 * <p>Sizes, times, rates and money have distinct dimensions, so a formula that adds bytes to
 * seconds is rejected when the model is read. An input can be a range, such as {@code 150 KB to 300
 * KB}, and can grow; see {@link #range}, {@link #forecast} and {@link #limits}. The first call that
 * needs ranges runs a simulation. It throws an {@link InputFileException} if a formula is undefined
 * for some values within the ranges. The language is described in {@code docs/guide.md}.
 */
public final class CapacityModel {
  private final Plan plan;

  private CapacityModel(Plan plan) {
    this.plan = plan;
  }

  /**
   * Reads a model from a file.
   *
   * @param file a YAML file
   * @return the model
   * @throws IOException if the file cannot be read
   * @throws InputFileException if the model is invalid; the message names file, line and value
   */
  public static CapacityModel load(Path file) throws IOException {
    String text = TextFile.read(file);
    return new CapacityModel(PlanReader.read(file.toString(), text));
  }

  /**
   * Reads a model from text.
   *
   * @param file the file name to use in error messages
   * @param text YAML
   * @return the model
   * @throws InputFileException if the model is invalid; the message names file, line and value
   */
  public static CapacityModel parse(String file, String text) {
    return new CapacityModel(PlanReader.read(file, text));
  }

  /**
   * Reads a model that ships with this module.
   *
   * @param name one of {@link #shipped}, with or without {@code .yaml}
   * @return the model
   * @throws IllegalArgumentException if there is no such model
   */
  public static CapacityModel named(String name) {
    String file = name.endsWith(".yaml") ? name : name + ".yaml";
    return parse(file, ModelFiles.shipped(file));
  }

  /** {@return a description of each model that ships with this module, by its name} */
  public static Map<String, String> shipped() {
    return ModelFiles.MODELS;
  }

  /**
   * Returns the source of a model that ships with this module, to copy and change.
   *
   * @param name one of {@link #shipped}, or {@code starter}
   * @return YAML
   * @throws IllegalArgumentException if there is no such model
   */
  public static String sourceOf(String name) {
    return ModelFiles.shipped(name + ".yaml");
  }

  /**
   * {@return a copy of this model with a different value for an input}
   *
   * @param input name of the input
   * @param value a number or a range, such as {@code 300 M} or {@code 2 GB to 5 GB}. A value
   *     without a unit inherits the input's unit, but a percentage needs its percent sign.
   * @throws IllegalArgumentException if there is no such input or the value does not fit
   */
  public CapacityModel with(String input, String value) {
    return new CapacityModel(plan.with(input, Objects.requireNonNull(value, "value")));
  }

  /**
   * {@return a copy of this model with a different number of Monte Carlo trials} The default is
   * 10,000 trials.
   *
   * @param trials at least 100; each takes 8 bytes for each entry that depends on a range
   * @throws IllegalArgumentException if there are too few
   */
  public CapacityModel withTrials(int trials) {
    return new CapacityModel(plan.with(new Plan.Sampling(trials, plan.sampling().seed())));
  }

  /**
   * {@return a copy of this model with a different random seed} The same seed gives the same
   * ranges.
   *
   * @param seed any number; the default is 1
   */
  public CapacityModel withSeed(long seed) {
    return new CapacityModel(plan.with(new Plan.Sampling(plan.sampling().trials(), seed)));
  }

  /** {@return the title, or the name of the file} */
  public String title() {
    return plan.heading().title();
  }

  /**
   * Returns an input or a result in the first month, with every input at its median.
   *
   * @param name name in the model
   * @return its value
   * @throws IllegalArgumentException if the name is unknown; the message suggests a similar name
   */
  public ModelValue value(String name) {
    return modelValue(plan.value(name));
  }

  /** {@return all inputs and results, in file order} */
  public List<ModelValue> values() {
    return plan.values().values().stream().map(CapacityModel::modelValue).toList();
  }

  /**
   * Returns the median and the 90% interval of an input or a result.
   *
   * @param name name in the model
   * @return its range in the first month; the range of {@code cost_of_ownership} covers all months
   * @throws IllegalArgumentException if the name is unknown, or the trials do not fit into the heap
   */
  public ModelRange range(String name) {
    Value value = plan.value(name);
    return modelRange(value, plan.simulation().spread(name));
  }

  /**
   * Returns the range of an input or a result in each month, from at most 10,000 trials.
   *
   * @param name name in the model
   * @return one range for each month of the model's period; a single range if nothing grows
   * @throws IllegalArgumentException if the name is unknown
   */
  public List<ModelRange> forecast(String name) {
    Value value = plan.value(name);
    Simulation simulation =
        plan.forecasts().contains(name) ? plan.simulation() : Simulation.of(plan, List.of(name));
    return simulation.forecast(name).stream().map(spread -> modelRange(value, spread)).toList();
  }

  /**
   * {@return a forecast of when each entry under {@code limits} reaches its limit, in file order}
   */
  public List<LimitForecast> limits() {
    Timeline timeline = plan.heading().timeline();
    List<LimitForecast> limits = new ArrayList<>();
    timeline
        .limits()
        .forEach((name, limit) -> {
          List<Percent> probabilities =
              Arrays.stream(plan.simulation().reached(name)).mapToObj(Percent::new).toList();
          limits.add(
              new LimitForecast(
                  name, value(limit), probabilities, Optional.ofNullable(timeline.start())));
        });
    return List.copyOf(limits);
  }

  /**
   * Returns the effect of each uncertain input on a result, which is the data of a tornado chart.
   *
   * @param name name of the result
   * @return the inputs that change it, the strongest first
   * @throws IllegalArgumentException if there is no such result
   */
  public List<Sensitivity> sensitivity(String name) {
    double unit = plan.value(name).shown().factor();
    return InputSensitivity.of(plan, name).stream()
        .map(swing -> new Sensitivity(swing.input(), swing.atLow() / unit, swing.atHigh() / unit))
        .toList();
  }

  /**
   * Looks for inputs that nothing uses, and for units that a formula converts by hand.
   *
   * @return the warnings in file order, each as {@code file:line: message}; empty if there are none
   */
  public List<String> warnings() {
    return Warnings.of(plan);
  }

  /**
   * Explains how a result is computed, down to the inputs.
   *
   * @param name name in the model
   * @return lines of text
   * @throws IllegalArgumentException if the name is unknown
   */
  public String explain(String name) {
    return Explanation.of(plan, name);
  }

  /**
   * Writes all inputs and results as a table for terminals.
   *
   * @return lines of at most 80 characters
   */
  public String toText() {
    return TextTable.all(plan);
  }

  /**
   * Writes the entries that the model lists under {@code summary}, a line for each.
   *
   * @return lines of at most 80 characters
   */
  public String toSummary() {
    return TextTable.summary(plan);
  }

  /**
   * Writes a tornado chart for terminals.
   *
   * @param name name of the result
   * @return lines of text
   * @throws IllegalArgumentException if there is no such result
   */
  public String toTornado(String name) {
    return TornadoChart.text(plan, name);
  }

  /**
   * Writes entries month by month, and the dates of the limits, as tables for terminals.
   *
   * @param names names in the model; empty for the monthly cost and the entries with a limit
   * @return lines of text
   * @throws IllegalArgumentException if a name is unknown, or the model has no growth and no limits
   */
  public String toForecast(List<String> names) {
    return ForecastRenderer.text(plan, names);
  }

  /**
   * Writes the model as JSON, for other programs.
   *
   * @return JSON with a {@code schemaVersion}
   */
  public String toJson() {
    return JsonReport.write(plan);
  }

  /**
   * Writes the model as a self-contained HTML page.
   *
   * @return HTML
   */
  public String toHtml() {
    return HtmlReport.write(plan);
  }

  /**
   * Draws the architecture with its numbers.
   *
   * @return SVG
   * @throws IllegalArgumentException if the model has no {@code architecture}
   */
  public String toDiagram() {
    return Diagram.file(plan);
  }

  /**
   * Draws the charts that the model defines, together with its cost charts, tornado charts and
   * forecasts.
   *
   * @return a map from chart title to SVG image; empty if there are none
   */
  public Map<String, String> toCharts() {
    return Charts.files(plan);
  }

  /**
   * Writes the model as an Excel workbook with live formulas. Needs the optional library fastexcel.
   *
   * @param target receives the workbook; stays open
   * @throws IOException if it cannot be written
   */
  public void writeWorkbook(OutputStream target) throws IOException {
    try {
      WorkbookWriter.write(plan, target);
    } catch (NoClassDefFoundError e) {
      throw new IOException("a workbook needs the optional dependency org.dhatim:fastexcel", e);
    }
  }

  /** {@return the title and the number of entries} */
  @Override
  public String toString() {
    return title() + " (" + plan.values().size() + " entries)";
  }

  private static ModelRange modelRange(Value value, SampleSummary spread) {
    DisplayValue shown = value.shown();
    String text =
        spread.low() == spread.high()
            ? shown.with(spread.median()).text()
            : Unit.join(spread.figures(shown).get(1), shown.unit())
                + " ("
                + spread.interval(shown)
                + ")";
    double unit = shown.factor();
    return new ModelRange(
        spread.low() / unit,
        spread.median() / unit,
        spread.high() / unit,
        spread.mean() / unit,
        shown.unit(),
        text);
  }

  private static ModelValue modelValue(Value value) {
    return new ModelValue(
        value.entry().name(),
        value.shown().number(),
        value.shown().unit(),
        value.quantity().value(),
        value.shown().text());
  }
}
