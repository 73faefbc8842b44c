package io.ashlar.examples.shop.notifications;

import io.ashlar.examples.shop.platform.ShopProperties;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import jakarta.validation.constraints.NotNull;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.validation.annotation.Validated;

/** The beans of notifications. */
@Configuration(proxyBeanMethods = false)
@Profile("notifications")
@ComponentScan
@EnableConfigurationProperties(NotificationsPart.Settings.class)
public class NotificationsPart {
  /**
   * The properties of this part.
   *
   * @param url the mail server
   * @param limit the rate limit for mails to one customer
   */
  @Validated
  @ConfigurationProperties(prefix = "shop.notifications", ignoreUnknownFields = false)
  record Settings(
      @NotNull URI url,
      @DurationUnit(ChronoUnit.SECONDS) Duration remindAfter,
      ShopProperties.Quota limit) {}

  @Bean
  RedisClient taskClient(ClientResources resources, @Value("${spring.data.redis.url}") String url) {
    return RedisClient.create(resources, url);
  }
}
