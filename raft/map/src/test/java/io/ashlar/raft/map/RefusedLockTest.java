package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request for a lock that is held leaves in the log, and in the lock's queue. */
class RefusedLockTest {
  /** So long that no renewal adds an entry during a test. */
  private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

  private final RaftNode node =
      RaftNode.builder(Cluster.of("only", "only=127.0.0.1:" + FreePorts.next()))
          .inMemory()
          .timeout(Duration.ofMinutes(1))
          .stateMachine(new MapStateMachine())
          .build();
  private final ReplicatedMap map = ReplicatedMap.of(node.client());
  private final FencedLock lock = map.lock("report", TIME_TO_LIVE);
  private final FencedLock.Hold hold = lock.acquire().join();

  @AfterEach
  void stop() {
    map.close();
    node.close();
  }

  /** Writes a key, which follows all earlier commands of the client, and returns its position. */
  private long nextRevision() {
    map.put("marker", new byte[0]);
    return map.entry("marker").revision();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 100})
  void refusedRequestWritesOneEntry(int requests) {
    long before = nextRevision();

    for (int i = 0; i < requests; i++) {
      assertThat(lock.tryAcquire()).isEmpty();
    }

    assertThat(nextRevision() - before - 1).isEqualTo(requests);
  }

  @Test
  void requestThatWasQueuedIsWithdrawn() {
    assertThat(lock.tryAcquire(Duration.ofNanos(1))).isEmpty();
    assertThat(lock.tryAcquire(Duration.ofMillis(20))).isEmpty();

    hold.close();

    assertThat(lock.tryAcquire(Duration.ofMinutes(1))).isPresent();
  }
}
