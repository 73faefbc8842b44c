package io.ashlar.spring.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs are claimed in the map, with the leader's token. */
class ScheduledJobTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  private final RaftNode node =
      RaftNode.builder(Cluster.of("a", "a=localhost:" + FreePorts.next()))
          .inMemory()
          .stateMachine(new MapStateMachine())
          .build();
  private final ReplicatedMap map = ReplicatedMap.of(node.client());

  interface Schedules {
    @Scheduled(cron = "0 0 12 * * *", zone = "UTC")
    void daily();

    @Scheduled(cron = "0 0 0 30 2 *")
    void never();

    @Scheduled(fixedRate = 60_000)
    void eachMinute();
  }

  private static ScheduledJob job(String method) throws NoSuchMethodException {
    return ScheduledJob.of(
        method,
        Schedules.class.getMethod(method).getAnnotation(Scheduled.class),
        UnaryOperator.identity());
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void cronJobRunsOnceForEachInstant() throws NoSuchMethodException {
    ScheduledJob job = job("daily");

    assertThat(job.claim(1, map, NOON)).isTrue();
    assertThat(job.claim(1, map, NOON.plusSeconds(1))).isFalse();
    assertThat(job.claim(2, map, NOON.plusSeconds(86_400))).isTrue();
    assertThat(job("never").next().apply(NOON)).isEqualTo(Instant.MAX);
  }

  @Test
  void newLeaderKeepsThePeriodAndFencesTheOldOne() throws NoSuchMethodException {
    ScheduledJob job = job("eachMinute");

    assertThat(job.claim(1, map, NOON)).isTrue();
    assertThat(job.claim(1, map, NOON.plusSeconds(59))).isTrue();
    assertThat(job.claim(2, map, NOON.plusSeconds(60))).isFalse();
    assertThat(job.claim(2, map, NOON.plusSeconds(120))).isTrue();
    assertThat(job.claim(1, map, NOON.plusSeconds(600))).isFalse();
  }
}
