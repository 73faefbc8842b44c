package io.ashlar.examples.shop.platform;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.resource.Delay;
import io.netty.resolver.DefaultAddressResolverGroup;
import java.time.Duration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.boot.data.redis.autoconfigure.LettuceClientOptionsBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Infrastructure that all parts share. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ShopProperties.class, ShopProperties.Limits.class})
class Platform {
  @Bean
  Bulkhead shedder(ShopProperties.Limits limits) {
    return Bulkhead.builder(limits.concurrentRequests())
        .targetDelay(Duration.ofMillis(5))
        .name("requests")
        .build();
  }

  /** By default, Lettuce queues commands while Redis is down, and each request would wait. */
  @Bean
  LettuceClientOptionsBuilderCustomizer failWhileDisconnected() {
    return options ->
        options.disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS);
  }

  /** Resolves names through the JVM, because Netty's resolver reads the hosts file only once. */
  @Bean
  ClientResourcesBuilderCustomizer reconnectQuickly() {
    return resources ->
        resources
            .addressResolverGroup(DefaultAddressResolverGroup.INSTANCE)
            .reconnectDelay(Delay.constant(Duration.ofMillis(500)));
  }
}
