package io.ashlar.rpc;

import static io.ashlar.testkit.Eventually.eventually;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.resilience.breaker.CircuitTransition;
import io.ashlar.resilience.limiter.RateLimitedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** A server that throws on every call is always idle, but must not attract the calls. */
@Timeout(60)
class ErrorRepliesTest {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.ashlar.rpc");

  interface Prices {
    CompletableFuture<Integer> centsOf(String item) throws IOException;
  }

  static Stream<Exception> errors() {
    return Stream.of(
        new NullPointerException("no database"),
        new RpcException(StatusCode.NOT_FOUND, "no item"),
        new RateLimitedException("quota", 1, 1),
        new IOException("declared"));
  }

  @BeforeAll
  static void silenceTheBrokenServer() {
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void restoreTheLog() {
    LOG.setLevel(null);
  }

  @ParameterizedTest
  @MethodSource("errors")
  void oneOfTwoServersThatReturnsErrorsIsAvoidedButNotEjected(Exception error) throws IOException {
    Prices working =
        item -> new CompletableFuture<Integer>().completeOnTimeout(250, 2, TimeUnit.MILLISECONDS);
    List<CircuitTransition> transitions = new CopyOnWriteArrayList<>();
    try (RpcServer healthy = RpcServer.builder().service(Prices.class, working).build();
        RpcServer broken =
            RpcServer.builder().service(Prices.class, item -> failedFuture(error)).build();
        RpcClient client =
            RpcClient.builder()
                .source(
                    EndpointSource.fixed(
                        Endpoint.of("healthy", "localhost", healthy.port()),
                        Endpoint.of("broken", "localhost", broken.port())))
                .balancing(
                    balancer -> balancer.breaker(breaker -> breaker.onTransition(transitions::add)))
                .build()) {
      Prices prices = client.service(Prices.class);
      eventually(
          () -> assertThat(failuresOfFourCalls(prices)).as("both are connected").isBetween(1L, 3L));

      long failures = 0;
      for (int round = 0; round < 100; round++) {
        failures += failuresOfFourCalls(prices);
      }

      assertThat(failures).as("round robin fails 200").isLessThan(100);
      assertThat(transitions).isEmpty();
    }
  }

  private static long failuresOfFourCalls(Prices prices) throws IOException {
    List<CompletableFuture<Boolean>> failed = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      failed.add(prices.centsOf("tea").handle((cents, failure) -> failure != null));
    }
    return failed.stream().filter(CompletableFuture::join).count();
  }
}
