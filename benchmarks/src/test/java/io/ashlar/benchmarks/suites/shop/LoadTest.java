package io.ashlar.benchmarks.suites.shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadTest {
  @ParameterizedTest
  @ValueSource(doubles = {100, 5_000})
  void ladderFindsTheLimitFromBelowAndFromAbove(double first) throws Exception {
    Ladder.Step upTo1000 =
        rate -> new Lines.Result(new long[] {rate <= 1_000 ? 1 : 60_000_000}, 0, 1 / rate);

    assertThat(new Ladder(first, 50, upTo1000).climb()).isBetween(1_000 / 1.15, 1_000.0);
  }

  @Test
  void readsEachKindOfResponseAndCountsWrongOnesAsSlow() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = exchange.getRequestBody().readAllBytes();
          String kind = new String(body, UTF_8);
          if (kind.equals("shed")) {
            exchange.getResponseHeaders().set("Connection", "close");
          }
          exchange.sendResponseHeaders(
              kind.equals("shed") ? 503 : 200, kind.equals("chunked") ? 0 : body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      String[] kinds = {"fixed", "chunked", "shed"};
      Lines lines = new Lines(SocketFactory.getDefault(), server.getAddress().getPort());

      Lines.Result result =
          lines.run(
              1,
              1_000,
              6,
              i -> Lines.request("POST", "/", "", kinds[i % 3]),
              reply -> reply.body().matches("fixed|chunked"));

      assertThat(result.failed()).isEqualTo(2);
      assertThat(result.millis(99)).isGreaterThanOrEqualTo(60_000);
    } finally {
      server.stop(0);
    }
  }
}
