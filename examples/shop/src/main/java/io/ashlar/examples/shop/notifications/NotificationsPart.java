package io.ashlar.examples.shop.notifications;

import java.time.temporal.ChronoUnit;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import java.time.Duration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import jakarta.validation.constraints.NotNull;
import org.springframework.context.annotation.Profile;
import io.lettuce.core.RedisClient;
import io.ashlar.examples.shop.platform.ShopProperties;
import java.net.URI;
import org.springframework.validation.annotation.Validated;
import org.springframework.beans.factory.annotation.Value;
import io.lettuce.core.resource.ClientResources;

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
   * @param limit mails to one customer
   */
  @Validated
  @ConfigurationProperties(prefix = "shop.notifications", ignoreUnknownFields = false)
  record Settings(@NotNull URI url, @DurationUnit(ChronoUnit.SECONDS) Duration remindAfter, ShopProperties.Quota limit) {}

  @Bean
  RedisClient taskClient(ClientResources resources, @Value("${spring.data.redis.url}") String url) {
    return RedisClient.create(resources, url);
  }
}
