package io.ashlar.testkit.recovery;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.files.VirusScanner;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Samples the faults of a history, and records which failures they excuse in the store. Not
 * thread-safe.
 *
 * <p>A fault strikes either after a random number of operations, or at a <em>site</em> that it has
 * rarely struck. A site is a kind of operation on a kind of file, together with the one before it.
 * This gives the last step of a rare procedure as many faults as the first step of a common one.
 */
final class DiskFaults {
  static final String HELD_FILE = "a held file";

  private enum Fault {
    IO_ERROR,
    /** A part of a write takes effect, and the rest fails. */
    TORN_WRITE,
    FAILED_FSYNC,
    FAILED_LOOKUP,
    FULL_DISK,
    OUT_OF_MEMORY,
    SHORT_TRANSFER,
    INTERRUPT
  }

  private record Site(String step, String before, String operation) {}

  private record Visit(Site site, String event) {}

  private final SeededRandom random;
  private final Tally tally;
  private final List<String> trace;
  private final BiPredicate<FileOperation, Boolean> isFatal;
  private final Map<Visit, Integer> visits = new HashMap<>();
  private Site site = new Site("", "", "");
  private boolean isRepetition;
  private boolean hasCallbacks;
  private VirusScanner scanner;
  private @Nullable Thread caller;

  /** The file whose channel the latest interrupt has closed in this run. */
  private @Nullable String interruptedFile;

  /** Some runs begin without faults, so that they reach states that take many writes. */
  private int faultFreeSteps;

  /** The next fault, and the number of operations that pass before it. */
  private @Nullable Fault fault;

  private int countdown;
  private boolean seeksRareSite;
  private boolean strikesCallback;

  /** If set, only this kind of operation fails. */
  private @Nullable OperationKind target;

  boolean isArmed;
  boolean hasFaultInStep;

  /**
   * Whether a directory's fsync has failed. A real file system then stops, so a power loss follows.
   */
  boolean hasFailedDirectoryFsync;

  boolean mayRefuseWrites;
  boolean hasRunOutOfMemory;

  DiskFaults(
      SeededRandom random,
      Tally tally,
      List<String> trace,
      BiPredicate<FileOperation, Boolean> isFatal) {
    this.random = random;
    this.tally = tally;
    this.trace = trace;
    this.isFatal = isFatal;
    scanner = new VirusScanner(random);
    for (Fault each : Fault.values()) {
      tally.require(each.name());
    }
  }

  void attach(CrashFileSystem disk) {
    disk.onOperation(operation -> {
      if (isArmed) {
        enterSite(operation);
        tear(disk, operation);
      }
    });
    inject(disk, FileFault.ioError(), Fault.IO_ERROR);
    inject(disk, FileFault.ioError(), Fault.FAILED_FSYNC);
    inject(disk, FileFault.noSpace(), Fault.FULL_DISK);
    inject(disk, FileFault.outOfMemory(), Fault.OUT_OF_MEMORY);
    inject(disk, FileFault.shortTransfer(7), Fault.SHORT_TRANSFER);
    inject(disk, FileFault.interrupt(), Fault.INTERRUPT);
    disk.failLookups(this::failsLookup);
    if (disk.isWindows()) {
      disk.inject(FileFault.sharingViolation(), this::isHeld);
    }
  }

  /** A held file excuses no failure, so it does not count as a fault of the step. */
  private boolean isHeld(FileOperation operation) {
    boolean isHeld = isArmed && scanner.holds(operation);
    if (isHeld) {
      tally.count(HELD_FILE);
      trace.add("held at " + operation);
    }
    return isHeld;
  }

  /** Returns the held files that the store has given up on in this step. */
  Set<String> abandonedFiles() {
    return scanner.refused();
  }

  void beginRun() {
    faultFreeSteps = random.nextInt(3) == 0 ? random.nextInt(40) : 0;
    hasFailedDirectoryFsync = false;
    mayRefuseWrites = false;
    hasRunOutOfMemory = false;
    interruptedFile = null;
  }

  /** Begins a step, and may arm a fault for it. Sites are counted per kind of step. */
  void beginStep(String kind) {
    if (faultFreeSteps-- > 0) {
      fault = null;
    } else if (fault == null || hasFaultInStep || random.nextInt(5) == 0) {
      draw();
    }
    site = new Site(kind, "", "");
    caller = Thread.currentThread();
    scanner = new VirusScanner(random);
    hasFaultInStep = false;
    isArmed = true;
  }

  private void draw() {
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    // The duplicates give I/O errors and failed fsyncs more weight.
    faults.addAll(List.of(Fault.IO_ERROR, Fault.IO_ERROR, Fault.IO_ERROR, Fault.FAILED_FSYNC));
    fault = random.nextBoolean() ? faults.get(random.nextInt(faults.size())) : null;
    seeksRareSite = random.nextBoolean();
    OperationKind[] kinds = OperationKind.values();
    target = !seeksRareSite && random.nextInt(3) == 0 ? kinds[random.nextInt(kinds.length)] : null;
    strikesCallback = hasCallbacks && fault == Fault.OUT_OF_MEMORY && random.nextInt(3) == 0;
    boolean isRare =
        target != null
            || fault == Fault.FAILED_FSYNC
            || fault == Fault.FULL_DISK
            || fault == Fault.TORN_WRITE;
    // Sample the countdown on a logarithmic scale. Its range is shorter if few operations can
    // trigger the fault, and longer for callbacks.
    countdown = random.nextInt(1 << random.nextInt(strikesCallback ? 12 : isRare ? 4 : 9));
  }

  private void enterSite(FileOperation operation) {
    StringBuilder name = new StringBuilder(operation.kind().name());
    operation.path().chars().filter(Character::isLetter).forEach(name::appendCodePoint);
    isRepetition = site.operation.contentEquals(name);
    site = isRepetition ? site : new Site(site.step, site.operation, name.toString());
  }

  /** Randomly selects the current site for an event. Each selection makes the next less likely. */
  boolean choosesSite(String event) {
    Visit visit = new Visit(site, event);
    int before = visits.getOrDefault(visit, 0);
    boolean isChosen = random.nextInt((2 + before * before) * (isRepetition ? 8 : 1)) == 0;
    if (isChosen) {
      visits.put(visit, before + 1);
    }
    return isChosen;
  }

  private boolean isDue(Fault kind) {
    return seeksRareSite ? choosesSite(kind.name()) : countdown-- <= 0;
  }

  private void note(Fault kind, Object place) {
    fault = null;
    tally.count(kind.name());
    trace.add(kind.name().toLowerCase(Locale.ROOT) + " at " + place);
  }

  private void tear(CrashFileSystem disk, FileOperation operation) {
    if (fault != Fault.TORN_WRITE
        || operation.kind() != OperationKind.WRITE
        || operation.length() < 2
        || !isDue(Fault.TORN_WRITE)) {
      return;
    }
    int length = (int) operation.length();
    int lost = random.nextInt(1, random.nextBoolean() ? length : Math.min(length, 8));
    disk.injectAt(1, FileFault.shortTransfer(length - lost), OperationKind.WRITE);
    note(Fault.TORN_WRITE, operation);
    // Let the short write pass, and fail the next write, which carries the remaining bytes.
    fault = Fault.IO_ERROR;
    target = OperationKind.WRITE;
    seeksRareSite = false;
    countdown = 1;
  }

  private boolean failsLookup(String path) {
    if (!isArmed || fault != Fault.FAILED_LOOKUP || countdown-- > 0) {
      return false;
    }
    note(Fault.FAILED_LOOKUP, path);
    hasFaultInStep = true;
    mayRefuseWrites = true; // The store cannot tell whether its files were replaced.
    return true;
  }

  void enterCallback() {
    hasCallbacks = true;
    if (isArmed && fault == Fault.OUT_OF_MEMORY && strikesCallback && countdown-- <= 0) {
      note(Fault.OUT_OF_MEMORY, "a callback");
      hasFaultInStep = true;
      hasRunOutOfMemory = true;
      mayRefuseWrites = true;
      throw new OutOfMemoryError("Java heap space (injected into a callback)");
    }
  }

  private void inject(CrashFileSystem disk, FileFault effect, Fault kind) {
    disk.inject(effect, operation -> isArmed && fault == kind && strikes(disk, kind, operation));
  }

  private boolean strikes(CrashFileSystem disk, Fault kind, FileOperation operation) {
    boolean isForce = operation.kind() == OperationKind.FORCE;
    boolean applies =
        switch (kind) {
          case IO_ERROR -> !isForce && (target == null || target == operation.kind());
          case FAILED_FSYNC -> isForce;
          case FULL_DISK -> operation.kind() == OperationKind.CREATE || growsFile(disk, operation);
          // An application cannot interrupt a thread that the store has started for itself.
          case INTERRUPT -> Thread.currentThread() == caller;
          default -> !strikesCallback;
        };
    if (!applies || !isDue(kind)) {
      return false;
    }
    note(kind, operation);
    if (kind == Fault.FULL_DISK) { // It lasts until the end of the step.
      fault = kind;
      seeksRareSite = false;
      countdown = 0;
    }
    if (kind == Fault.INTERRUPT) {
      interruptedFile = operation.path();
    } else if (kind != Fault.SHORT_TRANSFER) {
      hasFaultInStep = true;
      hasRunOutOfMemory |= kind == Fault.OUT_OF_MEMORY;
      hasFailedDirectoryFsync |= kind == Fault.FAILED_FSYNC && isDirectoryFsync(disk, operation);
      mayRefuseWrites |=
          isForce
              || kind == Fault.OUT_OF_MEMORY
              || reopensInterruptedFile(operation)
              || isFatal.test(operation, kind == Fault.FULL_DISK);
    }
    return true;
  }

  /** The next write reopens that file, so a failure of the open is a failure of that write. */
  private boolean reopensInterruptedFile(FileOperation operation) {
    return operation.kind() == OperationKind.OPEN && operation.path().equals(interruptedFile);
  }

  static boolean isDirectoryFsync(CrashFileSystem disk, FileOperation operation) {
    return operation.kind() == OperationKind.FORCE
        && Files.isDirectory(disk.getPath(operation.path()));
  }

  private static boolean growsFile(CrashFileSystem disk, FileOperation operation) {
    try {
      return operation.kind() == OperationKind.WRITE
          && operation.position() + operation.length() > Files.size(disk.getPath(operation.path()));
    } catch (IOException renamed) {
      return false;
    }
  }
}
