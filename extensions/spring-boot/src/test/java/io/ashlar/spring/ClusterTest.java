package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.shedlock.ShedLockProvider;
import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.process.FreePorts;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

/** Instances that form a group, and a job that one of them runs. */
class ClusterTest {
  private static final AtomicInteger RUNS = new AtomicInteger();

  @TempDir Path directory;

  private final String members =
      "a=localhost:%d,b=localhost:%d".formatted(FreePorts.next(), FreePorts.next());

  /** The test calls the method in place of the scheduler. */
  @EnableSchedulerLock(defaultLockAtMostFor = "1h")
  static class Reports {
    // snippet: scheduled job
    @Scheduled(cron = "0 0 3 * * *")
    @SchedulerLock(name = "report", lockAtLeastFor = "10m", lockAtMostFor = "1h")
    public void nightlyReport() {
      RUNS.incrementAndGet();
    }
    // end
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
                      instance.getBean(Reports.class).nightlyReport();
                    }
                  }

                  assertThat(RUNS).hasValue(1);
                  HealthCheck health = second.getBean("ashlarClusterHealth", HealthCheck.class);
                  assertThat(health.isUp()).isTrue();
                  assertThat(health.name() + health.healthDetails()).contains("cluster", "self=b");
                  SimpleMeterRegistry registry = new SimpleMeterRegistry();
                  second.getBean("ashlarRaftMetrics", MeterBinder.class).bindTo(registry);
                  assertThat(registry.get("ashlar.raft.leader.known").gauges()).hasSize(1);
                }));
  }

  @Test
  void lockProviderOfTheApplicationIsKept() {
    instance("a", members)
        .withBean(LockProvider.class, () -> job -> Optional.empty())
        .run(context -> assertThat(context).doesNotHaveBean(ShedLockProvider.class));
  }

  @Test
  void mistakesStopTheStart() {
    Map.of(
            "its module is not on the class path",
            instance("a", members)
                .withClassLoader(
                    new FilteredClassLoader("io.ashlar.raft", "io.ashlar.coordination")),
            "directory are required",
            Applications.runner()
                .withPropertyValues(
                    "ashlar.cluster.self=a", "ashlar.cluster.directory=" + directory),
            "self, members and directory are required",
            Applications.runner().withPropertyValues("ashlar.cluster.self=a"),
            "self, members",
            Applications.runner().withPropertyValues("ashlar.cluster.members=" + members),
            "bootstrap",
            instance("solo", "solo=localhost:" + FreePorts.next())
                .withPropertyValues("ashlar.cluster.bootstrap=false"),
            "election-timeout",
            instance("a", members).withPropertyValues("ashlar.cluster.election-timeout=1ms"))
        .forEach((message, runner) ->
            runner.run(context ->
                assertThat(Applications.messages(context.getStartupFailure())).contains(message)));
  }
}
