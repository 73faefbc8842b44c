package io.ashlar.spring.observability;

import static io.ashlar.spring.observability.AshlarObservabilityAutoConfiguration.Logs.metersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

class LogMetersTest {
  @Test
  void existOnlyIfSlf4jIsBoundToLogback() {
    MeterRegistry registry = new SimpleMeterRegistry();

    metersOf(new NOPLoggerFactory()).bindTo(registry);
    assertThat(registry.getMeters()).isEmpty();

    metersOf(LoggerFactory.getILoggerFactory()).bindTo(registry);
    assertThat(registry.find("ashlar.logging.lost").meters()).isNotEmpty();
  }
}
