package io.ashlar.loadbalancer.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.conventions.NettyLeaks;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often a request is sent, whatever its servers do. */
@ExtendWith(NettyLeaks.class)
class RetriesTest {
  private static final int CLIENTS = 4;
  private static final String ONE =
      "clusters: {a: {endpoints: '%s', protocol: http2}}\nroutes: [{cluster: a}]";

  @Test
  void resetStreamIsNotRetriedForever() throws IOException {
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(
                    request.path().equals("/")
                        ? request.ok()
                        : request.reset(Http2Origin.INTERNAL_ERROR)));
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      Proxies.get(proxy, "/");

      assertThat(Proxies.send(proxy, "DELETE /orders/7", "")).startsWith("HTTP/1.1 502");
      assertThat(origin.requests).hasSize(2);
      Proxies.awaitCause(proxy, "stream-reset", 1);
    }
  }

  @Test
  void unprocessedPostIsRetriedAfterGoAwayAndLogged(@TempDir Path folder) throws IOException {
    Path log = folder.resolve("log");
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(request.connection() == 0 ? request.goAway(false) : request.ok()));
        ReverseProxy proxy = Proxies.start("accessLog: '%s'\n" + ONE, log, origin)) {
      assertThat(Proxies.send(proxy, "POST /orders", "{}")).startsWith("HTTP/1.1 200");
      assertThat(origin.requests).extracting(Http2Origin.Request::body).containsExactly("{}", "{}");
    }
    assertThat(log).content().contains("\"attempts\":2", "retried after server-going-away");
  }

  /** A rolling restart can reach the last server before the others' ejections have ended. */
  @Test
  void retryReachesAnEjectedServerWhenTheLastHealthyOneStops() throws IOException {
    int port = FreePorts.next();
    Origin.Handler ok =
        (request, out) -> {
          out.write(Origin.response(200, "restarted").getBytes(ISO_8859_1));
          return true;
        };
    try (Origin last = Origin.named("last");
        ReverseProxy proxy = ReverseProxy.start(Proxies.config("", "", port, last.port()));
        Client client = new Client(proxy.address())) {
      for (int sent = 0; !Proxies.admin(proxy, "/status").contains("ejected"); sent++) {
        assertThat(sent).as("requests before the ejection").isLessThan(5_000);
        assertThat(client.get("/").response()).endsWith("last");
      }

      try (Origin restarted = new Origin(port, ok)) {
        last.stop();

        for (int i = 0; i < 50; i++) {
          assertThat(client.get("/").response()).endsWith("restarted");
        }
        assertThat(restarted.requests).hasSize(50);
      }
    }
  }

  @Test
  void noRequestFailsWhenOneServerIsKilledAndRestartedAndThenTheOtherStops() throws Exception {
    int firstPort = FreePorts.next();
    int secondPort = FreePorts.next();
    HttpServer first = startServer(firstPort);
    HttpServer second = startServer(secondPort);
    HttpServer restarted = null;
    AtomicBoolean isDone = new AtomicBoolean();
    Queue<String> responses = new ConcurrentLinkedQueue<>();
    ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
    try (ReverseProxy proxy = ReverseProxy.start(Proxies.config("", "", firstPort, secondPort))) {
      Callable<Void> sendRequests =
          () -> {
            try (Client client = new Client(proxy.address())) {
              while (!isDone.get()) {
                responses.add(client.get("/").response());
              }
            }
            return null;
          };
      List<Future<Void>> load =
          Stream.generate(() -> clients.submit(sendRequests)).limit(CLIENTS).toList();
      awaitMore(responses);

      first.stop(/* delay= */ 0);
      Proxies.awaitAdmin(proxy, "/status", "ejected");
      restarted = startServer(firstPort);
      second.stop(/* delay= */ 1);
      awaitMore(responses);

      isDone.set(true);
      assertThat(load)
          .allSatisfy(client -> assertThat(client).succeedsWithin(Duration.ofMinutes(1)));
      assertThat(responses).allMatch(response -> response.startsWith("HTTP/1.1 204"));
    } finally {
      isDone.set(true);
      clients.shutdown();
      Stream.of(first, second, restarted).filter(Objects::nonNull).forEach(each -> each.stop(0));
    }
  }

  private static HttpServer startServer(int port) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private static void awaitMore(Queue<String> responses) {
    int before = responses.size();
    await().until(() -> responses.size() > before + 200);
  }

  @Seeds(2)
  @Tag("long")
  void randomFramesNeverCauseUnsafeOrUnlimitedRetries(SeededRandom random) throws IOException {
    int retries = random.nextInt(3);
    AtomicInteger sent = new AtomicInteger();
    AtomicInteger perhapsProcessed = new AtomicInteger();
    AtomicInteger sentAfterProcessing = new AtomicInteger();
    Random frames = new Random(random.nextLong());
    Http2Origin.Handler handler =
        (request, out) -> {
          sent.incrementAndGet();
          sentAfterProcessing.addAndGet(perhapsProcessed.get());
          if (frames.nextBoolean()) {
            out.write(
                frames.nextBoolean()
                    ? request.goAway(false)
                    : request.reset(Http2Origin.REFUSED_STREAM));
          } else {
            perhapsProcessed.incrementAndGet();
            misbehave(request, out, frames);
          }
        };
    try (Http2Origin a = new Http2Origin(handler);
        Http2Origin b = new Http2Origin(handler);
        Http2Origin c = new Http2Origin(handler);
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: ['%s', '%s', '%s'], protocol: http2}}\nroutes: [{cluster: a, retries: %d}]",
                a, b, c, retries)) {
      int most = 0;
      for (int i = Tier.select(60, 300, 10_000); i > 0; i--) {
        List.of(sent, perhapsProcessed, sentAfterProcessing).forEach(count -> count.set(0));
        boolean isPost = random.nextBoolean();
        try {
          Proxies.send(proxy, isPost ? "POST /" : "PUT /", "x".repeat(random.nextInt(3)));
        } catch (SocketException e) { // A response that breaks off ends with a reset.
        }
        most = Math.max(most, sent.get());
        assertThat(isPost ? sentAfterProcessing.get() : 0)
            .as("repetitions of a processed POST")
            .isZero();
      }
      assertThat(most).isBetween(2, retries + 2);
    }
  }

  private enum Reaction {
    RESPOND,
    RESET,
    REFUSE_AFTER_THE_HEAD,
    GO_AWAY_AND_CLOSE,
    @Weight(2)
    RANDOM_FRAMES
  }

  /** Sends frames of which none may be taken as proof that the request was not processed. */
  private static void misbehave(Http2Origin.Request request, OutputStream out, Random random)
      throws IOException {
    switch (Choices.sample(random, Reaction.class)) {
      case RESPOND -> out.write(request.ok());
      case RESET -> out.write(request.reset(random.nextInt(Http2Origin.REFUSED_STREAM)));
      case REFUSE_AFTER_THE_HEAD -> {
        out.write(request.head());
        out.write(
            random.nextBoolean()
                ? request.goAway(false)
                : request.reset(Http2Origin.REFUSED_STREAM));
      }
      case GO_AWAY_AND_CLOSE -> {
        out.write(request.goAway(true));
        out.close();
      }
      case RANDOM_FRAMES -> {
        for (int i = random.nextInt(4); i > 0; i--) {
          byte[] payload = new byte[random.nextInt(10)];
          random.nextBytes(payload);
          out.write(
              Http2Origin.frame(
                  random.nextInt(11),
                  random.nextInt(64),
                  random.nextBoolean() ? 0 : request.stream(),
                  payload));
        }
        out.close();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void silentHttp2ConnectionIsReplacedUnlessItAnswersAPing(boolean answersPings)
      throws IOException {
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(request.path().equals("/") ? request.ok() : new byte[0]));
        ReverseProxy proxy =
            Proxies.start(
                "clusters: {a: {endpoints: '%s', protocol: http2}}\nroutes: [{path: /silent, cluster: a, responseTimeout: 700ms}, {path: /local, respond: 200}, {cluster: a}]",
                origin)) {
      origin.answersPings = answersPings;
      Proxies.get(proxy, "/");

      assertThat(Proxies.get(proxy, "/silent")).startsWith("HTTP/1.1 504");
      await().until(() -> origin.pings.get() == 1);
      Proxies.get(proxy, "/local"); // This passes the event loop after the response to the ping.

      assertThat(Proxies.get(proxy, "/")).startsWith("HTTP/1.1 200");
      assertThat(origin.requests.get(2).connection()).isEqualTo(answersPings ? 0 : 1);
    }
  }

  @Test
  void postThatStillWaitsForItsWindowIsRetriedAfterGoAway() throws Exception {
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(
                    request.connection() == 0 && request.path().equals("/last")
                        ? request.goAway(false)
                        : request.ok()));
        ReverseProxy proxy = Proxies.start(ONE, origin);
        Http2Client client = new Http2Client(proxy.address())) {
      Proxies.send(proxy, "POST /", "x".repeat(65_500));

      assertThat(
              client
                  .get("/last")
                  .request("POST", "/", "x".repeat(100), ":authority", "a")
                  .response())
          .startsWith(":status: 200");
    }
  }

  @Test
  void refusedPostIsRetriedAtTheOnlyServer() throws IOException {
    AtomicInteger sends = new AtomicInteger();
    try (Http2Origin origin =
            new Http2Origin((request, out) ->
                out.write(
                    sends.incrementAndGet() <= 2
                        ? request.reset(Http2Origin.REFUSED_STREAM)
                        : request.ok()));
        ReverseProxy proxy = Proxies.start(ONE, origin)) {
      assertThat(Proxies.send(proxy, "POST /", "x")).startsWith("HTTP/1.1 200");
    }
  }
}
