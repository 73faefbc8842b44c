package io.ashlar.loadbalancer.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class LoadMeterTest {
  private static final long MILLI = 1_000_000;

  private long now;
  private final LoadMeter meter = new LoadMeter(() -> now);

  /** Calls one after the other. */
  private void serve(int calls, long millis) {
    for (int i = 0; i < calls; i++) {
      int before = meter.begin();
      now += millis * MILLI;
      meter.end(before, millis * MILLI);
    }
  }

  @Test
  void reportsTheExpectedLatencyOfTheNextCall() {
    serve(100, 10);
    assertThat(meter.report().latencyNanos()).isBetween(9 * MILLI, 11 * MILLI);

    meter.begin();
    meter.begin();

    assertThat(meter.report().inFlight()).isEqualTo(2);
    assertThat(meter.report().latencyNanos()).isBetween(27 * MILLI, 33 * MILLI);
  }

  /** Fails if what was measured never fades: an endpoint that was slow would starve. */
  @Test
  void staleLatencyDecaysAndTheNextSampleReplacesIt() {
    serve(20, 100);
    assertThat(meter.report().latencyNanos()).isBetween(90 * MILLI, 110 * MILLI);

    now += 2_000 * MILLI;
    assertThat(meter.report().latencyNanos()).isLessThan(3 * MILLI);

    serve(1, 10);
    assertThat(meter.report().latencyNanos()).isBetween(9 * MILLI, 13 * MILLI);
  }

  @Test
  void reportsNoLoadInitially() {
    assertThat(meter.report()).isEqualTo(new LoadReport(0, 0));
    assertThatThrownBy(() -> new LoadReport(-1, 0)).hasMessageContaining("inFlight=-1");
  }
}
