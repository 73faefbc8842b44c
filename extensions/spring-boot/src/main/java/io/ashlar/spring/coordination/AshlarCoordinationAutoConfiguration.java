package io.ashlar.spring.coordination;

import io.ashlar.coordination.ConfigStore;
import io.ashlar.coordination.CoordinationMetrics;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.shedlock.ShedLockProvider;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.config.Part;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.Objects;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Supplies a coordinator, and connects the application's servers, clients and properties to it. */
@AutoConfiguration(afterName = "io.ashlar.spring.cluster.AshlarClusterAutoConfiguration")
@ConditionalOnClass(Coordinator.class)
@EnableConfigurationProperties(CoordinationProperties.class)
@ConditionalOnPart(Part.COORDINATION)
class AshlarCoordinationAutoConfiguration {
  /** Matches if coordination has properties, or if a bean can serve as its backend. */
  static final class IsWanted implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      ListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
      return Binder.get(context.getEnvironment())
          .bind(CoordinationProperties.PREFIX, Bindable.of(CoordinationProperties.class))
          .map(CoordinationProperties::enabled)
          .orElseGet(() ->
              beans.containsBeanDefinition("ashlarReplicatedMap")
                  || beans.getBeanNamesForType(Coordinator.class, true, false).length > 0);
    }
  }

  @Bean
  @Conditional(IsWanted.class)
  @ConditionalOnMissingBean
  Coordinator ashlarCoordinator(CoordinationProperties properties, BeanFactory beans) {
    return Coordinators.create(properties, beans);
  }

  @Bean
  @Conditional(IsWanted.class)
  @ConditionalOnProperty("ashlar.coordination.config.name")
  @ConditionalOnMissingBean(name = "ashlarConfig")
  ConfigStore ashlarConfig(
      Coordinator coordinator,
      CoordinationProperties properties,
      ConfigurableEnvironment environment) {
    return ConfigPropertySource.install(
        coordinator, Objects.requireNonNull(properties.config()), environment);
  }

  /** Adds the property source before the application's singletons are created. */
  @Bean
  @Conditional(IsWanted.class)
  @ConditionalOnProperty("ashlar.coordination.config.name")
  BeanFactoryInitializer<ListableBeanFactory> ashlarConfigFirst() {
    return beans -> beans.getBean("ashlarConfig");
  }

  @Bean
  @Conditional(IsWanted.class)
  Discovery ashlarDiscovery(Coordinator coordinator) {
    return coordinator.registry()::source;
  }

  @Bean
  @Conditional(IsWanted.class)
  Registrar ashlarRegistrar(
      Coordinator coordinator, CoordinationProperties properties, ApplicationContext context) {
    return new Registrar(coordinator.registry(), properties.registration(), context);
  }

  @Bean
  @Conditional(IsWanted.class)
  HealthCheck ashlarCoordinationHealth(Coordinator coordinator) {
    return new HealthCheck() {
      @Override
      public String name() {
        return "coordination";
      }

      @Override
      public Map<String, ?> healthDetails() {
        return Map.of(
            "outages",
            coordinator.stats().outages(),
            "state",
            coordinator.describe().lines().map(String::strip).toList());
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ScheduledJobs {
    @Bean
    @Conditional(IsWanted.class)
    @ConditionalOnMissingBean(LockProvider.class)
    ShedLockProvider ashlarShedLockProvider(Coordinator coordinator) {
      return ShedLockProvider.of(coordinator);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarCoordinationMetrics(ObjectProvider<Coordinator> coordinators) {
      return registry ->
          coordinators.ifUnique(
              coordinator -> new CoordinationMetrics(coordinator).bindTo(registry));
    }
  }
}
