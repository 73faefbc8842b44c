package io.ashlar.benchmarks.suites.microblog;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.suites.microblog.Microblog.Author;
import io.ashlar.benchmarks.suites.shop.Ladder;
import io.ashlar.benchmarks.suites.shop.WarmCase;
import io.ashlar.benchmarks.suites.shop.WarmCase.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The example microblog under an open-loop load, as {@code examples/microblog/start} runs it. */
public final class MicroblogSuite {
  private static final String NAME = "microblog";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Path start;

  /** Confined to the thread of the engine. */
  private @Nullable Microblog running;

  private MicroblogSuite(Path start) {
    this.start = start;
  }

  /**
   * Returns the suite.
   *
   * @param examples the folder with the examples
   */
  public static Suite suite(Path examples) {
    MicroblogSuite suite = new MicroblogSuite(examples.resolve("microblog/start"));
    List<Metric> rate = List.of(Metric.higherIsBetter("rate", "requests/s"));
    Metric p99 = Metric.lowerIsBetter("p99", "ms");
    List<Metric> ofCelebrity =
        List.of(
            Metric.lowerIsBetter("slowdown", "x"),
            p99,
            Metric.lowerIsBetter("quiet-p99", "ms"),
            Metric.lowerIsBetter("celebrity", "ms"));
    List<Case> cases =
        List.of(
            new WarmCase(
                NAME,
                "timelines",
                "first pages of feeds at a p99 of 50 ms",
                rate,
                session -> timelines(suite.site(session, false), "5000", 40)),
            new WarmCase(
                NAME,
                "fan-out",
                "a post in the feeds of 1,000 followers",
                List.of(p99, Metric.lowerIsBetter("p50", "ms")),
                session -> fanOut(suite.site(session, false))),
            new WarmCase(
                NAME,
                "celebrity",
                "other posts while the celebrity posts",
                ofCelebrity,
                session -> celebrity(suite.site(session, false), "5000", 20, 20)),
            new WarmCase(
                NAME,
                "pure-push",
                "the same if all posts are pushed",
                ofCelebrity,
                session -> celebrity(suite.site(session, false), "infinity", 5, 1)),
            new WarmCase(
                NAME,
                "pure-pull",
                "first pages if all posts are pulled",
                rate,
                session -> timelines(suite.site(session, false), "0", 10)),
            new WarmCase(
                NAME,
                "timelines-c2",
                "first pages with the optimizing compiler, which is not the default",
                rate,
                session -> timelines(suite.site(session, true), "5000", 150)));
    return new Suite(
        NAME,
        "the example microblog with all its processes and its load on one machine",
        cases,
        "timelines",
        Set.of());
  }

  /** Cases share the running system, unless they need another compiler. */
  private Microblog site(Session session, boolean optimizes)
      throws IOException, InterruptedException {
    if (running == null || running.optimizes != optimizes) {
      if (running != null) {
        running.stop();
      }
      running = new Microblog(start, session.jdk(), session.scratch(), optimizes);
    }
    return running;
  }

  static Workload timelines(Microblog site, String threshold, int warmUpSeconds)
      throws IOException, InterruptedException {
    site.setThreshold(threshold);
    site.postAsEachWriter();
    Ladder ladder = new Ladder(1_000, 50, site::readTimelines);
    ladder.warmUp(Duration.ofSeconds(warmUpSeconds));
    return () -> Map.of("rate", ladder.climb());
  }

  static Workload fanOut(Microblog site) throws IOException {
    site.setThreshold("5000");
    return () -> {
      List<double[]> millis =
          site.deliver(
              List.of(new Author("the-columnist", 50, Duration.ofMillis(500), Duration.ZERO)));
      site.checkSubscribers();
      return Map.of("p99", percentile(millis, 99), "p50", percentile(millis, 50));
    };
  }

  /** Ten writers post once a second each: first alone, and then beside the celebrity. */
  static Workload celebrity(Microblog site, String threshold, int seconds, int famousPosts)
      throws IOException {
    site.setThreshold(threshold);
    List<Author> others =
        IntStream.rangeClosed(1, 10)
            .mapToObj(n -> new Author("writer-" + n, seconds, SECOND, Duration.ofMillis(100L * n)))
            .toList();
    // Its interval is no multiple of theirs, so that its posts meet theirs in every phase.
    Author famous = new Author("celebrity", famousPosts, Duration.ofMillis(1_007), Duration.ZERO);
    return () -> {
      double quiet = percentile(site.deliver(others), 99);
      List<double[]> all = site.deliver(Stream.concat(others.stream(), Stream.of(famous)).toList());
      double busy = percentile(all.subList(0, others.size()), 99);
      return Map.of(
          "slowdown",
          busy / quiet,
          "p99",
          busy,
          "quiet-p99",
          quiet,
          "celebrity",
          percentile(all.subList(others.size(), all.size()), 50));
    };
  }

  private static double percentile(List<double[]> millis, int percent) {
    double[] sorted = millis.stream().flatMapToDouble(Arrays::stream).sorted().toArray();
    return sorted[(int) Math.ceil(sorted.length * percent / 100.0) - 1];
  }
}
