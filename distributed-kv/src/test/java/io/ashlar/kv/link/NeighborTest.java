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
    Heartbeat.Memory memory = new Heartbeat.Memory(0, 1);
    Progress progress = new Progress(0, 0, 0, 0, 0, 0, 0);
    Heartbeat heartbeat =
        new Heartbeat(0, 1, "", 1, 1, false, true, Heartbeat.Health.OK, false, memory, progress);
    for (long millis : new long[] {0, 250, 500, 750, 3_000, 3_250}) {
      neighbor.onHeartbeat(heartbeat, MILLISECONDS.toNanos(millis));
    }

    neighbor.updateSuspicion(MILLISECONDS.toNanos(3_250 + 1_100));

    assertThat(neighbor.isSuspected()).isTrue();
  }
}
