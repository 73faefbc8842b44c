package io.ashlar.loadbalancer.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.Tier;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many clients share the HTTP/2 connections to servers that have their default limits. */
@Tag("long")
@Timeout(600)
class SharedConnectionsTest {
  private static final String CONFIG =
      "clusters: {a: {endpoints: %s, protocol: http2, responseTimeout: none}}\nroutes: [{cluster: a, timeout: none}]";
  private static final String GRPC = "Content-Type: application/grpc\r\nTE: trailers";

  @TempDir Path folder;

  private interface Attack {
    void run(InetSocketAddress proxy) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(strings = {"gRPC-Java", "Netty", "nginx"})
  void hostileClientsFailNoCallOfABystander(String kind) throws Exception {
    Map<String, Attack> attacks = new LinkedHashMap<>();
    attacks.put("large header", proxy -> post(proxy, "", "Cookie: a=" + "XZ".repeat(6_000)));
    attacks.put("long target", proxy -> post(proxy, "?" + "XZ".repeat(4_000), "A: b"));
    attacks.put("many headers", proxy -> post(proxy, "", "A: b\r\n".repeat(90) + "A: b"));
    attacks.put("unusual bytes", proxy -> post(proxy, "", "a_b-bin: \u00ff\t!\r\ngrpc-timeout: x"));
    attacks.put("resets", proxy -> abandonUploads(proxy, 6, 50, 0, 0));
    attacks.put("empty frames", proxy -> abandonUploads(proxy, 1, 1, 2, 0));
    attacks.put("tiny frames", proxy -> abandonUploads(proxy, 1, 2, 100, 1));
    attacks.put("invalid bodies", proxy -> abandonUploads(proxy, 2, 10, 3, 16_384));
    attacks.put(
        "trailers",
        proxy -> {
          try (Http2Client client = new Http2Client(proxy)) {
            client.upload(StockServer.PATH, 1, 1);
            client.trailers(1);
            client.response();
          }
        });
    try (StockServer server =
            switch (kind) {
              case "nginx" -> StockServer.nginx(folder);
              case "Netty" -> StockServer.netty();
              default -> StockServer.grpc(Status.OK);
            };
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(server))) {
      for (Map.Entry<String, Attack> attack : attacks.entrySet()) {
        try (Client bystander = new Client(proxy.address())) {
          bystander
              .request("POST " + StockServer.PATH, GRPC, "Content-Length: 6")
              .send(StockServer.BODY.substring(0, 5));
          assertThat(post(proxy.address(), "", "A: b")).contains("done");

          attack.getValue().run(proxy.address());

          assertThat(post(proxy.address(), "", "A: b"))
              .as("a call after " + attack.getKey())
              .contains("done");
          assertThat(bystander.send("x").response())
              .as("a call during " + attack.getKey())
              .contains("done");
        }
      }
    }
  }

  private static void abandonUploads(
      InetSocketAddress proxy, int connections, int streams, int frames, int frameBytes)
      throws Exception {
    for (int connection = 0; connection < connections; connection++) {
      try (Http2Client client = new Http2Client(proxy)) {
        for (int stream = 0; stream < streams; stream++) {
          client.upload(StockServer.PATH, frames, frameBytes);
        }
        client.request("POST", StockServer.PATH, StockServer.BODY, ":authority", "a").response();
      }
    }
  }

  private static String post(InetSocketAddress proxy, String query, String field)
      throws IOException {
    try (Client client = new Client(proxy)) {
      return client
          .request("POST " + StockServer.PATH + query, GRPC, "Content-Length: 6", field)
          .send(StockServer.BODY)
          .response();
    }
  }

  @Test
  void headerBeyondTheServersLimitGets431() throws IOException {
    try (StockServer server = StockServer.grpc(Status.OK);
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(server))) {
      assertThat(post(proxy.address(), "", "Cookie: a=" + "XZ".repeat(6_000)))
          .startsWith("HTTP/1.1 431");
    }
  }

  @Test
  void grpcFailuresCountAgainstTheServer() throws IOException {
    try (StockServer healthy = StockServer.grpc(Status.OK);
        StockServer broken = StockServer.grpc(Status.UNAVAILABLE);
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(healthy, broken))) {
      int failed = 0;
      for (int i = 0; i < 80; i++) {
        failed += post(proxy.address(), "", "A: b").contains("done") ? 0 : 1;
      }
      assertThat(failed).isBetween(1, 15);
    }
  }

  /** nginx ends each connection after 1,000 requests, while further ones are on their way. */
  @Test
  void postsToNginxNeitherFailNorRepeat() throws Exception {
    int total = Tier.select(2_500, 2_500, 100_000);
    AtomicInteger ids = new AtomicInteger();
    ExecutorService threads = Executors.newCachedThreadPool();
    try (StockServer nginx = StockServer.nginx(folder);
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(nginx))) {
      Callable<Void> caller =
          () -> {
            try (Http2Client client = new Http2Client(proxy.address())) {
              for (int id = ids.getAndIncrement(); id < total; id = ids.getAndIncrement()) {
                assertThat(client.request("POST", "/" + id, "{}", ":authority", "a").response())
                    .startsWith(":status: 200");
              }
            }
            return null;
          };
      for (Future<Void> result : threads.invokeAll(Collections.nCopies(32, caller))) {
        result.get();
      }

      // nginx logs a request after it has responded.
      List<String> processed =
          await()
              .until(
                  () -> Files.readAllLines(folder.resolve("processed")),
                  lines -> lines.size() >= total);
      assertThat(processed.size()).isEqualTo(total).isEqualTo(Set.copyOf(processed).size());
    } finally {
      threads.shutdownNow();
    }
  }

  /** Fails if one client can use up all connections to a server such as nginx. */
  @Test
  void connectionsForSingleRequestsAreLimited() throws Exception {
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(request.path().equals("/") ? request.ok() : new byte[0]));
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(origin));
        Http2Client client = new Http2Client(proxy.address())) {
      for (int i = 0; i < 32; i++) {
        client.get("/slow", "trailer", "x");
      }

      assertThat(client.get("/", "trailer", "x").response()).startsWith(":status: 429");
      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void malformedGrpcCallsOpenNoCircuit() throws IOException {
    try (StockServer server = StockServer.grpc(Status.OK);
        ReverseProxy proxy = Proxies.start(CONFIG, List.of(server))) {
      for (int i = 0; i < 8; i++) {
        assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 4");
        Proxies.request(proxy.address(), "POST " + StockServer.PATH, GRPC, "Content-Length: 0");
      }

      assertThat(post(proxy.address(), "", "A: b")).contains("done");
    }
  }
}
