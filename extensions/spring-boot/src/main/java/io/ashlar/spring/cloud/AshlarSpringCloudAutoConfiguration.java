package io.ashlar.spring.cloud;

import static io.ashlar.spring.cloud.SpringCloudProperties.PREFIX;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Adds {@link ServiceConfiguration} to the context that Spring Cloud creates for each service, and
 * installs the filters that report what Spring Cloud does not: cancellations and uploads.
 */
@AutoConfiguration
@ConditionalOnClass({LoadBalancer.class, LoadBalancerClients.class})
@EnableConfigurationProperties(SpringCloudProperties.class)
@LoadBalancerClients(defaultConfiguration = ServiceConfiguration.class)
@ConditionalOnPart(Part.SPRING_CLOUD)
@Lazy(false)
class AshlarSpringCloudAutoConfiguration {
  /** Checks the properties now, because a service's balancer is created with its first call. */
  AshlarSpringCloudAutoConfiguration(SpringCloudProperties properties, Environment environment) {
    if (!properties.enabled() && properties.services().isEmpty()) {
      throw new Section(PREFIX)
          .invalid("enabled", null, "set it to true, or list services in " + PREFIX + ".services");
    }
    requireNoNacosBalancer(Binder.get(environment));
    // The builders are discarded. Creating them validates the general and per-service properties.
    properties.builderOf("any unlisted service");
    properties.services().keySet().forEach(properties::builderOf);
    if (!Part.HTTP.isDisabled(environment)) {
      requireOneBalancerForEachService(properties, Binder.get(environment));
    }
  }

  private static void requireNoNacosBalancer(Binder binder) {
    String nacos = "spring.cloud.loadbalancer.nacos";
    if (binder.bind(nacos + ".enabled", Boolean.class).orElse(false)) {
      throw new Section(nacos)
          .invalid(
              "enabled",
              true,
              "conflicts with "
                  + PREFIX
                  + ": Nacos applies its weights and clusters inside its own balancer,"
                  + " which Ashlar would replace. Switch one of the two off");
    }
  }

  /**
   * Rejects a service that is balanced both here and by {@code ashlar.http}. Otherwise the type of
   * HTTP client would silently decide which servers and which guard apply.
   */
  private static void requireOneBalancerForEachService(
      SpringCloudProperties properties, Binder binder) {
    Section http = new Section("ashlar.http");
    if (binder.bind("ashlar.http.discovery", Boolean.class).orElse(false)) {
      throw http.invalid(
          "discovery", true, "conflicts with " + PREFIX + ": both would find the same services");
    }
    Bindable<Map<String, Object>> byName = Bindable.mapOf(String.class, Object.class);
    for (String name : binder.bind("ashlar.http.services", byName).orElse(Map.of()).keySet()) {
      if (properties.balances(name)) {
        throw http.invalid(
            "services",
            name,
            "is also balanced in Spring Cloud. Remove it here, or set %s.services.%s.enabled=false"
                .formatted(PREFIX, name));
      }
    }
  }

  @Bean
  SpringCloudHealth ashlarSpringCloudHealth(ObjectProvider<LoadBalancerClientFactory> factories) {
    return new SpringCloudHealth(factories);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(WebClient.class)
  static class WebClients {
    @Bean
    static WebClientPostProcessor ashlarWebClientPostProcessor() {
      return new WebClientPostProcessor();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(GlobalFilter.class)
  static class ReactiveGateway {
    @Bean
    ReactiveGatewayFilter ashlarReactiveGatewayFilter() {
      return new ReactiveGatewayFilter();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.cloud.gateway.server.mvc.common.MvcUtils")
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  static class ServletGateway {
    @Bean
    ServletGatewayFilter ashlarServletGatewayFilter() {
      return new ServletGatewayFilter();
    }
  }
}
