package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.health.contributor.HealthIndicator;

class HealthTest {
  record Broken(String name, Map<String, ?> healthDetails, boolean isUp) implements HealthCheck {}

  @Test
  void indicatorIsDownIfAnyHealthCheckIsDown() {
    Applications.runner()
        .withPropertyValues("ashlar.cache.enabled=true")
        .withBean(HealthCheck.class, () -> new Broken("disk", Map.of("free", 0), false))
        .run(context -> {
          HealthIndicator indicator =
              context.getBean("ashlarHealthIndicator", HealthIndicator.class);

          assertThat(indicator.health()).hasToString("DOWN {disk={free=0}}");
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
