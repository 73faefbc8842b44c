package io.ashlar.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.spring.cloud.Server.Condition;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.GatewayFilterSpec;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/**
 * Measures the table in the guide. One Gateway in its own process has services with Spring's
 * default balancer and services with Ashlar's. Ten callers send requests in a closed loop to five
 * servers, or to two. Each run uses a new service, whose first calls find all servers healthy.
 */
@Tag("soak")
@ExtendWith(ChildOutputOnFailure.class)
class GatewayComparisonTest {
  private static final int ROUNDS = 5;
  private static final int CALLERS = 10;
  private static final int CALLS = 1_500;
  private static final int HEALTHY_CALLS = 100;
  private static final int WARM_UP_RUNS = 6;
  private static final int RUNS_PER_SIDE = WARM_UP_RUNS + ROUNDS * Scenario.values().length;

  enum Side {
    SPRING,
    ASHLAR
  }

  /** The weights of a service's servers. The name of a service ends with that of its fleet. */
  enum Fleet {
    FIVE(1, 1, 1, 1, 1),
    PAIR(1, 1),
    CANARY(1, 99);

    @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
    final List<Integer> weights;

    Fleet(Integer... weights) {
      this.weights = List.of(weights);
    }

    String service(Side side, int run) {
      return (side.name() + run + "-" + this).toLowerCase(Locale.ROOT);
    }

    static Fleet of(String service) {
      return valueOf(service.substring(service.indexOf('-') + 1).toUpperCase(Locale.ROOT));
    }
  }

  enum Scenario {
    SLOW("takes 300 ms instead of 5", Condition.SLOW, "/once"),
    UNAVAILABLE("returns 503", Condition.UNAVAILABLE, "/once"),
    DEAD("is dead, but still listed", Condition.DEAD, "/once"),
    RETRIED("returns 503, and Gateway retries", Condition.UNAVAILABLE, "/retried"),
    HEALTHY("is as healthy as the others", Condition.HEALTHY, "/once"),
    BROKEN("of two returns 500", Condition.BROKEN, "/once", Fleet.PAIR),
    EMPTY("of two returns 404", Condition.EMPTY, "/once", Fleet.PAIR),
    CANARY("of two has the weight 1 against 99", Condition.HEALTHY, "/once", Fleet.CANARY);

    final String description;
    final Condition condition;
    final String path;
    final Fleet fleet;

    Scenario(String description, Condition condition, String path) {
      this(description, condition, path, Fleet.FIVE);
    }

    Scenario(String description, Condition condition, String path, Fleet fleet) {
      this.description = description;
      this.condition = condition;
      this.path = path;
      this.fleet = fleet;
    }
  }

  record Result(double p99Millis, int failures, int minRequests, int maxRequests) {}

  /** Routes {@code /once/SERVICE} and {@code /retried/SERVICE} to that service. */
  static class Gateway {
    public static void main(String[] arguments) throws InterruptedException {
      CloudApplication.reactiveGateway("none")
          .sources(Gateway.class)
          .properties("spring.cloud.loadbalancer.configurations=weighted")
          .properties(
              IntStream.range(0, RUNS_PER_SIDE)
                  .boxed()
                  .flatMap(run ->
                      Stream.of(Fleet.values()).map(fleet -> fleet.service(Side.ASHLAR, run)))
                  .map(service -> "ashlar.spring-cloud.services." + service + ".enabled=true")
                  .toArray(String[]::new))
          .run(arguments);
      Thread.currentThread().join();
    }

    @Bean
    RouteLocator routes(RouteLocatorBuilder routes) {
      return routes
          .routes()
          .route(once -> once.path("/once/*").filters(Gateway::toService).uri("lb://any"))
          .route(retried ->
              retried
                  .path("/retried/*")
                  .filters(filters -> toService(filters.retry(3)))
                  .uri("lb://any"))
          .build();
    }

    private static GatewayFilterSpec toService(GatewayFilterSpec filters) {
      return filters.changeRequestUri(exchange ->
          Optional.of(URI.create("lb://" + exchange.getRequest().getPath().subPath(3))));
    }

    @Bean
    ReactiveDiscoveryClient registry(Environment environment) {
      Integer[] ports = environment.getRequiredProperty("ports", Integer[].class);
      return new ReactiveDiscoveryClient() {
        @Override
        public String description() {
          return "the same servers for every service";
        }

        @Override
        public Flux<ServiceInstance> getInstances(String service) {
          List<Integer> weights = Fleet.of(service).weights;
          return Flux.range(0, weights.size())
              .map(i -> Server.instance(service, ports[i], Map.of("weight", "" + weights.get(i))));
        }

        @Override
        public Flux<String> getServices() {
          return Flux.empty();
        }
      };
    }
  }

  private final int gatewayPort = FreePorts.next();
  private final List<Server> servers = Stream.generate(Server::new).limit(5).toList();
  private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
  private final Map<Side, Integer> runs = new EnumMap<>(Side.class);

  @Test
  void printsTheTableOfTheGuide() throws Exception {
    String ports = String.join(",", servers.stream().map(server -> "" + server.port).toList());
    try (ChildJvm gateway =
        ChildJvm.builder(Gateway.class)
            .jvmArguments("-Xms512m", "-Xmx512m")
            .arguments("--server.port=" + gatewayPort, "--ports=" + ports)
            .timeLimit(Duration.ofMinutes(20))
            .start()) {
      await()
          .atMost(Duration.ofMinutes(2))
          .failFast(() -> !gateway.isAlive())
          .until(() -> Client.get(uri("/once/first-five")) == 200);
      for (int run = 0; run < WARM_UP_RUNS; run++) {
        for (Side side : Side.values()) {
          measure(run % 2 == 0 ? Scenario.HEALTHY : Scenario.RETRIED, side);
        }
      }
      System.out.println("Median (lowest to highest) of " + ROUNDS + " rounds:");
      for (Scenario scenario : Scenario.values()) {
        compare(scenario);
      }
    } finally {
      callers.shutdown();
      servers.forEach(Server::close);
    }
  }

  private void compare(Scenario scenario) throws Exception {
    Map<Side, List<Result>> results = new EnumMap<>(Side.class);
    List<Side> sides = Arrays.asList(Side.values());
    for (int round = 0; round < ROUNDS; round++) {
      Collections.reverse(sides);
      for (Side side : sides) {
        results.computeIfAbsent(side, any -> new ArrayList<>()).add(measure(scenario, side));
      }
    }
    System.out.println("One server " + scenario.description);
    results.forEach((side, own) ->
        System.out.printf(
            "  %s: p99 %s ms, failed %s, requests per server from %s to %s%n",
            side,
            spread(own, Result::p99Millis),
            spread(own, Result::failures),
            spread(own, Result::minRequests),
            spread(own, Result::maxRequests)));
  }

  private static String spread(List<Result> results, ToDoubleFunction<Result> value) {
    double[] sorted = results.stream().mapToDouble(value).sorted().toArray();
    return "%.0f (%.0f to %.0f)".formatted(sorted[ROUNDS / 2], sorted[0], sorted[ROUNDS - 1]);
  }

  private Result measure(Scenario scenario, Side side) throws Exception {
    int run = runs.merge(side, 1, Integer::sum) - 1;
    URI uri = uri(scenario.path + "/" + scenario.fleet.service(side, run));
    assertThat(Client.get(uri)).as("the call that creates the balancer").isEqualTo(200);
    assertThat(call(uri, scenario.fleet, HEALTHY_CALLS).failures()).isZero();
    servers.get(0).become(scenario.condition);
    Result result = call(uri, scenario.fleet, CALLS);
    servers.get(0).become(Condition.HEALTHY);
    return result;
  }

  private Result call(URI uri, Fleet fleet, int count) throws Exception {
    servers.forEach(server -> server.requests.set(0));
    long[] nanos = new long[count];
    AtomicInteger next = new AtomicInteger();
    AtomicInteger failures = new AtomicInteger();
    Callable<Void> caller =
        () -> {
          for (int call = next.getAndIncrement(); call < count; call = next.getAndIncrement()) {
            long start = System.nanoTime();
            if (Client.get(uri) != 200) {
              failures.incrementAndGet();
            }
            nanos[call] = System.nanoTime() - start;
          }
          return null;
        };
    for (Future<Void> done : callers.invokeAll(Collections.nCopies(CALLERS, caller))) {
      done.get();
    }
    Arrays.sort(nanos);
    int[] requests =
        servers.stream()
            .limit(fleet.weights.size())
            .mapToInt(server -> server.requests.get())
            .sorted()
            .toArray();
    return new Result(
        nanos[count * 99 / 100] / 1e6, failures.get(), requests[0], requests[requests.length - 1]);
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + gatewayPort + path);
  }
}
