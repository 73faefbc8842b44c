package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.InterfaceFactory;
import io.ashlar.spring.config.MovedType;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.DirectFieldAccessor;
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
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Adds the {@link HttpServices} to Spring Boot's {@code RestClient.Builder}. */
@AutoConfiguration
@ConditionalOnClass({LoadBalancer.class, RestClient.class})
@EnableConfigurationProperties(HttpProperties.class)
@Import(AshlarHttpAutoConfiguration.Registrar.class)
@ConditionalOnPart(Part.HTTP)
class AshlarHttpAutoConfiguration {
  @Bean
  @Lazy(false)
  HttpServices ashlarHttpServices(
      HttpProperties properties,
      Guards guards,
      ObjectProvider<BalancerCustomizer> customizers,
      ObjectProvider<Discovery> discovery) {
    return new HttpServices(
        properties,
        guards,
        customizers.orderedStream().toList(),
        new Endpoints(discovery.getIfAvailable()));
  }

  static final class Registrar implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
      MovedType.find(
              "org.springframework.boot.web.client.RestClientCustomizer",
              "org.springframework.boot.restclient.RestClientCustomizer")
          .map(type -> InterfaceFactory.define(Customizer.class, type.type()))
          .ifPresent(bean -> registry.registerBeanDefinition("ashlarRestClientCustomizer", bean));
    }
  }

  static final class Customizer<T> extends InterfaceFactory<T> {
    Customizer(Class<T> type) {
      super(type);
    }

    @Override
    protected T createInstance() {
      return implementBy(arguments -> customize((RestClient.Builder) arguments[0]));
    }

    /**
     * Wraps the builder's request factory, which carries Spring Boot's timeouts and certificates.
     * The field is read directly, because the builder has no getter for it.
     */
    private RestClient.Builder customize(RestClient.Builder builder) {
      Object configured = new DirectFieldAccessor(builder).getPropertyValue("requestFactory");
      return builder.requestFactory(
          beans()
              .getBean(HttpServices.class)
              .around(
                  configured instanceof ClientHttpRequestFactory factory
                      ? factory
                      : new JdkClientHttpRequestFactory()));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Meters {
    @Bean
    MeterBinder ashlarBalancerMetrics(HttpServices services) {
      return registry ->
          services.follow(balancer -> new LoadBalancerMetrics(balancer).bindTo(registry));
    }
  }
}
