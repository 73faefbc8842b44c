package io.ashlar.resilience.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Permits;
import io.ashlar.resilience.bulkhead.Admissions;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadBuilder;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs concurrent callers while the limit changes. Checks that the highest limit is never exceeded
 * and that no permit leaks.
 */
@Tag("jdk")
@Tag("generated")
class BulkheadStressTest {
  private static final int THREADS = 8;
  private static final int ROUNDS = Tier.select(1_000, 5_000, 200_000);
  private static final int HIGHEST_LIMIT = 3;

  private final AtomicInteger inside = new AtomicInteger();
  private final AtomicInteger most = new AtomicInteger();
  private final AtomicInteger admitted = new AtomicInteger();
  private Bulkhead bulkhead;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neitherLeaksPermitsNorExceedsTheLimit(boolean shedsLoad) throws Exception {
    BulkheadBuilder builder = Bulkhead.builder(2).maxWait(Duration.ofHours(1)).queue(4);
    if (shedsLoad) {
      builder.targetDelay(Duration.ofNanos(20_000), Duration.ofNanos(200_000));
    }
    bulkhead = builder.build();
    ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    List<Future<?>> all = new ArrayList<>();

    long firstSeed = SeedRange.selectOne(0);
    for (int t = 0; t < THREADS; t++) {
      long seed = firstSeed + t;
      all.add(executor.submit(() -> callRepeatedly(new Random(seed))));
    }
    for (Future<?> one : all) {
      one.get(120, TimeUnit.SECONDS);
    }
    executor.shutdown();

    assertThat(admitted.get()).isPositive();
    assertThat(most.get()).isLessThanOrEqualTo(HIGHEST_LIMIT);
    assertThat(bulkhead.waiting()).isZero();
    assertThat(bulkhead.inFlight()).isZero();
  }

  private void callRepeatedly(Random random) {
    for (int i = 0; i < ROUNDS; i++) {
      if (random.nextInt(100) == 0) {
        bulkhead.setLimit(1 + random.nextInt(HIGHEST_LIMIT));
      }
      Criticality criticality = Criticality.values()[random.nextInt(3)];
      Duration patience = Duration.ofNanos(random.nextInt(3) * 20_000L);
      if (random.nextInt(4) == 0 && bulkhead.tryAcquire()) {
        visit();
      }
      if (random.nextBoolean()) {
        CompletableFuture<Void> admission =
            Admissions.admit(bulkhead, criticality, patience, System::nanoTime);
        admission.thenRun(this::visit);
        admission.cancel(false);
        continue;
      }
      if (random.nextInt(10) == 0) {
        Thread.currentThread().interrupt();
      }
      try {
        Permits.under(patience, System::nanoTime, () -> bulkhead.acquire(criticality));
        visit();
      } catch (CallAbandonedException expected) {
        assertThat(Thread.interrupted()).isTrue();
      } catch (BulkheadFullException expected) {
        Thread.interrupted();
      }
    }
  }

  private void visit() {
    most.accumulateAndGet(inside.incrementAndGet(), Math::max);
    admitted.incrementAndGet();
    inside.decrementAndGet();
    bulkhead.release();
  }
}
