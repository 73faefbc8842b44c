package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.NettyLeaks;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The end of a client's connection. The time is virtual. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class LingeringCloseTest {
  /** Larger than the socket buffers. A fixed response is written in one piece. */
  private static final String LARGE = "x".repeat(12 << 20);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger readings = new AtomicInteger();
  private ReverseProxy proxy;
  private Client client;

  @BeforeEach
  void connect() throws IOException {
    String yaml =
        "{listen: '127.0.0.1:0', admin: '127.0.0.1:0', threads: 1, warmUp: 0s, drainTimeout: 2m, routes: [{respond: {body: '${BODY}'}}]}";
    proxy =
        ReverseProxy.start(
            ProxyConfig.parse("test", yaml, Map.of("BODY", LARGE)),
            Map.of(),
            () -> {
              readings.incrementAndGet();
              return nanos.get();
            });
    client = new Client(proxy.address());
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    proxy.close();
  }

  /** Waits until the event loop has noticed the new time. */
  private void passSeconds(int seconds) {
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    int before = readings.get();
    await().until(() -> readings.get() > before + 2);
  }

  /** Fails if the lingering time begins before the client has the response. */
  @Test
  void slowClientsGetTheWholeLastResponse() throws IOException {
    client.send("GET / HTTP/1.0\r\n\r\n").head();
    passSeconds(10);

    assertThat(client.rest().length()).isEqualTo(LARGE.length());
  }

  @Test
  void slowClientsGetTheWholeResponseWhenTheProxyStops() throws Exception {
    client.get("/").head();
    Thread closing = new Thread(proxy::close);
    closing.start();
    passSeconds(1);

    assertThat(client.rest().length()).isEqualTo(LARGE.length());
    closing.join();
  }

  /** Many clients read the response only after they have sent their whole request. */
  @Test
  void clientsMayCompleteARejectedUpload() throws IOException {
    assertThat(client.send("POST / HTTP/1.1\r\n\r\n").rest()).startsWith("HTTP/1.1 400");
    for (int i = 0; i < 4; i++) {
      client.send("x");
      passSeconds(1);
    }
    assertThat(Proxies.admin(proxy, "/metrics")).contains("client_connections 1.0\n");

    passSeconds(3);
    Proxies.awaitAdmin(proxy, "/metrics", "client_connections 0.0\n");
  }
}
