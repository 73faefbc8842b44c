package io.ashlar.spring.observability;

import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.metrics.MessagingTracing;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.rpc.RpcTracing;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.rpc.RpcCustomizer;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.observation.ObservationRegistry;
import java.util.Set;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Traces calls and messages if the application has a tracer. */
@AutoConfiguration
@ConditionalOnPart
class AshlarObservabilityAutoConfiguration {
  private static final String TRACER = "io.micrometer.tracing.Tracer";

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      value = {RpcTracing.class, MeterFilter.class},
      name = TRACER)
  static class Calls {
    private static final Set<String> DUPLICATES =
        Set.of(
            "ashlar.rpc.client",
            "ashlar.rpc.client.active",
            "ashlar.rpc.server",
            "ashlar.rpc.server.active");

    /**
     * The tracing interceptor comes first, so that a span also records the failures of other
     * interceptors.
     */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    RpcCustomizer ashlarRpcTracing(ObjectProvider<ObservationRegistry> registry) {
      RpcTracing tracing = new RpcTracing(registry.getIfAvailable(() -> ObservationRegistry.NOOP));
      return new RpcCustomizer() {
        @Override
        public void customize(RpcServerBuilder server) {
          server.interceptor(tracing);
        }

        @Override
        public void customize(String name, RpcClientBuilder client) {
          client.interceptor(tracing);
        }
      };
    }

    /**
     * Drops the timers that Spring Boot derives from RPC observations, because {@code RpcMetrics}
     * already publishes these values.
     */
    @Bean
    MeterFilter ashlarRpcObservationFilter() {
      return MeterFilter.deny(id -> DUPLICATES.contains(id.getName()));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(value = Tracing.class, name = TRACER)
  static class Messages {
    @Bean
    @ConditionalOnMissingBean
    Tracing ashlarMessagingTracing(ObjectProvider<ObservationRegistry> registry) {
      return new MessagingTracing(registry.getIfAvailable(() -> ObservationRegistry.NOOP));
    }
  }
}
