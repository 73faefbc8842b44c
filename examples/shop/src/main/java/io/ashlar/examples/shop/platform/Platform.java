package io.ashlar.examples.shop.platform;
import io.netty.resolver.DefaultAddressResolverGroup;

import org.springframework.web.servlet.view.AbstractCachingViewResolver;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ClassPathResource;
import io.lettuce.core.ClientOptions;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.context.annotation.Configuration;
import java.time.Duration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import java.util.HashMap;
import java.io.IOException;
import java.io.InputStreamReader;
import org.springframework.boot.data.redis.autoconfigure.LettuceClientOptionsBuilderCustomizer;
import io.ashlar.resilience.shedding.LoadShedder;
import java.util.Locale;
import java.util.Map;
import com.samskivert.mustache.Mustache;
import org.jspecify.annotations.Nullable;
import java.io.Reader;
import com.samskivert.mustache.Template;
import org.springframework.web.servlet.ViewResolver;
import static java.nio.charset.StandardCharsets.UTF_8;
import io.lettuce.core.resource.Delay;
import org.springframework.web.servlet.View;

/** Infrastructure that all parts share. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({ShopProperties.class, ShopProperties.Limits.class})
class Platform {
  @Bean
  LoadShedder shedder(ShopProperties.Limits limits) {
    return LoadShedder.builder(limits.concurrentRequests()).name("requests").build();
  }

  /** By default, Lettuce queues commands while Redis is down, and each request would wait. */
  @Bean
  LettuceClientOptionsBuilderCustomizer failWhileDisconnected() {
    return options -> options.disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS);
  }

  /** Resolves names through the JVM, because Netty's resolver reads the hosts file only once. */
 @Bean
 ClientResourcesBuilderCustomizer reconnectQuickly() {
    return resources -> resources.addressResolverGroup(DefaultAddressResolverGroup.INSTANCE).reconnectDelay(Delay.constant(Duration.ofMillis(500)));
  }
}
