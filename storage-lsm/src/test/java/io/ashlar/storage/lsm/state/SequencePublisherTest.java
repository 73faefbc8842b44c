package io.ashlar.storage.lsm.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SequencePublisherTest {
  private final Health health = new Health("test");
  private final SequencePublisher publication = new SequencePublisher(0, health);

  @Test
  void publishesWritesInSequenceOrder() throws Exception {
    long first = publication.ticket(10);
    long second = publication.ticket(20);

    CompletableFuture<Void> early =
        CompletableFuture.runAsync(() -> publication.publish(second, 20));
    assertThat(publication.visible()).isZero();
    publication.publish(first, 10);

    early.get(30, TimeUnit.SECONDS);
    assertThat(publication.visible()).isEqualTo(20);
  }

  @Test
  void failsWritersQueuedBehindAFailedWriter() {
    publication.ticket(10); // Its writer never publishes.
    long second = publication.ticket(20);
    health.fail("a writer died", new IllegalStateException("out of memory"));

    assertThatThrownBy(() -> publication.publish(second, 20))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("out of memory");
    assertThat(publication.visible()).isZero();
  }

  /** Guards the comparison in {@code raise}: two threads may come there in the wrong order. */
  @Test
  @Tag("jdk")
  void visibleSequenceIsMonotonicAndCoversOnlyAppliedWrites() throws Exception {
    int writes = 40_000;
    AtomicLongArray applied = new AtomicLongArray(writes + 1);
    ReentrantLock lock = new ReentrantLock();
    long[] last = {0};
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      writers.add(
          CompletableFuture.runAsync(() -> {
            while (true) {
              lock.lock();
              long sequence = ++last[0];
              if (sequence > writes) {
                lock.unlock();
                return;
              }
              long ticket = publication.ticket(sequence);
              lock.unlock();
              applied.set((int) sequence, 1);
              publication.publish(ticket, sequence);
              assertThat(publication.visible()).isGreaterThanOrEqualTo(sequence);
            }
          }));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(writers.toArray(new CompletableFuture<?>[0]));

    long seen = 0;
    while (!all.isDone()) {
      long visible = publication.visible();
      assertThat(visible).isGreaterThanOrEqualTo(seen);
      for (long i = seen + 1; i <= visible; i++) {
        assertThat(applied.get((int) i)).isOne();
      }
      seen = visible;
    }
    all.get(30, TimeUnit.SECONDS);
    assertThat(publication.visible()).isEqualTo(writes);
  }
}
