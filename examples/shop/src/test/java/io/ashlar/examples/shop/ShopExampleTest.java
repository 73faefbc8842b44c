package io.ashlar.examples.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the shop's README shows. */
class ShopExampleTest {
  private static final Duration LONGEST = Duration.ofSeconds(60);

  private final HttpClient client = HttpClient.newHttpClient();
  @TempDir private Path directory;

  @Test
  @Tag("ci")
  void servesWhatWasSavedBeforeARestart() throws Exception {
    try (PriceServer prices = new PriceServer("a")) {
      try (Shop shop = new Shop(0, directory, List.of(prices.endpoint()))) {
        assertThat(get(shop, "/products/tea").statusCode()).isEqualTo(404);
        assertThat(put(shop, "/products/tea", "Black tea").statusCode()).isEqualTo(200);
        assertThat(put(shop, "/products/tea", "Green tea").statusCode()).isEqualTo(200);
      }

      try (Shop shop = new Shop(0, directory, List.of(prices.endpoint()))) {
        // A slow machine may exceed the time limit, and then the page comes without the price.
        await()
            .atMost(LONGEST)
            .untilAsserted(() ->
                assertThat(get(shop, "/products/tea").body()).isEqualTo("Green tea, 4.20 EUR\n"));
      }
    }
  }

  @Test
  void answersAllRequestsWhilePriceServersAreKilled() throws Exception {
    try (PriceServer a = new PriceServer("a");
        PriceServer b = new PriceServer("b");
        PriceServer c = new PriceServer("c");
        Shop shop = new Shop(0, directory, List.of(a.endpoint(), b.endpoint(), c.endpoint()))) {
      shop.describe("tea", "Green tea");

      a.kill();
      await()
          .atMost(LONGEST)
          .untilAsserted(() -> {
            assertThat(get(shop, "/products/tea").body()).isEqualTo("Green tea, 4.20 EUR\n");
            assertThat(get(shop, "/metrics").body())
                .containsPattern(
                    "ashlar_loadbalancer_calls_total\\{endpoint=\"a\",name=\"prices\",outcome=\"failure\"} [1-9]");
          });

      b.kill();
      c.kill();
      HttpResponse<String> page = get(shop, "/products/tea");
      assertThat(page.statusCode()).isEqualTo(200);
      assertThat(page.body()).isEqualTo("Green tea, price on request\n");
    }
  }

  @Test
  void refusesOtherMethods() throws Exception {
    try (PriceServer prices = new PriceServer("a");
        Shop shop = new Shop(0, directory, List.of(prices.endpoint()))) {
      HttpRequest request = request(shop, "/products/tea").DELETE().build();

      assertThat(client.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(405);
    }
  }

  @Test
  void finishesRequestsInProgressWhenItIsClosed() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch refusesOthers = new CountDownLatch(1);
    HttpServer prices =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    prices.createContext(
        "/",
        exchange -> {
          asked.countDown();
          awaitZero(refusesOthers);
          exchange.sendResponseHeaders(500, -1);
          exchange.close();
        });
    prices.start();
    Endpoint endpoint = Endpoint.of("a", "127.0.0.1", prices.getAddress().getPort());
    try (Shop shop = new Shop(0, directory, List.of(endpoint))) {
      shop.describe("tea", "Green tea");

      CompletableFuture<HttpResponse<String>> page =
          client.sendAsync(request(shop, "/products/tea").build(), BodyHandlers.ofString());
      awaitZero(asked);
      CompletableFuture<Void> closing = CompletableFuture.runAsync(shop::close);
      await().atMost(LONGEST).until(() -> refuses(shop));
      refusesOthers.countDown();

      assertThat(page.get(60, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
      closing.get(60, TimeUnit.SECONDS);
    } finally {
      prices.stop(0);
    }
  }

  @Test
  @Tag("ci")
  void startsAsAProgram() throws Exception {
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Demo.class.getName(),
                "0",
                directory.resolve("data").toString())
            .redirectErrorStream(true)
            .start();
    try {
      BufferedReader output = program.inputReader();
      String line = output.readLine();
      while (line != null && !line.startsWith("try ")) {
        line = output.readLine();
      }
      assertThat(line).isNotNull();
      URI page = URI.create(line.substring("try ".length()));

      String body =
          client.send(HttpRequest.newBuilder(page).build(), BodyHandlers.ofString()).body();

      assertThat(body).startsWith("Green tea, ");
    } finally {
      program.destroy();
      assertThat(program.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }
  }

  private HttpResponse<String> get(Shop shop, String path)
      throws IOException, InterruptedException {
    return client.send(request(shop, path).build(), BodyHandlers.ofString());
  }

  private HttpResponse<String> put(Shop shop, String path, String text)
      throws IOException, InterruptedException {
    HttpRequest request = request(shop, path).PUT(BodyPublishers.ofString(text, UTF_8)).build();
    return client.send(request, BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(Shop shop, String path) {
    return HttpRequest.newBuilder(shop.address().resolve(path));
  }

  /** A new client, because a closing server still answers on open connections. */
  private static boolean refuses(Shop shop) throws IOException, InterruptedException {
    try {
      HttpClient.newHttpClient().send(request(shop, "/metrics").build(), BodyHandlers.discarding());
      return false;
    } catch (ConnectException refused) {
      return true;
    }
  }

  private static void awaitZero(CountDownLatch latch) {
    try {
      assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
