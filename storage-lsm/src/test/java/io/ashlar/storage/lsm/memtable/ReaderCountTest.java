package io.ashlar.storage.lsm.memtable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jdk")
class ReaderCountTest {
  private final AtomicInteger runs = new AtomicInteger();
  private final ReaderCount count = new ReaderCount(runs::incrementAndGet);

  @Test
  void runsItsActionWhenTheOwnerLeavesLast() {
    assertThat(count.acquire()).isTrue();
    count.release();
    assertThat(runs).hasValue(0);

    count.retire();
    count.retire();

    assertThat(runs).hasValue(1);
    assertThat(count.isUnused()).isTrue();
  }

  @Test
  void runsItsActionWhenAReaderLeavesLast() throws InterruptedException {
    assertThat(count.acquire()).isTrue();
    assertThat(count.acquire()).isTrue();
    count.retire();
    assertThat(count.acquire()).isFalse();

    inAnotherThread(count::release);
    assertThat(runs).hasValue(0);
    assertThat(count.isUnused()).isFalse();

    count.release();
    assertThat(runs).hasValue(1);
  }

  @Test
  void reportsADoubleRelease() {
    assertThat(count.acquire()).isTrue();
    count.release();
    count.release();

    assertThatIllegalStateException().isThrownBy(count::retire).withMessageContaining("readers=-1");
  }

  /**
   * A pitfall: one contended refcount on the read path. Fails if {@code Stripes.current} is the
   * same for all, or stripes lie side by side.
   */
  @Test
  void spreadsReaderCountsOverCacheLines() throws InterruptedException {
    Set<Integer> stripes = new HashSet<>();
    for (int i = 0; i < 4 * Stripes.COUNT; i++) {
      inAnotherThread(() -> stripes.add(Stripes.current()));
    }

    assertThat(stripes).hasSizeGreaterThan(Stripes.COUNT / 2);
    assertThat(stripes).allMatch(stripe -> stripe >= 0 && stripe < Stripes.COUNT);
    assertThat(ReaderCount.STRIDE * Long.BYTES).isGreaterThanOrEqualTo(128);
  }

  private static void inAnotherThread(Runnable action) throws InterruptedException {
    Thread thread = new Thread(action);
    thread.start();
    thread.join();
  }
}
