package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.MovedType;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.web.client.RestClient;

/** Adds the {@link BalancingInterceptor} to Spring Boot's {@code RestClient.Builder}. */
@AutoConfiguration
@ConditionalOnClass({LoadBalancer.class, RestClient.class})
@EnableConfigurationProperties(HttpProperties.class)
@Import(AshlarHttpAutoConfiguration.Registrar.class)
class AshlarHttpAutoConfiguration {
  @Bean
  @Lazy(false)
  BalancingInterceptor ashlarBalancingInterceptor(
      HttpProperties properties,
      Guards guards,
      ObjectProvider<BalancerCustomizer> customizers,
      ObjectProvider<Discovery> discovery) {
    return new BalancingInterceptor(
        properties,
        guards,
        customizers.orderedStream().toList(),
        new Endpoints(discovery.getIfAvailable()));
  }

  record Registrar(BeanFactory beans) implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      MovedType.find(
              "org.springframework.boot.web.client.RestClientCustomizer",
              "org.springframework.boot.restclient.RestClientCustomizer")
          .map(
              type -> type.implementedBy(arguments -> customize((RestClient.Builder) arguments[0])))
          .ifPresent(bean -> registry.registerBeanDefinition("ashlarRestClientCustomizer", bean));
    }

    /** An interceptor makes Spring buffer all request bodies, so none is added without need. */
    private RestClient.Builder customize(RestClient.Builder builder) {
      BalancingInterceptor interceptor = beans.getBean(BalancingInterceptor.class);
      return interceptor.hasServices() ? builder.requestInterceptor(interceptor) : builder;
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarBalancerMetrics(BalancingInterceptor interceptor) {
      return registry ->
          interceptor.follow(balancer -> new LoadBalancerMetrics(balancer).bindTo(registry));
    }
  }
}
