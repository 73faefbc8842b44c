package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.sun.management.ThreadMXBean;
import io.ashlar.loadbalancer.HealthState;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.resilience.Outcome;
import io.ashlar.spring.HealthCheck;
import io.ashlar.spring.http.BalancerCustomizer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.NoopServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.cloud.loadbalancer.support.SimpleObjectProvider;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatusCode;
import org.springframework.util.ClassUtils;
import org.springframework.util.CollectionUtils;
import reactor.core.publisher.Flux;

/** The properties and the choice of instances, with Spring Cloud's own suppliers and no network. */
class PlugInTest {
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LoadBalancerAutoConfiguration.class,
                  AshlarSpringCloudAutoConfiguration.class,
                  ClassUtils.resolveClassName(
                      "io.ashlar.spring.config.AshlarPropertiesAutoConfiguration", null)))
          .withBean(DiscoveryClient.class, Registry::new)
          .withPropertyValues("spring.cloud.discovery.reactive.enabled=false");

  private final ApplicationContextRunner switched =
      application.withPropertyValues("ashlar.spring-cloud.enabled=true");

  /** Lists the ports 1 to 3 for every service but one. */
  static final class Registry implements DiscoveryClient {
    @Override
    public String description() {
      return "three instances";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
      return service.equals("unknown")
          ? List.of()
          : List.of(
              Server.instance(service, 1, Map.of("zone", "east", "weight", "6")),
              Server.instance(service, 2, Map.of("zone", "east", "weight", "3")),
              Server.instance(service, 3, Map.of("zone", "west", "weight", "1")));
    }

    @Override
    public List<String> getServices() {
      return List.of();
    }
  }

  @Test
  void changesNothingWithoutTheProperty() {
    application.run(context -> {
      assertThat(factory(context).getInstance("shop")).isInstanceOf(RoundRobinLoadBalancer.class);
      assertThat(factory(context).getInstance("shop", LeaseLifecycle.class)).isNull();
      assertThat(context.getBeanDefinitionNames())
          .filteredOn(name -> name.contains("shlar"))
          .containsExactlyInAnyOrder(
              "io.ashlar.spring.config.AshlarPropertiesAutoConfiguration", "ashlarStartupCheck");
    });
  }

  @Test
  void propertyWithoutSpringCloudStopsTheStart() {
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                AshlarSpringCloudAutoConfiguration.class,
                ClassUtils.resolveClassName(
                    "io.ashlar.spring.config.AshlarPropertiesAutoConfiguration", null)))
        .withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
        .run(context -> assertThat(context).hasNotFailed())
        .withPropertyValues("ashlar.spring-cloud.enabled=true")
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("not on the class path"));
  }

  @ParameterizedTest
  @CsvSource({
    "enabled=true, true, true",
    "services.shop.enabled=true, true, false",
    "services.shop.policy=two-choices, true, false",
    "enabled=true services.stock.enabled=false, true, false",
    "enabled=false services.shop.enabled=true, false, false"
  })
  void switchesAllServicesOrSome(String properties, boolean shop, boolean stock) {
    with(properties)
        .run(context ->
            assertThat(Stream.of("SHOP", "stock").map(factory(context)::getInstance))
                .extracting(ServiceBalancer.class::isInstance)
                .containsExactly(shop, stock));
  }

  @ParameterizedTest
  @CsvSource({
    "policy=two-choices, ashlar.spring-cloud.enabled",
    "enabled=true polcy=ring, ashlar.spring-cloud.polcy",
    "enabled=true policy=fastest, ashlar.spring-cloud.policy",
    "enabled=true failure-statuses=200, ashlar.spring-cloud.failure-statuses",
    "enabled=true failure-statuses=5030, ashlar.spring-cloud.failure-statuses",
    "enabled=true health.probe-path=ready, ashlar.spring-cloud.health.probe-path",
    "services.a.health.failure-rate=80, ashlar.spring-cloud.services.a.health.failure-rate",
    "enabled=true ashlar.http.discovery=true, conflicts with ashlar.spring-cloud",
    "enabled=true ashlar.http.services.a.dns=a:80, ashlar.spring-cloud.services.a.enabled=false"
  })
  void wrongOrAmbiguousPropertyStopsTheStart(String properties, String message) {
    with(properties)
        .run(context ->
            assertThat(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()))
                .hasMessageContaining(message));
  }

  @Test
  void otherServicesMayUseTheStartersOwnClient() {
    with("services.shop.enabled=true ashlar.http.services.stock.addresses=stock:80")
        .withConfiguration(
            AutoConfigurations.of(
                ClassUtils.resolveClassName(
                    "io.ashlar.spring.guard.AshlarGuardAutoConfiguration", null),
                ClassUtils.resolveClassName(
                    "io.ashlar.spring.http.AshlarHttpAutoConfiguration", null)))
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void propertiesOfAServiceOverrideTheGeneralOnes() {
    with("enabled=true policy=round-robin health.window=2 health.failure-rate=1"
            + " services.shop.policy=two-choices services.shop.failure-statuses=500"
            + " services.shop.health.window=3")
        .run(context -> {
          assertThat(balancer(context, "shop").policy()).isEqualTo("two-choices");
          assertThat(balancer(context, "stock").policy()).isEqualTo("round-robin");
          assertThat(callsUntilEjection(context, "shop", 500)).isEqualTo(3);
          assertThat(callsUntilEjection(context, "stock", 503)).isEqualTo(2);
        });
  }

  @Test
  void healthDetailsShowTheServersOfTheSwitchedServices() {
    with("services.shop.enabled=true")
        .run(context -> {
          client(context).choose("stock");
          callsUntilEjection(context, "shop", 503);

          assertThat(context.getBean(HealthCheck.class).healthDetails())
              .hasToString(
                  "{shop={127.0.0.1:1=UNHEALTHY, 127.0.0.1:2=HEALTHY, 127.0.0.1:3=HEALTHY}}");
        });
  }

  @Test
  void customizerSetsOtherOptions() {
    BalancerCustomizer customizer = (service, builder) -> builder.policy(Policies.random());
    switched
        .withBean(BalancerCustomizer.class, () -> customizer)
        .run(context -> assertThat(balancer(context, "shop").policy()).isEqualTo("random"));
  }

  @Test
  void customizerCannotSetAHashingPolicy() {
    BalancerCustomizer customizer = (service, builder) -> builder.policy(Policies.named("maglev"));
    switched
        .withBean(BalancerCustomizer.class, () -> customizer)
        .run(context ->
            assertThatThrownBy(() -> balancer(context, "shop"))
                .hasMessageContaining("maglev hashes a key"));
  }

  @LoadBalancerClients(defaultConfiguration = OwnBalancer.class)
  static class WithOwnBalancer {}

  static class OwnBalancer {
    @Bean
    RandomLoadBalancer own() {
      return new RandomLoadBalancer(null, "any");
    }
  }

  @Test
  void replacesTheApplicationsBalancerOnlyForTheSwitchedServices() {
    with("services.shop.enabled=true")
        .withUserConfiguration(WithOwnBalancer.class)
        .run(context -> {
          assertThat(factory(context).getInstance("shop")).isInstanceOf(ServiceBalancer.class);
          assertThat(factory(context).getInstance("stock")).isInstanceOf(RandomLoadBalancer.class);
        });
  }

  @Test
  void choiceWithoutACallOpensNoLease() {
    switched.run(context -> {
      assertThat(ports(context, 100, new DefaultRequest<>())).contains(1, 2, 3);
      assertThat(client(context).choose("unknown")).isNull();
      assertThat(balancer(context, "shop").snapshot().members())
          .extracting(Member::inFlight)
          .containsOnly(0);
    });
  }

  @Test
  void repeatedInstancesBecomeWeights() {
    switched
        .withPropertyValues(
            "spring.cloud.loadbalancer.configurations=weighted",
            "ashlar.spring-cloud.policy=smooth-weighted-round-robin")
        .run(context -> {
          List<Integer> ports = ports(context, 100, withCookie("none"));

          assertThat(Collections.frequency(ports, 1)).isCloseTo(60, within(1));
          assertThat(Collections.frequency(ports, 3)).isCloseTo(10, within(1));
        });
  }

  @Test
  void keepsTheZonePreference() {
    switched
        .withPropertyValues(
            "spring.cloud.loadbalancer.configurations=zone-preference",
            "spring.cloud.loadbalancer.zone=east")
        .run(context -> assertThat(ports(context, 100, new DefaultRequest<>())).containsOnly(1, 2));
  }

  @Test
  void keepsTheSameInstancePreference() {
    switched
        .withPropertyValues("spring.cloud.loadbalancer.configurations=same-instance-preference")
        .run(context ->
            assertThat(ports(context, 20, new DefaultRequest<>()).stream().distinct()).hasSize(1));
  }

  /** Fails if a request's list replaces the members: the ejection would be forgotten. */
  @Test
  void stickySessionReachesItsEjectedServerAndOtherCallsDoNot() {
    switched
        .withPropertyValues("spring.cloud.loadbalancer.configurations=request-based-sticky-session")
        .run(context -> {
          callsUntilEjection(context, "shop", 503);

          assertThat(ports(context, 10, withCookie("at-2"))).containsOnly(2);
          assertThat(ports(context, 10, withCookie("at-1"))).containsOnly(1);
          assertThat(ports(context, 100, withCookie("expired"))).containsOnly(2, 3);
        });
  }

  @Test
  void onlyIoErrorsAndTimeoutsCountAgainstAServer() {
    switched.run(context -> {
      ServiceInstance first = firstInstance(context, "shop");
      for (Exception failure : List.of(new IllegalArgumentException(), new IOException())) {
        LoadBalancerRequest<Object> failing =
            instance -> {
              throw failure;
            };
        assertThatThrownBy(() -> client(context).execute("shop", first, failing)).isSameAs(failure);
      }

      Member member = balancer(context, "shop").snapshot().member(0);
      assertThat(member.totals().failed()).isEqualTo(1);
      assertThat(member.cancelled()).isEqualTo(1);
    });
  }

  @Test
  void balancerOfNacosStopsTheStart() {
    switched
        .withPropertyValues("spring.cloud.loadbalancer.nacos.enabled=true")
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContaining("weights and clusters"));
  }

  /** One slow call must not send all WebSockets to the other server. */
  @Test
  void uncountedChoicesAreSpreadByWeightOverTheHealthyServers() {
    HttpHeaders upgrade = new HttpHeaders();
    upgrade.setUpgrade("websocket");
    switched
        .withPropertyValues("spring.cloud.loadbalancer.configurations=weighted")
        .run(context -> {
          callsUntilEjection(context, "shop", 503);
          balancer(context, "shop")
              .leaseEndpoint("127.0.0.1:3")
              .orElseThrow()
              .close(Outcome.SUCCESS, Duration.ofMinutes(1).toNanos());

          for (Request<?> request :
              List.of(
                  new DefaultRequest<>(),
                  new DefaultRequest<>(new RequestDataContext(data(upgrade))))) {
            assertThat(ports(context, 100, request))
                .containsOnly(2, 3)
                .filteredOn(port -> port == 3)
                .hasSize(25);
          }
        });
  }

  @Test
  void retryOfABlockingClientLeavesItsPreviousServerWhateverItsWeight() {
    switched
        .withPropertyValues("spring.cloud.loadbalancer.configurations=weighted")
        .run(context -> {
          Request<?> retry =
              new DefaultRequest<>(
                  new RetryableRequestContext(
                      firstInstance(context, "shop"), data(new HttpHeaders())));

          assertThat(ports(context, 100, retry)).containsOnly(2, 3);
        });
  }

  @Test
  void badRequestsOfAStickySessionTurnNoOtherCallsAway() {
    switched
        .withPropertyValues("spring.cloud.loadbalancer.configurations=request-based-sticky-session")
        .run(context -> {
          ResponseData notFound = new ResponseData(HttpStatusCode.valueOf(404), null, null, null);
          for (int i = 0; i < 100; i++) {
            client(context)
                .execute(
                    "shop",
                    client(context).choose("shop", withCookie("at-1")),
                    instance -> notFound);
          }

          Member sticky = balancer(context, "shop").snapshot().member(0);
          assertThat(sticky.totals().errorReplies()).isEqualTo(100);
          assertThat(sticky.errorPenalty()).isEqualTo(1);
        });
  }

  /** Spring creates its weighted list for each reading. */
  @Test
  void choiceRebuildsNothingWhileTheListIsUnchanged() {
    ServiceInstance[] instances =
        IntStream.range(0, 20)
            .mapToObj(i -> Server.instance("shop", i + 1, Map.of("weight", "" + (90 + i))))
            .toArray(ServiceInstance[]::new);
    ObjectProvider<ServiceInstanceListSupplier> lists =
        new SimpleObjectProvider<>(
            new WeightedServiceInstanceListSupplier(
                ServiceInstanceListSuppliers.from("shop", instances)));

    try (ServiceBalancer ours = new ServiceBalancer(LoadBalancer.builder(), lists)) {
      long bytes = bytesPerChoice(ours);
      long springsBytes = bytesPerChoice(new RoundRobinLoadBalancer(lists, "shop"));
      System.out.printf(
          "A choice allocates %d bytes, and %d with Spring's balancer%n", bytes, springsBytes);
      assertThat(bytes).isLessThan(springsBytes * 3 / 2);
    }
  }

  @Test
  void choiceReadsFewInstancesOfACachedListAndNoticesAChangeInPlace() {
    AtomicInteger reads = new AtomicInteger();
    List<ServiceInstance> instances = new ArrayList<>();
    for (int port = 1; port <= 1_000; port++) {
      instances.add(
          new DefaultServiceInstance("at-" + port, "shop", "127.0.0.1", port, false) {
            @Override
            public int getPort() {
              reads.incrementAndGet();
              return super.getPort();
            }
          });
    }
    ServiceInstanceListSupplier cache =
        new NoopServiceInstanceListSupplier() {
          @Override
          public Flux<List<ServiceInstance>> get() {
            return Flux.just(instances);
          }

          @Override
          @SuppressWarnings("rawtypes") // as in the interface
          public Flux<List<ServiceInstance>> get(Request request) {
            return get();
          }
        };

    try (ServiceBalancer ours =
        new ServiceBalancer(LoadBalancer.builder(), new SimpleObjectProvider<>(cache))) {
      ours.choose(new DefaultRequest<>()).block();
      reads.set(0);
      ours.choose(withCookie("none")).block();
      ours.choose(new DefaultRequest<>()).block();
      assertThat(reads.get()).isLessThan(40);

      instances.set(777, Server.instance("shop", 2_000, Map.of()));
      for (int choice = 0; choice < 125; choice++) {
        ours.choose(withCookie("none")).block();
      }
      assertThat(ours.balancer().snapshot().members())
          .extracting(member -> member.endpoint().port())
          .contains(2_000)
          .doesNotContain(778);
    }
  }

  private static long bytesPerChoice(ReactorServiceInstanceLoadBalancer balancer) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Request<?> request = withCookie("none");
    long fewest = Long.MAX_VALUE;
    for (int i = 0; i < 10; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      balancer.choose(request).block();
      fewest = Math.min(fewest, threads.getCurrentThreadAllocatedBytes() - before);
    }
    return fewest;
  }

  private static RequestData data(HttpHeaders headers) {
    return new RequestData(HttpMethod.GET, URI.create("http://shop"), headers, null, Map.of());
  }

  /**
   * Sets properties that are separated by spaces, and relative to ours unless they name the root.
   */
  private ApplicationContextRunner with(String properties) {
    return application.withPropertyValues(
        Stream.of(properties.split(" "))
            .map(each -> each.startsWith("ashlar.") ? each : "ashlar.spring-cloud." + each)
            .toArray(String[]::new));
  }

  private static int callsUntilEjection(ApplicationContext context, String service, int status)
      throws IOException {
    ServiceInstance first = firstInstance(context, service);
    Member member = balancer(context, service).snapshot().member(0);
    ResponseData response = new ResponseData(HttpStatusCode.valueOf(status), null, null, null);
    int calls = 0;
    while (member.health() == HealthState.HEALTHY && calls < 100) {
      client(context).execute(service, first, instance -> response);
      calls++;
    }
    return calls;
  }

  /** Also lets the balancer read the registry. */
  private static ServiceInstance firstInstance(ApplicationContext context, String service) {
    client(context).choose(service);
    return new Registry().getInstances(service).get(0);
  }

  private static Request<?> withCookie(String instanceId) {
    return new DefaultRequest<>(
        new RequestDataContext(
            new RequestData(
                HttpMethod.GET,
                URI.create("http://shop"),
                new HttpHeaders(),
                CollectionUtils.toMultiValueMap(Map.of("sc-lb-instance-id", List.of(instanceId))),
                Map.of())));
  }

  private static List<Integer> ports(ApplicationContext context, int count, Request<?> request) {
    return Stream.generate(() -> client(context).choose("shop", request).getPort())
        .limit(count)
        .toList();
  }

  private static LoadBalancerClient client(ApplicationContext context) {
    return new BlockingLoadBalancerClient(factory(context));
  }

  private static LoadBalancer balancer(ApplicationContext context, String service) {
    return factory(context).getInstance(service, ServiceBalancer.class).balancer();
  }

  private static LoadBalancerClientFactory factory(ApplicationContext context) {
    return context.getBean(LoadBalancerClientFactory.class);
  }
}
