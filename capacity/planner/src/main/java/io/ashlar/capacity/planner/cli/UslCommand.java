package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.internal.NumberFormatter;
import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.output.ScalabilityChart;
import io.ashlar.capacity.scalability.Interval;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import io.ashlar.capacity.scalability.ScalabilityFit;
import io.ashlar.capacity.scalability.ScalabilityLaw;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Fits the Universal Scalability Law (USL), or a simpler law, to the results of a load test. */
@Command(
    name = "usl",
    mixinStandardHelpOptions = true,
    description =
        "Finds out from a load test where throughput peaks and what holds it back, by the Universal"
            + " Scalability Law.")
final class UslCommand implements Callable<Integer> {
  private static final int MAX_BAR_WIDTH = 24;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "A CSV file with the columns load and throughput.")
  private Path file = Path.of("");

  @Option(names = "--load", paramLabel = "TITLE", description = "The column of the load.")
  private Optional<String> loadTitle = Optional.empty();

  @Option(
      names = "--throughput",
      paramLabel = "TITLE",
      description = "The column of the throughput.")
  private Optional<String> throughputTitle = Optional.empty();

  @Option(
      names = "--predict",
      paramLabel = "LOAD",
      description = "Predict the throughput at a load. May be repeated.")
  private List<Integer> predictions = new ArrayList<>();

  @Option(
      names = "--law",
      paramLabel = "LAW",
      description = "Fit this law instead of the best one: ${COMPLETION-CANDIDATES}.")
  private Optional<ScalabilityLaw> law = Optional.empty();

  @Option(names = "--svg", paramLabel = "FILE", description = "Also draw the curve.")
  private Optional<Path> svgFile = Optional.empty();

  @Override
  public Integer call() throws IOException {
    if (predictions.stream().anyMatch(load -> load < 1)) {
      throw new ParameterException(
          spec.commandLine(), "--predict=" + predictions + " must be at least 1");
    }
    OutputFile.checkDistinct(file, svgFile);
    LoadTable table = LoadTable.read(file, loadTitle, throughputTitle);
    ScalabilityAnalysis analysis = analyze(table.points());
    if (svgFile.isPresent()) {
      String title = String.valueOf(file.getFileName()).replaceFirst("\\.[a-z]+$", "");
      OutputFile.write(svgFile.get(), ScalabilityChart.file(analysis, title));
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(table.describeColumns());
    out.println();
    printPoints(out, analysis);
    printFit(out, analysis);
    for (int load : predictions) {
      printRow(
          out,
          analysis,
          "throughput at load " + NumberFormatter.number(load),
          fit -> fit.throughput(load));
    }
    analysis.warnings().forEach(warning -> out.println("Note: " + warning));
    double maxMeasuredLoad = analysis.points().getLast().load();
    if (predictions.stream().anyMatch(load -> load > maxMeasuredLoad)) {
      out.println(
          "Note: Predictions beyond load "
              + NumberFormatter.number(maxMeasuredLoad)
              + " hold only if no new bottleneck appears.");
    }
    out.flush();
    return 0;
  }

  private ScalabilityAnalysis analyze(List<LoadPoint> points) {
    try {
      return law.isPresent()
          ? ScalabilityAnalysis.of(points, law.get())
          : ScalabilityAnalysis.of(points);
    } catch (IllegalArgumentException unfit) {
      throw new InputFileException(file.toString(), 0, String.valueOf(unfit.getMessage()));
    }
  }

  private static void printPoints(PrintWriter out, ScalabilityAnalysis analysis) {
    double max = analysis.points().stream().mapToDouble(LoadPoint::throughput).max().orElse(1);
    out.println("      load    measured      fitted");
    for (LoadPoint point : analysis.points()) {
      out.printf(
          Locale.ROOT,
          "%10s %11s %11s  %s%n",
          NumberFormatter.number(point.load()),
          NumberFormatter.number(point.throughput()),
          NumberFormatter.number(analysis.best().throughput(point.load())),
          "#".repeat((int) Math.round(MAX_BAR_WIDTH * point.throughput() / max)));
    }
  }

  private static void printFit(PrintWriter out, ScalabilityAnalysis analysis) {
    ScalabilityFit best = analysis.best();
    out.println();
    for (ScalabilityFit fit : analysis.fits()) {
      out.printf(
          Locale.ROOT,
          "%-28s AICc %8s%s%n",
          fit.law().title(),
          Double.isInfinite(fit.aicc()) ? "-" : String.format(Locale.ROOT, "%.1f", fit.aicc()),
          fit.equals(best) ? "  <- " + (analysis.fits().size() > 1 ? "best" : "chosen") : "");
    }
    out.printf(
        Locale.ROOT,
        "Quality of the fit: R squared %.3f, typical error %.1f %%.%n",
        analysis.rSquared(),
        100 * analysis.typicalError().fraction());
    out.println();
    out.println("                                    value   95 % interval");
    printRow(out, analysis, "throughput at load 1 (gamma)", ScalabilityFit::gamma);
    if (best.law() != ScalabilityLaw.LINEAR) {
      printRow(out, analysis, "contention (alpha)", ScalabilityFit::alpha);
    }
    if (best.law() == ScalabilityLaw.USL) {
      printRow(out, analysis, "coherency (beta)", ScalabilityFit::beta);
    }
    printRowIfPresent(out, analysis, "knee, load", ScalabilityFit::knee);
    printRowIfPresent(out, analysis, "peak, load", ScalabilityFit::peakLoad);
    printRowIfPresent(out, analysis, "peak, throughput", UslCommand::peakThroughput);
    printRowIfPresent(out, analysis, "limit of contention", ScalabilityFit::limit);
  }

  private static OptionalDouble peakThroughput(ScalabilityFit fit) {
    OptionalDouble load = fit.peakLoad();
    return load.isPresent()
        ? OptionalDouble.of(fit.throughput(load.getAsDouble()))
        : OptionalDouble.empty();
  }

  private static void printRowIfPresent(
      PrintWriter out,
      ScalabilityAnalysis analysis,
      String title,
      Function<ScalabilityFit, OptionalDouble> statistic) {
    if (statistic.apply(analysis.best()).isPresent()) {
      printRow(out, analysis, title, fit -> statistic.apply(fit).orElse(Double.POSITIVE_INFINITY));
    }
  }

  private static void printRow(
      PrintWriter out,
      ScalabilityAnalysis analysis,
      String title,
      ToDoubleFunction<ScalabilityFit> statistic) {
    Interval interval = analysis.interval(statistic);
    out.printf(
        Locale.ROOT,
        "%-30s %10s   %s%n",
        title,
        NumberFormatter.number(statistic.applyAsDouble(analysis.best())),
        analysis.hasIntervals()
            ? NumberFormatter.rounded(interval.low(), 4)
                + " to "
                + NumberFormatter.rounded(interval.high(), 4)
            : "none");
  }
}
