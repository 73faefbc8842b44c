package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A bad deployment behind the default policy. */
@ExtendWith(NettyLeaks.class)
class ErrorRepliesTest {
  @ParameterizedTest
  @MethodSource("errorResponses")
  void oneOfTwoServersThatReturnsErrorsIsAvoidedButNotEjected(String response) throws IOException {
    try (Origin healthy = Origin.named("a");
        Origin broken = Origin.of(response);
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: ['%s', '%s']}}\nroutes: [{cluster: a}]",
                healthy, broken);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 200; i++) {
        client.get("/orders/" + i).response();
      }

      assertThat(broken.requests).as("round robin sends 100").hasSizeBetween(5, 25);
      assertThat(Proxies.admin(proxy, "/metrics"))
          .containsPattern("endpoint_error_replies_total.*} [1-9]")
          .doesNotContainPattern("endpoint_healthy\\{.*} 0");
    }
  }

  static Stream<String> errorResponses() {
    return Stream.of(
        Origin.response(404, ""),
        Origin.response(500, ""),
        Origin.response(501, ""),
        "HTTP/1.1 200 OK\r\ngrpc-status: 12\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\ngrpc-status: 5\r\n\r\n");
  }
}
