package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HealthTest {
  record Broken(String name, Map<String, ?> healthDetails, boolean isUp) implements HealthCheck {}

  @Test
  void indicatorIsDownIfAnyHealthCheckIsDown() {
    Applications.runner()
        .withPropertyValues("ashlar.cache.enabled=true")
        .withBean(HealthCheck.class, () -> new Broken("disk", Map.of("free", 0), false))
        .run(context -> {
          Object indicator = context.getBean("ashlarHealthIndicator");

          assertThat(indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator))
              .hasToString("DOWN {disk={free=0}}");
          assertThat(new HashSet<>(List.of(indicator))).contains(indicator);
          assertThat(indicator.equals(indicator)).isTrue();
          assertThat(indicator.equals(context)).isFalse();
        });
  }

  @Test
  void indicatorCanBeDisabled() {
    Applications.runner()
        .withPropertyValues("ashlar.cache.enabled=true")
        .withPropertyValues("management.health.ashlar.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean("ashlarHealthIndicator"));
  }
}
