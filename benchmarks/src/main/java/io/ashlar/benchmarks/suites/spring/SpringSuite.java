package io.ashlar.benchmarks.suites.spring;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Pace;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The cases of the starter. All subjects run on the same version of Spring Boot. */
public final class SpringSuite {
  private static final String NAME = "spring";
  private static final String HIT = "cacheable-hit";
  private static final String PACKAGE = SpringSuite.class.getPackageName() + ".";
  private static final Pace PACE =
      new Pace(Duration.ofSeconds(3), Duration.ofSeconds(3), Duration.ofSeconds(1));

  private SpringSuite() {}

  /** Returns the suite, with the versions on the class paths of its forks. */
  public static Suite suite(Versions versions) {
    Subject ours =
        Subject.ours("ashlar", "Ashlar", versions.of(NAME, "ashlar", "ashlar-spring-boot-starter"));
    Subject caffeine =
        Subject.peer(
            "caffeine", "Boot's Caffeine manager", versions.of(NAME, "caffeine", "caffeine"));
    Subject resilience4j =
        Subject.peer(
            "resilience4j",
            "Resilience4j's annotations",
            versions.of(NAME, "resilience4j", "resilience4j-spring-boot3"));
    List<Case> cases =
        List.of(
            timed(
                HIT,
                "a hit of @Cacheable, with a bound and a time to live; 1 thread",
                new Contender(ours, PACKAGE + "AshlarStarter$Caching", "ashlar"),
                new Contender(caffeine, PACKAGE + "CaffeineManager", "caffeine")),
            timed(
                "guarded",
                "a successful call of a method with a retry and a circuit breaker; 1 thread",
                new Contender(ours, PACKAGE + "AshlarStarter$Guarding", "ashlar"),
                new Contender(resilience4j, PACKAGE + "Resilience4jAnnotations", "resilience4j")));
    return new Suite(NAME, "annotations in Spring Boot", cases, HIT, Set.of());
  }

  private static Case timed(String name, String title, Contender... contenders) {
    return new JmhCase(
        NAME,
        name,
        title,
        PACKAGE + "SpringBenchmark.call",
        SpringConformance.class.getName(),
        1,
        List.of(),
        PACE,
        List.of(),
        List.of(contenders));
  }
}
