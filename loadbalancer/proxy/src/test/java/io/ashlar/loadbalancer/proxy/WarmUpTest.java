package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NettyLeaks.class)
@Tag("jdk")
class WarmUpTest {
  @Test
  void leavesNoTraces() throws IOException {
    try (Origin origin = Origin.of(BackEnd.RESPONSE)) {
      ProxyConfig config =
          ProxyConfig.parse(
              "test",
              "{listen: '127.0.0.1:0', admin: '127.0.0.1:0', warmUp: 100ms, routes: [{cluster: a}],"
                  + " clusters: {a: {endpoints: ['127.0.0.1:%s']}}}".formatted(origin.port()));
      try (ReverseProxy proxy = ReverseProxy.start(config);
          Client admin = new Client(proxy.adminAddress().orElseThrow());
          Client client = new Client(proxy.address())) {
        assertThat(origin.requests).isEmpty();

        assertThat(client.get("/").response()).isEqualTo(BackEnd.RESPONSE);

        assertThat(admin.get("/metrics").response())
            .contains(
                "ashlar_proxy_requests_total{cluster=\"a\",status=\"2xx\"} 1.0\n",
                "ashlar_proxy_client_connections 1.0\n");
      }
    }
  }
}
