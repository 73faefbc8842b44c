package io.ashlar.examples.shop.payments;

import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import java.net.URI;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.validation.annotation.Validated;

/** The beans of payments. */
@Configuration(proxyBeanMethods = false)
@Profile("payments")
@ComponentScan
@EnableConfigurationProperties(PaymentsPart.Provider.class)
public class PaymentsPart {
  /**
   * The payment provider.
   *
   * @param signingSecret the key of the webhook's HMAC
   * @param encryptionKey 32 bytes in Base64, for the webhook's body
   */
  @Validated
  @ConfigurationProperties(prefix = "shop.payments", ignoreUnknownFields = false)
  record Provider(
      @NotNull URI url, @NotBlank String signingSecret, @NotBlank String encryptionKey) {}
}
