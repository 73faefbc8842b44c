package io.ashlar.coordination.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.conventions.FormatSample;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.loadbalancer.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads what an earlier build has sent to Consul; see {@code docs/compatibility.md}. A stand-in for
 * the agent returns it, so that this test runs where Consul is not installed.
 */
class FormatSamplesTest {
  private static final Endpoint INSTANCE =
      Endpoint.of("stock 1/ü", "stock-1.example", 8080)
          .withWeight(3)
          .withZone("east")
          .withPriority(2)
          .withMetadata(Map.of("version", "a=b"));
  private static final Endpoint DRAINED =
      Endpoint.of("drained", "stock-2.example", 8080).withWeight(0);

  @TempDir Path directory;

  /** The bodies of the requests that register an instance. */
  private final List<String> registrations = new CopyOnWriteArrayList<>();

  private final List<String> readKeys = new CopyOnWriteArrayList<>();
  private HttpServer agent;
  private Coordinator coordinator;

  @BeforeEach
  void start() throws Exception {
    agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    agent.createContext("/", this::respond);
    agent.start();
    coordinator = connect("ashlar");
    FormatSample.extract("consul-cb6c7eed1.zip", directory, this::record);
  }

  @AfterEach
  void stop() {
    coordinator.close();
    agent.stop(0);
  }

  @Test
  void lookupFindsTheInstancesOfItsOwnPrefix() throws IOException {
    registrations.addAll(Files.readAllLines(directory.resolve("registrations.json")));

    assertThat(coordinator.registry().lookup("stock")).containsExactlyInAnyOrder(INSTANCE, DRAINED);
    try (Coordinator other = connect("other")) {
      assertThat(other.registry().lookup("stock")).isEmpty();
    }
  }

  @Test
  void restartedInstanceReplacesItsOwnServiceAndCheck() throws IOException {
    Json earlier = parse(Files.readAllLines(directory.resolve("registrations.json")).get(0));

    coordinator.registry().register("stock", INSTANCE);

    Json current = parse(registrations.get(0));
    assertThat(current.get("ID").text()).isEqualTo(earlier.get("ID").text());
    assertThat(current.get("Check").get("CheckID").text())
        .isEqualTo(earlier.get("Check").get("CheckID").text());
  }

  @Test
  void lockHasTheSameKey() throws IOException {
    assertThat(keyOfALock()).isEqualTo(Files.readString(directory.resolve("lock")));
  }

  private String keyOfALock() {
    assertThat(coordinator.lock(".nightly report/ü*").tryAcquire()).isEmpty();
    return readKeys.get(0);
  }

  private void record() throws IOException {
    coordinator.registry().register("stock", INSTANCE);
    coordinator.registry().register("stock", DRAINED);
    Files.write(directory.resolve("registrations.json"), registrations);
    Files.writeString(directory.resolve("lock"), keyOfALock());
  }

  private void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath().substring("/v1/".length());
    String body = "{}";
    if (path.equals("agent/service/register")) {
      registrations.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    } else if (path.startsWith("health/service/")) {
      // Consul lists a service with the fields of its registration.
      body =
          registrations.stream()
              .map("{\"Node\":{\"Node\":\"n\"},\"Checks\":[],\"Service\":%s}"::formatted)
              .toList()
              .toString();
    } else if (path.startsWith("kv/")) {
      readKeys.add(path);
      body = "[{\"Session\":\"of another process\"}]";
    }
    try (exchange) {
      exchange.getResponseHeaders().add("X-Consul-Index", "1");
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private Coordinator connect(String prefix) {
    return ConsulCoordinator.builder(URI.create("http://127.0.0.1:" + agent.getAddress().getPort()))
        .options(CoordinationOptions.ofDefaults().withPrefix(prefix))
        .build();
  }

  private static Json parse(String text) {
    return Json.parse(text.getBytes(UTF_8));
  }
}
