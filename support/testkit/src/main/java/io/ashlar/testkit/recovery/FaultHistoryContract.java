package io.ashlar.testkit.recovery;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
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
 * run out of memory.
 *
 * <p>Beyond the quick tier, the test fails unless it has drawn every operation, fault, crash policy
 * and pair of options. The soak tier takes fresh seeds. The store must do all its work on the
 * calling thread.
 *
 * @param <T> the type of the store
 * @param <S> the type of its content, which is never modified and has an {@code equals} method
 */
@SuppressWarnings({"NullAway.Init", "try"}) // Each history sets the fields, and nothing interrupts.
public abstract class FaultHistoryContract<T extends AutoCloseable, S> {
  /** The worst event that a write survives once it has returned. */
  public enum Survives {
    /** Only closing the store. */
    CLOSE,
    /** A kill of the process. */
    KILL,
    /** A power loss. */
    POWER_LOSS
  }

  private enum Fault {
    IO_ERROR,
    FAILED_FSYNC,
    FAILED_LOOKUP,
    FULL_DISK,
    OUT_OF_MEMORY,
    SHORT_TRANSFER,
    INTERRUPT
  }

  private record Operation<T>(String name, Consumer<T> action) {}

  /** A disk after a crash, with the oldest states that a kill and a power loss may then leave. */
  private record Image(CrashFileSystem disk, int killFloor, int powerFloor, String cause) {}

  private static final int RUNS = 6;
  private static final int HISTORIES_PER_SWEEP = 20;
  private static final List<CrashPolicy> POWER_LOSSES =
      List.copyOf(EnumSet.complementOf(EnumSet.of(CrashPolicy.PROCESS_KILL)));

  private final Tally tally = new Tally();
  private final List<Operation<T>> operations = new ArrayList<>();
  private final List<S> states = new ArrayList<>();
  private final List<Image> images = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private SeededRandom random;
  private CrashFileSystem disk;
  private int finishedHistories;
  private int current;
  private int killFloor;
  private int powerFloor;

  /** The next fault, and the number of file operations that pass before it. */
  private @Nullable Fault fault;

  private int countdown;

  /** If set, only this kind of operation fails, so that rare kinds get their share of faults. */
  private @Nullable OperationKind target;

  private boolean isArmed;
  private boolean hasStepMetFault;

  /** A file system that cannot fsync a directory stops working, so only a reboot can follow. */
  private boolean hasLostNames;

  private boolean mayRefuseWrites;
  private boolean hasRunOutOfMemory;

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
    killFloor = survives == Survives.CLOSE ? killFloor : current;
    powerFloor = survives == Survives.POWER_LOSS ? current : powerFloor;
  }

  /**
   * Lets the store copy itself, and checks the copy after a power loss.
   *
   * @param backup writes the current content to the given directory, which does not exist
   */
  protected final void copy(Consumer<Path> backup) {
    String name = "/copy" + trace.size();
    backup.accept(disk.getPath(name));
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
    random = Tally.freshInSoak(seeded);
    for (Fault each : Fault.values()) {
      tally.require(each.name());
    }
    for (CrashPolicy policy : CrashPolicy.values()) {
      tally.require(policy.name());
    }
    tally.require("crash in open", "crash in close", "failed open", "close after a failure");
    tally.run(histories(), this::runHistory);
  }

  private void runHistory() throws Exception {
    trace.clear();
    fault = null;
    images.clear();
    CrashFileSystem.Builder builder = CrashFileSystem.builder();
    boolean maps = option("file system maps memory", List.of(false, true));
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
      indexOf(inspect(directory(start.disk)), start.killFloor, start.cause);
    } catch (RuntimeException | AssertionError e) {
      List<String> last = trace.subList(Math.max(0, trace.size() - 40), trace.size());
      throw new AssertionError(e + " after " + last, e);
    }
  }

  private static Path directory(CrashFileSystem disk) {
    return disk.getPath("/store");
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
    T store = opened.get(0);
    current = indexOf(read(store), killFloor, start.cause);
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
      if (hasFailed || hasStepMetFault || random.nextInt(4) == 0) {
        verify(store);
      }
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
      acknowledge(wasWritable && !hasStepMetFault ? afterClose() : Survives.CLOSE);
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

  private void use(Image start) {
    disk = start.disk;
    killFloor = start.killFloor;
    powerFloor = start.powerFloor;
    hasLostNames = false;
    mayRefuseWrites = false;
    hasRunOutOfMemory = false;
    trace.add("[" + start.cause + "]");
    disk.onOperation(operation -> {
      // Most mistakes show just before an fsync, or just before a file is removed.
      boolean isCommon =
          operation.kind() == OperationKind.WRITE || operation.kind() == OperationKind.READ;
      if (isArmed && images.size() < 6 && random.nextInt(isCommon ? 60 : 14) == 0) {
        images.add(crash("before " + operation));
      }
    });
    inject(FileFault.ioError(), Fault.IO_ERROR);
    inject(FileFault.ioError(), Fault.FAILED_FSYNC);
    inject(FileFault.noSpace(), Fault.FULL_DISK);
    inject(FileFault.outOfMemory(), Fault.OUT_OF_MEMORY);
    inject(FileFault.shortTransfer(7), Fault.SHORT_TRANSFER);
    inject(FileFault.interrupt(), Fault.INTERRUPT);
    disk.failLookups(this::failsLookup);
  }

  private boolean failsLookup(String path) {
    if (!isArmed || fault != Fault.FAILED_LOOKUP || countdown-- > 0) {
      return false;
    }
    fault = null;
    tally.count(Fault.FAILED_LOOKUP.name());
    trace.add("failed lookup of " + path);
    hasStepMetFault = true;
    mayRefuseWrites = true; // The store cannot tell whether its files were replaced.
    return true;
  }

  /** Fails each lookup of an opening in turn, because few of them decide whether a file exists. */
  private void sweepLookups(Image start) {
    tally.count("sweep of lookups");
    AtomicInteger left = new AtomicInteger(-1);
    for (int passing = 0; left.get() < 0; passing++) {
      CrashFileSystem copy = start.disk.crash(CrashPolicy.PROCESS_KILL, random);
      String cause = "an opening whose lookup " + passing + " has failed";
      left.set(passing);
      copy.failLookups(path -> left.getAndDecrement() == 0);
      try (T store = open(directory(copy))) {
        copy.clearFaults();
        indexOf(read(store), start.killFloor, cause);
      } catch (RuntimeException e) {
        if (left.get() >= 0 || !reportsFault(e)) {
          throw new AssertionError(cause, e);
        }
      } catch (Exception e) {
        throw new AssertionError(cause, e);
      }
      copy.clearFaults();
      check(copy.openChannelCount() == 0, cause + " has left a file open");
      CrashFileSystem after = copy.crash(CrashPolicy.PROCESS_KILL, random);
      indexOf(inspect(directory(after)), start.killFloor, cause);
    }
  }

  private void inject(FileFault effect, Fault kind) {
    disk.inject(effect, operation -> isArmed && fault == kind && strikes(kind, operation));
  }

  /** A full disk lasts until the end of the step. Every other fault strikes once. */
  private boolean strikes(Fault kind, FileOperation operation) {
    boolean isForce = operation.kind() == OperationKind.FORCE;
    boolean applies =
        switch (kind) {
          case IO_ERROR -> !isForce && (target == null || target == operation.kind());
          case FAILED_FSYNC -> isForce;
          case FULL_DISK -> operation.kind() == OperationKind.CREATE || growsFile(operation);
          default -> true;
        };
    if (!applies || countdown-- > 0) {
      return false;
    }
    fault = kind == Fault.FULL_DISK ? kind : null;
    tally.count(kind.name());
    trace.add(kind.name().toLowerCase(Locale.ROOT) + " at " + operation);
    if (kind != Fault.SHORT_TRANSFER && kind != Fault.INTERRUPT) {
      hasStepMetFault = true;
      hasRunOutOfMemory |= kind == Fault.OUT_OF_MEMORY;
      hasLostNames |=
          kind == Fault.FAILED_FSYNC && Files.isDirectory(disk.getPath(operation.path()));
      mayRefuseWrites |=
          isForce || kind == Fault.OUT_OF_MEMORY || isFatal(operation, kind == Fault.FULL_DISK);
    }
    return true;
  }

  private boolean growsFile(FileOperation operation) {
    try {
      return operation.kind() == OperationKind.WRITE
          && operation.position() + operation.length() > Files.size(disk.getPath(operation.path()));
    } catch (IOException renamed) {
      return false;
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
    if (fault == null || hasStepMetFault || random.nextInt(5) == 0) {
      drawFault();
    }
    hasStepMetFault = false;
    isArmed = true;
    try {
      action.run();
      return true;
    } catch (RuntimeException e) {
      if (!reportsFault(e) || (mustWork && !hasStepMetFault)) {
        throw e;
      }
    } catch (OutOfMemoryError e) {
      check(hasStepMetFault, "the heap is really exhausted");
    } finally {
      isArmed = false;
      Thread.interrupted();
      if (!images.isEmpty()) {
        tally.count("crash in " + (name.equals("open") || name.equals("close") ? name : "a step"));
      }
    }
    trace.add("failed");
    return false;
  }

  private void drawFault() {
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    faults.addAll(List.of(Fault.IO_ERROR, Fault.IO_ERROR, Fault.IO_ERROR));
    fault = random.nextBoolean() ? faults.get(random.nextInt(faults.size())) : null;
    OperationKind[] kinds = OperationKind.values();
    target = random.nextInt(3) == 0 ? kinds[random.nextInt(kinds.length)] : null;
    boolean isRare = target != null || fault == Fault.FAILED_FSYNC || fault == Fault.FULL_DISK;
    countdown = random.nextInt(1 << random.nextInt(isRare ? 4 : 9));
  }

  /** A failed write may have taken effect, but only as a whole. */
  private void verify(T store) {
    check(mayRefuseWrites || isWritable(store), "a transient fault has made the store read-only");
    S found = read(store);
    if (!matches(state(), found)) {
      check(current < states.size() - 1, "the store differs from the model");
      current = indexOf(found, current + 1, "a failed write");
    }
  }

  private Image crash(String moment) {
    boolean isKill = !hasLostNames && random.nextInt(4) == 0;
    CrashPolicy policy = POWER_LOSSES.get(random.nextInt(POWER_LOSSES.size()));
    policy = isKill ? CrashPolicy.PROCESS_KILL : policy;
    tally.count(policy.name());
    return new Image(
        disk.crash(policy, random),
        isKill ? killFloor : powerFloor,
        powerFloor,
        policy + " " + moment);
  }

  /** Checks the images of the last step, and returns one to continue on with the given odds. */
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
        indexOf(inspect(directory(image.disk)), image.killFloor, image.cause);
        trace.remove(trace.size() - 1);
      }
    }
    images.clear();
    return next;
  }

  /** Ends a run in which the store was closed, or could not be opened. */
  private Image end() {
    check(hasRunOutOfMemory || disk.openChannelCount() == 0, "the store has left a file open");
    Image crash = crashOrInspect(4);
    if (crash != null) {
      return crash;
    }
    if (hasLostNames || random.nextBoolean()) {
      return crash("after closing");
    }
    return new Image(
        disk.crash(CrashPolicy.PROCESS_KILL, random), killFloor, powerFloor, "a restart");
  }

  private int indexOf(S found, int floor, String cause) {
    for (int i = states.size() - 1; i >= 0; i--) {
      if (matches(states.get(i), found)) {
        check(i >= floor, cause + " has left state " + i + ", but " + floor + " was acknowledged");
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
