package io.ashlar.benchmarks.suites.log;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Pace;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The cases of the write-ahead log. Artemis has two ways to write, and each case has the faster
 * one: it writes each record by itself if one thread waits for the disk, and otherwise collects
 * records.
 */
public final class LogSuite {
  private static final String NAME = "log";
  private static final String FORCE = "force";
  private static final Pace PACE =
      new Pace(Duration.ofMillis(1500), Duration.ofMillis(1500), Duration.ofSeconds(1));

  private LogSuite() {}

  /** Returns the suite, with the versions on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    Contender ours =
        new Contender(
            Subject.ours("ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-storage-log")),
            AshlarLog.class.getName(),
            "ashlar");
    Subject artemis =
        Subject.peer(
            "artemis", "Artemis journal, NIO", versions.of(NAME, "artemis", "artemis-journal"));
    Contender direct = new Contender(artemis, ArtemisLog.Direct.class.getName(), "artemis");
    Contender buffered = new Contender(artemis, ArtemisLog.Buffered.class.getName(), "artemis");
    String forced = "append of a record of 100 bytes that is forced to disk";
    List<Case> cases =
        List.of(
            timed(
                "append",
                "append of a record of 100 bytes, handed to the operating system; 1 thread",
                "append",
                1,
                List.of("forced=false"),
                List.of(ours, buffered)),
            new CountCase(
                NAME,
                FORCE,
                forced + ", compared with the same in a plain file; 1 thread",
                ForcedAppends.class.getName(),
                LogConformance.class.getName(),
                "fork",
                List.of(),
                List.of(
                    Metric.lowerIsBetter(ForcedAppends.TIMES_PLAIN, "x"),
                    Metric.lowerIsBetter(ForcedAppends.MEDIAN, "us")),
                List.of(ours, direct)),
            timed(
                "force-16-threads",
                forced + "; 16 threads",
                FORCE,
                16,
                List.of("forced=true"),
                List.of(ours, buffered)),
            timed(
                "replay",
                "a record when a log of 200,000 is opened, read and closed; 1 thread",
                "replay",
                1,
                List.of(),
                List.of(ours, direct)));
    return new Suite(NAME, "write-ahead logs", cases, FORCE, Set.of());
  }

  private static Case timed(
      String name,
      String title,
      String method,
      int threads,
      List<String> parameters,
      List<Contender> contenders) {
    return new JmhCase(
        NAME,
        name,
        title,
        LogBenchmark.class.getName() + "." + method,
        LogConformance.class.getName(),
        threads,
        parameters,
        PACE,
        List.of(),
        contenders);
  }
}
