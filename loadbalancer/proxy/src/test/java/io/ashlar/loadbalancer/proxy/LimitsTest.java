package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.conventions.Prerequisites;
import io.ashlar.loadbalancer.proxy.transport.LoopBuffers;
import io.ashlar.testkit.Tier;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The proxy stays within its limits, and everything beyond them gets a clear response. */
@ExtendWith(NettyLeaks.class)
@Tag("long")
class LimitsTest {
  private static final boolean SOAK = Tier.current() == Tier.SOAK;
  private static final int MEBIBYTE = 1 << 20;
  private static final long BODY_BYTES = SOAK ? 1L << 30 : 16 * MEBIBYTE;
  private static final int BODIES = 8;
  private static final long DIRECT_BYTES = 64 * MEBIBYTE;
  private static final int SLOW_CLIENTS = Tier.select(40, 200, 5_000);
  private static final int OTHER_REQUESTS = Tier.select(200, 1_000, 10_000);
  private static final Pattern UNHEALTHY = Pattern.compile("ashlar_proxy_endpoint_healthy\\{.*} 0");
  private static final Pattern BUSY = Pattern.compile("ashlar_proxy_endpoint_inflight\\{.*} [1-9]");

  @Test
  void requestsWaitForAPermit() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    Origin.Handler waiting =
        (request, out) -> {
          await(end);
          out.write(BackEnd.RESPONSE.getBytes(ISO_8859_1));
          return true;
        };
    try (Origin origin = new Origin(waiting);
        ReverseProxy proxy = Proxies.with("", "    maxRequests: 1\n    maxWaiting: 1\n", origin);
        Client running = new Client(proxy.address());
        Client next = new Client(proxy.address());
        Client last = new Client(proxy.address())) {
      running.get("/");
      awaitMetric(proxy, "ashlar_proxy_endpoint_inflight");
      next.get("/");
      awaitMetric(proxy, "ashlar_proxy_waiting_requests");

      assertThat(last.get("/").rest())
          .startsWith("HTTP/1.1 503 ")
          .endsWith("503 too many requests\n");

      end.countDown();
      assertThat(running.response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(next.response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(origin.requests).hasSize(2);
    }
  }

  @Test
  void clientsThatDisconnectLeaveTheQueue() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    Origin.Handler waiting =
        (request, out) -> {
          await(end);
          out.write(BackEnd.RESPONSE.getBytes(ISO_8859_1));
          return true;
        };
    try (Origin origin = new Origin(waiting);
        ReverseProxy proxy = Proxies.with("", "    maxRequests: 1\n    maxWaiting: 1\n", origin);
        Client running = new Client(proxy.address())) {
      running.get("/");
      awaitMetric(proxy, "ashlar_proxy_endpoint_inflight");
      try (Client leaving = new Client(proxy.address())) {
        leaving.get("/");
        awaitMetric(proxy, "ashlar_proxy_waiting_requests");
      }
      Awaitility.await()
          .until(
              () -> metrics(proxy).contains("ashlar_proxy_waiting_requests{cluster=\"shop\"} 0"));
      end.countDown();
      assertThat(running.response()).isEqualTo(BackEnd.RESPONSE);
      assertThat(running.get("/").response()).isEqualTo(BackEnd.RESPONSE);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static String metrics(ReverseProxy proxy) throws IOException {
    try (Client client = new Client(proxy.adminAddress().orElseThrow())) {
      return client.get("/metrics").response();
    }
  }

  /** Waits until a metric of the cluster or its server is 1. */
  private static void awaitMetric(ReverseProxy proxy, String name) {
    Awaitility.await()
        .until(() -> metrics(proxy).lines().anyMatch(line -> line.matches(name + "\\{.*} 1.0")));
  }

  @Test
  void clientsBeyondTheConnectionLimitAreRejected() throws IOException {
    try (Origin origin = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.with("maxClients: 1\n", "", origin);
        Client first = new Client(proxy.address())) {
      assertThat(first.get("/").response()).isEqualTo(BackEnd.RESPONSE);

      try (Client second = new Client(proxy.address())) {
        assertThat(second.get("/").rest()).endsWith("503 too many clients\n");
      }

      assertThat(first.get("/").response()).isEqualTo(BackEnd.RESPONSE);
    }
  }

  /** Fails if one client can use up maxClients with connections beyond its own limit. */
  @Test
  void rejectedConnectionsDoNotShutOutOtherClients() throws IOException {
    InetAddress flooder = Prerequisites.secondLoopbackAddress();
    List<Socket> flood = new ArrayList<>();
    try (ReverseProxy proxy =
        Proxies.start("maxClients: 2\nmaxConnectionsPerClient: 1\nroutes: [{respond: 200}]")) {
      // One is admitted, 256 wait for their error response, and the last one is closed.
      for (int i = 0; i < 258; i++) {
        flood.add(new Socket(proxy.address().getAddress(), proxy.address().getPort(), flooder, 0));
      }
      Proxies.awaitCause(proxy, "client-connection-limit", 1);
      Proxies.awaitAdmin(proxy, "/metrics", "client_connections 257.0\n");

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    } finally {
      for (Socket socket : flood) {
        socket.close();
      }
    }
  }

  /** Fails if the carriage return of an empty line restarts the time limit for the head. */
  @Test
  void emptyLinesDoNotExtendTheHeadTimeout() throws IOException {
    AtomicLong nanos = new AtomicLong();
    try (ReverseProxy proxy =
            ReverseProxy.start(
                Proxies.yaml("idleTimeout: none\nroutes: [{respond: 204}]"), Map.of(), nanos::get);
        Client client = new Client(proxy.address())) {
      client.socket.setTcpNoDelay(true);

      // The clock advances by a third of the timeout for each line.
      Awaitility.await()
          .pollInterval(Duration.ofMillis(20))
          .until(() -> {
            try {
              nanos.addAndGet(TimeUnit.SECONDS.toNanos(20));
              client.send("\r");
              Proxies.get(proxy, "/"); // lets the proxy read the line in two parts
              client.send("\n");
              return client.socket.getInputStream().available() > 0;
            } catch (IOException closed) {
              return true;
            }
          });
    }
  }

  /**
   * Fails if the input buffer grows with each request, until the memory budget closes the
   * connection.
   */
  @Test
  void pipelinedRequestsDoNotAccumulateInTheInput() throws IOException {
    String restAndNextMethod = " / HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(8_000) + "\r\n\r\nGET";
    try (ReverseProxy proxy = Proxies.start("memoryBudget: 1MiB\nroutes: [{respond: 204}]");
        Client client = new Client(proxy.address())) {
      client.send("GET");
      for (int i = 0; i < 200; i++) {
        assertThat(client.send(restAndNextMethod).head()).startsWith("HTTP/1.1 204");
      }
    }
  }

  /** The clients read nothing at first. Fails if the proxy reads more than it can pass on. */
  @Test
  void largeBodiesNeedLittleMemory() throws Exception {
    AtomicLong written = new AtomicLong();
    byte[] part = new byte[1 << 16];
    Origin.Handler large =
        (request, out) -> {
          out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + BODY_BYTES + "\r\n\r\n").getBytes());
          for (long sent = 0; sent < BODY_BYTES; sent += part.length) {
            out.write(part);
            written.addAndGet(part.length);
          }
          return true;
        };
    List<Client> clients = new ArrayList<>();
    try (Origin origin = new Origin(large);
        ReverseProxy proxy = Proxies.with("timeout: 60m\n", "", origin)) {
      long before = directBytes();
      for (int i = 0; i < BODIES; i++) {
        clients.add(new Client(proxy.address()).get("/"));
      }
      awaitPause(written);
      long most = directBytes();
      for (Client client : clients) {
        most = Math.max(most, discard(client.socket.getInputStream()));
      }
      System.out.printf(
          "%d bodies of %d MiB: at most %d KiB of direct memory%n",
          BODIES, BODY_BYTES / MEBIBYTE, (most - before) / 1024);
      assertThat(most - before).isLessThan(DIRECT_BYTES);
    } finally {
      for (Client client : clients) {
        client.close();
      }
    }
  }

  /** Waits until a counter has stopped. */
  private static void awaitPause(AtomicLong counter) {
    long[] last = {0};
    Awaitility.await()
        .pollInterval(Duration.ofMillis(200))
        .until(() -> {
          long now = counter.get();
          boolean pauses = now > 0 && now == last[0];
          last[0] = now;
          return pauses;
        });
  }

  /** Reads a whole response and returns the most direct memory in the meantime. */
  private static long discard(InputStream in) throws IOException {
    long most = 0;
    byte[] buffer = new byte[1 << 16];
    long rest = BODY_BYTES;
    while (rest > 0) {
      int length = in.read(buffer);
      assertThat(length).isPositive();
      rest -= length;
      most = Math.max(most, directBytes());
    }
    return most;
  }

  private static long directBytes() {
    return ((ByteBufAllocatorMetricProvider) LoopBuffers.ALLOCATOR).metric().usedDirectMemory();
  }

  @Test
  void serversAreNotBlamedForUnfinishedRequests() throws IOException {
    List<Client> slow = new ArrayList<>();
    try (Origin first = Origin.of(BackEnd.RESPONSE);
        Origin second = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = inTurn(first, second)) {
      for (int i = 0; i < 20; i++) {
        String start = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nh";
        slow.add(new Client(proxy.address()).send(start));
      }
      List<String> responses = new ArrayList<>();
      for (Client client : slow) {
        responses.add(client.rest());
        client.close(); // so that the proxy need not wait for it
      }

      assertThat(metrics(proxy)).doesNotContainPattern(UNHEALTHY);
      assertThat(responses)
          .allMatch(response -> response.endsWith("408 the request takes too long\n"));
    } finally {
      for (Client client : slow) {
        client.close();
      }
    }
  }

  @Test
  void serversAreNotBlamedForUnreadResponses() throws IOException {
    byte[] body = new byte[32 * MEBIBYTE];
    Origin.Handler large =
        (request, out) -> {
          out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + body.length + "\r\n\r\n").getBytes());
          out.write(body);
          return true;
        };
    List<Client> slow = new ArrayList<>();
    try (Origin first = new Origin(large);
        Origin second = new Origin(large);
        ReverseProxy proxy = inTurn(first, second)) {
      for (int i = 0; i < 20; i++) {
        slow.add(new Client(proxy.address()).get("/"));
      }
      for (Client client : slow) {
        assertThat(client.head()).startsWith("HTTP/1.1 200 OK");
      }
      Awaitility.await().until(() -> !BUSY.matcher(metrics(proxy)).find());

      assertThat(metrics(proxy)).doesNotContainPattern(UNHEALTHY);
    } finally {
      for (Client client : slow) {
        client.close();
      }
    }
  }

  private static ReverseProxy inTurn(Origin... origins) throws IOException {
    return Proxies.with("timeout: 1s\n", "    policy: round-robin\n", origins);
  }

  /** Clients that never complete a request. Fails if they occupy what others need. */
  @Test
  void slowClientsDoNotDisturbOthers() throws Exception {
    List<Client> slow = new ArrayList<>();
    try (Origin origin = Origin.of(BackEnd.RESPONSE);
        ReverseProxy proxy = Proxies.with("drainTimeout: 0s\nheadTimeout: 1h\n", "", origin)) {
      for (int i = 0; i < SLOW_CLIENTS; i++) {
        slow.add(new Client(proxy.address()).send("GET / HTTP/1.1\r\nX-Slow:"));
      }
      try (Clients others = new Clients(4, proxy.address())) {
        others.awaitResponses(OTHER_REQUESTS);
        for (Client client : slow) {
          client.send(" 1\r\nX-Slow:");
        }
        others.awaitResponses(OTHER_REQUESTS);

        System.out.printf(
            "%d slow clients: %d requests of others, %d errors%n",
            SLOW_CLIENTS, others.responses(), others.errors.size());
        assertThat(others.errors).isEmpty();
      }
    } finally {
      for (Client client : slow) {
        client.close();
      }
    }
  }
}
