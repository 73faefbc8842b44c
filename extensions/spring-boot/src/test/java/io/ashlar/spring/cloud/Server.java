package io.ashlar.spring.cloud;

import static org.awaitility.Awaitility.await;

import io.ashlar.testkit.process.FreePorts;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.reactivestreams.Publisher;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** An HTTP server on the loopback interface, whose condition a test can change. */
final class Server implements AutoCloseable {
  enum Condition {
    /** Responds after 5 ms. */
    HEALTHY,
    /** Responds after 300 ms. */
    SLOW,
    /** Accepts requests, and never responds. */
    HANGING,
    /** Responds with 503 immediately. */
    UNAVAILABLE,
    /** Responds with 500 immediately. */
    BROKEN,
    /** Responds with 404 immediately. */
    EMPTY,
    /** Has closed its connections, and refuses new ones. */
    DEAD
  }

  final int port = FreePorts.next();
  final Map<String, String> metadata = new ConcurrentHashMap<>();
  final AtomicInteger requests = new AtomicInteger();

  private final AtomicInteger running = new AtomicInteger();
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private volatile Condition condition = Condition.DEAD;
  private volatile DisposableServer listener;

  Server() {
    become(Condition.HEALTHY);
  }

  static ServiceInstance instance(String service, int port, Map<String, String> metadata) {
    return new DefaultServiceInstance("at-" + port, service, "127.0.0.1", port, false, metadata);
  }

  String id() {
    return "127.0.0.1:" + port;
  }

  void become(Condition next) {
    if (condition == Condition.DEAD && next != Condition.DEAD) {
      listener =
          HttpServer.create()
              .host("127.0.0.1")
              .port(port)
              .doOnChannelInit((observer, channel, address) -> connections.add(channel))
              .handle(this::handleAndCount)
              .bindNow();
    } else if (condition != Condition.DEAD && next == Condition.DEAD) {
      listener.disposeNow();
      connections.close().awaitUninterruptibly();
    }
    condition = next;
  }

  /** Refuses new connections, and closes the others once their requests have been served. */
  void stopGracefully() {
    listener.disposeNow();
    await().pollInterval(Duration.ofMillis(1)).until(() -> running.get() == 0);
    become(Condition.DEAD);
  }

  private Publisher<Void> handleAndCount(HttpServerRequest request, HttpServerResponse response) {
    running.incrementAndGet();
    if (listener != null && listener.isDisposed()) {
      response.keepAlive(false);
    }
    return Flux.from(handle(request, response)).doFinally(signal -> running.decrementAndGet());
  }

  private Publisher<Void> handle(HttpServerRequest request, HttpServerResponse response) {
    requests.incrementAndGet();
    if (request.uri().endsWith("/echo")) {
      return response.sendWebsocket((in, out) -> out.sendString(in.receive().asString()));
    }
    if (request.uri().endsWith("/events")) {
      return response.sse().sendString(Flux.just("data: first\n\n").concatWith(Flux.never()));
    }
    Mono<Void> body = request.receive().then();
    if (request.uri().endsWith("/bug")) {
      return body.then(response.status(500).send());
    }
    return body.then(
            switch (condition) {
              case HEALTHY -> respondAfter(Duration.ofMillis(5), response);
              case SLOW -> respondAfter(Duration.ofMillis(300), response);
              case HANGING, DEAD -> Mono.<Void>never();
              case UNAVAILABLE -> response.status(503).send();
              case BROKEN -> response.status(500).send();
              case EMPTY -> response.status(404).send();
            })
        .onErrorComplete(); // The client has aborted its upload.
  }

  private static Mono<Void> respondAfter(Duration delay, HttpServerResponse response) {
    return Mono.delay(delay).then(response.send());
  }

  @Override
  public void close() {
    become(Condition.DEAD);
  }
}
