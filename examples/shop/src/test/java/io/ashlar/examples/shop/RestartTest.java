package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.RELAXED;
import static io.ashlar.examples.shop.RunningShop.awaitStatus;
import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.launch.BreakIt;
import io.ashlar.examples.shop.launch.Deployment;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shop as {@code start} runs it: one process and its servers. */
@Tag("soak")
class RestartTest {
  @TempDir Path data;

  @Test
  void dataSessionsAndTokensSurviveARestart() throws IOException {
    int port = FreePorts.next();
    Visitor browser =
        new Visitor(
            URI.create("http://localhost:" + port),
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
            reply -> {});
    Map<String, String> properties = new HashMap<>(RELAXED);
    properties.put("spring.datasource.hikari.connection-timeout", "1000");
    Reply tokens;
    Reply unpaid;
    try (Deployment shop = Deployment.in(data, port, properties)) {
      shop.start(Deployment.Layout.ONE);
      browser.register(Map.of());
      tokens = browser.grant();
      Visitor api = browser.withToken(tokens.text("access_token"));
      unpaid = awaitStatus(api, api.order("key", 1, 69_900, 1, "TRANSFER"), "AWAITING_PAYMENT");
    }

    try (Deployment shop = Deployment.in(data, port, properties)) {
      shop.start(Deployment.Layout.ONE);
      Visitor api = browser.withToken(tokens.text("access_token"));
      api.post(shop.standIns().url() + "/pay/" + unpaid.text("id"), Map.of()).expect(200);
      awaitStatus(api, unpaid, "CONFIRMED");
      browser.get("/account").expect(200);
      browser.refresh(tokens.text("refresh_token")).expect(200);
      assertThat(browser.get("/products/1").body()).contains("499 in stock");

      shop.launcher().kill("postgres");
      assertThatThrownBy(() -> BreakIt.run(shop, shop.services(), line -> {}))
          .hasMessage("postgres is down; type start postgres");

      browser.stranger().logIn("ann@shop.example", "ann-password").expect(503);
      Instant stale = Instant.now().plusSeconds(8); // Beyond freshFor and staleWhileRevalidate.
      eventually(() ->
          assertThat(
                  api.get("/api/v1/products/1").expect(503).status() > 0
                      && Instant.now().isAfter(stale))
              .isTrue());
      assertThat(browser.get("/products/1").expect(200).body()).contains("499 in stock");
    }
  }
}
