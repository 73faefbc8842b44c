package io.ashlar.spring.cloud;

import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.spring.http.BalancerCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The beans in the child context of one service, if Ashlar balances that service. */
@Configuration(proxyBeanMethods = false)
@Conditional(ServiceConfiguration.IsBalanced.class)
class ServiceConfiguration {
  /**
   * Primary, because Spring Cloud registers default configurations in no defined order, and another
   * one may have declared its balancer already.
   */
  @Bean
  @Primary
  ServiceBalancer ashlarServiceBalancer(
      Environment environment,
      SpringCloudProperties properties,
      ObjectProvider<ServiceInstanceListSupplier> supplier,
      ObjectProvider<BalancerCustomizer> customizers) {
    String serviceId = environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
    LoadBalancerBuilder builder = properties.builderOf(serviceId);
    customizers.orderedStream().forEach(customizer -> customizer.customize(serviceId, builder));
    return new ServiceBalancer(builder, supplier);
  }

  @Bean
  LeaseLifecycle ashlarLeaseLifecycle(ServiceBalancer service, SpringCloudProperties properties) {
    String serviceId = service.balancer().name();
    return new LeaseLifecycle(service.balancer(), properties.failureStatusesOf(serviceId));
  }

  /** Spring Boot applies only the {@code MeterBinder} beans of the main context. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class Meters {
    Meters(ServiceBalancer service, ObjectProvider<MeterRegistry> registry) {
      registry.ifUnique(new LoadBalancerMetrics(service.balancer())::bindTo);
    }
  }

  static final class IsBalanced implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      String serviceId = LoadBalancerClientFactory.getName(context.getEnvironment());
      return serviceId != null
          && Binder.get(context.getEnvironment())
              .bindOrCreate(SpringCloudProperties.PREFIX, SpringCloudProperties.class)
              .balances(serviceId);
    }
  }
}
