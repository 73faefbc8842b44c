package io.ashlar.loadbalancer.health;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.conventions.Prerequisites;
import io.ashlar.loadbalancer.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Probes of servers on this machine. */
class ProbeTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  @Test
  void httpProbeRequestsTheConfiguredPath() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          int status = exchange.getRequestURI().toString().equals("/health?deep=1") ? 204 : 503;
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    try {
      Endpoint endpoint = at(server.getAddress());

      assertThat(ask(new HttpProbe("/health?deep=1"), endpoint)).isTrue();
      assertThat(ask(new HttpProbe("/"), endpoint)).isFalse();
      assertThat(ask(new HttpProbe("/", status -> status == 503), endpoint)).isTrue();
    } finally {
      server.stop(0);
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new HttpProbe("health"))
        .withMessageContaining("path=health");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new HttpProbe("/ HTTP/1.1\r\nX: y"))
        .withMessageContaining("visible ASCII");
  }

  /**
   * The name localhost also has the address 127.0.0.1, where a server listens. Fails if a probe
   * connects to the name: then the dead endpoint stays healthy.
   */
  @Test
  void connectsToTheEndpointsOwnAddress() throws Exception {
    InetAddress dead = Prerequisites.secondLoopbackAddress();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> exchange.sendResponseHeaders(200, -1));
    server.start();
    try {
      Endpoint endpoint = at(new InetSocketAddress(dead, server.getAddress().getPort()));

      for (HealthProbe probe : List.of(new HttpProbe("/"), new TcpProbe())) {
        assertThat(probe.probe(endpoint, PATIENCE))
            .failsWithin(PATIENCE)
            .withThrowableThat()
            .withCauseInstanceOf(IOException.class); // Windows reports no ConnectException here.
      }
    } finally {
      server.stop(0);
    }
  }

  /** Virtual hosts need the name. Fails if it is parsed as a URI, which rejects underscores. */
  @Test
  void sendsTheHostNameOfTheEndpoint() throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    List<String> hosts = new CopyOnWriteArrayList<>();
    server.createContext(
        "/",
        exchange -> {
          hosts.add(exchange.getRequestHeaders().getFirst("Host"));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    int port = server.getAddress().getPort();
    try {
      InetAddress address = InetAddress.getByAddress("order_service", new byte[] {127, 0, 0, 1});

      assertThat(ask(new HttpProbe("/"), at(new InetSocketAddress(address, port)))).isTrue();
      assertThat(ask(new HttpProbe("/"), Endpoint.of("a", "127.0.0.1", port))).isTrue();
    } finally {
      server.stop(0);
    }
    assertThat(hosts).containsExactly("order_service:" + port, "127.0.0.1:" + port);
  }

  /** The status is the result. Fails if the connection stays open for the body. */
  @Test
  void disconnectsWithoutReadingAnEndlessBody() throws Exception {
    assertThat(isHealthyAfter("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")).isTrue();
  }

  @Test
  void waitsForTheFinalStatus() throws Exception {
    assertThat(isHealthyAfter("HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 503 Busy\r\n\r\n"))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SSH-2.0-OpenSSH_9.2\r\n", "HTTP/1.1", "HTTP/1.1 99 What\r\n\r\n"})
  void failsWithoutAnHttpResponse(String response) {
    assertThatThrownBy(() -> isHealthyAfter(response)).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void readsOnlySixteenKibibytesBeforeTheFinalStatus() {
    String start = "HTTP/1.1 103 Early Hints\r\nLink: ";

    assertThatThrownBy(() -> isHealthyAfter(start + "x".repeat(16_384 - start.length())))
        .hasMessageContaining("no final status in the first 16384 bytes");
  }

  /** Sends a response to a probe, and waits until the probe has closed the connection. */
  private static boolean isHealthyAfter(String response) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Endpoint endpoint = Endpoint.of("a", "127.0.0.1", server.getLocalPort());
      CompletableFuture<Boolean> result =
          new HttpProbe("/").probe(endpoint, PATIENCE).toCompletableFuture();
      try (Socket connection = server.accept()) {
        connection.setSoTimeout((int) PATIENCE.toMillis());
        connection.getOutputStream().write(response.getBytes(US_ASCII));
        connection.shutdownOutput();
        connection.getInputStream().readAllBytes();
      }
      return result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void tcpProbeOpensAConnection() throws Exception {
    Endpoint endpoint;
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      endpoint = Endpoint.of("a", "127.0.0.1", server.getLocalPort());
      assertThat(ask(new TcpProbe(), endpoint)).isTrue();
    }

    assertThat(new TcpProbe().probe(endpoint, PATIENCE))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(IOException.class);
  }

  @Test
  void failsForAnUnknownHost() {
    assertThat(new TcpProbe().probe(Endpoint.of("a", "nowhere.invalid", 80), PATIENCE))
        .failsWithin(PATIENCE);
  }

  private static boolean ask(HealthProbe probe, Endpoint endpoint) throws Exception {
    return probe
        .probe(endpoint, PATIENCE)
        .toCompletableFuture()
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static Endpoint at(InetSocketAddress address) {
    return new Endpoint("a", address, 1, "", 0, Map.of());
  }
}
