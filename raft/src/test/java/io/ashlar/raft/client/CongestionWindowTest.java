package io.ashlar.raft.client;

import static io.ashlar.raft.wire.SessionCommand.WINDOW;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CongestionWindowTest {
  private static final int BACKLOG = 64;

  private long now;
  private final CongestionWindow window = new CongestionWindow(() -> now);

  private void reply(long roundTripMillis, long queueingMillis, int inFlight) {
    window.onSuccess(
        MILLISECONDS.toNanos(roundTripMillis),
        MILLISECONDS.toNanos(queueingMillis),
        inFlight,
        BACKLOG,
        MILLISECONDS.toNanos(10_000));
  }

  @Test
  void longRoundTripsDoNotShrinkIt() {
    reply(5, 0, 1);
    reply(4_000, 0, WINDOW);

    assertThat(window.size(BACKLOG)).isEqualTo(WINDOW);
  }

  @Test
  void markedReplyShrinksItAndOtherRepliesWidenIt() {
    reply(2_000, 2_000, 80);
    assertThat(window.size(BACKLOG)).isEqualTo(24);

    reply(300, 0, 24);
    assertThat(window.size(BACKLOG)).isEqualTo(25);
  }

  @Test
  void backlogWidensItUnlessCallsWereShedRecently() {
    reply(2_000, 2_000, 8);
    assertThat(window.size(1_600)).isEqualTo(100);

    window.onShed();
    assertThat(window.size(1_600)).isEqualTo(6);

    now += MILLISECONDS.toNanos(30_000);
    assertThat(window.size(1_600)).isEqualTo(100);
  }

  @Test
  void overdueCommandsMayLengthenTheLogUnlessCallsWereShedRecently() {
    reply(1_100, 1_100, 22);
    assertThat(window.overdueSize()).isBetween(60, 61);

    window.onShed();
    assertThat(window.overdueSize()).isZero();
  }

  @Test
  void onlyALogBeyondItsLimitShrinksTheWindowOfOverdueCommands() {
    reply(1_100, 1_100, 22);
    int size = window.overdueSize();

    reply(2_000, 2_000, 1);
    assertThat(window.overdueSize()).isEqualTo(size);

    reply(4_000, 4_000, 1);
    assertThat(window.overdueSize()).isEqualTo(size - 1);
  }

  @Test
  void shrunkenWindowStillFillsALongRoundTrip() {
    reply(3_000, 2_000, 1_000);

    assertThat(window.size(BACKLOG)).isEqualTo(504);
  }
}
