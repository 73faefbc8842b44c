package io.ashlar.rpc;

import static io.ashlar.rpc.Resources.patient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.NettyLeaks;
import io.ashlar.network.TcpTransport;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.Resources.Task;
import io.ashlar.rpc.server.ServedCall;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The time of a call: limits, cascades, cancellation. */
@ExtendWith(NettyLeaks.class)
class DeadlineTest {
  interface Work {
    CompletableFuture<String> begin(String name);

    void block();
  }

  @RegisterExtension final Resources resources = new Resources();
  private final CountDownLatch release = new CountDownLatch(1);

  @AfterEach
  void release() {
    release.countDown();
  }

  /** Keeps its calls open. */
  private class Worker implements Work {
    final Queue<IncomingCall> calls = new ConcurrentLinkedQueue<>();
    final Queue<CompletableFuture<String>> results = new ConcurrentLinkedQueue<>();
    final Queue<Long> leftNanos = new ConcurrentLinkedQueue<>();

    @Override
    public CompletableFuture<String> begin(String name) {
      leftNanos.add(Deadline.current().leftNanos());
      CompletableFuture<String> result = new CompletableFuture<>();
      RpcServer.currentCall().onCancel(() -> result.cancel(true));
      results.add(result);
      calls.add(RpcServer.currentCall());
      return result;
    }

    @Override
    public void block() {
      try {
        release.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private RpcServer server(Work work) {
    return resources.closing(
        RpcServer.builder().service(Work.class, work).drainTime(Duration.ofMillis(100)).build());
  }

  private Work client(RpcServer server) {
    return resources.closing(Resources.clientOf(server).build()).service(Work.class);
  }

  private static void within(Duration time, Work work) {
    Deadline.after(time)
        .call(() -> {
          work.block();
          return "";
        });
  }

  @Test
  void blockingCallTimesOutIndependentlyOfTheConnection() {
    TcpTransport transport = resources.closing(TcpTransport.ofDefaults());
    RpcServer server = server(new Worker());
    RpcClient client =
        resources.closing(
            RpcClient.builder().address("localhost", server.port()).transport(transport).build());
    Work work = client.service(Work.class);
    Awaitility.await().until(() -> client.describe().contains("connected, "));
    CountDownLatch stuck = new CountDownLatch(1);
    transport
        .executor()
        .execute(() -> {
          stuck.countDown();
          new Worker().block();
        });
    assertThat(stuck).satisfies(CountDownLatch::await);

    assertThatThrownBy(() -> within(Duration.ofMillis(30), work))
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.code()).isEqualTo(StatusCode.DEADLINE_EXCEEDED));
  }

  @Test
  void interruptedCallerReturnsAndKeepsItsFlag() {
    Work work = client(server(new Worker()));
    Thread.currentThread().interrupt();

    assertThatThrownBy(work::block)
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.code()).isEqualTo(StatusCode.CANCELLED));
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void clientTimeoutAppliesWithoutAShorterDeadline() {
    RpcServer server = server(new Worker());
    RpcClient client =
        resources.closing(
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofMillis(30))
                .build());
    Work work = client.service(Work.class);
    Awaitility.await().until(() -> client.describe().contains("connected, "));

    assertThatThrownBy(() -> work.begin("a").join())
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("DEADLINE_EXCEEDED");
  }

  @Test
  void defaultTimeoutIsTenSeconds() {
    Worker worker = new Worker();
    RpcClient client =
        resources.closing(RpcClient.builder().address("localhost", server(worker).port()).build());
    client.service(Work.class).begin("a");

    Awaitility.await().until(() -> worker.leftNanos.size() == 1);
    assertThat(Duration.ofNanos(worker.leftNanos.peek()))
        .isBetween(Duration.ofMillis(1), Duration.ofSeconds(10));
  }

  /** A handler that calls another service shares its caller's time, and ends with it. */
  @Test
  void deadlineAndCancellationCascade() {
    Worker last = new Worker();
    Work behind = client(server(last));
    CompletableFuture<CompletableFuture<String>> inner = new CompletableFuture<>();
    Work middle =
        new Work() {
          @Override
          public CompletableFuture<String> begin(String name) {
            inner.complete(behind.begin(name));
            return inner.join().thenApply(text -> text + "!");
          }

          @Override
          public void block() {}
        };
    Work front = client(server(middle));

    CompletableFuture<String> call =
        Deadline.after(Duration.ofSeconds(50)).call(() -> front.begin("x"));
    Awaitility.await().until(() -> last.calls.size() == 1);
    assertThat(last.leftNanos.peek()).isBetween(1L, Duration.ofSeconds(50).toNanos());
    assertThat(last.calls.peek().isCancelled()).isFalse();

    call.cancel(true);

    Awaitility.await().until(() -> last.calls.peek().isCancelled());
    assertThatThrownBy(() -> inner.join().join()).hasMessageContaining("CANCELLED");
    Awaitility.await().until(() -> last.results.peek().isCancelled());
  }

  /** The second call is made by the thread that has received the response to the first one. */
  @Test
  void deadlineAndCancellationReachCallsThatFollowAResponse() {
    Worker last = new Worker();
    Work behind = client(server(last));
    Work middle =
        new Echo() {
          @Override
          public CompletableFuture<String> begin(String name) {
            return behind.begin(name).thenCompose(behind::begin);
          }
        };
    Work front = client(server(middle));
    CompletableFuture<String> call =
        Deadline.after(Duration.ofSeconds(50)).call(() -> front.begin("x"));
    Awaitility.await().until(() -> last.results.size() == 1);

    last.results.remove().complete("y");

    Awaitility.await().until(() -> last.results.size() == 1);
    assertThat(last.leftNanos)
        .hasSize(2)
        .allSatisfy(left -> assertThat(left).isBetween(1L, Duration.ofSeconds(50).toNanos()));
    call.cancel(true);
    Awaitility.await().until(() -> last.results.peek().isCancelled());
  }

  /** A handler may start work for which its caller does not wait. */
  @Test
  void callThatOutlivesItsHandlerGoesOn() {
    Worker last = new Worker();
    Work behind = client(server(last));
    AtomicReference<CompletableFuture<String>> background = new AtomicReference<>();
    Work middle =
        new Echo() {
          @Override
          public CompletableFuture<String> begin(String name) {
            background.set(behind.begin(name));
            return super.begin(name);
          }
        };

    assertThat(client(server(middle)).begin("x").join()).isEqualTo("x");
    Awaitility.await().until(() -> last.results.size() == 1);
    last.results.remove().complete("done");

    assertThat(background.get().join()).isEqualTo("done");
  }

  /** Returns its argument. */
  private static class Echo implements Work {
    @Override
    public CompletableFuture<String> begin(String name) {
      return CompletableFuture.completedFuture(name);
    }

    @Override
    public void block() {}
  }

  /** A handler may run for hours and make millions of calls. */
  @Test
  @Tag("long")
  void handlerRemembersOnlyItsCallsThatHaveNotEnded() {
    Work behind = client(server(new Echo()));
    AtomicInteger remembered = new AtomicInteger();
    Work middle =
        new Echo() {
          @Override
          public void block() {
            for (int i = 0; i < 1_000; i++) {
              behind.begin("x").join();
            }
            remembered.set(((ServedCall) RpcServer.currentCall()).childCount());
          }
        };

    client(server(middle)).block();

    assertThat(remembered.get()).isBetween(1, 20);
  }

  /**
   * Fails if only {@code cancel} ends the call: handlers would go on for callers that have left.
   */
  @Test
  void callerThatCompletesTheFutureCancelsTheCallAtTheServer() {
    Worker worker = new Worker();
    Work work = patientClient(server(worker));
    List<CompletableFuture<String>> calls =
        List.of(work.begin("a"), work.begin("b"), work.begin("c"), work.begin("d"));
    Awaitility.await().until(() -> worker.results.size() == 4);

    CompletableFuture<String> late = calls.get(0).orTimeout(1, TimeUnit.MILLISECONDS);
    CompletableFuture<String> replaced =
        calls.get(1).completeOnTimeout("default", 1, TimeUnit.MILLISECONDS);
    calls.get(2).complete("default");
    calls.get(3).completeExceptionally(new IllegalStateException("no longer needed"));

    Awaitility.await()
        .until(() -> worker.results.stream().allMatch(CompletableFuture::isCancelled));
    assertThat(replaced.join()).isEqualTo("default");
    assertThatThrownBy(late::join).hasCauseInstanceOf(TimeoutException.class);
  }

  /** Returns a service whose calls do not end by themselves during a test. */
  private Work patientClient(RpcServer server) {
    return resources
        .closing(
            RpcClient.builder()
                .address("localhost", server.port())
                .timeout(Duration.ofMinutes(1))
                .build())
        .service(Work.class);
  }

  /** The server accepts one call at a time. Such a call can be retried safely. */
  @Test
  void unsentCallIsReportedAsNotExecuted() {
    Worker worker = new Worker();
    RpcServer server =
        resources.closing(
            RpcServer.builder()
                .service(Work.class, worker)
                .maxCalls(1)
                .drainTime(Duration.ZERO)
                .build());
    Work work = patientClient(server);
    CompletableFuture<String> running = work.begin("a");
    Awaitility.await().until(() -> worker.calls.size() == 1);

    assertThatThrownBy(() -> within(Duration.ofMillis(500), work))
        .isInstanceOfSatisfying(RpcException.class, DeadlineTest::assertNeverSent);
    assertThatThrownBy(Deadline.after(Duration.ofMillis(20)).call(() -> work.begin("b"))::join)
        .cause()
        .isInstanceOfSatisfying(RpcException.class, DeadlineTest::assertNeverSent);
    assertThat(running).isNotDone();
  }

  private static void assertNeverSent(RpcException failure) {
    assertThat(failure).hasMessageContaining("DEADLINE_EXCEEDED: never sent");
    assertThat(failure.maybeExecuted()).isFalse();
  }

  /** Fails if the end of the connections comes first, and is reported instead. */
  @Test
  void clientThatIsClosedByACallbackCancelsItsCalls() {
    Worker worker = new Worker();
    RpcClient client =
        resources.closing(
            RpcClient.builder().address("localhost", server(worker).port()).nonBlocking().build());
    Work work = client.service(Work.class);
    CompletableFuture<Void> closing = work.begin("a").thenRun(client::close);
    Awaitility.await().until(() -> worker.results.size() == 1);
    CompletableFuture<String> other = work.begin("b");
    Awaitility.await().until(() -> worker.results.size() == 2);

    worker.results.remove().complete("done");

    assertThatThrownBy(other::join).hasMessageContaining("CANCELLED");
    closing.join();
  }

  @Test
  void lateResponseIsDropped() {
    Worker worker = new Worker();
    Work work = client(server(worker));
    CompletableFuture<String> late = work.begin("late");
    Awaitility.await().until(() -> worker.results.size() == 1);

    late.cancel(true);
    worker.results.remove().complete("too late");

    CompletableFuture<String> next = work.begin("next");
    Awaitility.await().until(() -> worker.results.size() == 1);
    worker.results.remove().complete("in time");
    assertThat(next.join()).isEqualTo("in time");
  }

  @Test
  void lostConnectionCancelsTheCallsAtTheServer() {
    Worker worker = new Worker();
    RpcServer server = server(worker);
    RpcClient client = RpcClient.builder().address("localhost", server.port()).build();
    CompletableFuture<String> call = client.service(Work.class).begin("a");
    Awaitility.await().until(() -> worker.calls.size() == 1);

    client.close();

    Awaitility.await().until(() -> worker.calls.peek().isCancelled());
    assertThatThrownBy(call::join).hasMessageContaining("CANCELLED");
  }

  @Test
  void callWithoutAServerSaysWhyAtItsDeadline() {
    RpcServer closed =
        RpcServer.builder().port(FreePorts.next()).service(Work.class, new Worker()).build();
    closed.close();
    RpcClient client = resources.closing(Resources.clientOf(closed).build());
    Work work = client.service(Work.class);
    Awaitility.await().until(() -> client.describe().contains("refused"));

    assertThatThrownBy(() -> within(Duration.ofMillis(200), work))
        .isInstanceOfSatisfying(
            RpcException.class,
            e -> {
              assertThat(e.maybeExecuted()).isFalse();
              assertThat(e.code()).isEqualTo(StatusCode.UNAVAILABLE);
              assertThat(e).hasMessageContaining("refused");
            });
  }

  @Test
  void clientMayStartBeforeItsServer() {
    int port = FreePorts.next();
    CompletableFuture<String> early =
        resources
            .closing(RpcClient.builder().address("localhost", port).build())
            .service(Work.class)
            .begin("early");

    Worker worker = new Worker();
    resources.closing(RpcServer.builder().port(port).service(Work.class, worker).build());

    Awaitility.await().until(() -> worker.results.size() == 1);
    worker.results.remove().complete("served");
    assertThat(early.join()).isEqualTo("served");
  }

  @Test
  @Tag("long")
  @Timeout(60)
  void methodHasItsOwnTimeout() {
    RpcServer server =
        resources.serve(() -> Duration.ofNanos(Deadline.current().leftNanos()).toHours() + " h");
    RpcClientBuilder builder =
        patient()
            .timeoutOf(method -> method.getName().equals("run") ? Duration.ofMinutes(150) : null);

    assertThat(resources.connect(server, builder).service(Task.class).run()).isEqualTo("2 h");
  }
}
