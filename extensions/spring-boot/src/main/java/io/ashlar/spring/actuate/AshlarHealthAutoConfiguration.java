package io.ashlar.spring.actuate;

import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.InterfaceFactory;
import io.ashlar.spring.config.MovedType;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.type.AnnotationMetadata;

/** Publishes all {@link HealthCheck} beans as one health indicator, if the Actuator is present. */
@AutoConfiguration
@ConditionalOnProperty(name = "management.health.ashlar.enabled", matchIfMissing = true)
@Import(AshlarHealthAutoConfiguration.Registrar.class)
@ConditionalOnPart
class AshlarHealthAutoConfiguration {
  static final class Registrar implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      MovedType.find(
              "org.springframework.boot.actuate.health.HealthIndicator",
              "org.springframework.boot.health.contributor.HealthIndicator")
          .map(indicator -> InterfaceFactory.define(Indicator.class, indicator.type()))
          .ifPresent(bean -> registry.registerBeanDefinition("ashlarHealthIndicator", bean));
    }
  }

  static final class Indicator<T> extends InterfaceFactory<T> {
    Indicator(Class<T> type) {
      super(type);
    }

    @Override
    protected T createInstance() {
      return implementBy(noArguments -> health(getObjectType()));
    }

    /** Builds the Actuator's {@code Health} by reflection, because Spring Boot 4 has moved it. */
    private Object health(Class<?> indicator) {
      Map<String, Object> details = new TreeMap<>();
      boolean isUp = true;
      for (HealthCheck check : beans().getBeanProvider(HealthCheck.class)) {
        isUp &= check.isUp();
        Map<String, ?> checkDetails = check.healthDetails();
        if (!checkDetails.isEmpty()) {
          details.put(check.name(), checkDetails);
        }
      }
      try {
        Class<?> health = indicator.getMethod("health").getReturnType();
        Object builder = health.getMethod(isUp ? "up" : "down").invoke(null);
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, details);
        return builder.getClass().getMethod("build").invoke(builder);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("this version of the Actuator is not supported", e);
      }
    }
  }
}
