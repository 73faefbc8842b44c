package io.ashlar.testkit.recovery;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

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
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tests a store with random histories of operations, disk faults, crashes and restarts.
 *
 * <p>A history is a series of runs on one directory. Each run opens the store with new options, and
 * ends with a close, a kill or a power loss. Crashes and faults strike at any file operation, also
 * while the store is being opened or closed. Many runs are short, so that one crash follows
 * another.
 *
 * <p>The model is the list of all states that the store has had, or that a failed write might have
 * given it. Two indexes mark the oldest state that a kill may leave, and the oldest that a power
 * loss may leave. Each recovery must find a state from that index on, and must make it durable.
 * Without a fault, no operation may fail, and a closed store must have no open file, unless it has
 * run out of memory. If the store locks a file in its directory, it must hold that lock whenever it
 * changes a file, and reject a second opening.
 *
 * <p>Beyond the quick tier, the test fails unless it has drawn every operation, fault, crash policy
 * and pair of options. The store must do all its work on the calling thread.
 *
 * @param <T> the type of the store
 * @param <S> the type of its content, which is never modified and has an {@code equals} method
 */
@SuppressWarnings({"NullAway.Init", "try"}) // Each history sets the fields, and nothing interrupts.
public abstract class FaultHistoryContract<T extends AutoCloseable, S> {
  /** The event that an opened store has mapped memory. {@link #require} it if yours should. */
  protected static final String MAPPED_MEMORY = "mapped memory";

  /** The worst event that a write survives once it has returned. */
  public enum Survives {
    /** Only closing the store. */
    CLOSE,
    /** A kill of the process. */
    KILL,
    /** A power loss. */
    POWER_LOSS
  }

  private record Operation<T>(String name, Consumer<T> action) {}

  /** A disk after a crash, with the oldest states that a kill and a power loss may then leave. */
  private record Image(
      CrashFileSystem disk, int oldestAfterKill, int oldestAfterPowerLoss, String cause) {}

  private static final int RUNS = 6;
  private static final String DIRECTORY = "/data/store";
  private static final int HISTORIES_PER_SWEEP = 20;
  private static final int IMAGES_PER_SWEEP = 100;
  private static final List<CrashPolicy> POWER_LOSSES =
      List.copyOf(EnumSet.complementOf(EnumSet.of(CrashPolicy.PROCESS_KILL)));

  private final Tally tally = new Tally();
  private final List<Operation<T>> operations = new ArrayList<>();
  private final List<S> states = new ArrayList<>();
  private final List<Image> images = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private SeededRandom random;
  private final LockWatch lock = new LockWatch(DIRECTORY);
  private DiskFaults faults;
  private CrashFileSystem disk;
  private boolean drawsWindows;
  private int finishedHistories;
  private int current;
  private int oldestAfterKill;
  private int oldestAfterPowerLoss;

  /** Creates the test. */
  protected FaultHistoryContract() {}

  /** {@return the number of histories to run at least} */
  protected abstract int histories();

  /** {@return the content of a new store} Also draws the options that a store cannot change. */
  protected abstract S begin();

  /** Draws the options of the next run with {@link #option}. */
  protected abstract void configure();

  /**
   * Opens or creates the store.
   *
   * @param directory its directory
   * @return the recovered store
   */
  protected abstract T open(Path directory);

  /**
   * Reads a store.
   *
   * @param store an open store
   * @return its whole content
   */
  protected abstract S read(T store);

  /**
   * Recovers a crash image that the history does not continue on, in any way that the store offers.
   *
   * @param directory the store's directory in the image
   * @return the content
   */
  protected abstract S inspect(Path directory);

  /**
   * Asks a store whether it has to be reopened.
   *
   * @param store an open store
   * @return whether it accepts writes
   */
  protected abstract boolean isWritable(T store);

  /**
   * Classifies an exception.
   *
   * @param failure thrown by the store after a disk fault
   * @return whether the store may report a disk fault in this way
   */
  protected abstract boolean reportsFault(RuntimeException failure);

  /**
   * Tells whether an I/O error may make the store read-only, as a failed fsync may.
   *
   * @param failed the operation that fails
   * @param isDiskFull whether it fails for lack of space
   * @return false unless overridden
   */
  protected boolean isFatal(FileOperation failed, boolean isDiskFull) {
    return false;
  }

  /** {@return what the writes survive after a successful close} */
  protected Survives afterClose() {
    return Survives.POWER_LOSS;
  }

  /**
   * Compares contents.
   *
   * @param expected a state of the model
   * @param found the content of a store
   * @return whether they are equal, unless overridden
   */
  protected boolean matches(S expected, S found) {
    return expected.equals(found);
  }

  /**
   * Adds an operation. Call this in the constructor.
   *
   * @param name its name in reports
   * @param weight its relative frequency
   * @param action runs it, and changes the content only through {@link #write}
   */
  protected final void operation(String name, int weight, Consumer<T> action) {
    tally.require(name);
    for (int i = 0; i < weight; i++) {
      operations.add(new Operation<>(name, action));
    }
  }

  /**
   * Draws the value of an option.
   *
   * @param name the option
   * @param values the same values in each call
   * @param <V> their type
   * @return one of them
   */
  protected final <V> V option(String name, List<V> values) {
    int index = random.nextInt(values.size());
    tally.choose(name, index, values.size());
    return values.get(index);
  }

  /**
   * Names events that the histories must draw. Call this in the constructor.
   *
   * @param events their names in reports
   */
  protected final void require(String... events) {
    tally.require(events);
  }

  /**
   * Runs some histories on a simulated Windows, where another program briefly holds files. The
   * store must retry each refused rename or deletion, and no call may fail because of it. Call this
   * in the constructor.
   */
  protected final void includeWindows() {
    drawsWindows = true;
    tally.require(DiskFaults.HELD_FILE);
  }

  /**
   * Notes that an event has occurred.
   *
   * @param event its name in reports
   */
  protected final void count(String event) {
    tally.count(event);
  }

  /** Throws an {@link OutOfMemoryError} now and then. Call this in the callbacks of the store. */
  protected final void mayRunOutOfMemory() {
    faults.enterCallback();
  }

  /** {@return the source of all random choices} */
  protected final SeededRandom random() {
    return random;
  }

  /** {@return the content that the store has now} */
  protected final S state() {
    return states.get(current);
  }

  /**
   * Runs a write, which may or may not survive a crash until it has returned.
   *
   * @param next the content after it
   * @param survives its guarantee, which also covers all earlier writes
   * @param action calls the store
   */
  protected final void write(S next, Survives survives, Runnable action) {
    states.add(next);
    action.run();
    current = states.size() - 1;
    acknowledge(survives);
  }

  /**
   * Notes that the store has promised to keep its current content.
   *
   * @param survives the promise
   */
  protected final void acknowledge(Survives survives) {
    oldestAfterKill = survives == Survives.CLOSE ? oldestAfterKill : current;
    oldestAfterPowerLoss = survives == Survives.POWER_LOSS ? current : oldestAfterPowerLoss;
  }

  /**
   * Lets the store copy itself, and checks the copy after a power loss.
   *
   * @param backup writes the current content to the given directory, which does not exist
   */
  protected final void copy(Consumer<Path> backup) {
    String name = "/copy" + trace.size();
    backup.accept(disk.getPath(name));
    faults.isArmed = false;
    Thread.interrupted();
    S found = inspect(disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath(name));
    check(matches(state(), found), "the copy differs from the store");
  }

  /**
   * Runs the histories.
   *
   * @param seeded the source of randomness
   */
  @Seeds(1)
  public void keepsItsPromisesThroughFaultsAndCrashes(SeededRandom seeded) {
    random = seeded;
    faults = new DiskFaults(random, tally, trace, this::isFatal);
    for (CrashPolicy policy : CrashPolicy.values()) {
      tally.require(policy.name());
    }
    tally.require(
        "crash in open",
        "crash in close",
        "failed open",
        "close after a failure",
        "restart in the same process",
        "sweep of crashes");
    tally.run(
        histories(),
        () -> assertTimeoutPreemptively(Duration.ofMinutes(1), this::runHistory, "a call hangs"));
  }

  private void runHistory() throws Exception {
    trace.clear();
    images.clear();
    CrashFileSystem.Builder builder = CrashFileSystem.builder();
    boolean maps = option("file system maps memory", List.of(false, true));
    if (drawsWindows && option("system is Windows", List.of(false, false, true))) {
      builder.windows();
    }
    Image start = new Image((maps ? builder.mapping() : builder).build(), 0, 0, "a new disk");
    states.clear();
    states.add(begin());
    try {
      for (int run = 0; run < RUNS; run++) {
        start = run(start);
      }
      if (finishedHistories++ % HISTORIES_PER_SWEEP == 0) {
        sweepLookups(start);
      }
      indexOf(inspect(directory(afterKill(start.disk))), start.oldestAfterKill, start.cause);
      lock.verify();
    } catch (RuntimeException | AssertionError e) {
      List<String> last = trace.subList(Math.max(0, trace.size() - 40), trace.size());
      throw new AssertionError(e + " after " + last, e);
    }
  }

  private static Path directory(CrashFileSystem disk) {
    return disk.getPath(DIRECTORY);
  }

  private CrashFileSystem afterKill(CrashFileSystem running) {
    return running.crash(CrashPolicy.PROCESS_KILL, random);
  }

  /** Returns the disk that the next run finds. */
  private Image run(Image start) throws Exception {
    use(start);
    configure();
    List<T> opened = new ArrayList<>();
    boolean isOpen = step("open", () -> opened.add(open(directory(disk))));
    if (!isOpen) {
      tally.count("failed open");
      return end();
    }
    tally.countPairs();
    if (disk.mappingCount() > 0) {
      tally.count(MAPPED_MEMORY);
    }
    T store = opened.get(0);
    current = indexOf(read(store), oldestAfterKill, start.cause);
    states.add(read(store));
    current = states.size() - 1;
    acknowledge(Survives.POWER_LOSS);
    Image crash = crashOrInspect(6);
    boolean hasFailed = false;
    for (int left = random.nextInt(random.nextBoolean() ? 6 : 60);
        left > 0 && crash == null;
        left--) {
      Operation<T> operation = operations.get(random.nextInt(operations.size()));
      tally.count(operation.name);
      hasFailed = !step(operation.name, () -> operation.action.accept(store), store);
      if (hasFailed || faults.hasFaultInStep || random.nextInt(4) == 0) {
        verify(store);
      }
      if (lock.hasSeenLock() && random.nextInt(30) == 0) {
        openAgain();
      }
      // Damage from a fault often shows only in later writes, so the run may be extended.
      left = faults.hasFaultInStep && random.nextBoolean() ? Math.max(left, 6) : left;
      crash = crashOrInspect(25);
      left = isWritable(store) ? left : Math.min(left, 3);
    }
    if (crash != null) {
      return crash;
    }
    if (hasFailed) {
      tally.count("close after a failure");
    }
    boolean wasWritable = isWritable(store);
    if (step("close", () -> close(store), store)) {
      acknowledge(wasWritable && !faults.hasFaultInStep ? afterClose() : Survives.CLOSE);
    }
    return end();
  }

  private static void close(AutoCloseable store) {
    try {
      store.close();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Tries twice, because a rejection must not release the lock of the owner. */
  private void openAgain() {
    long changes = LockWatch.changes(disk);
    for (int attempt = 0; attempt < 2; attempt++) {
      try {
        close(open(directory(disk)));
        throw new AssertionError("the store was opened twice");
      } catch (RuntimeException e) {
        check(reportsFault(e), "a second opening has thrown " + e);
      }
    }
    check(LockWatch.changes(disk) == changes, "a rejected opening has changed a file");
  }

  private void use(Image start) {
    oldestAfterKill = start.oldestAfterKill;
    oldestAfterPowerLoss = start.oldestAfterPowerLoss;
    faults.beginRun();
    trace.add("[" + start.cause + "]");
    if (start.disk.equals(disk)) {
      return;
    }
    disk = start.disk;
    faults.attach(disk);
    lock.watch(disk);
    disk.onOperation(operation -> {
      if (faults.isArmed && images.size() < 6 && isWorthACrash(operation)) {
        images.add(crash("before " + operation));
      }
    });
  }

  /** Most mistakes show just before an fsync, or just before a file is removed. */
  private boolean isWorthACrash(FileOperation operation) {
    return switch (operation.kind()) {
      case READ, OPEN, LIST -> random.nextInt(100) == 0;
      case WRITE -> random.nextInt(60) == 0;
      default -> random.nextInt(20) == 0 || faults.choosesSite("crash");
    };
  }

  /** Crashes before each fsync and deletion of a recovery. */
  private void sweepCrashes(Image start) {
    tally.count("sweep of crashes");
    CrashFileSystem copy = afterKill(start.disk);
    List<Image> crashes = new ArrayList<>();
    copy.onOperation(operation -> {
      if (operation.kind() == OperationKind.FORCE || operation.kind() == OperationKind.DELETE) {
        CrashPolicy policy = POWER_LOSSES.get(random.nextInt(POWER_LOSSES.size()));
        String cause = start.cause + ", and " + policy + " in its recovery before " + operation;
        crashes.add(
            new Image(
                copy.crash(policy, random),
                start.oldestAfterPowerLoss,
                start.oldestAfterPowerLoss,
                cause));
      }
    });
    recover(copy, start.oldestAfterKill, start.cause);
    crashes.forEach(crash -> recover(crash.disk, crash.oldestAfterKill, crash.cause));
  }

  /**
   * Fails each path lookup during an open in turn, because random faults rarely hit the few that
   * decide whether a file exists.
   */
  private void sweepLookups(Image start) {
    tally.count("sweep of lookups");
    AtomicInteger left = new AtomicInteger(-1);
    for (int passing = 0; left.get() < 0; passing++) {
      CrashFileSystem copy = afterKill(start.disk);
      String cause = "an opening whose lookup " + passing + " has failed";
      left.set(passing);
      copy.failLookups(path -> left.getAndDecrement() == 0);
      openDespiteFault(copy, () -> left.get() < 0, start.oldestAfterKill, cause);
      recover(copy, start.oldestAfterKill, cause);
    }
  }

  /** Fails each operation of a recovery in turn, except most reads, and then recovers again. */
  private void sweepErrors(Image start) {
    tally.count("sweep of errors");
    AtomicInteger left = new AtomicInteger(-1);
    for (int passing = 0; left.get() < 0; passing++) {
      CrashFileSystem copy = afterKill(start.disk);
      String cause = start.cause + ", and an error in operation " + passing + " of its recovery";
      left.set(passing);
      copy.inject(
          FileFault.ioError(),
          operation ->
              (operation.kind() != OperationKind.READ || operation.index() % 3 == 0)
                  && !DiskFaults.isDirectoryFsync(copy, operation)
                  && left.getAndDecrement() == 0);
      openDespiteFault(copy, () -> left.get() < 0, start.oldestAfterKill, cause);
      recover(copy, start.oldestAfterKill, cause);
      // Take growing strides, so that a long recovery does not take quadratic time.
      passing += passing / 40;
    }
  }

  private void openDespiteFault(
      CrashFileSystem copy, BooleanSupplier hasStruck, int oldestAllowed, String cause) {
    try (T store = open(directory(copy))) {
      copy.clearFaults();
      indexOf(read(store), oldestAllowed, cause);
    } catch (RuntimeException e) {
      if (!hasStruck.getAsBoolean() || !reportsFault(e)) {
        throw new AssertionError(cause, e);
      }
    } catch (Exception e) {
      throw new AssertionError(cause, e);
    }
    copy.clearFaults();
    check(copy.openChannelCount() == 0, cause + " has left a file open");
  }

  /** Opens a store, and checks that what it has recovered is durable. */
  private void recover(CrashFileSystem copy, int oldestAllowed, String cause) {
    try (T store = open(directory(copy))) {
      S found = read(store);
      indexOf(found, oldestAllowed, cause);
      try (T again = open(directory(copy.crash(CrashPolicy.LOSE_UNSYNCED, random)))) {
        check(matches(found, read(again)), cause + " was recovered, but not durably");
      }
    } catch (Exception e) {
      throw new AssertionError(cause + ": " + e, e);
    }
  }

  private boolean step(String name, Runnable action, T store) {
    return step(name, action, isWritable(store));
  }

  private boolean step(String name, Runnable action) {
    return step(name, action, true);
  }

  /** Runs an action with a fault now and then, and returns whether it has succeeded. */
  private boolean step(String name, Runnable action, boolean mustWork) {
    trace.add(name);
    String kind = name.equals("open") || name.equals("close") ? name : "a step";
    faults.beginStep(kind);
    try {
      action.run();
      check(
          faults.hasFaultInStep || faults.abandonedFiles().isEmpty(),
          "the store has not waited for " + faults.abandonedFiles());
      return true;
    } catch (RuntimeException e) {
      if (!reportsFault(e) || (mustWork && !faults.hasFaultInStep)) {
        throw e;
      }
    } catch (OutOfMemoryError e) {
      check(faults.hasFaultInStep, "the heap is really exhausted");
    } finally {
      faults.isArmed = false;
      Thread.interrupted();
      if (!images.isEmpty()) {
        tally.count("crash in " + kind);
      }
    }
    trace.add("failed");
    return false;
  }

  /** A failed write may have taken effect, but only as a whole. */
  private void verify(T store) {
    check(
        faults.mayRefuseWrites || isWritable(store),
        "a transient fault has made the store read-only");
    S found = read(store);
    if (!matches(state(), found)) {
      check(current < states.size() - 1, "the store differs from the model");
      current = indexOf(found, current + 1, "a failed write");
    }
  }

  private Image crash(String moment) {
    boolean isKill = !faults.hasFailedDirectoryFsync && random.nextInt(4) == 0;
    CrashPolicy policy = POWER_LOSSES.get(random.nextInt(POWER_LOSSES.size()));
    policy = isKill ? CrashPolicy.PROCESS_KILL : policy;
    tally.count(policy.name());
    return new Image(
        disk.crash(policy, random),
        isKill ? oldestAfterKill : oldestAfterPowerLoss,
        oldestAfterPowerLoss,
        policy + " " + moment);
  }

  /**
   * Checks the crash images of the last step. With probability {@code 1/odds}, an image is instead
   * returned, so that the history continues on it. Returns null if no image is chosen.
   */
  private @Nullable Image crashOrInspect(int odds) {
    if (random.nextInt(3) == 0) {
      images.add(crash("after the step"));
    }
    Image next = null;
    for (Image image : images) {
      if (next == null && random.nextInt(odds) == 0) {
        next = image;
      } else {
        trace.add("(" + image.cause + ")");
        if (random.nextInt(IMAGES_PER_SWEEP) == 0) {
          sweepCrashes(image);
        } else if (random.nextInt(8 * IMAGES_PER_SWEEP) == 0) {
          sweepErrors(image);
        }
        indexOf(inspect(directory(image.disk)), image.oldestAfterKill, image.cause);
        trace.removeLast();
      }
    }
    images.clear();
    return next;
  }

  /** Ends a run in which the store was closed, or could not be opened. */
  private Image end() {
    check(
        faults.hasRunOutOfMemory || disk.openChannelCount() == 0, "the store has left a file open");
    Image crash = crashOrInspect(4);
    if (crash != null) {
      return crash;
    }
    if (faults.hasFailedDirectoryFsync || random.nextBoolean()) {
      return crash("after closing");
    }
    if (!faults.hasRunOutOfMemory && random.nextBoolean()) {
      tally.count("restart in the same process");
      return new Image(disk, oldestAfterKill, oldestAfterPowerLoss, "a reopening");
    }
    return new Image(afterKill(disk), oldestAfterKill, oldestAfterPowerLoss, "a restart");
  }

  private int indexOf(S found, int oldestAllowed, String cause) {
    for (int i = states.size() - 1; i >= 0; i--) {
      if (matches(states.get(i), found)) {
        check(
            i >= oldestAllowed,
            cause + " has left state " + i + ", but " + oldestAllowed + " was acknowledged");
        return i;
      }
    }
    throw new AssertionError(cause + " has left a state that the store never had");
  }

  private static void check(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }
}
