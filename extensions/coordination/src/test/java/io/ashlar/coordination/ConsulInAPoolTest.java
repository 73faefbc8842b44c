package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.coordination.consul.ConsulCoordinator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A call to Consul runs no other task of its caller's pool while it waits. */
class ConsulInAPoolTest {
  private static final ThreadLocal<Boolean> IS_IN_CALL = ThreadLocal.withInitial(() -> false);

  @Test
  void noUpdateBeginsInsideAnotherOne() throws IOException {
    HttpServer agent =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
    agent.createContext("/", ConsulInAPoolTest::respond);
    agent.start();
    URI address = URI.create("http://127.0.0.1:" + agent.getAddress().getPort());
    try (Coordinator consul = ConsulCoordinator.of(address)) {
      ConfigStore config = consul.config("app", ConfigOptions.of(ConfigKey.ofInt("limit", 0)));

      List<CompletableFuture<Boolean>> updates =
          CompletableFuture.supplyAsync(() ->
                  Stream.generate(() -> CompletableFuture.supplyAsync(() -> isNestedUpdate(config)))
                      .limit(20)
                      .toList())
              .join();

      assertThat(updates).map(CompletableFuture::join).containsOnly(false);
    } finally {
      agent.stop(0);
    }
  }

  private static boolean isNestedUpdate(ConfigStore config) {
    boolean isNested = IS_IN_CALL.get();
    IS_IN_CALL.set(true);
    try {
      config.update(old -> old.with("limit", "1"));
      return isNested;
    } finally {
      IS_IN_CALL.set(isNested);
    }
  }

  /** Has no keys, and accepts every write. */
  private static void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("X-Consul-Index", "1");
      if (exchange.getRequestMethod().equals("GET")) {
        exchange.sendResponseHeaders(404, -1);
      } else {
        exchange.sendResponseHeaders(200, 0);
        exchange
            .getResponseBody()
            .write("{\"Results\": [{\"KV\": {\"ModifyIndex\": 1}}]}".getBytes(UTF_8));
      }
    }
  }
}
