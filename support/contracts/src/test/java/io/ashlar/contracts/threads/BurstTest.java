package io.ashlar.contracts.threads;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service with a virtual thread for each request gets a burst. All options are the defaults. */
@Tag("long")
class BurstTest {
  interface Reports {
    void render() throws InterruptedException;
  }

  private static final int REQUESTS = 20_000;
  private static final Duration KV_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(10);

  private final Queue<Throwable> earlyFailures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger lateFailures = new AtomicInteger();

  /** On a busy machine, a call may run out of time. It must not fail before it has waited. */
  private void make(Duration timeout, ThrowingCallable call) {
    Deadline firstHalf = Deadline.after(timeout.dividedBy(2));
    Throwable failure = catchThrowable(call);
    if (failure != null && firstHalf.hasPassed()) {
      lateFailures.incrementAndGet();
    } else if (failure != null) {
      earlyFailures.add(failure);
    }
  }

  @Test
  void noCallIsRejectedInTheFirstHalfOfItsTimeoutAndTheCircuitStaysClosed() {
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("reports");
    // The server answers nobody until the last request calls it, so the whole burst is in flight.
    CountDownLatch allCalling = new CountDownLatch(REQUESTS);
    try (KvNode node =
            KvNode.builder(Cluster.of("ada", "ada=127.0.0.1:" + FreePorts.next())).build();
        RpcServer server = RpcServer.builder().service(Reports.class, allCalling::await).build();
        RpcClient client = RpcClient.builder().address("127.0.0.1", server.port()).build()) {
      Bucket<Integer, String> sessions = node.bucket("sessions", Integer.class, String.class);
      Reports reports = client.service(Reports.class);
      eventually(() -> sessions.put(-1, "ready"));

      try (ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor()) {
        IntStream.range(0, REQUESTS)
            .forEach(key ->
                requests.execute(() -> {
                  make(KV_TIMEOUT, () -> sessions.put(key, "session"));
                  allCalling.countDown();
                  make(RPC_TIMEOUT, () -> breaker.run(reports::render));
                }));
      }
    }

    System.out.println(lateFailures + " of " + 2 * REQUESTS + " calls ran out of time");
    assertThat(earlyFailures.stream().limit(3)).isEmpty();
    assertThat(breaker.state()).isEqualTo(CircuitState.CLOSED);
  }
}
