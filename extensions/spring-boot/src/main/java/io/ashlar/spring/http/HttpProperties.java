package io.ashlar.spring.http;

import io.ashlar.spring.config.HealthSettings;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The services that the application calls by HTTP.
 *
 * @param services Services by name. A request to lb://NAME goes to one of their endpoints.
 * @param discovery Whether lb://NAME follows the registry for names that are not configured.
 */
@ConfigurationProperties(prefix = "ashlar.http", ignoreUnknownFields = false)
record HttpProperties(@DefaultValue Map<String, Service> services, boolean discovery) {
  /**
   * The properties of one service.
   *
   * @param addresses Endpoints, each as host:port. Default: those in the registry.
   * @param dns A host:port whose addresses are the endpoints. It is resolved every ten seconds.
   * @param scheme Scheme of the requests, http or https.
   * @param policy Name of the balancing policy. Default: peak-ewma.
   * @param health When an endpoint counts as unhealthy.
   * @param guard Name of the guard around the requests. Default: none.
   */
  record Service(
      @DefaultValue List<String> addresses,
      @Nullable String dns,
      @DefaultValue("http") String scheme,
      @Nullable String policy,
      @DefaultValue HealthSettings health,
      @Nullable String guard) {}
}
