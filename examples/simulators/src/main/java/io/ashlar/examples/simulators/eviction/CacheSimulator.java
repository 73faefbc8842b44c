package io.ashlar.examples.simulators.eviction;

import io.ashlar.examples.simulators.trace.MalformedTraceException;
import io.ashlar.examples.simulators.trace.SyntheticTrace;
import io.ashlar.examples.simulators.trace.Trace;
import io.ashlar.examples.simulators.trace.TraceOptions;
import io.ashlar.examples.simulators.trace.TraceTooLongException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * {@code ./examples/simulators/start cache}: the hit ratios of eviction policies and caches on
 * traces.
 */
@Command(
    name = "cache",
    mixinStandardHelpOptions = true,
    version = "Ashlar cache",
    sortOptions = false,
    description = {
      "Replays traces and prints the hit ratio of each eviction policy at each size.",
      "",
      "FILE is a published trace, or your own with a big-endian long for each request. It may be"
          + " compressed (.gz, .xz). Without one, the synthetic traces are replayed."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all traces were replayed",
      "1:a trace could not be read or is too long, or the page could not be" + " written",
      "2:wrong usage"
    })
public final class CacheSimulator implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", description = "Trace files.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--policies",
      split = ",",
      converter = PolicyNames.class,
      paramLabel = "NAME",
      description =
          "Simulated: lru, lfu, arc, sieve, s3-fifo, optimal (Belady; at most 50 million requests)."
              + " Real caches: ashlar (with its default policy), caffeine, guava. Default: ashlar"
              + " and all simulated ones.")
  private List<Policy> policies = Policy.DEFAULTS;

  @Mixin private TraceOptions options = new TraceOptions();

  @Option(
      names = "--synthetic",
      split = ",",
      converter = PatternNames.class,
      paramLabel = "NAME",
      description = "Any of zipf, scan, loop, zipf-scan, zipf-shift; default without FILE: all.")
  private List<SyntheticTrace.Pattern> patterns = new ArrayList<>();

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Length of a synthetic trace; default: ${DEFAULT-VALUE}.")
  private long requests = 1_000_000;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the synthetic traces; default: ${DEFAULT-VALUE}.")
  private long seed = 1;

  @ArgGroup private Output output = new Output();

  private static final class Output {
    @Option(names = "--csv", description = "Print CSV.")
    private boolean csv;

    @Option(names = "--markdown", description = "Print a Markdown table.")
    private boolean markdown;

    String render(Table table) {
      return csv ? table.csv() : markdown ? table.markdown() : table.aligned();
    }
  }

  @Option(names = "--html", paramLabel = "FILE", description = "Also write the curves as a page.")
  private Optional<Path> html = Optional.empty();

  /** Creates the command with its default options. */
  public CacheSimulator() {}

  @Override
  public Integer call() {
    List<Integer> sizes = options.sizes(spec);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    List<Trace> traces = traces();
    List<HitRatios> results = new ArrayList<>();
    Player player = new Player(policies, sizes);
    for (Trace trace : traces) {
      try {
        trace
            .detectedFormat()
            .ifPresent(
                format -> err.println(trace.label() + ": read as " + format + "; see --format"));
        long headerLines = trace.headerLines();
        if (headerLines > 0) {
          err.println(trace.label() + ": lines skipped as titles or a header: " + headerLines);
        }
        results.add(player.play(trace, new Progress(trace.label(), err, System::nanoTime)));
      } catch (MalformedTraceException | TraceTooLongException | UncheckedIOException e) {
        err.println(e.getMessage());
      } catch (OutOfMemoryError e) { // The trace's memory can now be collected.
        err.println(
            trace.label()
                + ": out of memory; choose fewer or smaller --sizes, --policies without optimal,"
                + " or a larger heap with EXAMPLE_JAVA_OPTIONS=-Xmx8g");
      }
    }

    boolean failed = results.size() < traces.size();
    if (!results.isEmpty()) {
      out.print(output.render(new Table(results)));
      if (out.checkError()) {
        failed = true;
        err.println("the table could not be written");
      }
      failed |= html.isPresent() && !write(html.get(), CurveChart.page(results), err);
    }
    err.flush();
    return failed ? 1 : 0;
  }

  private List<Trace> traces() {
    if (requests < 1) {
      throw new ParameterException(spec.commandLine(), "--requests=" + requests + ", must be >= 1");
    }
    List<SyntheticTrace.Pattern> chosen =
        files.isEmpty() && patterns.isEmpty() ? List.of(SyntheticTrace.Pattern.values()) : patterns;
    return Stream.concat(
            chosen.stream().map(pattern -> new SyntheticTrace(pattern, requests, seed)),
            files.stream().map(options::trace))
        .toList();
  }

  private static boolean write(Path file, String page, PrintWriter err) {
    try {
      Files.writeString(file, page);
      return true;
    } catch (IOException e) {
      err.println("--html=" + file + ": " + e);
      return false;
    }
  }

  private static final class PolicyNames implements ITypeConverter<Policy> {
    @Override
    public Policy convert(String name) {
      try {
        return Policy.named(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  private static final class PatternNames implements ITypeConverter<SyntheticTrace.Pattern> {
    @Override
    public SyntheticTrace.Pattern convert(String name) {
      return Stream.of(SyntheticTrace.Pattern.values())
          .filter(pattern -> pattern.name().replace('_', '-').equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(() ->
              new TypeConversionException(
                  "synthetic=" + name + ", must be zipf, scan, loop, zipf-scan or zipf-shift"));
    }
  }
}
