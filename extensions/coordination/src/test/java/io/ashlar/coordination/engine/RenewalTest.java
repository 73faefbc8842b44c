package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.IdOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RenewalTest {
  @Test
  void callersShareOneFailingRenewal() throws InterruptedException {
    AtomicInteger requests = new AtomicInteger();
    AtomicInteger failures = new AtomicInteger();
    CompletableFuture<Boolean> timeout = new CompletableFuture<>();
    Registers unreachable =
        new Registers() {
          @Override
          public Versioned get(String key) {
            requests.incrementAndGet();
            timeout.join();
            throw new BackendUnavailableException("no response", null);
          }

          @Override
          public boolean compareAndSet(String key, long revision, byte[] value) {
            throw new AssertionError();
          }
        };
    WorkerLease lease =
        new WorkerLease(unreachable, "ids/", IdOptions.ofDefaults(), Duration.ofMinutes(1));
    Runnable call =
        () -> {
          try {
            lease.renew();
          } catch (BackendUnavailableException expected) {
            failures.incrementAndGet();
          }
        };
    List<Thread> callers = Stream.generate(() -> new Thread(call)).limit(200).toList();
    callers.forEach(Thread::start);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> callers.stream().allMatch(caller -> LockSupport.getBlocker(caller) != null));

    timeout.complete(true);
    for (Thread caller : callers) {
      caller.join();
    }

    assertThat(failures).hasValue(200);
    assertThat(requests).hasValue(1);
  }

  @Test
  void hangingRenewalIsFollowedByAnother() throws InterruptedException {
    CountDownLatch sent = new CountDownLatch(2);
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    RenewedGrant.Requests hanging =
        new RenewedGrant.Requests() {
          @Override
          public boolean renew() {
            sent.countDown();
            return response.join();
          }

          @Override
          public void release() {}
        };
    AtomicLong nanos = new AtomicLong(TimeUnit.MILLISECONDS.toNanos(600));
    Scope scope = new Scope(CoordinationOptions.ofDefaults().withTicker(nanos::get), "test");
    try {
      RenewedGrant grant = RenewedGrant.start(scope, "job", 1, 0, Duration.ofSeconds(1), hanging);

      sent.await();

      assertThat(grant.isValid()).isTrue();
      nanos.set(TimeUnit.MILLISECONDS.toNanos(900));
      assertThat(grant.isValid()).isFalse();
    } finally {
      response.complete(true);
      scope.close();
    }
  }
}
