package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests through real sockets. */
@ExtendWith(NettyLeaks.class)
class ReverseProxyTest {
  private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

  @Test
  void forwardsARequestAndItsResponse() throws IOException {
    try (Origin origin = Origin.of("HTTP/1.1 201 Made\r\nX-Id: 7\r\nContent-Length: 2\r\n\r\nok");
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send(
          "POST /a?b=c HTTP/1.1\r\nHost: shop.example\r\nAccept: x\r\nContent-Length: 2\r\n\r\nhi");

      assertThat(client.response())
          .isEqualTo("HTTP/1.1 201 Made\r\nX-Id: 7\r\nContent-Length: 2\r\n\r\nok");
      assertThat(
              origin
                  .requests
                  .get(0)
                  .replaceFirst("ashlar-\\w+", "ID")
                  .replaceFirst("[0-9a-f]{32}", "RANDOM"))
          .isEqualTo(
              "POST /a?b=c HTTP/1.1\r\nHost: shop.example\r\nAccept: x\r\n"
                  + "X-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Host: shop.example\r\n"
                  + "X-Forwarded-Proto: http\r\n"
                  + "Forwarded: for=127.0.0.1;host=\"shop.example\";proto=http\r\n"
                  + "X-Request-Id: RANDOM\r\nVia: 1.1 ID\r\nContent-Length: 2\r\n\r\nhi");
    }
  }

  @Test
  void addsADateOnlyToAResponseThatLacksOne() throws IOException {
    String dated = "HTTP/1.1 200 OK\r\nDate: yesterday\r\nContent-Length: 0\r\n\r\n";
    try (Origin withDate = Origin.of(dated);
        Origin withoutDate = Origin.of(OK);
        ReverseProxy keeping = Proxies.of(withDate);
        ReverseProxy adding = Proxies.of(withoutDate);
        Client first = new Client(keeping.address());
        Client second = new Client(adding.address())) {
      String request = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

      assertThat(first.send(request).responseWithDate()).isEqualTo(dated);
      assertThat(second.send(request).responseWithDate()).containsPattern(Client.DATE);
    }
  }

  @Test
  void countsDownMaxForwardsAndRespondsItselfAtZero() throws IOException {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      String request = "%s / HTTP/1.1\r\nHost: a\r\nMax-Forwards: %d\r\n\r\n";

      assertThat(client.send(request.formatted("OPTIONS", 0)).response())
          .startsWith("HTTP/1.1 200");
      assertThat(client.send(request.formatted("TRACE", 0)).response()).startsWith("HTTP/1.1 405");
      client.send(request.formatted("OPTIONS", 3)).response();
      client.send(request.formatted("GET", 0)).response();

      assertThat(origin.requests).hasSize(2);
      assertThat(origin.requests.get(0)).containsOnlyOnce("Max-Forwards").contains("Forwards: 2");
      assertThat(origin.requests.get(1)).contains("Max-Forwards: 0");
    }
  }

  /** Fails if servers learn that a client uses HTTP although it uses HTTPS. */
  @Test
  void trustsAConfiguredProxyInFront() throws IOException {
    String request =
        "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 203.0.113.7\r\n"
            + "X-Forwarded-Host: shop.example\r\nX-Forwarded-Proto: https\r\n\r\n";
    try (Origin origin = Origin.of(OK);
        ReverseProxy trusting = Proxies.with("trustedProxies: [127.0.0.0/8]\n", "", origin);
        ReverseProxy other = Proxies.of(origin);
        Client terminator = new Client(trusting.address());
        Client stranger = new Client(other.address())) {
      terminator.send(request).response();
      stranger.send(request).response();

      assertThat(origin.requests.get(0))
          .contains(
              "X-Forwarded-For: 203.0.113.7, 127.0.0.1\r\nX-Forwarded-Host: shop.example\r\n"
                  + "X-Forwarded-Proto: https\r\n"
                  + "Forwarded: for=203.0.113.7;host=\"shop.example\";proto=https\r\n");
      assertThat(origin.requests.get(1))
          .contains(
              "X-Forwarded-Host: a\r\nX-Forwarded-Proto: http\r\n"
                  + "Forwarded: for=127.0.0.1;host=\"a\";proto=http\r\n");
    }
  }

  @Test
  void forwardsNonAsciiReasonPhrases() throws IOException {
    String response = "HTTP/1.1 404 N\u00e3o encontrado\r\nContent-Length: 0\r\n\r\n";
    try (Origin origin = Origin.of(response);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").response()).isEqualTo(response);
    }
  }

  @Test
  void removesHopByHopHeaders() throws IOException {
    try (Origin origin =
            Origin.of("HTTP/1.1 200 OK\r\nKeep-Alive: timeout=5\r\nContent-Length: 2\r\n\r\nok");
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send(
          "GET / HTTP/1.1\r\nHost: a\r\nConnection: X-Secret, X-Forwarded-For\r\nX-Secret: 1\r\n"
              + "Proxy-Authorization: x\r\nTE: trailers\r\nUpgrade: h2c\r\nHTTP2-Settings: x\r\n"
              + "X-Forwarded-For: 10.0.0.1\r\nX_Forwarded_For: 10.0.0.2\r\nX-Kept: 2\r\n\r\n");

      assertThat(client.response()).isEqualTo(OK);
      assertThat(origin.requests.get(0))
          .contains("X-Kept: 2\r\n", "X-Forwarded-For: 127.0.0.1\r\n")
          .doesNotContain("Secret", "Authorization", "TE:", "Upgrade", "Settings", "10.0.0.2");
    }
  }

  @Test
  void streamsChunksAndTrailersInBothDirections() throws IOException {
    String chunks = "3\r\nabc\r\n0\r\nX-Sum: 9\r\n\r\n";
    try (Origin origin =
            Origin.of("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send("PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks);

      assertThat(client.response())
          .isEqualTo("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks);
      assertThat(origin.requests.get(0)).endsWith("Transfer-Encoding: chunked\r\n\r\n" + chunks);
    }
  }

  @Test
  void servesPipelinedRequestsInOrderOnOneConnection() throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              String path = request.split(" ")[1];
              String length = "HTTP/1.1 200 OK\r\nContent-Length: " + path.length() + "\r\n\r\n";
              boolean bodiless = request.startsWith("HEAD");
              out.write((length + (bodiless ? "" : path)).getBytes());
              return true;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send(
          "GET /first HTTP/1.1\r\nHost: a\r\n\r\nHEAD /second HTTP/1.1\r\nHost: a\r\n\r\n"
              + "GET /third HTTP/1.1\r\nHost: a\r\n\r\n");

      assertThat(client.response()).endsWith("\r\n\r\n/first");
      assertThat(client.head()).endsWith("Content-Length: 7\r\n\r\n");
      assertThat(client.response()).endsWith("\r\n\r\n/third");
      assertThat(origin.connections).hasValue(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 204 Empty\r\n\r\n",
        "HTTP/1.1 304 Not Modified\r\nContent-Length: 50\r\n\r\n"
      })
  void expectsNoBodyWhereThereIsNone(String response) throws IOException {
    try (Origin origin = Origin.of(response);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").head()).isEqualTo(response);
      assertThat(client.get("/").head()).isEqualTo(response);
      assertThat(origin.connections).hasValue(1);
    }
  }

  @Test
  void passesOnInterimResponses() throws IOException {
    try (Origin origin =
            Origin.of(
                "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n"
                    + OK);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.get("/");

      assertThat(client.response()).isEqualTo("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n");
      assertThat(client.response()).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
      assertThat(client.response()).isEqualTo(OK);
    }
  }

  @Test
  void delimitsTheBodyByClosingForHttp10Clients() throws IOException {
    try (Origin origin =
            Origin.of("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n");
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send("GET / HTTP/1.0\r\n\r\n");

      assertThat(client.rest()).isEqualTo("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nok");
      assertThat(origin.requests.get(0)).contains("Host: 127.0.0.1:" + origin.port());
    }
  }

  @Test
  void becomesATunnelForAWebSocket() throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              boolean starts = request.contains("Upgrade: websocket\r\n");
              String response =
                  starts
                      ? "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n"
                          + "Connection: Upgrade\r\n\r\n"
                      : "echo " + request;
              out.write(response.getBytes());
              return starts;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send(
          "GET /chat HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
      assertThat(client.response()).contains("101 Switching Protocols", "Upgrade: websocket\r\n");

      client.send("frame\r\n\r\n"); // which is not HTTP

      assertThat(client.rest()).isEqualTo("echo frame\r\n\r\n");
    }
  }

  /** Fails if the client's FIN ends the whole tunnel, and discards the data in both directions. */
  @ParameterizedTest
  @ValueSource(strings = {"auto", "nio"})
  @Tag("long")
  void halfClosedTunnelDeliversAllDataInBothDirections(String transport, @TempDir Path folder)
      throws Exception {
    int length = 8 << 20;
    // The tunnel passes two proxies, which use TLS between them.
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ReverseProxy back =
            Proxies.start(
                """
                transport: %s
                listen: {address: '127.0.0.1:0', certificates: %s}
                clusters: {a: {endpoints: '127.0.0.1:%d'}}
                routes: [{cluster: a}]
                """,
                transport,
                new Certificates(folder).issue("a", "a", "a.example"),
                listener.getLocalPort());
        ReverseProxy proxy =
            Proxies.start(
                """
                transport: %s
                clusters: {a: {endpoints: '127.0.0.1:%d', tls: {ca: '%s', serverName: a.example}}}
                routes: [{cluster: a}]
                """,
                transport, back.address().getPort(), folder.resolve("ca.crt"));
        Client client =
            new Client(proxy.address()).request("GET /", "Connection: upgrade", "Upgrade: tcp");
        Client server = new Client(listener.accept())) {
      server.head();
      server.send(
          "HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: tcp\r\n\r\n");
      client.head();
      FutureTask<String> received = new FutureTask<>(server::rest);
      new Thread(received).start();

      client.send("x".repeat(length)).socket.shutdownOutput();
      server.send("received " + received.get().length()).close();

      assertThat(client.rest()).isEqualTo("received " + length);
      Proxies.awaitAdmin(proxy, "/metrics", "client_connections 0.0\n");
    }
  }

  /**
   * Without a reset, an HTTP/1.0 client, such as nginx by default, would take the proxy's stop for
   * the end of the body.
   */
  @Test
  void stopResetsAResponseThatEndsWithItsConnection() throws IOException {
    try (Origin origin =
        Origin.of("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\npart\r\n")) {
      ReverseProxy proxy = Proxies.with("drainTimeout: 0s\n", "", origin);
      try (Client client = new Client(proxy.address())) {
        try (proxy) {
          client.send("GET / HTTP/1.0\r\n\r\n").head();
        }

        assertThatThrownBy(client::rest).isInstanceOf(SocketException.class);
      }
    }
  }

  /** A body that is larger than all buffers on the way. Fails if a pause is never ended. */
  @Test
  void streamsLargeBodiesToASlowClient() throws IOException {
    String body = "0123456789abcdef".repeat(1 << 18); // 4 MiB
    try (Origin origin =
            new Origin((request, out) -> {
              int start = request.indexOf("\r\n\r\n") + 4;
              out.write(
                  ("HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n").getBytes());
              out.write(request.substring(start).getBytes());
              return true;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.send(
          "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);

      assertThat(client.response()).endsWith("\r\n\r\n" + body);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\npart",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\npart\r\n"
      })
  void resetsTheClientIfTheServerStopsInTheMiddle(String part) throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              out.write(part.getBytes());
              return false;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.get("/");

      assertThatThrownBy(client::rest).isInstanceOf(SocketException.class);
    }
  }

  /** Each server closes its connection after a response, without saying so. */
  @Test
  void retriesARequestWhoseIdleConnectionWasClosed() throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              out.write(OK.getBytes());
              return false;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 50; i++) {
        assertThat(client.get("/").response()).isEqualTo(OK);
      }
    }
  }

  /** Fails if a POST, which is not repeated, gets a connection that the server is closing. */
  @Test
  @Tag("long")
  void sendsNoPostOnAConnectionThatTheServerMayClose() throws IOException {
    try (Origin origin =
            new Origin((request, out) -> {
              out.write(OK.getBytes());
              return false;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 500; i++) {
        client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
        assertThat(client.response()).as("response " + i).isEqualTo(OK);
      }
    }
  }

  /**
   * A server rejects a large body and closes the connection without reading it. Fails if the error
   * of the next write ends the exchange before the response is read.
   */
  @ParameterizedTest
  @CsvSource({"auto, true", "auto, false", "nio, true", "nio, false"})
  @Tag("long")
  void passesOnAResponseToARequestThatWasNotRead(String transport, boolean hasLength)
      throws IOException {
    String options = "transport: " + transport + "\n";
    String response =
        "HTTP/1.1 413 Too Large\r\n" + (hasLength ? "Content-Length: 2\r\n" : "") + "\r\nno";
    try (ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread rejecting =
          new Thread(() -> {
            while (!server.isClosed()) {
              try (Socket socket = server.accept()) {
                Messages.read(socket.getInputStream(), true);
                socket.getOutputStream().write(response.getBytes());
              } catch (IOException e) {
                // The proxy was faster, or the test has ended.
              }
            }
          });
      rejecting.setDaemon(true);
      rejecting.start();
      String body = "x".repeat(1 << 20);
      String head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n";
      try (ReverseProxy proxy =
          ReverseProxy.start(Proxies.config(options, "", server.getLocalPort()))) {
        for (int i = 0; i < 30; i++) {
          try (Client client = new Client(proxy.address())) {
            client.send(head + body);

            assertThat(client.response()).startsWith("HTTP/1.1 413 Too Large\r\n").contains("no");
          }
        }
      }
    }
  }

  /** RFC 9110, section 8.6. Requests with two lengths are rejected, see docs/design.md. */
  @ParameterizedTest
  @ValueSource(strings = {"Content-Length: 2\r\nContent-Length: 2", "Content-Length: 2, 2"})
  void acceptsAServerThatRepeatsALength(String lengths) throws IOException {
    try (Origin origin = Origin.of("HTTP/1.1 200 OK\r\n" + lengths + "\r\n\r\nok");
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").response()).isEqualTo(OK);
      assertThat(client.get("/").response()).isEqualTo(OK);
    }
  }

  @Test
  void givesUpIfTheServerOfAnIdleConnectionIsGone() throws IOException {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").response()).isEqualTo(OK);

      origin.stop();

      assertThat(client.get("/").rest()).startsWith("HTTP/1.1 502 Bad Gateway\r\n");
    }
  }

  @Test
  void usesAnotherServerIfOneIsDown() throws IOException {
    Origin dead = new Origin(FreePorts.next(), (request, out) -> false);
    dead.close();
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.of(dead, origin);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 20; i++) {
        client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");
        assertThat(client.response()).isEqualTo(OK);
      }
    }
  }

  /** A server may have processed the request before it failed. */
  @Test
  void doesNotRetryARequestThatIsNotIdempotent() throws IOException {
    Origin.Handler dying = (request, out) -> false;
    try (Origin first = new Origin(dying);
        Origin second = new Origin(dying);
        ReverseProxy proxy = Proxies.of(first, second);
        Client client = new Client(proxy.address())) {
      client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");

      assertThat(client.rest()).startsWith("HTTP/1.1 502 Bad Gateway\r\n");
      assertThat(first.requests.size() + second.requests.size()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SSH-2.0-x\r\n\r\n",
        "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nok",
        "HTTP/1.1 2000 OK\r\n\r\n",
        "HTTP/1.1 101 Switching Protocols\r\n\r\n"
      })
  void rejectsMalformedResponses(String response) throws IOException {
    try (Origin origin = Origin.of(response);
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").rest()).startsWith("HTTP/1.1 502 Bad Gateway\r\n");
    }
  }

  /** Fails if unsolicited bytes become the response of the next client. */
  @Test
  void neverUsesAConnectionWithUnrequestedBytes() throws IOException {
    try (Origin origin = Origin.of(OK + "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil");
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      for (int i = 0; i < 10; i++) {
        assertThat(client.get("/").response()).isEqualTo(OK);
      }
    }
  }

  @Test
  void returns504IfTheServerTakesTooLong() throws IOException {
    CountDownLatch end = new CountDownLatch(1);
    try (Origin origin =
            new Origin((request, out) -> {
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
              return false;
            });
        ReverseProxy proxy = Proxies.with("", "    responseTimeout: 100ms\n", origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").rest()).startsWith("HTTP/1.1 504 Gateway Timeout\r\n");
    } finally {
      end.countDown();
    }
  }

  /** The other tests use epoll on Linux. */
  @Test
  void worksWithoutANativeLibrary() throws IOException {
    try (Origin origin = Origin.of(OK);
        ReverseProxy proxy = Proxies.with("transport: nio\n", "", origin);
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").response()).isEqualTo(OK);
      assertThat(client.get("/").response()).isEqualTo(OK);
    }
  }

  /** The proxy is its own server, as after a mistake in a configuration. */
  @Test
  void detectsLoops() throws IOException {
    int port = FreePorts.next();
    String yaml =
        "listen: 127.0.0.1:%d\nadmin: none\nwarmUp: 0s\nclusters:\n  self:\n    endpoints: [\"127.0.0.1:%d\"]\n"
                .formatted(port, port)
            + "routes:\n  - cluster: self\n    host: shop.example\n";
    try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.parse("loop", yaml));
        Client client = new Client(proxy.address())) {
      assertThat(client.get("/").response()).startsWith("HTTP/1.1 508 ");
    }
  }

  @Test
  void choosesTheClusterByHostAndPath() throws IOException {
    try (Origin shop = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nshop");
        Origin api = Origin.of("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\napi")) {
      String yaml =
          """
          listen: 127.0.0.1:0
          admin: none
          warmUp: 0s
          clusters:
            shop: {endpoints: ["127.0.0.1:%d"]}
            api: {endpoints: ["127.0.0.1:%d"], policy: ring, key: header X-User}
          routes:
            - {path: /api, cluster: api}
            - {host: shop.example, cluster: shop}
          """
              .formatted(shop.port(), api.port());
      try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.parse("routes", yaml));
          Client client = new Client(proxy.address())) {
        assertThat(client.get("/api").response()).endsWith("api");
        assertThat(client.get("/api/a?b").response()).endsWith("api");
        assertThat(client.get("/apis").response()).endsWith("shop");
        client.send("GET / HTTP/1.1\r\nHost: SHOP.example:80\r\nX-User: 1\r\n\r\n");
        assertThat(client.response()).endsWith("shop");
        client.send("GET / HTTP/1.1\r\nHost: other.example\r\n\r\n");
        assertThat(client.rest()).startsWith("HTTP/1.1 404 Not Found");
      }
    }
  }

  @Test
  @Tag("long")
  void completesRunningRequestsWhenClosed() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    try (Origin origin =
            new Origin((request, out) -> {
              arrived.countDown();
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
              out.write(OK.getBytes());
              return true;
            });
        ReverseProxy proxy = Proxies.of(origin);
        Client client = new Client(proxy.address())) {
      client.get("/");
      arrived.await();
      Thread closing = new Thread(proxy::close);
      closing.start();
      end.countDown();

      assertThat(List.of(client.response().split("\r\n"))).contains("HTTP/1.1 200 OK", "ok");
      closing.join();
      assertThatThrownBy(() -> new Client(proxy.address())).isInstanceOf(IOException.class);
    }
  }
}
