package io.ashlar.spring.cloud;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.LoadBalancerBuilder;
import io.ashlar.spring.config.HealthSettings;
import io.ashlar.spring.config.KeylessPolicies;
import io.ashlar.spring.config.Section;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The services of Spring Cloud that Ashlar balances.
 *
 * @param enabled Whether Ashlar balances all services, rather than only those that are listed.
 *     False switches it off for the listed ones, too.
 * @param policy Name of the balancing policy. Default: peak-ewma.
 * @param failureStatuses Status codes that count against a server.
 * @param health When a server counts as unhealthy.
 * @param services Services by ID, in any case. Their properties override the general ones.
 */
@ConfigurationProperties(prefix = SpringCloudProperties.PREFIX, ignoreUnknownFields = false)
record SpringCloudProperties(
    boolean enabled,
    @Nullable String policy,
    @DefaultValue({"502", "503", "504"}) Set<Integer> failureStatuses,
    @DefaultValue HealthSettings health,
    @DefaultValue Map<String, Service> services) {
  static final String PREFIX = "ashlar.spring-cloud";

  private static final Service UNLISTED = new Service(true, null, null, HealthSettings.NONE);

  /**
   * The properties of one service.
   *
   * @param enabled Whether Ashlar balances this service. Any other property enables it, too.
   * @param policy Name of the balancing policy.
   * @param failureStatuses Status codes that count against a server.
   * @param health When a server counts as unhealthy.
   */
  record Service(
      @DefaultValue("true") boolean enabled,
      @Nullable String policy,
      @Nullable Set<Integer> failureStatuses,
      @DefaultValue HealthSettings health) {}

  SpringCloudProperties {
    // Eureka reports IDs in capitals, and Gateway's discovery locator builds its routes from them.
    Map<String, Service> caseInsensitive = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    caseInsensitive.putAll(services);
    services = caseInsensitive;
  }

  boolean balances(String serviceId) {
    Service service = services.get(serviceId);
    return service == null ? enabled : service.enabled();
  }

  Set<Integer> failureStatusesOf(String serviceId) {
    Set<Integer> own = services.getOrDefault(serviceId, UNLISTED).failureStatuses();
    return own == null ? failureStatuses : own;
  }

  /** Returns a builder that lacks only its source, or throws if a property has a wrong value. */
  LoadBalancerBuilder builderOf(String serviceId) {
    Service service = services.getOrDefault(serviceId, UNLISTED);
    Section section =
        new Section(services.containsKey(serviceId) ? PREFIX + ".services." + serviceId : PREFIX);
    if (failureStatusesOf(serviceId).stream().anyMatch(status -> status < 400 || status > 599)) {
      throw section.invalid(
          "failure-statuses", failureStatusesOf(serviceId), "must be from 400 to 599");
    }
    LoadBalancerBuilder builder = LoadBalancer.builder().name(serviceId);
    section.set(
        "policy",
        service.policy() == null ? policy : service.policy(),
        name -> builder.policy(KeylessPolicies.named(name)));
    service.health().orElse(health).applyTo(builder, section.child("health"));
    return builder;
  }
}
