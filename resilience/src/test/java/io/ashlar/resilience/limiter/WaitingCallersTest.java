package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Background;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Callers that wait for permits: their order, their leaving, and changes of the limits. */
@Tag("jdk")
class WaitingCallersTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private static Stream<List<Limit>> limits() {
    Limit bucket = Limit.tokenBucket(Rate.perSecond(200), 10);
    Limit window = Limit.slidingWindow(Rate.of(100_000, Duration.ofMinutes(1)));
    return Stream.of(List.of(bucket), List.of(bucket, window));
  }

  /** Red when single permits are granted while a caller waits for several. */
  @ParameterizedTest
  @MethodSource("limits")
  void largeRequestIsNotStarvedBySmallOnes(List<Limit> limits) throws Exception {
    RateLimiter limiter = RateLimiter.of(limits.toArray(Limit[]::new));
    AtomicBoolean stop = new AtomicBoolean();
    Thread others =
        new Thread(() -> {
          while (!stop.get()) {
            if (!limiter.tryAcquire()) {
              Thread.yield();
            }
          }
        });
    others.start();

    try {
      limiter.acquire(10, Duration.ofSeconds(20));
    } finally {
      stop.set(true);
      others.join();
    }
  }

  /** Red when a caller that leaves keeps its permits, or some methods do not see them. */
  @Test
  void callerThatGivesUpConsumesNoPermits() {
    VirtualTime time = new VirtualTime();
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(1), 60))
            .maxWait(HOUR)
            .ticker(time)
            .build();
    limiter.tryAcquire(60);
    Background<Boolean> batch = waitFor(limiter, 60);
    Background<Boolean> next = waitFor(limiter, 1);

    batch.interrupt();

    assertThat(batch.failure()).isInstanceOf(CallAbandonedException.class);
    time.advance(Duration.ofSeconds(1));
    assertThat(next.result()).isTrue();
    for (int second = 0; second < 58; second++) {
      time.advance(Duration.ofSeconds(1));
      assertThat(limiter.availablePermits()).isEqualTo(1);
      assertThat(limiter.tryAcquire()).isTrue();
      assertThat(limiter.tryAcquire()).isFalse();
    }
  }

  private static Background<Boolean> waitFor(RateLimiter limiter, long permits) {
    return Background.run(
            () -> {
              limiter.acquire(permits, HOUR);
              return true;
            })
        .awaitBlocked();
  }

  private static RateLimiter limiter(VirtualTime time, List<Limit> limits) {
    RateLimiterBuilder builder = RateLimiter.builder().maxWait(HOUR).ticker(time);
    limits.forEach(builder::limit);
    return builder.build();
  }

  /** A limit alone, and alongside one that is never reached. */
  private static Stream<Function<Limit, List<Limit>>> companies() {
    Limit loose = Limit.fixedWindow(Rate.of(1_000_000, HOUR));
    return Stream.of(List::of, limit -> List.of(limit, loose));
  }

  /** Leaving is logarithmic: 20,000 callers leave in random order. Red when it is linear. */
  @ParameterizedTest
  @MethodSource("companies")
  @Tag("ci")
  void letsManyAsynchronousCallersLeaveInAnyOrder(Function<Limit, List<Limit>> company) {
    VirtualTime time = new VirtualTime();
    Limit bucket = Limit.tokenBucket(Rate.perSecond(1_000), 1);
    RateLimiter limiter = limiter(time, company.apply(bucket));
    limiter.tryAcquire();
    List<CompletableFuture<Integer>> callers = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      callers.add(limiter.callAsync(() -> CompletableFuture.completedFuture(1)));
    }
    Collections.shuffle(callers, new Random(7));

    callers.forEach(caller -> caller.cancel(false));

    time.advance(Duration.ofMillis(1));
    assertThat(limiter.availablePermits()).isEqualTo(1);
  }

  /** The clock jumps once. Red when a caller that wakes up late delays those behind it. */
  @ParameterizedTest
  @MethodSource("companies")
  void losesNoPermitsWhenCallersWakeUpLate(Function<Limit, List<Limit>> company) {
    VirtualTime time = new VirtualTime();
    Limit bucket = Limit.leakyBucket(Rate.perSecond(1_000), 100);
    RateLimiter limiter = limiter(time, company.apply(bucket));
    limiter.tryAcquire();
    List<CompletableFuture<Integer>> callers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      callers.add(limiter.callAsync(() -> CompletableFuture.completedFuture(1)));
    }

    time.advance(Duration.ofMillis(10));

    assertThat(callers)
        .allSatisfy(caller -> assertThat(caller).succeedsWithin(Duration.ofSeconds(20)));
    assertThat(limiter.estimate(1)).isEqualTo(Duration.ofMillis(1));
  }

  /** Red when a leaky bucket alongside other limits has a line without end. */
  @ParameterizedTest
  @MethodSource("companies")
  void rejectsCallersWhenTheLeakyBucketsQueueIsFull(Function<Limit, List<Limit>> company) {
    VirtualTime time = new VirtualTime();
    Limit bucket = Limit.leakyBucket(Rate.perSecond(1), 3);
    RateLimiter limiter = limiter(time, company.apply(bucket));
    List<CompletableFuture<Integer>> callers = new ArrayList<>();

    for (int i = 0; i < 10; i++) {
      callers.add(limiter.callAsync(() -> CompletableFuture.completedFuture(1)));
    }

    assertThat(callers).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(6);
    assertThat(callers).filteredOn(caller -> !caller.isDone()).hasSize(3);
  }

  /** Red when permits are lost that were taken for a caller before it noticed. */
  @Test
  void returnsThePermitsOfACallerThatIsInterruptedWhenItsTurnHasCome() {
    VirtualTime time = new VirtualTime();
    RateLimiter[] self = new RateLimiter[1];
    self[0] =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(1), 10))
            .ticker(time)
            .park(nanos -> {
              time.advance(Duration.ofSeconds(10));
              self[0].refund(1); // any other caller notices that permits are free
              assertThat(self[0].availablePermits()).isEqualTo(5);
              Thread.currentThread().interrupt();
            })
            .build();
    self[0].tryAcquire(10);

    assertThatThrownBy(() -> self[0].acquire(5, HOUR)).isInstanceOf(CallAbandonedException.class);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(self[0].availablePermits()).isEqualTo(10);
  }

  /** Red when the debt is kept as a time that was computed with the old limit. */
  @Test
  void admitsWaitingCallersAtARaisedLimit() {
    RateLimiter limiter =
        RateLimiter.builder().limit(Limit.tokenBucket(Rate.of(5, HOUR), 5)).maxWait(HOUR).build();
    limiter.tryAcquire(5);
    Background<Boolean> waiting = waitFor(limiter, 1);

    limiter.setLimits(Limit.tokenBucket(Rate.perSecond(100), 100));

    assertThat(waiting.result()).isTrue();
    Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> limiter.tryAcquire(50));
  }

  /** Red when callers keep waiting for what cannot come in time. */
  @Test
  void rejectsWaitingCallersThatALoweredLimitDelaysForTooLong() {
    VirtualTime time = new VirtualTime();
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.perSecond(1_000), 1))
            .maxWait(Duration.ofMillis(10))
            .ticker(time)
            .build();
    limiter.tryAcquire();
    CompletableFuture<Integer> caller =
        limiter.callAsync(() -> CompletableFuture.completedFuture(1));

    limiter.setLimits(Limit.tokenBucket(Rate.of(1, HOUR), 1));

    assertThat(caller)
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(RateLimitedException.class);
  }

  private static Stream<List<Limit>> changes() {
    Rate ten = Rate.perSecond(10);
    Rate twenty = Rate.perSecond(20);
    return Stream.of(
        List.of(Limit.fixedWindow(ten), Limit.fixedWindow(twenty)),
        List.of(Limit.slidingLog(ten), Limit.slidingLog(twenty)),
        List.of(Limit.slidingWindow(ten), Limit.slidingWindow(twenty)),
        List.of(Limit.tokenBucket(ten, 10), Limit.tokenBucket(twenty, 20)),
        List.of(Limit.tokenBucket(ten, 10), Limit.tokenBucket(ten, 10)),
        List.of(Limit.tokenBucket(ten, 10), Limit.fixedWindow(twenty)));
  }

  /** Red when permits are forgotten that were taken, or when some are kept indefinitely. */
  @ParameterizedTest
  @MethodSource("changes")
  void keepsTakenPermitsWhenALimitChanges(List<Limit> change) {
    VirtualTime time = new VirtualTime();
    RateLimiter limiter = RateLimiter.builder().limit(change.get(0)).ticker(time).buildComposite();
    long most = change.get(1).most();
    assertThat(limiter.tryAcquire(4)).isTrue();
    assertThat(limiter.availablePermits()).isEqualTo(6);

    limiter.setLimits(change.get(1));

    assertThat(limiter.availablePermits()).isEqualTo(most - 4);
    limiter.refund(1);
    assertThat(limiter.availablePermits()).isEqualTo(most - 3);
    time.advance(Duration.ofSeconds(2));
    assertThat(limiter.availablePermits()).isEqualTo(most);
  }

  /** A further situation: windows, whose permits belong to a longer period than the new one. */
  @Test
  void forgetsOldPermitsOfAWindowAfterItsNewPeriod() {
    VirtualTime time = new VirtualTime();
    RateLimiter limiter =
        RateLimiter.builder().limit(Limit.slidingWindow(Rate.of(5, HOUR))).ticker(time).build();
    limiter.tryAcquire(5);

    limiter.setLimits(Limit.slidingWindow(Rate.perSecond(5)));

    time.advance(Duration.ofMillis(1_200));
    assertThat(limiter.tryAcquire(5)).isTrue();
  }

  @Test
  void rejectsAWaitThatWouldBeTooLongImmediately() {
    VirtualTime time = new VirtualTime();
    RateLimiter limiter =
        RateLimiter.builder().limit(Limit.tokenBucket(Rate.perSecond(1), 10)).ticker(time).build();
    limiter.tryAcquire(10);

    assertThatThrownBy(() -> limiter.acquire(3, Duration.ofSeconds(2)))
        .isInstanceOfSatisfying(
            RateLimitedException.class,
            rejection -> assertThat(rejection.retryAfter()).isEqualTo(Duration.ofSeconds(3)));

    assertThat(limiter.estimate(1)).isEqualTo(Duration.ofSeconds(1));
  }
}
