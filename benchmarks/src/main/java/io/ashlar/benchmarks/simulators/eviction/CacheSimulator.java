package io.ashlar.benchmarks.simulators.eviction;

import io.ashlar.benchmarks.simulators.trace.MalformedTraceException;
import io.ashlar.benchmarks.simulators.trace.Trace;
import io.ashlar.benchmarks.simulators.trace.TraceOptions;
import io.ashlar.benchmarks.simulators.trace.TraceTooLongException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/**
 * {@code ./bench simulate cache}: which share of a trace's requests would a cache serve, with which
 * eviction policy and at which size?
 */
@Command(
    name = "cache",
    mixinStandardHelpOptions = true,
    version = "Ashlar cache",
    sortOptions = false,
    description = {
      "Which share of a trace's requests would a cache answer, under which rule and at which size?",
      "",
      "FILE is a trace, unpacked while it is read (.gz, .xz): one that was published, or one that"
          + " a TraceRecorder wrote of your own cache."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all traces were played",
      "1:a trace could not be read or is too long, or the page could not be written",
      "2:wrong usage"
    })
public final class CacheSimulator implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "Trace files.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--policies",
      split = ",",
      converter = RuleNames.class,
      paramLabel = "NAME",
      description =
          "Any of adaptive (the default of a cache), lru, lfu, 2q, arc, sieve, s3-fifo, w-tinylfu,"
              + " optimal (Belady; it knows the future); default: all.")
  private List<Rule> rules = List.of(Rule.values());

  @Mixin private TraceOptions options = new TraceOptions();

  @Option(names = "--csv", description = "Print CSV.")
  private boolean csv;

  @Option(names = "--html", paramLabel = "FILE", description = "Write the curves as a page, too.")
  private Optional<Path> html = Optional.empty();

  /** Creates the command with its default options. */
  public CacheSimulator() {}

  @Override
  public Integer call() {
    List<Integer> sizes = options.sizes(spec);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    Player player = new Player(rules, sizes.stream().sorted().distinct().toList());
    List<Played> results = new ArrayList<>();
    boolean failed = false;
    for (Path file : files) {
      Trace trace = options.trace(file);
      try {
        results.add(player.play(trace, progress(trace.label(), err)));
      } catch (MalformedTraceException | TraceTooLongException | UncheckedIOException e) {
        failed = true;
        err.println(e.getMessage());
      }
    }
    if (!results.isEmpty()) {
      out.print((csv ? Table.CSV : Table.ALIGNED).render(results));
      out.flush();
      failed |= html.isPresent() && !write(html.get(), CurvesPage.render(results), err);
    }
    err.flush();
    return failed ? 1 : 0;
  }

  /** A line for each rule and size: long traces take minutes. */
  private static Player.Listener progress(String trace, PrintWriter err) {
    long[] before = {System.nanoTime()};
    return (rule, size, requests, percent) -> {
      long now = System.nanoTime();
      err.printf(
          Locale.ROOT,
          "%s: %s, %,d entries: %.2f %%, %.1f M requests/s%n",
          trace,
          rule.label(),
          size,
          percent,
          requests * 1e3 / Math.max(1, now - before[0]));
      err.flush();
      before[0] = now;
    };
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

  private static final class RuleNames implements ITypeConverter<Rule> {
    @Override
    public Rule convert(String name) {
      try {
        return Rule.named(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
