package io.ashlar.contracts.traffic;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.loadbalancer.LoadBalancer;
import io.ashlar.loadbalancer.Member;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.retry.Retry;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Guarded and balanced HTTP calls to two servers, written as the load balancer's guide shows. */
@Tag("soak")
class HttpTrafficTest {
  @ParameterizedTest
  @EnumSource
  void callsEndInTimeAndRecover(Fault fault) throws Exception {
    Traffic.check(new HttpStock(), fault, fault == Fault.ALL_HANG ? 1 : 0.01);
  }

  private static final class Server {
    final ExecutorService threads = Executors.newCachedThreadPool();
    final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 1_000);
    final Cable cable = new Cable(http.getAddress().getPort());
    volatile Fault fault;

    Server() throws IOException {
      http.setExecutor(threads);
      http.createContext("/", this::respond);
      http.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
      Fault now = fault;
      if (now == Fault.HANGS || now == Fault.ALL_HANG) {
        return;
      } else if (now == Fault.SLOW) {
        Traffic.slowly().join();
      }
      try (exchange) {
        exchange.sendResponseHeaders(now == Fault.ERRORS ? 503 : 204, -1);
      }
    }

    void close() throws IOException {
      cable.close();
      http.stop(0);
      threads.shutdown();
    }
  }

  private static final class HttpStock implements Traffic.Subject {
    private static final Duration DEADLINE = Traffic.TIMEOUT.multipliedBy(2);

    private final Server first = new Server();
    private final Server second = new Server();
    private final HttpClient client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final LoadBalancer balancer =
        LoadBalancer.builder()
            .source(EndpointSource.fixed(first.cable.endpoint(), second.cable.endpoint()))
            .build();
    private final Bulkhead bulkhead = Bulkhead.builder(1_000).build();

    /** The default wait of 30 seconds would outlast the test. */
    private final CircuitBreaker breaker =
        CircuitBreaker.builder().openWait(Duration.ofSeconds(1)).build();

    private final Guard guard =
        breaker.around(
            Pipeline.builder()
                .deadline(DEADLINE)
                .retry(Retry.ofDefaults("stock"))
                .bulkhead(bulkhead)
                .timeLimiter(TimeLimiter.of(Traffic.TIMEOUT))
                .build());

    HttpStock() throws IOException {}

    private static HttpRequest requestTo(Endpoint server) {
      return HttpRequest.newBuilder(URI.create("http://" + server.host() + ":" + server.port()))
          .build();
    }

    private static int statusOf(HttpResponse<?> response) {
      if (response.statusCode() >= 500) {
        throw new UncheckedIOException(new IOException("status " + response.statusCode()));
      }
      return response.statusCode();
    }

    @Override
    public void call() throws IOException {
      guard.call(() ->
          balancer.call(
              server -> statusOf(client.send(requestTo(server), BodyHandlers.discarding()))));
    }

    @Override
    public CompletableFuture<?> callAsync() {
      return guard.callAsync(Call.cancellable(() -> balancer.callAsync(this::send)));
    }

    private CompletableFuture<Integer> send(Endpoint server) {
      return client
          .sendAsync(requestTo(server), BodyHandlers.discarding())
          .thenApply(HttpStock::statusOf);
    }

    @Override
    public void begin(Fault fault) throws IOException {
      first.fault = fault;
      second.fault = fault == Fault.ALL_HANG ? fault : null;
      if (fault == Fault.DIES) {
        first.cable.cut();
      }
    }

    @Override
    public void heal() throws IOException {
      first.fault = null;
      second.fault = null;
      first.cable.repair();
    }

    @Override
    public Duration deadline() {
      return DEADLINE;
    }

    @Override
    public Map<String, Integer> held() {
      int leases = balancer.snapshot().members().stream().mapToInt(Member::inFlight).sum();
      return Map.of(
          "leases", leases, "permits", bulkhead.inFlight(), "probes", breaker.stats().probes());
    }

    @Override
    public void close() throws IOException {
      balancer.close();
      first.close();
      second.close();
    }

    @Override
    public String toString() {
      return "HTTP";
    }
  }
}
