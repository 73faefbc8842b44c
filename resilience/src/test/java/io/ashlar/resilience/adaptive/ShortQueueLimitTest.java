package io.ashlar.resilience.adaptive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Tests the algorithm against a deterministic service with a fixed number of workers and a constant
 * service time.
 */
class ShortQueueLimitTest {
  private static final long WINDOW = Duration.ofMillis(200).toNanos();

  private final ConcurrencyLimit limit = ConcurrencyLimit.shortQueue();

  /** Windows in which callers use as many permits as there are, but not more than they want. */
  private int play(int windows, int workers, long serviceMillis, int wanted) {
    for (int i = 0; i < windows; i++) {
      int inFlight = Math.min(limit.limit(), wanted);
      long service = Duration.ofMillis(serviceMillis).toNanos();
      long rtt = Math.max(service, service * inFlight / workers);
      int count = (int) (WINDOW * inFlight / rtt);
      limit.update(new WindowSample(rtt, service / 10, count, inFlight, 0, WINDOW));
    }
    return limit.limit();
  }

  @Test
  void convergesToTheWorkerCountPlusFive() {
    assertThat(play(500, 10, 10, 1_000)).isBetween(14, 16);
    assertThat(limit.toString()).contains("workers=10, ");
  }

  /** Red when the queue is drained at its time only: half a minute is 150 windows. */
  @Test
  void followsAServiceThatHasChanged() {
    play(500, 10, 10, 1_000);

    assertThat(play(100, 30, 10, 1_000)).isBetween(33, 37);
    assertThat(play(100, 10, 30, 1_000)).isBetween(13, 17);
  }

  @Test
  void learnsTheServiceTimeUnderLightLoadWithoutChangingTheLimit() {
    int busy = play(500, 10, 10, 1_000);

    assertThat(play(10_000, 10, 12, 3)).isEqualTo(busy);
    assertThat(limit.toString()).containsPattern("serviceNanos=1(1999|2000)");
  }

  @Test
  void backsOffAfterADrop() {
    int before = play(500, 10, 10, 1_000);

    int after = limit.update(new WindowSample(WINDOW, 1, 10, 1, 10, WINDOW));

    assertThat(after).isBetween(before / 2, before - 1);
    for (int i = 0; i < 1_000; i++) {
      limit.update(new WindowSample(WINDOW, 1, 10, 1, 10, WINDOW));
    }
    assertThat(limit.limit()).isBetween(1, 2);
  }

  /**
   * An hour of silence, and then as many calls as may be: few, of all that time. Red when they are
   * taken for what the service can do, and the limit falls to 1.
   */
  @Test
  void isNotMisledByAnIdlePeriod() {
    int before = play(500, 10, 10, 1_000);
    long service = Duration.ofMillis(10).toNanos();
    long hour = Duration.ofHours(1).toNanos();

    int after = limit.update(new WindowSample(service, service / 10, 200, before, 0, hour));

    assertThat(after).isBetween(before, before + 1);
  }
}
