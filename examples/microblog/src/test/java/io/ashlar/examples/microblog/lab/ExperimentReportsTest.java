package io.ashlar.examples.microblog.lab;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.feed.Timeline;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.testkit.postgres.PostgresServer;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The figures in the control room's reports, compared with what the real processes have done. */
@Tag("long")
@Timeout(600)
class ExperimentReportsTest {
  private final Settings settings =
      Settings.none()
          .with("PORT", FreePorts.nextRange(Lab.PORTS))
          .with("PULL_THRESHOLD", 50)
          // The children would otherwise find the logging configuration of the tests.
          .with(
              "JAVA_OPTIONS",
              "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dlogback.configurationFile=logback.xml");
  private final Launcher launcher = new Launcher(settings);
  private Deployment deployment;
  private Client client;
  private Population population;
  private Traffic traffic;
  private ExperimentRunner experiments;

  @BeforeAll
  static void assumePostgres() {
    PostgresServer.missing().ifPresent(Assumptions::abort);
  }

  @BeforeEach
  void start() throws IOException {
    deployment = new Deployment(launcher, settings, line -> {});
    client = new Client(deployment.site(), Duration.ofMinutes(1));
    population = new Population(deployment::shards, deployment.store, 5_000);
    population.load(client);
    traffic = new Traffic(client, population);
    Checker idleChecker =
        new Checker(
            client,
            Population.CHECKED,
            Population.CHECKING,
            population::tokenOf,
            deployment.timeouts.delivery());
    experiments =
        new ExperimentRunner(deployment, population, client, traffic, idleChecker, Duration.ZERO);
  }

  @AfterEach
  void stop() {
    try (launcher) {
      traffic.close();
      deployment.close();
    }
  }

  /**
   * Fails if the experiment only watches the fan's feed. That feed pulls the celebrity's earlier
   * posts, and with a cold cache, as after a restart, it finds the new post long before its push.
   */
  @Test
  void pushIsReportedOnlyWhenItHasReachedTheLastFan() {
    String ada = population.tokenOf("ada");
    eventually(() ->
        assertThat(Client.insist(() -> client.get(ada, "/?size=99")).findValuesAsString("author"))
            .contains(Population.CELEBRITY));
    deployment.operationsOfLeader().setPullThreshold(Integer.MAX_VALUE);
    for (String name : deployment.instances()) {
      eventually(() ->
          assertThat(deployment.statusOf(name).map(status -> status.pullThreshold()))
              .contains(Integer.MAX_VALUE));
    }
    SiblingBucket<String, Timeline> timelines =
        deployment.store.siblingBucket("timelines", String.class, Timeline.class);
    assertThat(timelines.get(population.fans().getLast()).values()).isEmpty();

    CompletableFuture<String> report = begin(Experiment.CELEBRITY);
    Set<String> steps = ConcurrentHashMap.newKeySet();
    awaitUnlessDone(
        report,
        () -> {
          steps.add(experiments.running().step());
          return experiments.running().step().contains("reached the last");
        });

    assertThat(timelines.get(population.fans().getLast()).values())
        .as("the last fan's timeline after: %s", experiments.running().step())
        .isNotEmpty();
    assertThat(report.join()).contains("pushed, and reached the last of 5,000 fans");
    assertThat(steps)
        .anyMatch(step ->
            step.matches("The push has reached [\\d,]+ of 5,000 fans. Events in the queue.*"));
  }

  @Test
  void nextStartKeepsAnUnfollow() {
    String ada = population.tokenOf("ada");
    Client.insist(() -> client.post(ada, "/users/grace/unfollow"));

    new Population(deployment::shards, deployment.store, 5_000).load(client);

    assertThat(
            Client.insist(() -> client.get(ada, "/users/ada"))
                .get("following")
                .findValuesAsString("name"))
        .contains("barbara")
        .doesNotContain("grace");
  }

  /** A report measures its time and its requests from the same start, so the count proves both. */
  @Test
  void reportOfANewShardIncludesTheRestartsThatPrepareIt() {
    CompletableFuture<String> report = begin(Experiment.SHARD);
    awaitUnlessDone(report, () -> experiments.running().step().endsWith("preparing."));
    traffic.start(5);
    awaitUnlessDone(report, () -> traffic.totals().requests() >= 10);
    traffic.close();

    assertThat(report.join())
        .matches("Moved a third of the users .* of [1-9]\\d+ requests failed\\.");
  }

  private CompletableFuture<String> begin(Experiment experiment) {
    return CompletableFuture.supplyAsync(
        experiments.prepare(experiment, ""), task -> new Thread(task, "experiment").start());
  }

  private static void awaitUnlessDone(CompletableFuture<?> report, BooleanSupplier condition) {
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofMillis(10))
        .until(() -> report.isDone() || condition.getAsBoolean());
  }
}
