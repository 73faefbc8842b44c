package io.ashlar.benchmarks.harness.cli;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.EarlierBuild;
import io.ashlar.benchmarks.harness.Heading;
import io.ashlar.benchmarks.harness.Journal;
import io.ashlar.benchmarks.harness.Plan;
import io.ashlar.benchmarks.harness.PlannedCase;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.goals.GoalsException;
import io.ashlar.benchmarks.harness.report.FewRounds;
import io.ashlar.benchmarks.harness.report.OtherWork;
import io.ashlar.benchmarks.harness.report.PublishedResults;
import io.ashlar.benchmarks.harness.report.Results;
import io.ashlar.benchmarks.harness.report.Row;
import io.ashlar.benchmarks.harness.report.TwinWidth;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code ./bench}: measures suites and cases against their peers, and writes a report. */
@Command(
    name = "./bench",
    mixinStandardHelpOptions = true,
    versionProvider = BenchVersion.class,
    description = "Measures Ashlar compared with its peers and writes a report.",
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success; missed ratios and times in a noisy suite do not count, and cases without their data"
          + " are skipped",
      "1:a floor was certainly missed, or a case failed; the report is written anyway",
      "2:invalid arguments or goals"
    },
    footer = {
      "",
      "Without arguments: the main cases, each against one peer, in 4 rounds and under 5 minutes.",
      "With suites or cases: all their subjects in 3 rounds, without verdicts.",
      "Results are in benchmarks/target/bench/: report.html, summary.md, results.json."
    })
public final class BenchCommand implements Callable<Integer> {
  private static final int MISSED = 1;

  private final Installation installation;
  private final List<Suite> suites;

  @Spec private @Nullable CommandSpec spec;

  @Parameters(
      arity = "0..*",
      paramLabel = "SUITE[/CASE[/PEER]]",
      description = "what to measure, for example cache or cache/get-hit; default: see below")
  private List<String> selection = List.of();

  @Option(
      names = "--full",
      description = "with verdicts: 7 to 10 rounds, until the intervals are narrower than 25 %%")
  private boolean full;

  @Option(
      names = "--all-subjects",
      description = "with --full: also measure subjects without a goal")
  private boolean allSubjects;

  @Option(names = "--list", description = "list suites, cases and subjects")
  private boolean list;

  @Option(
      names = "--publish",
      description = "put the results of the last run into the documentation")
  private boolean publish;

  @Option(
      names = "--resume",
      description = "continue a stopped run; other arguments can be omitted")
  private boolean resume;

  @Option(
      names = "--before",
      paramLabel = "FOLDER",
      description =
          "also measure an older version, as "
              + EarlierBuild.NAME
              + ": a checkout in which ./bench"
              + " --version has built the benchmarks")
  private @Nullable Path before;

  @Option(
      names = "--jdk",
      paramLabel = "HOME",
      description = "run the forks on this JDK; default: the one that runs this program")
  private @Nullable Path jdk;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "exact number of rounds; fewer than 7 give no verdicts")
  private @Nullable Integer rounds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "seed of the order within each round; default: random, and printed")
  private @Nullable Long seed;

  private BenchCommand(Installation installation, List<Suite> suites) {
    this.installation = installation;
    this.suites = List.copyOf(suites);
  }

  /** Returns the command for the given suites. */
  public static CommandLine commandLine(Installation installation, List<Suite> suites) {
    BenchCommand command = new BenchCommand(installation, suites);
    return new CommandLine(command).setExecutionStrategy(command::execute);
  }

  /** Rejects unknown suites before it handles {@code --help}, so that a typo is reported. */
  private int execute(ParseResult parsed) {

    try {
      Plan.of(suites, selection);
    } catch (IllegalArgumentException e) {
      return reject(e);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Prints only the error. The usage is shown only if the command line cannot be parsed. */
  private int reject(RuntimeException e) {
    PrintWriter err = commandLine().getErr();
    err.println(e.getMessage());
    err.flush();
    return CommandLine.ExitCode.USAGE;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (rounds != null && rounds < 1) {
      throw new ParameterException(commandLine(), "--rounds=" + rounds + ", must be >= 1");
    }
    PrintWriter out = commandLine().getOut();
    if (list) {
      list(out);
      return CommandLine.ExitCode.OK;
    }
    try {
      RunLock lock = RunLock.in(installation.results());
      try {
        return publish ? publish(out) : run(out);
      } finally {
        lock.close();
      }
    } catch (IllegalArgumentException | GoalsException e) {
      return reject(e);
    }
  }

  private int publish(PrintWriter out) throws IOException {
    Path results = installation.results().resolve("results.json");
    if (!selection.isEmpty() || !Files.exists(results)) {
      throw new IllegalArgumentException(
          "--publish measures nothing: run the cases first, and then ./bench --publish");
    }
    Path repository = installation.target().resolve("../..").normalize();
    new PublishedResults(repository)
        .publish(results)
        .forEach(page -> out.println("updated " + page));
    return CommandLine.ExitCode.OK;
  }

  private int run(PrintWriter out) throws InterruptedException {
    new BenchRun(installation, suites, out).goals();
    Journal journal = resume ? resumed() : begun();
    Results results = new BenchRun(installation, suites(journal.heading(), out), out).run(journal);
    return conclude(results, out);
  }

  private void list(PrintWriter out) {
    for (Suite suite : suites) {
      out.printf("%s - %s%n", suite.name(), suite.title());
      for (Case member : suite.cases()) {
        String mark = member.name().equals(suite.headline()) ? " (headline)" : "";
        String skipped = member.missing().map(missing -> " (skipped: " + missing + ")").orElse("");
        out.printf("  %-30s %s%s%s%n", PlannedCase.id(member), member.title(), mark, skipped);
      }
      List<String> subjects =
          suite.cases().stream()
              .flatMap(member -> member.subjects().stream())
              .map(Subject::name)
              .distinct()
              .toList();
      out.printf("  subjects: %s%n", String.join(", ", subjects));
    }
  }

  /** Returns the suites, with the older version with ours if the run has one. */
  private List<Suite> suites(Heading heading, PrintWriter out) {
    if (heading.before().isEmpty()) {
      return suites;
    }
    EarlierBuild earlier = Earlier.in(Path.of(heading.before())).build();
    out.printf("compared with version %s as %s%n", earlier.version(), EarlierBuild.NAME);
    for (PlannedCase planned : BenchRun.plan(suites, heading).cases()) {
      if (!earlier.cases().contains(planned.id())) {
        out.printf("  %s: the older version has no such case%n", planned.id());
      }
    }
    return earlier.beside(suites);
  }

  private Journal begun() {
    Heading heading = heading();
    BenchRun.plan(suites, heading);
    return Journal.begin(journal(), heading);
  }

  private Journal resumed() {
    Journal journal = Journal.resume(journal());
    Heading before = journal.heading();
    if (!before.code().equals(code(before.before()))) {
      throw new IllegalArgumentException(
          "cannot resume: the measured code has been rebuilt from other sources since the stop");
    }
    boolean asked =
        full
            || allSubjects
            || !selection.isEmpty()
            || rounds != null
            || jdk != null
            || this.before != null;
    if (asked && !sameRun(before, heading())) {
      throw new IllegalArgumentException(
          "cannot resume: the stopped run was "
              + before.kind()
              + " "
              + before.selection()
              + (before.allSubjects() ? ", all subjects" : "")
              + ", rounds="
              + before.rounds()
              + ", jdk="
              + before.jdk()
              + (before.before().isEmpty() ? "" : ", before=" + before.before()));
    }
    return journal;
  }

  private static boolean sameRun(Heading a, Heading b) {
    return a.kind().equals(b.kind())
        && a.selection().equals(b.selection())
        && a.allSubjects() == b.allSubjects()
        && a.rounds() == b.rounds()
        && a.before().equals(b.before())
        && a.jdk().equals(b.jdk());
  }

  private Heading heading() {
    String kind = full ? "full" : selection.isEmpty() ? "quick" : "look";
    Path home = jdk == null ? Path.of(System.getProperty("java.home")) : jdk.toAbsolutePath();
    String older = before == null ? "" : Earlier.in(before).folder().toString();
    return new Heading(
        Heading.FORMAT,
        kind,
        selection,
        allSubjects,
        rounds == null ? 0 : rounds,
        Jdk.in(home).home().toString(),
        seed == null ? System.nanoTime() & 0xffff_ffffL : seed,
        older,
        code(older),
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
  }

  /** Returns the checksum of all code that the run measures. */
  private String code(String older) {
    return older.isEmpty()
        ? installation.code()
        : installation.code() + "+" + Earlier.in(Path.of(older)).installation().code();
  }

  private Path journal() {
    return installation.results().resolve("journal.jsonl");
  }

  private int conclude(Results results, PrintWriter out) {
    FewRounds.remark(results).ifPresent(out::println);
    OtherWork.signs(results).ifPresent(signs -> out.println("the machine was busy: " + signs));
    for (String suite : results.noisySuites()) {
      out.printf("suite %s: noisy - do not quote (the A/A pair is different)%n", suite);
    }
    for (Row row : results.missedInDoubt()) {
      String what = row.peerName() == null ? "" : " against " + row.peerName();
      out.printf(
          "%s/%s: %s%s missed its floor in a noisy suite, which does not count; measure again%n",
          row.suite(), row.caseName(), row.metric(), what);
    }
    results.rows().forEach(row -> TwinWidth.remark(row).ifPresent(out::println));
    if (results.floorMissed()) {
      out.println("a floor was certainly missed");
    }
    if (results.failed()) {
      out.println("a case failed");
    }
    out.printf("report: %s%n", installation.results().resolve("report.html"));
    return results.floorMissed() || results.failed() ? MISSED : CommandLine.ExitCode.OK;
  }

  private CommandLine commandLine() {
    if (spec == null) {
      throw new IllegalStateException("run by picocli only");
    }
    return spec.commandLine();
  }
}
