package io.ashlar.benchmarks.harness.cli;

import io.ashlar.benchmarks.harness.CaseOutcome;
import io.ashlar.benchmarks.harness.Effort;
import io.ashlar.benchmarks.harness.Engine;
import io.ashlar.benchmarks.harness.Heading;
import io.ashlar.benchmarks.harness.Journal;
import io.ashlar.benchmarks.harness.NoiseProbe;
import io.ashlar.benchmarks.harness.Plan;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.SharedFolder;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import io.ashlar.benchmarks.harness.goals.Goals;
import io.ashlar.benchmarks.harness.goals.GoalsFile;
import io.ashlar.benchmarks.harness.report.Environment;
import io.ashlar.benchmarks.harness.report.Evaluation;
import io.ashlar.benchmarks.harness.report.ReportFiles;
import io.ashlar.benchmarks.harness.report.Results;
import io.ashlar.benchmarks.harness.report.ResultsBuilder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** One run, from the first line of its journal to its report. */
final class BenchRun {
  private final Installation installation;
  private final List<Suite> suites;
  private final PrintWriter out;

  BenchRun(Installation installation, List<Suite> suites, PrintWriter out) {
    this.installation = installation;
    this.suites = suites;
    this.out = out;
  }

  /**
   * Makes the measurements that the journal lacks, and writes the report.
   *
   * @return the results
   * @throws IllegalArgumentException if the journal's first line names a suite or case that does
   *     not exist
   */
  Results run(Journal journal) throws InterruptedException {
    Heading heading = journal.heading();
    Effort effort = Efforts.named(heading.kind());
    if (heading.rounds() > 0) {
      effort = effort.withRounds(heading.rounds());
    }
    Goals goals = goals();
    Plan plan = plan(suites, heading);
    if (effort.name().equals(Efforts.FULL.name()) && !heading.allSubjects()) {
      plan = plan.keeping(goals::need);
    }
    Jdk jdk = Jdk.in(Path.of(heading.jdk()));
    Environment environment = new EnvironmentProbe(Path.of("/"), installation.target()).read(jdk);
    Evaluation evaluation = new Evaluation(goals, jdk.version());
    ConsoleProgress progress =
        new ConsoleProgress(out, evaluation, System::nanoTime, plan, effort.rounds());

    out.printf(
        "%s run on JDK %s, %d cases, seed %d%n",
        effort.name(), jdk.version(), plan.cases().size(), heading.seed());
    List<CaseOutcome> outcomes;
    try (TemporaryFolder shared = TemporaryFolder.create()) {
      Session session = session(effort, jdk, SharedFolder.flag(shared.path()));
      outcomes = new Engine(session, journal, probe(), progress).run(plan);
    }
    Results results =
        new ResultsBuilder(evaluation, environment)
            .build(effort.name(), heading.started(), heading.seed(), outcomes);
    ReportFiles.write(results, installation.results());
    return results;
  }

  static Plan plan(List<Suite> suites, Heading heading) {
    return heading.kind().equals(Efforts.QUICK.name())
        ? Plan.quick(suites)
        : Plan.of(suites, heading.selection());
  }

  Goals goals() {
    try {
      Path file = installation.goals();
      return Files.exists(file) ? GoalsFile.parse(Files.readString(file), suites) : Goals.NONE;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a session with forks on the given JDK and with further flags. */
  Session session(Effort effort, Jdk jdk, String... furtherFlags) {
    try {
      Path scratch = Files.createDirectories(installation.results().resolve("scratch"));
      return new Session(
          effort,
          installation.libraries(),
          installation.adapters(),
          scratch,
          jdk.home(),
          Stream.concat(jdk.flags().stream(), Stream.of(furtherFlags)).toList(),
          note -> out.println("  " + note));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static NoiseProbe probe() {
    return new NoiseProbe(Path.of("/proc/stat"), System::nanoTime);
  }
}
