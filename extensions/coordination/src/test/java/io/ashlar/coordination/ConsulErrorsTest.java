package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.coordination.consul.ConsulCoordinator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Responses that an agent in development mode does not give. Needs no Consul. */
@Tag("long")
class ConsulErrorsTest {
  private final HttpServer stub =
      Clients.unchecked(
          () -> HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
  private final List<String> tokens = new CopyOnWriteArrayList<>();
  private final AtomicReference<Supplier<String>> token = new AtomicReference<>(() -> "secret\n");
  private Coordinator coordinator;

  /**
   * Responds to reads of keys as an empty store if they are to succeed, and with an error to the
   * rest.
   */
  private void respond(boolean readsSucceed, int status, String body) {
    stub.createContext(
        "/",
        exchange -> {
          tokens.add(exchange.getRequestHeaders().getFirst("X-Consul-Token"));
          boolean isRead = readsSucceed && exchange.getRequestMethod().equals("GET");
          if (isRead) {
            exchange.getResponseHeaders().add("X-Consul-Index", "1");
          }
          exchange.sendResponseHeaders(isRead ? 404 : status, 0);
          exchange.getResponseBody().write(body.getBytes(UTF_8));
          exchange.close();
        });
    stub.start();
    coordinator =
        ConsulCoordinator.builder(
                URI.create("http://127.0.0.1:" + stub.getAddress().getPort() + "/"))
            .options(CoordinationOptions.ofDefaults().withTimeout(Clients.LONG.multipliedBy(5)))
            .token(() -> token.get().get())
            .build();
  }

  @AfterEach
  void stop() {
    coordinator.close();
    stub.stop(0);
  }

  @Test
  void deniedAccessFailsImmediatelyAndDoesNotShowTheToken() {
    respond(false, 403, "ACL not found");

    assertThatThrownBy(() -> coordinator.config("shop", ConfigOptions.of()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("check the ACL token")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> coordinator.registry().register("stock", ServiceRegistryContract.A))
        .isInstanceOf(IllegalStateException.class);
    assertThat(tokens).containsOnly("secret");
  }

  @Test
  void watchReportsAndOutlivesAnErrorOfTheTokenSupplier() {
    respond(true, 500, "");
    coordinator.config("shop", ConfigOptions.of());

    token.set(() -> {
      throw new AssertionError("no token file");
    });
    Clients.eventually().until(() -> coordinator.describe().contains("no token file"));
    token.set(() -> "new");

    Clients.eventually().until(() -> coordinator.stats().outages() == 0);
  }

  @Test
  void notFoundFromAnotherServerIsNotTakenForAMissingKey() {
    respond(false, 404, "<html>");

    assertThatThrownBy(coordinator.lock("report")::tryAcquire)
        .isInstanceOf(BackendUnavailableException.class)
        .hasMessageContaining("404");
  }

  @ParameterizedTest
  @CsvSource({"No cluster leader, false", "leadership lost while committing log, true"})
  void failedUpdateSaysWhetherItMayHaveBeenStored(String error, boolean maybeStored) {
    respond(true, 500, error);
    ConfigStore config = coordinator.config("shop", ConfigOptions.of());

    assertThatThrownBy(() -> config.update(values -> values.with("a", "b")))
        .isInstanceOfSatisfying(
            CoordinationException.class,
            failure -> {
              assertThat(failure.maybeExecuted()).isEqualTo(maybeStored);
              assertThat(failure.isRetryable()).isEqualTo(!maybeStored);
            });
  }

  @Test
  void timeToLiveBelowConsulsMinimumIsNamed() {
    respond(true, 500, "Invalid Session TTL '1000000000', must be between [10s=24h0m0s]");

    assertThatThrownBy(coordinator.lock("report")::acquire)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("session_ttl_min");
  }
}
