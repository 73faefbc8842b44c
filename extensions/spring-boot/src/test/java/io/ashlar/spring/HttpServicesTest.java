package io.ashlar.spring;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.resilience.Outcome;
import io.ashlar.resilience.breaker.CircuitOpenException;
import io.ashlar.spring.config.Discovery;
import io.ashlar.spring.guard.Guards;
import io.ashlar.spring.http.HttpServices;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;

@Timeout(120)
@Tag("long")
class HttpServicesTest {
  @Test
  void retriesSendWhatInterceptorsMadeAndTheTimeLimitCoversTheBody() throws IOException {
    List<String> bodies = new CopyOnWriteArrayList<>();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          exchange.sendResponseHeaders(bodies.size() == 1 ? 503 : 200, 2);
          exchange.getResponseBody().write('4');
          exchange.getResponseBody().flush();
          if (exchange.getRequestMethod().equals("PUT")) {
            exchange.getResponseBody().write('2');
            exchange.close();
          }
        });
    server.start();
    String address = "127.0.0.1:" + server.getAddress().getPort();
    try {
      Applications.runner()
          .withPropertyValues(
              "ashlar.guards.patient.time-limit=1m",
              "ashlar.guards.patient.retry.initial-backoff=0",
              "ashlar.guards.hasty.time-limit=300ms",
              "ashlar.http.services.a.guard=patient",
              "ashlar.http.services.a.addresses=" + address,
              "ashlar.http.services.b.addresses=" + address,
              "ashlar.http.services.c.guard=hasty",
              "ashlar.http.services.c.addresses=" + address)
          .run(context -> {
            ClientHttpRequestFactory factory =
                context.getBean(HttpServices.class).around(new JdkClientHttpRequestFactory());
            RestClient client =
                RestClient.builder()
                    .requestFactory(factory)
                    .requestInterceptor((request, body, next) ->
                        next.execute(request, Base64.getEncoder().encode(body)))
                    .build();

            assertThat(client.put().uri("lb://a/").body("tea").retrieve().body(String.class))
                .isEqualTo("42");
            assertThat(bodies).containsExactly("dGVh", "dGVh");
            assertThat(
                    Outcome.of(
                        catchThrowable(() ->
                            context
                                .getBean(Guards.class)
                                .get("hasty")
                                .call(() ->
                                    client.get().uri("lb://b/").retrieve().body(String.class)))))
                .isEqualTo(Outcome.TIMEOUT);
            assertThat(
                    Outcome.of(
                        catchThrowable(
                            () -> client.get().uri("lb://c/").retrieve().body(String.class))))
                .as("the limit of the service's own guard")
                .isEqualTo(Outcome.TIMEOUT);
            assertThat(factory.createRequest(URI.create("http://" + address), HttpMethod.PUT))
                .as("other uploads are still streamed")
                .isInstanceOf(StreamingHttpOutputMessage.class);
          });
    } finally {
      server.stop(0);
    }
  }

  @Test
  void hangingServerOpensTheCircuitIfTheDeadlineEndsItsCalls() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
      Applications.runner()
          .withPropertyValues(
              "ashlar.guards.stock.deadline=50ms",
              "ashlar.guards.stock.time-limit=1m",
              "ashlar.guards.stock.breaker.enabled=true",
              "ashlar.http.services.stock.guard=stock",
              "ashlar.http.services.stock.addresses=localhost:" + silent.getLocalPort())
          .run(context -> {
            RestClient client =
                RestClient.builder()
                    .requestFactory(
                        context
                            .getBean(HttpServices.class)
                            .around(new JdkClientHttpRequestFactory()))
                    .build();

            eventually(() ->
                assertThatThrownBy(
                        () -> client.get().uri("lb://stock/").retrieve().toBodilessEntity())
                    .isInstanceOf(CircuitOpenException.class));
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"404, HEALTHY", "500, UNHEALTHY"})
  void avoidsOneOfTwoServersThatReturnsErrors(int status, String health) {
    DisposableServer healthy = respondingWith(200, Duration.ofMillis(5));
    DisposableServer broken = respondingWith(status, Duration.ZERO);
    try {
      Applications.runner()
          .withPropertyValues(
              "ashlar.http.services.stock.addresses=127.0.0.1:%d,127.0.0.1:%d"
                  .formatted(healthy.port(), broken.port()))
          .run(context -> {
            HttpServices services = context.getBean(HttpServices.class);
            RestClient client =
                RestClient.builder()
                    .requestFactory(services.around(new SimpleClientHttpRequestFactory()))
                    .build();
            Supplier<Integer> call =
                () ->
                    client
                        .get()
                        .uri("lb://stock/")
                        .exchange((request, response) -> response.getStatusCode().value());

            assertThat(Stream.generate(call).limit(100).filter(each -> each == status))
                .as("round robin fails 50")
                .hasSizeLessThan(25);

            eventually(() -> {
              call.get();
              assertThat(services.healthDetails().toString())
                  .contains(broken.port() + "=" + health);
            });
          });
    } finally {
      healthy.disposeNow();
      broken.disposeNow();
    }
  }

  private static DisposableServer respondingWith(int status, Duration latency) {
    return reactor.netty.http.server.HttpServer.create()
        .host("127.0.0.1")
        .handle((request, response) -> Mono.delay(latency).then(response.status(status).send()))
        .bindNow();
  }

  private static ApplicationContextRunner withPricesInTheRegistry() {
    Discovery registry =
        name ->
            EndpointSource.fixed(
                name.startsWith("prices") ? List.of(Endpoint.of("a", "127.0.0.1", 1)) : List.of());
    return Applications.runner()
        .withBean(Discovery.class, () -> registry)
        .withPropertyValues("ashlar.http.discovery=true");
  }

  /** Prepares a request, and returns the endpoints that the service then has. */
  private static Map<?, ?> discover(HttpServices services, String name) throws IOException {
    services
        .around(new SimpleClientHttpRequestFactory())
        .createRequest(URI.create("lb://" + name), HttpMethod.GET);
    return (Map<?, ?>) services.healthDetails().get(name);
  }

  /** A gateway takes the name from a request, and the first client writes it in capitals. */
  @Test
  void nameInAnotherCaseDoesNotHideADiscoveredService() {
    withPricesInTheRegistry()
        .run(context -> {
          HttpServices services = context.getBean(HttpServices.class);

          assertThat(discover(services, "PRICES")).isEmpty();
          assertThat(discover(services, "prices")).hasSize(1);
        });
  }

  /** A client requests more unknown names than the limit of discovered services. */
  @Test
  void unknownNamesDoNotPreventDiscovery() {
    withPricesInTheRegistry()
        .run(context -> {
          HttpServices services = context.getBean(HttpServices.class);
          discover(services, "prices");

          for (int i = 0; i < 300; i++) {
            discover(services, "unknown" + i);
          }

          assertThat(discover(services, "prices2")).hasSize(1);
          assertThat(services.healthDetails()).containsKey("prices").hasSizeLessThanOrEqualTo(256);
        });
  }
}
