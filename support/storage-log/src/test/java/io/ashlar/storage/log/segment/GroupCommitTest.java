package io.ashlar.storage.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.storage.log.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What threads that wait for an fsync do to each other; time limits only end what hangs. */
@Timeout(30)
class GroupCommitTest {
  private final AtomicLong written = new AtomicLong();
  private final AtomicInteger forces = new AtomicInteger();
  private final Queue<Throwable> thrown = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads = new ArrayList<>();

  private final AtomicInteger yields = new AtomicInteger();

  /** Runs in the next thread that yields. */
  private final Queue<Runnable> duringYield = new ConcurrentLinkedQueue<>();

  private GroupCommit commits(long synced, LongSupplier force) {
    return new GroupCommit(synced, force, new YieldingWait(() -> 0, this::yieldOnce));
  }

  private void yieldOnce() {
    yields.getAndIncrement();
    Runnable action = duringYield.poll();
    if (action != null) {
      action.run();
    }
  }

  private void start(Runnable task) {
    Thread thread =
        new Thread(() -> {
          try {
            task.run();
          } catch (Throwable e) {
            thrown.add(e);
          }
        });
    threads.add(thread);
    thread.start();
  }

  private void joinAll() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  private void awaitAllParked() {
    await().until(() -> threads.stream().allMatch(t -> t.getState() == Thread.State.WAITING));
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** One fsync that is held until told, then any number of quick ones. */
  private GroupCommit heldAtFirst(CountDownLatch release) {
    return commits(
        0,
        () -> {
          long target = written.get();
          if (forces.getAndIncrement() == 0) {
            awaitLatch(release);
          }
          return target;
        });
  }

  @Test
  void fsyncsOnlyWhatIsNotDurableYet() {
    GroupCommit commits = commits(5, () -> forces.incrementAndGet() + 9);

    commits.await(5);
    assertThat(forces).hasValue(0);

    commits.await(8);
    commits.await(10);
    assertThat(forces).hasValue(1);
    assertThat(commits.synced()).isEqualTo(10);
  }

  @Test
  void allWaitersShareOneFsync() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    GroupCommit commits = heldAtFirst(release);
    start(() -> commits.await(written.incrementAndGet()));
    awaitAllParked();
    for (int i = 0; i < 16; i++) {
      start(() -> commits.await(written.incrementAndGet()));
    }
    awaitAllParked();

    release.countDown();
    joinAll();

    assertThat(forces).hasValue(2);
    assertThat(thrown).isEmpty();
  }

  /** Guards against this pitfall: a single writer pays the delay that collects a group. */
  @Test
  void singleCallerNeverYields() {
    GroupCommit commits = commits(0, written::get);

    for (int i = 0; i < 3; i++) {
      commits.await(written.incrementAndGet());
      commits.await(written.get());
    }

    assertThat(yields).hasValue(0);
  }

  /** Returns a group commit that has served one caller, and then a group that waited for it. */
  private GroupCommit afterAGroupOf(int size) throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    GroupCommit commits = heldAtFirst(release);
    for (int i = 0; i < 1 + size; i++) {
      start(() -> commits.await(written.incrementAndGet()));
      awaitAllParked();
    }
    release.countDown();
    joinAll();
    threads.clear();
    return commits;
  }

  /**
   * Guards against this pitfall: a thread loses its processor while it waits for its group, and all
   * others wait for it.
   */
  @Test
  void yieldingThreadDelaysNoOtherThread() throws InterruptedException {
    GroupCommit commits = afterAGroupOf(2);
    yields.set(0);
    CountDownLatch processor = new CountDownLatch(1);
    duringYield.add(() -> awaitLatch(processor));
    start(() -> commits.await(written.incrementAndGet()));
    awaitAllParked();

    start(() -> commits.await(written.incrementAndGet()));
    await().until(() -> commits.synced() == 5);
    processor.countDown();
    joinAll();

    assertThat(forces).as("one more for both threads").hasValue(3);
    assertThat(yields).hasValue(1);
  }

  @Test
  void waiterYieldsBeforeItParks() throws InterruptedException {
    afterAGroupOf(1);

    assertThat(yields).hasValue(YieldingWait.MAX_YIELDS);
  }

  @Test
  void fsyncWaitsOnlyOnceForACallerThatDoesNotReturn() throws InterruptedException {
    GroupCommit commits = afterAGroupOf(2);
    yields.set(0);

    commits.await(written.incrementAndGet());
    commits.await(written.incrementAndGet());

    assertThat(commits.synced()).isEqualTo(5);
    assertThat(yields).hasValue(YieldingWait.MAX_YIELDS);
  }

  /** Fails if {@code lead} wakes the others only after an fsync that succeeded. */
  @Test
  void aFailingGroupLeaderFailsAllWaitersAndNoneHangs() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    GroupCommit commits =
        commits(
            0,
            () -> {
              forces.incrementAndGet();
              awaitLatch(release);
              throw new StackOverflowError("not even an exception");
            });
    for (int i = 0; i < 8; i++) {
      start(() -> commits.await(written.incrementAndGet()));
    }
    awaitAllParked();

    release.countDown();
    joinAll();

    assertThat(thrown)
        .hasSize(8)
        .allSatisfy(e ->
            assertThat(e)
                .isInstanceOf(StorageException.class)
                .hasMessage(
                    "an fsync or another step of the log failed, and it accepts no more writes")
                .hasRootCauseMessage("not even an exception"));
    assertThatThrownBy(() -> commits.await(1)).isInstanceOf(StorageException.class);
    assertThat(forces).hasValue(1);
  }

  @Test
  void closingReleasesAllWaiters() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    GroupCommit commits = heldAtFirst(release);
    written.set(1);
    start(() -> commits.await(1));
    await().until(() -> forces.get() == 1);
    start(() -> commits.await(2));
    start(() -> commits.await(3));
    awaitAllParked();
    start(commits::close);
    awaitAllParked();

    release.countDown();
    joinAll();

    assertThat(thrown).allSatisfy(e -> assertThat(e).isInstanceOf(IllegalStateException.class));
    assertThatThrownBy(() -> commits.await(4))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the log is closed");
  }

  @Test
  void interruptedWaiterStillLearnsWhetherItsRecordIsDurable() throws InterruptedException {
    CountDownLatch release = new CountDownLatch(1);
    GroupCommit commits = heldAtFirst(release);
    start(() -> commits.await(written.incrementAndGet()));
    awaitAllParked();
    start(() -> {
      Thread.currentThread().interrupt();
      commits.await(written.incrementAndGet());
      if (!Thread.currentThread().isInterrupted() || commits.synced() < 2) {
        throw new AssertionError("interrupted: " + Thread.currentThread().isInterrupted());
      }
    });
    awaitAllParked();

    release.countDown();
    joinAll();

    assertThat(thrown).isEmpty();
  }

  /**
   * Fails, by its time limit, if a waiter queues up after it has tried the lock, and parks
   * immediately.
   */
  @ParameterizedTest(name = "yielding: {0}")
  @ValueSource(booleans = {false, true})
  void noWaiterIsLostUnderLoad(boolean yielding) throws InterruptedException {
    // A ticker that runs backwards never reaches the end of a pause.
    LongSupplier ticker = yielding ? System::nanoTime : new AtomicLong()::decrementAndGet;
    GroupCommit commits = new GroupCommit(0, written::get, new YieldingWait(ticker, Thread::yield));
    for (int i = 0; i < 8; i++) {
      start(() -> {
        for (int n = 0; n < 20_000; n++) {
          long position = written.incrementAndGet();
          commits.await(position);
          if (commits.synced() < position) {
            throw new AssertionError(position + " is not durable");
          }
        }
      });
    }
    joinAll();

    assertThat(thrown).isEmpty();
    assertThat(commits.synced()).isEqualTo(160_000);
  }
}
