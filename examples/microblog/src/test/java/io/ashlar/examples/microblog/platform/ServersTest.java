package io.ashlar.examples.microblog.platform;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.javalin.Javalin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Stopping a server while a request is running. An upload must not get a 502. */
class ServersTest {
  private final CompletableFuture<Void> hasBegun = new CompletableFuture<>();
  private final CountDownLatch mayFinish = new CountDownLatch(1);

  private Javalin start(Duration maxWait) {
    return Servers.create(
            config -> {
              Servers.drainOnStop(config, maxWait);
              config.routes.get(
                  "/",
                  http -> {
                    hasBegun.complete(null);
                    mayFinish.await();
                    http.result("done");
                  });
            })
        .start("localhost", 0);
  }

  private CompletableFuture<String> beginRequest(Javalin server) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://localhost:" + server.port())).build();
    CompletableFuture<String> body =
        HttpClient.newHttpClient()
            .sendAsync(request, HttpResponse.BodyHandlers.ofString())
            .thenApply(HttpResponse::body);
    hasBegun.join();
    return body;
  }

  @Test
  void stopWaitsForARunningRequest() {
    Javalin server = start(Duration.ofMinutes(1));
    CompletableFuture<String> response = beginRequest(server);

    CompletableFuture<Void> stopped =
        CompletableFuture.runAsync(() -> Servers.stop(server), task -> new Thread(task).start());
    eventually(
        () -> assertThat(server.jettyServer().server().getConnectors()[0].isShutdown()).isTrue());
    mayFinish.countDown();

    assertThat(response.join()).isEqualTo("done");
    stopped.join();
  }

  @Test
  void stopDoesNotThrowIfARequestOutlastsItsTimeout() {
    Javalin server = start(Duration.ofMillis(50));
    beginRequest(server);

    try {
      assertThatNoException().isThrownBy(() -> Servers.stop(server));
      assertThat(server.jettyServer().server().isRunning()).isFalse();
    } finally {
      mayFinish.countDown();
    }
  }
}
