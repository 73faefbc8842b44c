package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.VirtualThreads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Interrupts writers at random moments. An interrupted virtual thread once spun while it waited for
 * an earlier write, and so kept that write's thread, and every other one, off the carriers.
 */
@Tag("long")
@Tag("generated")
@Isolated
class CancelledWritersTest {
  private static final int ROUNDS = 100;

  @TempDir Path directory;

  @Seeds(value = 10, longTier = 2, quick = 1)
  void interruptedWritersLeaveOtherVirtualThreadsRunning(SeededRandom random) throws Exception {
    ThreadFactory threads = Thread.ofVirtual().factory();
    // Not closed after a failure, because closing would wait for the frozen writers.
    LsmStore store = LsmStore.open(directory);
    for (int round = 0; round < ROUNDS; round++) {
      Semaphore writes = new Semaphore(0);
      List<Thread> writers = new ArrayList<>();
      for (int count = random.nextInt(20, 200); count > 0; count--) {
        SeededRandom own = SeededRandom.of(random.nextLong());
        writers.add(threads.newThread(() -> writeUntilInterrupted(store, own, writes)));
      }
      writers.forEach(Thread::start);
      assertThat(writes.tryAcquire(random.nextInt(1, 500), 1, TimeUnit.MINUTES)).isTrue();

      writers.forEach(Thread::interrupt);

      for (Thread writer : writers) {
        writer.join(TimeUnit.MINUTES.toMillis(1));
        assertThat(writer.isAlive()).as("a writer of round %d is frozen", round).isFalse();
      }
    }
    VirtualThreads.assertSchedulable();
    assertThat(store.stats().isWritable()).isTrue();
    store.close();
  }

  /** Never ends if the store loses the interrupt status. */
  private static void writeUntilInterrupted(LsmStore store, SeededRandom random, Semaphore writes) {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(random.nextInt(1_000_000)); // The next input arrives.
        byte[] key = {(byte) random.nextInt(), (byte) random.nextInt(16)};
        byte[] value = new byte[random.nextInt(4_000)];
        if (random.nextInt(20) == 0) {
          store.update(key, old -> value);
        } else {
          store.put(key, value);
        }
        writes.release();
      }
    } catch (StorageException e) {
      assertThat(e).hasCauseInstanceOf(InterruptedException.class);
    }
  }
}
