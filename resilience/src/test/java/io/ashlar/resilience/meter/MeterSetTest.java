package io.ashlar.resilience.meter;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

class MeterSetTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final MeterSet first = new MeterSet(registry);

  @Test
  void onlyItsOwnerRemovesAMeter() {
    MeterSet second = new MeterSet(registry);
    Meter replaced = addCounter(first);
    Meter current = addCounter(second);
    assertThat(first.isReplaced()).isTrue();
    assertThat(second.isReplaced()).isFalse();

    first.remove(replaced);
    assertThat(registry.getMeters()).singleElement().isSameAs(current);

    second.remove(current);
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void meterThatArrivesAfterTheRemovalIsNotRegistered() {
    first.remove();

    assertThat(addCounter(first)).isNull();
    assertThat(registry.getMeters()).isEmpty();
  }

  private static Meter addCounter(MeterSet meters) {
    return meters.add("calls", Tags.empty(), target -> target.counter("calls"));
  }
}
