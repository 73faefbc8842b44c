package io.ashlar.raft.client;

import static io.ashlar.raft.wire.SessionCommand.WINDOW;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CongestionWindowTest {
  private final CongestionWindow window = new CongestionWindow();

  private void reply(long millis, int inFlight) {
    window.onSuccess(MILLISECONDS.toNanos(millis), inFlight);
  }

  @Test
  void longRoundTripsDoNotShrinkIt() {
    reply(1_000, 1);
    reply(1_000, WINDOW);
    reply(2_200, WINDOW);

    assertThat(window.size()).isEqualTo(WINDOW);
  }

  @Test
  void slowReplyShrinksItAndQuickRepliesWidenIt() {
    reply(0, 1);
    reply(900, 40);

    reply(2_000, 80);
    assertThat(window.size()).isEqualTo(11);

    reply(300, 11);
    assertThat(window.size()).isEqualTo(12);
  }

  @Test
  void diskThatSuddenlyTurnsSlowDoesNotShrinkIt() {
    reply(5, 1);

    reply(2_005, 10);
    reply(4_010, 100);

    assertThat(window.size()).isEqualTo(WINDOW);
  }

  @Test
  void shrunkenWindowRecoversOnlyAfterFiveSlowProbesInARow() {
    reply(5, 1);
    for (int round = 0; round < 2; round++) {
      reply(900, 1);
      reply(2_000, 2);
      for (int probe = 0; probe < 4; probe++) {
        reply(2_000, 1);
      }
      assertThat(window.size()).isOne();
    }

    reply(2_000, 1);
    reply(4_000, 16);

    assertThat(window.size()).isEqualTo(17);
  }
}
