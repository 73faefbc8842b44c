package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Gateway finds its servers in Eureka. The registry and each server have their own process. */
@Tag("long")
@Timeout(600)
@ExtendWith(ChildOutputOnFailure.class)
class EurekaTest {
  /** What {@code @EnableEurekaServer} imports. */
  private static final String SERVER_MARKER =
      "org.springframework.cloud.netflix.eureka.server.EurekaServerMarkerConfiguration";

  private static final String CLIENT_MODULES = "netflix.eureka(?!.server)";
  private static final Duration MAX_WAIT = Duration.ofMinutes(3);

  private final int registryPort = FreePorts.next();
  private final List<ChildJvm> processes = new ArrayList<>();

  static final class Registry {
    public static void main(String[] arguments) throws InterruptedException {
      CloudApplication.builder("netflix.eureka")
          .sources(ClassUtils.resolveClassName(SERVER_MARKER, null))
          .web(WebApplicationType.SERVLET)
          .properties(
              "eureka.client.register-with-eureka=false",
              "eureka.client.fetch-registry=false",
              "eureka.server.enable-self-preservation=false",
              "eureka.server.eviction-interval-timer-in-ms=1000",
              "eureka.server.use-read-only-response-cache=false")
          .run(arguments);
      Thread.currentThread().join();
    }
  }

  @RestController
  static class Shop {
    public static void main(String[] arguments) throws InterruptedException {
      CloudApplication.builder(CLIENT_MODULES)
          .sources(Shop.class)
          .web(WebApplicationType.SERVLET)
          .properties(
              "spring.application.name=shop",
              "eureka.client.fetch-registry=false",
              "eureka.instance.lease-renewal-interval-in-seconds=1",
              "eureka.instance.lease-expiration-duration-in-seconds=10")
          .run(arguments);
      Thread.currentThread().join();
    }

    @GetMapping("/items")
    String items() {
      return "tea";
    }
  }

  @AfterEach
  void stopProcesses() {
    processes.forEach(ChildJvm::close);
  }

  @Test
  void instanceJoinsAndAnotherIsKilled() {
    assumeTrue(ClassUtils.isPresent(SERVER_MARKER, null), "needs the Maven profile eureka");
    start(Registry.class, registryPort);
    ChildJvm first = start(Shop.class, FreePorts.next());
    try (ConfigurableApplicationContext gateway = startGateway()) {
      URI items =
          URI.create(
              "http://127.0.0.1:%s/items"
                  .formatted(gateway.getEnvironment().getProperty("local.server.port")));
      LoadBalancer balancer =
          gateway
              .getBean(LoadBalancerClientFactory.class)
              .getInstance("shop", ServiceBalancer.class)
              .balancer();
      await().atMost(MAX_WAIT).until(() -> Client.get(items) == 200);

      int secondPort = FreePorts.next();
      start(Shop.class, secondPort);
      await()
          .atMost(MAX_WAIT)
          .until(() ->
              Client.get(items) == 200
                  && balancer.snapshot().members().stream()
                          .filter(member -> member.totals().succeeded() > 0)
                          .count()
                      == 2);

      first.kill();
      long failures = IntStream.range(0, 200).filter(i -> Client.get(items) != 200).count();
      System.out.println(failures + " of 200 calls failed after the kill");
      assertThat(failures).as("round robin fails 100 until the lease expires").isLessThan(12);

      await()
          .atMost(MAX_WAIT)
          .until(() -> Client.get(items) == 200 && balancer.snapshot().size() == 1);
      assertThat(balancer.snapshot().member(0).endpoint().port()).isEqualTo(secondPort);
      assertThat(balancer.snapshot().member(0).inFlight()).isZero();
    }
  }

  private ChildJvm start(Class<?> main, int port) {
    ChildJvm process =
        ChildJvm.builder(main)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .arguments(arguments(port))
            .timeLimit(Duration.ofMinutes(10))
            .start();
    processes.add(process);
    return process;
  }

  private ConfigurableApplicationContext startGateway() {
    return CloudApplication.reactiveGateway(CLIENT_MODULES)
        .properties(
            "ashlar.spring-cloud.enabled=true",
            "eureka.client.register-with-eureka=false",
            "eureka.client.registry-fetch-interval-seconds=1",
            "spring.cloud.loadbalancer.cache.ttl=1s",
            "spring.cloud.gateway.server.webflux.routes[0].id=shop",
            "spring.cloud.gateway.server.webflux.routes[0].uri=lb://shop",
            "spring.cloud.gateway.server.webflux.routes[0].predicates[0]=Path=/**")
        .run(arguments(0));
  }

  private String[] arguments(int port) {
    return new String[] {
      "--server.port=" + port,
      "--eureka.instance.hostname=127.0.0.1",
      "--eureka.client.jersey.enabled=false",
      "--eureka.client.service-url.defaultZone=http://127.0.0.1:" + registryPort + "/eureka"
    };
  }
}
