package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.testkit.process.FreePorts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which calls are retried, and which are not. */
class RetryTest {
  interface Store {
    @Idempotent
    String read();

    String write();

    CompletableFuture<String> writeLater();
  }

  private static class Handler implements Store {
    final AtomicInteger executions = new AtomicInteger();

    @Override
    public String read() {
      executions.incrementAndGet();
      return "value";
    }

    @Override
    public String write() {
      return read();
    }

    @Override
    public CompletableFuture<String> writeLater() {
      return CompletableFuture.completedFuture(read());
    }
  }

  @RegisterExtension final Resources resources = new Resources();
  private final Handler handler = new Handler();

  private Store client(RpcServer server) {
    return resources.closing(Resources.clientOf(server).build()).service(Store.class);
  }

  /** A server that has no thread for the first calls. */
  private RpcServer busyServer(int rejections) {
    return busyServer(rejections, handler);
  }

  private RpcServer busyServer(int rejections, Store store) {
    AtomicInteger left = new AtomicInteger(rejections);
    return resources.closing(
        RpcServer.builder()
            .service(Store.class, store)
            .executor(task -> {
              if (left.getAndDecrement() > 0) {
                throw new RejectedExecutionException("planned");
              }
              task.run();
            })
            .build());
  }

  @Test
  void callThatHasNotReachedItsHandlerIsRetried() {
    assertThat(client(busyServer(2)).write()).isEqualTo("value");
    assertThat(client(busyServer(2)).writeLater().join()).isEqualTo("value");
    assertThat(handler.executions).hasValue(2);
  }

  @Test
  void lastFailureTellsTheNumberOfAttempts() {
    Store store = client(busyServer(100));

    assertThatThrownBy(store::write)
        .isInstanceOfSatisfying(
            RpcException.class,
            e -> {
              assertThat(e.code()).isEqualTo(StatusCode.RESOURCE_EXHAUSTED);
              assertThat(e.attempts()).isEqualTo(3);
              assertThat(e.maybeExecuted()).isFalse();
            });
    assertThatThrownBy(() -> store.writeLater().join()).hasMessageContaining("attempt 3");
    assertThat(handler.executions).hasValue(0);
  }

  @Test
  void elapsedTimeCoversAllAttempts() {
    AtomicLong seconds = new AtomicLong();
    RpcServer busy =
        resources.closing(
            RpcServer.builder()
                .service(Store.class, handler)
                .executor(task -> {
                  seconds.incrementAndGet();
                  throw new RejectedExecutionException("planned");
                })
                .build());
    Store store =
        resources
            .closing(
                Resources.clientOf(busy)
                    .timeout(Duration.ofMinutes(1))
                    .ticker(() -> System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds.get()))
                    .build())
            .service(Store.class);

    assertThatThrownBy(store::write)
        .isInstanceOfSatisfying(
            RpcException.class, e -> assertThat(e.elapsed()).isGreaterThan(Duration.ofSeconds(3)));
  }

  /** The timer of the next attempt ends with the client's threads. */
  @Test
  void callThatWaitsForItsNextAttemptEndsWithTheClient() throws InterruptedException {
    CountDownLatch waiting = new CountDownLatch(1);
    RpcClient client =
        RpcClient.builder()
            .address("localhost", busyServer(100).port())
            .timeout(Duration.ofHours(2))
            .retry(options ->
                options
                    .backoff(Backoff.fixed(Duration.ofHours(1)))
                    .onRetry(event -> waiting.countDown()))
            .build();
    CompletableFuture<String> call = client.service(Store.class).writeLater();
    waiting.await();

    client.close();

    Awaitility.await().until(call::isCompletedExceptionally);
  }

  /** The first attempt is rejected, and the second one hangs. */
  @Test
  void callerThatCompletesTheFutureCancelsALaterAttempt() {
    CompletableFuture<String> result = new CompletableFuture<>();
    Handler hanging =
        new Handler() {
          @Override
          public CompletableFuture<String> writeLater() {
            RpcServer.currentCall().onCancel(() -> result.cancel(true));
            executions.incrementAndGet();
            return result;
          }
        };
    RpcClient client =
        resources.closing(
            RpcClient.builder()
                .address("localhost", busyServer(1, hanging).port())
                .timeout(Duration.ofMinutes(1))
                .build());
    CompletableFuture<String> call = client.service(Store.class).writeLater();
    Awaitility.await().until(() -> hanging.executions.get() == 1);

    call.complete("default");

    Awaitility.await().until(result::isCancelled);
  }

  @Test
  void failureOfTheHandlerIsNotRetried() {
    AtomicInteger reads = new AtomicInteger();
    Handler failing =
        new Handler() {
          @Override
          public String read() {
            reads.incrementAndGet();
            throw new RpcException(StatusCode.UNAVAILABLE, "the disk is full");
          }
        };
    Store store =
        client(resources.closing(RpcServer.builder().service(Store.class, failing).build()));

    assertThatThrownBy(store::write).hasMessageContaining("the disk is full");
    assertThat(reads).hasValue(1);
  }

  /** Three attempts in each of three layers would be twenty-seven. */
  @Test
  void failureOfANestedCallIsNotRetriedByTheCallersCaller() {
    RpcServer gone =
        RpcServer.builder().port(FreePorts.next()).service(Store.class, handler).build();
    gone.close();
    Store behind = client(gone);
    AtomicInteger reads = new AtomicInteger();
    Handler middle =
        new Handler() {
          @Override
          public String read() {
            reads.incrementAndGet();
            return Deadline.after(Duration.ofMillis(50)).call(behind::read);
          }
        };
    Store front =
        client(resources.closing(RpcServer.builder().service(Store.class, middle).build()));

    assertThatThrownBy(front::read)
        .isInstanceOfSatisfying(
            RpcException.class,
            e -> assertThat(e.code()).isIn(StatusCode.INTERNAL, StatusCode.DEADLINE_EXCEEDED));
    assertThat(reads).hasValue(1);
  }

  /**
   * Fails if the predicate applies to results from the second attempt on, which would execute a
   * write twice.
   */
  @Test
  void resultIsNeverRetried() {
    RpcClient client =
        resources.closing(
            Resources.clientOf(busyServer(1))
                .retry(options -> options.retryIfResult(result -> true))
                .build());

    assertThat(client.service(Store.class).write()).isEqualTo("value");
    assertThat(handler.executions).hasValue(1);
  }
}
