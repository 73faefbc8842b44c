package io.ashlar.testkit.recovery;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Tests a store whose threads write, read and maintain it while the power or the disk fails.
 *
 * <p>Each of {@link #WRITERS} threads raises its own counter. A read must see each write that was
 * acknowledged before it began, and so must the recovery of a crash image if the write was durable
 * enough. File operations are delayed at random, so that other threads overtake them. Now and then
 * a read, a write or an fsync hangs until all writers have stopped, before or after it takes
 * effect. Some rounds have an I/O error, and some close the store while it is in use. No call may
 * hang.
 *
 * <p>Beyond the quick tier, the test fails unless each kind of round has occurred. A seed does not
 * determine the schedule of the threads.
 *
 * @param <T> the type of the store
 */
@SuppressWarnings("try") // The test fails if closing is interrupted.
public abstract class ConcurrentWritesContract<T extends AutoCloseable> {
  /** The number of writing threads. */
  protected static final int WRITERS = 4;

  private static final int WRITES = 60;

  /** Stands for a delay that lasts until the writers make no more progress. */
  private static final Duration HANG = Duration.ofDays(1);

  private static final String DIRECTORY = "/store";
  private static final List<OperationKind> TRANSFERS =
      List.of(OperationKind.READ, OperationKind.WRITE, OperationKind.FORCE);

  private final Tally tally = new Tally();
  private final Set<String> events = ConcurrentHashMap.newKeySet();

  /** Creates the test. */
  protected ConcurrentWritesContract() {}

  /** {@return the number of rounds to run at least} */
  protected abstract int rounds();

  /**
   * Opens or creates the store.
   *
   * @param directory its directory
   * @param random chooses its options
   * @return the recovered store
   */
  protected abstract T open(Path directory, SeededRandom random);

  /**
   * Raises a counter by one.
   *
   * @param store an open store
   * @param writer the counter, which only the calling thread changes
   * @param count its new value
   * @param isSynced whether the write must survive a power loss, or only a kill
   */
  protected abstract void write(T store, int writer, int count, boolean isSynced);

  /**
   * Reads all counters, and asserts any invariant between them.
   *
   * @param store an open store
   * @return a value for each writer, which is 0 before its first write
   */
  protected abstract int[] read(T store);

  /**
   * Runs an operation that leaves the counters unchanged, such as a compaction.
   *
   * @param store an open store
   * @param random chooses the operation
   */
  protected abstract void maintain(T store, SeededRandom random);

  /**
   * Classifies an exception.
   *
   * @param failure thrown by the store after a disk fault
   * @return whether the store may report a disk fault in this way
   */
  protected abstract boolean reportsFault(RuntimeException failure);

  /** {@return the operations that must hang in some round} By default, reads, writes and fsyncs. */
  protected List<OperationKind> kindsOfOperations() {
    return TRANSFERS;
  }

  /** Resets the state of the test before the store of a new round is created. */
  protected void begin() {}

  /**
   * Names events that the rounds must draw. Call this in the constructor.
   *
   * @param names their names in reports
   */
  protected final void require(String... names) {
    tally.require(names);
  }

  /**
   * Notes that an event has occurred in this round. Any thread may call this method.
   *
   * @param event its name in reports
   */
  protected final void count(String event) {
    events.add(event);
  }

  /** {@return whether readers see a synced write only once it is durable} */
  protected boolean hidesWritesUntilDurable() {
    return false;
  }

  /**
   * Runs the rounds.
   *
   * @param random the source of randomness
   */
  @Seeds(1)
  public void keepsWhatItAcknowledgesToConcurrentThreads(SeededRandom random) {
    tally.require("images", "rounds with a fault", "rounds closed early", "rounds fully synced");
    for (OperationKind kind : kindsOfOperations()) {
      tally.require("hanging " + kind);
    }
    tally.run(rounds(), () -> new Round(SeededRandom.of(random.nextLong())).run());
  }

  @SuppressWarnings("ArrayRecordComponent") // Images are never compared.
  private record Image(CrashFileSystem disk, int[] minCounts, String cause) {}

  private final class Round {
    final SeededRandom random;
    final CrashFileSystem disk = CrashFileSystem.builder().sleeper(this::delay).build();
    final AtomicIntegerArray acknowledged = new AtomicIntegerArray(WRITERS);
    final AtomicIntegerArray durable = new AtomicIntegerArray(WRITERS);

    /**
     * Holds 1 at index {@code count * WRITERS + writer} once that write has begun, if it is synced.
     */
    final AtomicIntegerArray begunSynced = new AtomicIntegerArray((WRITES + 1) * WRITERS);

    final LockWatch lock = new LockWatch(DIRECTORY);
    final AtomicInteger writing = new AtomicInteger(WRITERS);
    final List<FutureTask<Boolean>> threads = new ArrayList<>();
    final boolean isAllSynced;

    final Queue<Image> images = new ConcurrentLinkedQueue<>();

    volatile boolean hasFault;
    volatile boolean isClosing;

    Round(SeededRandom random) {
      this.random = random;
      isAllSynced = random.nextInt(3) == 0;
    }

    void run() throws Exception {
      begin();
      lock.watch(disk);
      T store = open(disk.getPath(DIRECTORY), random);
      injectFaults(random.fork("disk"));
      int closeAt = random.nextInt(3) == 0 ? random.nextInt(1, WRITES) : Integer.MAX_VALUE;
      for (int i = 0; i < WRITERS; i++) {
        int writer = i;
        SeededRandom threadRandom = random.fork(i);
        start(() -> writeNext(store, writer, threadRandom), writing::decrementAndGet);
      }
      start(() -> readAll(store), () -> {});
      SeededRandom threadRandom = random.fork("maintenance");
      start(
          () -> {
            if (acknowledged.get(0) >= closeAt) {
              return close(store);
            }
            maintain(store, threadRandom);
            return writing.get() > 0;
          },
          () -> {});
      join();
      countIf("rounds closed early", isClosing);
      start(() -> readAll(store), () -> {});
      join();
      start(() -> close(store), () -> {});
      join();
      lock.verify();
      countIf("rounds with a fault", hasFault);
      countIf("rounds fully synced", isAllSynced);
      events.forEach(tally::count);
      events.clear();
      takeImage(CrashPolicy.LOSE_UNSYNCED, random, "at the end");
      for (Image image : List.copyOf(images)) {
        try (T recovered = open(image.disk.getPath(DIRECTORY), random)) {
          requireAtLeast(image.minCounts, read(recovered), image.cause);
        }
        tally.count("images");
      }
    }

    void countIf(String event, boolean hasOccurred) {
      if (hasOccurred) {
        tally.count(event);
      }
    }

    void injectFaults(SeededRandom chance) {
      disk.onOperation(operation -> {
        if (chance.nextInt(operation.kind() == OperationKind.FORCE ? 12 : 150) == 0) {
          List<CrashPolicy> policies = List.of(CrashPolicy.values());
          CrashPolicy any = policies.get(chance.nextInt(policies.size()));
          takeImage(
              chance.nextBoolean() ? CrashPolicy.LOSE_UNSYNCED : any,
              chance,
              "before " + operation);
        }
      });
      disk.inject(
          FileFault.delay(Duration.ofNanos(200_000)),
          operation -> chance.nextInt(operation.kind() == OperationKind.FORCE ? 2 : 20) == 0);
      disk.inject(FileFault.delay(HANG), operation -> hangs(operation, chance));
      disk.afterOperation(operation -> {
        RandomGenerator threadRandom = ThreadLocalRandom.current();
        if (hangs(operation, threadRandom)) {
          delay(HANG.toNanos());
        } else if (threadRandom.nextInt(operation.kind() == OperationKind.FORCE ? 2 : 20) == 0) {
          delay(200_000);
        }
      });
      if (random.nextBoolean()) {
        OperationKind kind = random.nextBoolean() ? OperationKind.FORCE : OperationKind.WRITE;
        disk.inject(
            FileFault.ioError(),
            operation -> {
              boolean strikes = !hasFault && operation.kind() == kind && chance.nextInt(50) == 0;
              if (strikes) {
                hasFault = true;
              }
              return strikes;
            });
      }
    }

    boolean hangs(FileOperation operation, RandomGenerator chance) {
      int odds =
          switch (operation.kind()) {
            case FORCE -> 70;
            case WRITE -> 300;
            default -> 1_000;
          };
      boolean hangs = TRANSFERS.contains(operation.kind()) && chance.nextInt(odds) == 0;
      if (hangs) {
        count("hanging " + operation.kind());
      }
      return hangs;
    }

    /**
     * Sleeps for an injected delay. A {@link #HANG} lasts until the writers stall and then takes a
     * crash image, because writes acknowledged meanwhile must not depend on the hanging operation.
     */
    void delay(long nanos) {
      if (nanos < HANG.toNanos()) {
        LockSupport.parkNanos(nanos);
        return;
      }
      int[] before;
      do {
        before = copyOf(acknowledged);
        LockSupport.parkNanos(5_000_000);
      } while (!Arrays.equals(before, copyOf(acknowledged)));

      takeImage(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(0), "during a hanging operation");
    }

    void takeImage(CrashPolicy policy, SeededRandom chance, String moment) {
      int[] minCounts = copyOf(policy == CrashPolicy.PROCESS_KILL ? acknowledged : durable);
      images.add(new Image(disk.crash(policy, chance), minCounts, policy + " " + moment));
    }

    boolean writeNext(T store, int writer, SeededRandom threadRandom) {
      int count = acknowledged.get(writer) + 1;
      boolean isSynced = isAllSynced || threadRandom.nextInt(3) == 0;
      begunSynced.set(count * WRITERS + writer, isSynced ? 1 : 0);
      write(store, writer, count, isSynced);
      acknowledged.set(writer, count);
      if (isSynced) {
        durable.set(writer, count);
      }
      if (threadRandom.nextInt(4) == 0) {
        readAll(store);
      }
      return count < WRITES;
    }

    boolean readAll(T store) {
      int[] minCounts = copyOf(acknowledged);
      int[] found = read(store);
      requireAtLeast(minCounts, found, "a read");
      for (int i = 0; hidesWritesUntilDurable() && i < WRITERS; i++) {
        if (begunSynced.get(found[i] * WRITERS + i) == 1) {
          durable.accumulateAndGet(i, found[i], Math::max);
        }
      }
      LockSupport.parkNanos(50_000); // Leaves the processor to the writers.
      return writing.get() > 0;
    }

    boolean close(T store) {
      isClosing = true;
      try {
        store.close();
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new AssertionError(e);
      }
      return false;
    }

    /**
     * Repeats a step on a new thread until it returns false. An exception that is expected after a
     * fault or a close also ends the thread normally.
     */
    void start(BooleanSupplier step, Runnable atEnd) {
      FutureTask<Boolean> task =
          new FutureTask<>(() -> {
            try {
              boolean continues = true;
              while (continues) {
                continues = step.getAsBoolean();
              }
            } catch (RuntimeException e) {
              if (!(hasFault && reportsFault(e))
                  && !(isClosing && e instanceof IllegalStateException)) {
                throw e;
              }
            } finally {
              atEnd.run();
            }
            return true;
          });
      Thread thread = new Thread(task, "concurrent-writes-" + threads.size());
      thread.setDaemon(true);
      thread.start();
      threads.add(task);
    }

    void join() throws Exception {
      for (FutureTask<Boolean> thread : threads) {
        thread.get(45, TimeUnit.SECONDS);
      }
    }
  }

  private static int[] copyOf(AtomicIntegerArray counters) {
    return IntStream.range(0, WRITERS).map(counters::get).toArray();
  }

  private static void requireAtLeast(int[] minCounts, int[] found, String cause) {
    if (IntStream.range(0, WRITERS).anyMatch(i -> found[i] < minCounts[i])) {
      throw new AssertionError(
          cause
              + " gives "
              + Arrays.toString(found)
              + ", but "
              + Arrays.toString(minCounts)
              + " was acknowledged");
    }
  }
}
