package io.ashlar.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.network.codec.Default;
import io.ashlar.rpc.RpcExampleTest.Item;
import io.ashlar.rpc.RpcExampleTest.Stock;
import io.ashlar.rpc.RpcExampleTest.Warehouse;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Calls as JSON over HTTP, byte by byte. */
@Timeout(120)
class HttpTest {
  private static final String JSON = "Content-Type: application/json\r\n";

  record Page<T>(List<T> entries, Optional<Page<T>> next) {}

  record Order(
      UUID id,
      DayOfWeek day,
      Map<String, BigDecimal> prices,
      Instant at,
      int[] sizes,
      boolean paid,
      Payment payment) {}

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  static final class SoldOut extends Exception {
    private static final long serialVersionUID = 1L;
    final int left = 3;
  }

  @RpcName("shop.Orders")
  interface Orders {
    Page<Order> store(Page<Order> page, @RpcName("n") @Default("2") int copies);

    void fail(StatusCode code, Optional<Item> detail);

    void buy() throws SoldOut;

    String header(String name);

    CompletableFuture<String> hang();

    CloseableIterator<String> watch();
  }

  private final CompletableFuture<IncomingCall> hanging = new CompletableFuture<>();
  private final CompletableFuture<String> release = new CompletableFuture<>();
  private final Orders orders =
      new Orders() {
        @Override
        public Page<Order> store(Page<Order> page, int copies) {
          return page;
        }

        @Override
        public void fail(StatusCode code, Optional<Item> detail) {
          throw new RpcException(code, "a \"reason\"\n", detail.orElse(null));
        }

        @Override
        public void buy() throws SoldOut {
          throw new SoldOut();
        }

        @Override
        public String header(String name) {
          IncomingCall.current()
              .setResponseMetadata(Metadata.of(Map.of("x-cost", "7", "content-length", "1")));
          return IncomingCall.current().metadata().get(name);
        }

        @Override
        public CompletableFuture<String> hang() {
          hanging.complete(IncomingCall.current());
          return release;
        }

        @Override
        public CloseableIterator<String> watch() {
          throw new AssertionError();
        }
      };

  @RegisterExtension final Resources resources = new Resources();
  private RpcServer server;

  private RpcServerBuilder builder() {
    return RpcServer.builder()
        .service(Orders.class, orders)
        .service(Stock.class, new Warehouse())
        .http();
  }

  @BeforeEach
  void start() {
    start(builder());
  }

  private void start(RpcServerBuilder builder) {
    server = resources.closing(builder.build());
  }

  private static String request(String line, String headers, String body) {
    return line
        + " HTTP/1.1\r\nHost: a\r\n"
        + headers
        + "Content-Length: "
        + body.getBytes(UTF_8).length
        + "\r\n\r\n"
        + body;
  }

  private Socket send(String text) throws IOException {
    Socket socket = resources.closing(new Socket("localhost", server.port()));
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  private static String read(Socket socket) throws IOException {
    try (socket) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private String exchange(String line, String headers, String body) throws IOException {
    return read(send(request(line, headers + "Connection: close\r\n", body)));
  }

  private String post(String path, String body) throws IOException {
    return exchange("POST " + path, JSON, body);
  }

  private static JsonNode bodyOf(String response) {
    return JsonMapper.shared().readTree(response.substring(response.indexOf("\r\n\r\n")));
  }

  /** Each line of the README that begins with "$ curl" must print the line that follows it. */
  @Test
  void curlLinesOfTheReadmePrintWhatItShows() throws Exception {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(folder -> Files.exists(Path.of(folder, "curl"))),
        "curl is not installed");
    // snippet: http
    RpcServerBuilder builder = RpcServer.builder().service(Stock.class, new Warehouse()).http();
    // end
    start(builder);
    List<String> lines =
        Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve("README.md"));
    int commands = 0;

    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith("$ curl ")) {
        String command = lines.get(i).substring(2).replace(":7000", ":" + server.port());
        ProcessBuilder curl =
            new ProcessBuilder("sh", "-c", command).redirectError(ProcessBuilder.Redirect.DISCARD);
        curl.environment().put("no_proxy", "*");
        String printed = new String(curl.start().getInputStream().readAllBytes(), UTF_8);
        assertThat(printed.replace(RpcExampleTest.class.getName() + "$", "shop."))
            .isEqualTo(lines.get(i + 1));
        commands++;
      }
    }

    assertThat(commands).isEqualTo(3);
  }

  @Test
  void failuresHaveTheStatusAndTheBodyOfConnect() throws IOException {
    int[] statuses = {
      499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401
    };

    try (LogCapture unused = new LogCapture()) {
      for (StatusCode code : StatusCode.values()) {
        String response = post("/Orders/fail", "{\"code\":\"" + code + "\"}");

        assertThat(response).startsWith("HTTP/1.1 " + statuses[code.ordinal()]);
        assertThat(bodyOf(response).get("code").asString())
            .isEqualTo(code.name().toLowerCase(Locale.ROOT).replace("cancelled", "canceled"));
        assertThat(bodyOf(response).get("message").asString()).isEqualTo("a \"reason\"\n");
      }
      assertThat(unused.text()).contains("failed");
    }
    String detailed =
        post("/Orders/fail", "{\"code\":\"NOT_FOUND\",\"detail\":{\"name\":\"nut\",\"left\":0}}");
    assertThat(bodyOf(detailed).at("/details/0/debug/name").asString()).isEqualTo("nut");
    assertThat(bodyOf(post("/Orders/buy", "")).at("/details/0/debug/left").asInt()).isEqualTo(3);
  }

  @Test
  void requestsThatAreNoCallsAreRejectedWithTheReason() throws IOException {
    assertThat(exchange("POST /Orders/buy", "Content-Type: text/plain\r\n", "{}"))
        .startsWith("HTTP/1.1 415")
        .contains("accept-post: application/json");
    assertThat(exchange("POST /Orders/buy", JSON + "Content-Encoding: gzip\r\n", "{}"))
        .startsWith("HTTP/1.1 501");
    assertThat(exchange("POST /Orders/buy", JSON + "Connect-Timeout-Ms: 1s\r\n", "{}"))
        .startsWith("HTTP/1.1 400")
        .contains("digits");
    assertThat(exchange("POST /Orders/buy", JSON + "Connect-Protocol-Version: 2\r\n", "{}"))
        .startsWith("HTTP/1.1 400");
    assertThat(exchange("GET /Orders/buy", "", ""))
        .startsWith("HTTP/1.1 405")
        .contains("allow: POST");
    assertThat(read(send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"))).startsWith("HTTP/1.1 505");
    assertThat(post("/Orders", "{}")).startsWith("HTTP/1.1 405");
    assertThat(post("/Orders/sell", "{}")).startsWith("HTTP/1.1 404");
    assertThat(post("/%zz", "{}")).startsWith("HTTP/1.1 404");
    assertThat(post("/Orders/watch", "{}")).startsWith("HTTP/1.1 501").contains("RpcClient");
    assertThat(post("/Stock/take", "{\"name\":\"nut\",\"count\":2.5}"))
        .startsWith("HTTP/1.1 400")
        .contains("parameter count");
    assertThat(read(send("POST /\r\n\r\n"))).startsWith("HTTP/1.1 400");
  }

  @Test
  void headersAreMetadataInBothDirections() throws IOException {
    String response =
        exchange(
            "POST /shop.Orders/header",
            "Content-Type: Application/JSON; charset=UTF-8\r\nX-User: Zoë\r\nx-user: b\r\nOdd~Name: c\r\n",
            "{\"name\":\"x-user\"}");

    assertThat(response)
        .startsWith("HTTP/1.1 200")
        .contains("x-cost: 7", "content-length: 9")
        .endsWith("\"Zoë, b\"");
  }

  @Test
  void pipelinedAndChunkedRequestsGetTheirResponsesInOrder() throws IOException {
    Socket socket = send(request("POST /Orders/hang", JSON, "{}") + request("HEAD /Stock", "", ""));
    hanging.join();
    String chunked =
        "POST /Stock/take HTTP/1.1\r\n"
            + JSON
            + "Expect: 100-continue\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\ne\r\n{\"name\":\"nut\",\r\na\r\n\"count\":1}\r\n0\r\n\r\n";
    socket.getOutputStream().write(chunked.getBytes(UTF_8));

    release.complete("first");

    assertThat(read(socket))
        .containsSubsequence("\"first\"", "200 OK", "100 Continue", "\"left\":8")
        .doesNotContain("methods");
  }

  @Test
  void timeOutHeaderIsTheDeadline() throws IOException {
    assertThat(exchange("POST /Orders/hang", JSON + "Connect-Timeout-Ms: 50\r\n", "{}"))
        .startsWith("HTTP/1.1 504")
        .contains("deadline_exceeded");
  }

  @Test
  void callerThatLeavesCancelsItsCall() throws IOException {
    Socket socket = send(request("POST /Orders/hang", JSON, "{}"));
    IncomingCall call = hanging.join();

    socket.close();

    await().until(call::isCancelled);
  }

  @Test
  void shutdownFinishesTheRunningCallAndClosesIdleConnections() throws IOException {
    Socket idle = send(request("GET /health", "", ""));
    assertThat(idle.getInputStream().read()).isEqualTo('H');
    Socket busy = send(request("POST /Orders/hang", JSON, "{}"));
    hanging.join();

    CompletableFuture<Void> closing =
        CompletableFuture.runAsync(server::close, task -> new Thread(task).start());
    assertThat(read(idle)).endsWith("serving\n");
    release.complete("done");

    assertThat(read(busy)).endsWith("\"done\"");
    closing.join();
  }

  @Test
  void callsPassTheSameInterceptorsAndLimits() throws IOException {
    start(
        builder()
            .maxMessageBytes(2_000)
            .maxMetadataBytes(100)
            .drainTime(Duration.ZERO)
            .interceptor((call, next) -> {
              if (call.metadata().get("token") == null) {
                throw new RpcException(StatusCode.UNAUTHENTICATED, call.method());
              }
              return next.call();
            }));

    assertThat(post("/Orders/buy", "not even JSON")).startsWith("HTTP/1.1 401");
    assertThat(exchange("GET /Orders", "", ""))
        .startsWith("HTTP/1.1 401")
        .contains("shop.Orders/(describe)");
    assertThat(post("/Orders/buy", " ".repeat(2_001))).contains("out_of_range", "maxMessageBytes");
    assertThat(
            read(
                send(
                    "POST /Orders/buy HTTP/1.1\r\n"
                        + JSON
                        + "Expect: 100-continue\r\nContent-Length: 9999\r\n\r\n")))
        .contains("maxMessageBytes");
    assertThat(exchange("POST /Orders/buy", JSON + "token: " + "a".repeat(200) + "\r\n", ""))
        .startsWith("HTTP/1.1 431");
    Socket running = send(request("POST /Orders/hang", JSON + "token: a\r\n", "{}"));
    hanging.join();
    CompletableFuture.runAsync(server::close, task -> new Thread(task).start());
    assertThat(read(running)).startsWith("HTTP/1.1 503");
  }

  @Test
  void waitingRequestsAreBoundedInBytes() throws IOException {
    start(builder().maxRequestBytes(1_000));
    String large = "{}" + " ".repeat(900);
    send(request("POST /Orders/hang", JSON, large));
    hanging.join();

    assertThat(post("/Orders/buy", large)).startsWith("HTTP/1.1 429");
  }

  @Test
  void exampleOfTheListingIsAValidRequest() throws IOException {
    JsonNode store =
        bodyOf(exchange("GET /Orders", "", ""))
            .get("methods")
            .valueStream()
            .filter(method -> method.get("path").asString().endsWith("/store"))
            .findFirst()
            .orElseThrow();

    String response = post(store.get("path").asString(), store.get("request").toString());

    assertThat(store.get("request").propertyNames()).containsExactly("page", "n");
    assertThat(bodyOf(response)).isEqualTo(store.get("response"));
    assertThat(response).contains("MONDAY", "Card");
  }

  @Test
  void browsersNeedAnAllowedOrigin() throws IOException {
    String shop = "Origin: https://shop.example\r\n";
    String asks =
        "Access-Control-Request-Method: POST\r\nAccess-Control-Request-Headers: authorization,content-type\r\n";
    assertThat(exchange("OPTIONS /Orders/buy", shop + asks, ""))
        .startsWith("HTTP/1.1 403")
        .doesNotContain("access-control");

    start(builder().allowedOrigins("https://shop.example"));

    assertThat(exchange("OPTIONS /Orders/buy", shop + asks, ""))
        .startsWith("HTTP/1.1 204")
        .contains(
            "allow-origin: https://shop.example", "allow-headers: authorization,content-type");
    assertThat(exchange("POST /Orders/header", JSON + shop, "{\"name\":\"a\"}"))
        .contains("allow-origin: https://shop.example", "vary: origin")
        .containsPattern("expose-headers: .*x-cost");
    assertThat(exchange("POST /Orders/buy", JSON + "Origin: https://evil.example\r\n", ""))
        .doesNotContain("access-control");
    assertThatThrownBy(() -> builder().allowedOrigins("https://shop.example/"))
        .hasMessageContaining("without a path");
  }

  @Test
  void httpIsOffByDefaultAndNeedsTheNamesOfParameters() throws IOException {
    RpcServerBuilder plain = RpcServer.builder().service(Stock.class, new Warehouse());
    start(plain);

    assertThat(post("/Stock/take", "{}"))
        .startsWith("HTTP/1.1 405")
        .contains("RpcServerBuilder.http()");
    assertThatThrownBy(plain.allowedOrigins("*")::build).hasMessageContaining("http()");
    assertThatThrownBy(RpcServer.builder().service(IntConsumer.class, i -> {}).http()::build)
        .hasMessageContaining("-parameters");
  }
}
