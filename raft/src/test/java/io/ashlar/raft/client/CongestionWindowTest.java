package io.ashlar.raft.client;

import static io.ashlar.raft.wire.SessionCommand.WINDOW;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CongestionWindowTest {
  private final CongestionWindow window = new CongestionWindow();

  private void reply(long roundTripMillis, long queueingMillis, int inFlight) {
    window.onSuccess(
        MILLISECONDS.toNanos(roundTripMillis), MILLISECONDS.toNanos(queueingMillis), inFlight);
  }

  /** Returns how many commands of this backlog would be sent. */
  private long sentOf(int backlog) {
    return IntStream.range(0, backlog).filter(sent -> window.admits(sent, backlog)).count();
  }

  @Test
  void longRoundTripsDoNotShrinkIt() {
    reply(5, 0, 1);
    reply(4_000, 0, WINDOW);

    assertThat(sentOf(WINDOW)).isEqualTo(WINDOW);
  }

  @Test
  void markedReplyShrinksItAndOtherRepliesWidenIt() {
    reply(2_000, 2_000, 81);
    assertThat(sentOf(50)).isEqualTo(21);

    reply(300, 0, 21);
    assertThat(sentOf(50)).isEqualTo(22);
  }

  @Test
  void thirdOfTheBacklogIsSentUpToTheCeiling() {
    reply(2_000, 2_000, 81);

    assertThat(sentOf(299)).isEqualTo(100);
    assertThat(sentOf(10_000)).isEqualTo(104);
  }

  @Test
  void smallClientSendsNoMoreThanItsThird() {
    reply(2_500, 2_500, 2);

    assertThat(sentOf(3)).isEqualTo(1);
    assertThat(sentOf(6)).isEqualTo(2);
    assertThat(sentOf(7)).isEqualTo(3);
  }

  @Test
  void slowestClientStillSendsOneCommand() {
    reply(60_000, 60_000, 1);

    assertThat(sentOf(2)).isEqualTo(1);
  }

  @Test
  void shrunkenWindowStillFillsALongRoundTrip() {
    reply(3_000, 2_000, 1_001);

    assertThat(sentOf(WINDOW)).isEqualTo(501);
  }
}
