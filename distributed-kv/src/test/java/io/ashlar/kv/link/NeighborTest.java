package io.ashlar.kv.link;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Progress;
import org.junit.jupiter.api.Test;

class NeighborTest {
  @Test
  void earlierOutageDoesNotDelayTheNextSuspicion() {
    Neighbor neighbor = new Neighbor("bob", false);
    for (long millis : new long[] {0, 250, 500, 750, 3_000, 3_250}) {
      neighbor.onHeartbeat(heartbeat(0), MILLISECONDS.toNanos(millis));
    }

    neighbor.updateSuspicion(MILLISECONDS.toNanos(3_250 + 1_100));

    assertThat(neighbor.isSuspected()).isTrue();
  }

  @Test
  void tickerIsNeverOverestimatedAndOneDelayedHeartbeatChangesNothing() {
    Neighbor neighbor = new Neighbor("bob", false);
    long origin = Long.MAX_VALUE - 100; // A ticker may overflow.
    neighbor.onHeartbeat(heartbeat(origin), MILLISECONDS.toNanos(1));
    neighbor.onHeartbeat(heartbeat(origin + MILLISECONDS.toNanos(250)), MILLISECONDS.toNanos(900));

    long estimate = neighbor.earliestTickerAt(MILLISECONDS.toNanos(1_001));

    assertThat(estimate - origin).isEqualTo(MILLISECONDS.toNanos(999));
  }

  @Test
  void estimateRecoversAfterTheTickerHasStoodStill() {
    Neighbor neighbor = new Neighbor("bob", false);
    neighbor.onHeartbeat(heartbeat(0), 0);

    neighbor.onHeartbeat(heartbeat(7), MILLISECONDS.toNanos(2_500));

    assertThat(neighbor.earliestTickerAt(MILLISECONDS.toNanos(2_500))).isEqualTo(7);
  }

  private static Heartbeat heartbeat(long nanos) {
    Heartbeat.Memory memory = new Heartbeat.Memory(0, 1);
    return new Heartbeat(
        0,
        nanos,
        1,
        "",
        1,
        1,
        false,
        true,
        Heartbeat.Health.OK,
        false,
        false,
        memory,
        Progress.NONE);
  }
}
