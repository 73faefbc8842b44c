package io.ashlar.examples.shop.platform;

import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import java.net.URI;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * The properties of every process; {@code application.yaml} explains them.
 *
 * @param url the public address, which is also the issuer of tokens
 * @param timeout the time limit for a call to another system
 */
@ConfigurationProperties("shop")
public record ShopProperties(URI url, @DurationUnit(ChronoUnit.SECONDS) Duration timeout) {
  /** The limits in front of all requests. */
  @ConfigurationProperties(prefix = "shop.limits", ignoreUnknownFields = false)
  record Limits(Quota address, Quota login, int concurrentRequests) {}

  /** A token bucket. */
  public record Quota(long permits, @DurationUnit(ChronoUnit.SECONDS) Duration period, long burst) {
    /** {@return a limiter with one such bucket for each key} */
    public KeyedLimiter limiter(String name) {
      return KeyedLimiter.builder(Limit.tokenBucket(Rate.of(permits, period), burst))
          .name(name)
          .build();
    }
  }

  /** {@return an HTTP client for an outside system, with the timeout of this shop} */
  public RestClient client(URI base) {
    SimpleClientHttpRequestFactory requests = new SimpleClientHttpRequestFactory();
    requests.setConnectTimeout(timeout);
    requests.setReadTimeout(timeout);
    return RestClient.builder().baseUrl(base).requestFactory(requests).build();
  }
}
