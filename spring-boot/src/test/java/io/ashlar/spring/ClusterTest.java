package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Instances that form a group, and a job that one of them runs. */
class ClusterTest {
  private static final AtomicInteger RUNS = new AtomicInteger();

  @TempDir Path directory;

  private final String members =
      "a=localhost:%d,b=localhost:%d".formatted(FreePorts.next(), FreePorts.next());

  /** The test calls the methods in place of the scheduler. */
  static class Reports {
    // snippet: leader only
    @LeaderOnly
    @Scheduled(cron = "0 0 3 1 1 *")
    public void yearlyReport() {
      RUNS.incrementAndGet();
    }

    // end

    @LeaderOnly
    @Scheduled(fixedRateString = "${period:1h}")
    public void hourly() {
      RUNS.addAndGet(100);
    }
  }

  @EnableScheduling
  static class Ticker {
    final CompletableFuture<Boolean> ran = new CompletableFuture<>();

    @LeaderOnly
    @Scheduled(fixedDelay = 20)
    public void tick() {
      ran.complete(true);
    }

    public CompletableFuture<Boolean> ran() {
      return ran;
    }
  }

  static class Unscheduled {
    @LeaderOnly
    public void run() {}
  }

  static class WithResult {
    @LeaderOnly
    @Scheduled(fixedRate = 1)
    public int run() {
      return 1;
    }
  }

  static class NotPublic {
    @LeaderOnly
    @Scheduled(fixedRate = 1)
    void run() {}
  }

  private ApplicationContextRunner instance(String self, String all, Class<?>... beans) {
    return Applications.runner(beans)
        .withPropertyValues(
            "ashlar.cluster.self=" + self,
            "ashlar.cluster.members=" + all,
            "ashlar.cluster.timeout=1m",
            "ashlar.cluster.bootstrap=true",
            "ashlar.cluster.directory=" + directory.resolve(self));
  }

  @Test
  void methodRunsOncePerPeriodAlsoAcrossAChangeOfTheLeader() {
    instance("a", members, Reports.class)
        .run(first ->
            instance("b", members, Reports.class)
                .withPropertyValues("ashlar.cluster.serve-clients=true")
                .run(second -> {
                  for (var leader : List.of(first, second)) {
                    RaftNode node = leader.getBean(RaftNode.class);
                    node.client().transferLeadership(node.name());
                    node.awaitLeader();
                    for (var instance : List.of(first, second)) {
                      instance.getBean(Reports.class).yearlyReport();
                      instance.getBean(Reports.class).hourly();
                    }
                  }

                  assertThat(RUNS).hasValue(101);
                  HealthCheck health = second.getBean("ashlarClusterHealth", HealthCheck.class);
                  assertThat(health.isUp()).isTrue();
                  assertThat(health.name() + health.healthDetails()).contains("cluster", "self=b");
                  SimpleMeterRegistry registry = new SimpleMeterRegistry();
                  second.getBean("ashlarRaftMetrics", MeterBinder.class).bindTo(registry);
                  assertThat(registry.get("ashlar.raft.leader.known").gauges()).hasSize(1);
                }));
  }

  @Test
  void schedulerRunsTheMethodOnTheLeader() {
    instance("a", members.split(",")[0], Ticker.class)
        .run(context ->
            assertThat(context.getBean(Ticker.class).ran()).succeedsWithin(Duration.ofMinutes(1)));
  }

  @Test
  void mistakesStopTheStart() {
    Map.of(
            "needs ashlar.cluster",
            Applications.runner(Reports.class),
            "has one @Scheduled",
            Applications.runner(Unscheduled.class),
            "void method",
            Applications.runner(WithResult.class),
            "needs a public",
            Applications.runner(NotPublic.class),
            "directory are required",
            Applications.runner()
                .withPropertyValues(
                    "ashlar.cluster.self=a", "ashlar.cluster.directory=" + directory),
            "self, members and directory are required",
            Applications.runner().withPropertyValues("ashlar.cluster.self=a"),
            "election-timeout",
            instance("a", members).withPropertyValues("ashlar.cluster.election-timeout=1ms"))
        .forEach((message, runner) ->
            runner.run(context ->
                assertThat(Applications.messages(context.getStartupFailure())).contains(message)));
  }
}
