package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bad deployment behind the default policy. */
@ExtendWith(NettyLeaks.class)
class ErrorRepliesTest {
  @ParameterizedTest
  @CsvSource({"404, Accept: */*", "500, Accept: */*", "501, Accept: */*", "200, grpc-status: 12"})
  void oneOfTwoServersThatReturnsErrorsIsAvoidedButNotEjected(int status, String field)
      throws IOException {
    try (Origin healthy = Origin.named("a");
        Origin broken =
            Origin.of("HTTP/1.1 " + status + " Any\r\n" + field + "\r\nContent-Length: 0\r\n\r\n");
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
}
