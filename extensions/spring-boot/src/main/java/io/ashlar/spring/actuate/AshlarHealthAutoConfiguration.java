package io.ashlar.spring.actuate;

import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.ConditionalOnPart;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Publishes all {@link HealthCheck} beans as one health indicator, if the Actuator is present. */
@AutoConfiguration
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnProperty(name = "management.health.ashlar.enabled", matchIfMissing = true)
@ConditionalOnPart
class AshlarHealthAutoConfiguration {
  @Bean
  HealthIndicator ashlarHealthIndicator(ObjectProvider<HealthCheck> checks) {
    return () -> {
      Map<String, Object> details = new TreeMap<>();
      boolean isUp = true;
      for (HealthCheck check : checks) {
        isUp &= check.isUp();
        Map<String, ?> checkDetails = check.healthDetails();
        if (!checkDetails.isEmpty()) {
          details.put(check.name(), checkDetails);
        }
      }
      return (isUp ? Health.up() : Health.down()).withDetails(details).build();
    };
  }
}
