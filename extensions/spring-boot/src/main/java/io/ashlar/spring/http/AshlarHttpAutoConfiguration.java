package io.ashlar.spring.http;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerMetrics;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.config.Endpoints;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.guard.Guards;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.restclient.RestClientCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Adds the {@link HttpServices} to Spring Boot's {@code RestClient.Builder}. */
@AutoConfiguration
@ConditionalOnClass({LoadBalancer.class, RestClient.class})
@EnableConfigurationProperties(HttpProperties.class)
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

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(RestClientCustomizer.class)
  static class RestClients {
    /**
     * Wraps the builder's request factory, which carries Spring Boot's timeouts and certificates.
     * The field is read directly, because the builder has no getter for it.
     */
    @Bean
    RestClientCustomizer ashlarRestClientCustomizer(ObjectProvider<HttpServices> services) {
      return builder -> {
        Object configured = new DirectFieldAccessor(builder).getPropertyValue("requestFactory");
        builder.requestFactory(
            services
                .getObject()
                .around(
                    configured instanceof ClientHttpRequestFactory factory
                        ? factory
                        : new JdkClientHttpRequestFactory()));
      };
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
