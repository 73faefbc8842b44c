package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

/**
 * Each operation on the file system fails once, in each way it can. Whatever the store does then,
 * it serves reads correctly, and opened again after a power loss it has all that it acknowledged as
 * synced.
 */
@Tag("generated")
class FaultTest {
  private static final int STEP = Tier.select(37, 13, 1);
  private static final int WRITES = 150;
  private static final int BATCHES = 16;

  /** More than it takes to write a new manifest, switch to it and delete the old one. */
  private static final int REPLACEMENT_OPERATIONS = 45;

  private static final List<FileFault> ERRORS =
      List.of(FileFault.ioError(), FileFault.noSpace(), FileFault.outOfMemory());

  /** Events that may happen at any time and are not errors. */
  private static final List<FileFault> NUISANCES =
      List.of(FileFault.shortTransfer(3), FileFault.interrupt());

  @Seeds(1)
  @Tag("long")
  void neverLosesWhatItSynced(SeededRandom random) {
    int cases = 0;
    for (int at = 1 + random.nextInt(STEP); ; at += STEP) {
      boolean reached = false;
      for (FileFault fault : ERRORS) {
        reached |= survives(fault, at, random);
        cases++;
      }
      for (FileFault fault : NUISANCES) {
        reached |= survives(fault, at, random);
        cases++;
      }
      if (!reached) {
        break;
      }
    }
    System.out.println("faults: " + cases + " injected");
    assertThat(cases).isGreaterThan(Tier.select(40, 100, 100));
  }

  /** Returns whether the workload came as far as the fault. */
  private static boolean survives(FileFault fault, int at, SeededRandom random) {
    CrashFileSystem disk = diskWithAnEmptyStore(random);
    long before = disk.operationCount();
    disk.injectAt(at, fault, operation -> true);
    int synced = 0;
    int written = 0;
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random))) {
      for (int number = 1; number <= WRITES; number++) {
        written = number;
        boolean sync = number % 5 == 0;
        store.write(
            new WriteBatch().put(key(number), new byte[100]).put(key(0), key(number)),
            sync ? WriteOptions.sync() : Buffered.WRITES);
        synced = sync ? number : synced;
        assertThat(store.get(key(number))).isNotNull();
      }
    } catch (StorageException | OutOfMemoryError e) {
      assertThat(ERRORS).as("%s at %s: %s", fault, at, e).contains(fault);
    } finally {
      Thread.interrupted();
    }

    CrashFileSystem after = disk.crash(CrashPolicy.LOSE_UNSYNCED, random);
    try (LsmStore store = LsmStore.open(after.getPath("/db"), options(random))) {
      byte[] last = store.get(key(0));
      int found = last == null ? 0 : ByteBuffer.wrap(last).getInt();
      assertThat(found).as("%s at %s", fault, at).isBetween(synced, written);
      for (int number = 1; number <= WRITES; number++) {
        assertThat(store.get(key(number)) != null)
            .as("%s at %s: write %s", fault, at, number)
            .isEqualTo(number <= found);
      }
    }
    return disk.operationCount() - before >= at;
  }

  /** Returns a disk on which the log is mapped in half of the cases. */
  private static CrashFileSystem diskWithAnEmptyStore(SeededRandom random) {
    boolean maps = random.nextBoolean();
    CrashFileSystem disk =
        maps ? CrashFileSystem.builder().mapping().build() : CrashFileSystem.create();
    try (LsmStore store = LsmStore.open(disk.getPath("/db"), options(random))) {
      store.delete(key(0)); // The log maps nothing before its first record.
    }
    assertThat(disk.mappingCount() > 0).as("the log is mapped").isEqualTo(maps);
    return disk;
  }

  private static LsmOptions options(SeededRandom random) {
    return Buffered.options()
        .memoryBytes(1 << 20)
        .memTableBytes(4096)
        .executor(Runnable::run)
        .random(random)
        .build();
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /**
   * A caller that catches the error goes on writing. The store must either reject that, or keep it.
   */
  @Seeds(1)
  void keepsWhatItAcknowledgesAfterAnError(SeededRandom random) {
    boolean reached = true;
    for (int at = 1 + random.nextInt(STEP); reached; at += STEP) {
      CrashFileSystem disk = diskWithAnEmptyStore(random);
      LsmStore store = LsmStore.open(disk.getPath("/db"), options(random));
      long before = disk.operationCount();
      disk.injectAt(at, FileFault.outOfMemory(), operation -> true);
      List<Integer> acknowledged = new ArrayList<>();
      for (int number = 1; number <= WRITES; number++) {
        try {
          store.put(key(number), new byte[number % 50 == 0 ? 3000 : 100]);
          acknowledged.add(number);
        } catch (StorageException e) {
          if (store.stats().isWritable()) {
            store.flush(); // The failed step was undone, so it can be repeated.
          }
        } catch (OutOfMemoryError injected) { // The outcome of this write is unknown.
        }
      }
      reached = disk.operationCount() - before >= at;
      try (LsmStore recovered =
          LsmStore.open(
              disk.crash(CrashPolicy.PROCESS_KILL, random).getPath("/db"), options(random))) {
        assertThat(acknowledged)
            .as("error at operation %s", at)
            .allMatch(number -> recovered.get(key(number)) != null);
      }
    }
  }

  /**
   * Long keys make the edits so large that the manifest is soon replaced while the store is open.
   */
  @Seeds(1)
  @Tag("long")
  void survivesEachCrashAndErrorWhileItReplacesTheManifest(SeededRandom random) {
    for (int failing = 0; failing <= REPLACEMENT_OPERATIONS; failing++) {
      CrashFileSystem disk = CrashFileSystem.create();
      List<Integer> synced = new ArrayList<>();
      Map<CrashFileSystem, List<Integer>> images = new LinkedHashMap<>();
      AtomicInteger sinceStart = new AtomicInteger();
      LsmStore store = LsmStore.open(disk.getPath("/db"), options(random));
      int fatal = failing;
      disk.onOperation(operation -> {
        boolean isReplacing =
            (sinceStart.get() > 0 || operation.path().endsWith("CURRENT.next"))
                && sinceStart.incrementAndGet() <= REPLACEMENT_OPERATIONS;
        if (isReplacing && sinceStart.get() == fatal) {
          disk.injectAt(1, FileFault.ioError(), any -> true);
        } else if (isReplacing && fatal == 0) {
          for (CrashPolicy policy : CrashPolicy.values()) {
            images.put(disk.crash(policy, random), List.copyOf(synced));
          }
        }
      });
      for (int number = 1, after = 3; after > 0; number++, after -= sinceStart.get() > 0 ? 1 : 0) {
        byte[] longKey = Arrays.copyOf(key(number), 65_000);
        try {
          store.write(
              new WriteBatch().put(key(number), key(number)).delete(longKey), WriteOptions.sync());
          synced.add(number);
        } catch (StorageException e) {
          assertThat(sinceStart.get()).as("%s", e).isGreaterThanOrEqualTo(Math.max(1, fatal));
        }
      }
      images.put(disk.crash(CrashPolicy.LOSE_UNSYNCED, random), synced);
      images.put(disk.crash(CrashPolicy.PROCESS_KILL, random), synced);
      images.forEach((image, numbers) -> {
        try (LsmStore recovered = LsmStore.open(image.getPath("/db"), options(random))) {
          assertThat(numbers)
              .as("error %s", fatal)
              .allMatch(number -> recovered.get(key(number)) != null);
        }
      });
    }
  }

  /**
   * The comparator runs out of memory at one call after another, and so does whatever has called
   * it.
   */
  @Seeds(1)
  @Timeout(90)
  void batchesStayWholeWhereverTheMemoryRunsOut(SeededRandom random) {
    AtomicInteger left = new AtomicInteger(-1);
    KeyComparator failing =
        new KeyComparator() {
          @Override
          public String name() {
            return "failing.v1";
          }

          @Override
          public int compare(
              byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
            if (left.getAndDecrement() == 0) {
              throw new OutOfMemoryError("injected");
            }
            return KeyComparator.bytewise().compare(a, aOffset, aLength, b, bOffset, bLength);
          }
        };
    LsmOptions options =
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(4096)
            .comparator(failing)
            .executor(Runnable::run)
            .random(random)
            .build();
    for (int at = 0; left.get() < 0; at += 1 + random.nextInt(Tier.select(200, 25, 3))) {
      CrashFileSystem disk = CrashFileSystem.create();
      LsmStore store = LsmStore.open(disk.getPath("/db"), options);
      List<Integer> acknowledged = new ArrayList<>();
      left.set(at);
      for (int batch = 0; batch < BATCHES; batch++) {
        WriteBatch rows = new WriteBatch();
        for (int row = 0; row < 4; row++) {
          rows.put(key(row * BATCHES + batch), new byte[batch % 5 == 4 ? 600 : 300]);
        }
        try {
          store.write(rows);
          acknowledged.add(batch);
        } catch (StorageException | OutOfMemoryError e) {
          assertThat(left.get()).as("%s", e).isNegative();
        }
      }
      int unused = left.getAndSet(-1);
      verifyBatches(store, acknowledged, at);
      try (LsmStore recovered =
          LsmStore.open(disk.crash(CrashPolicy.PROCESS_KILL, random).getPath("/db"), options)) {
        verifyBatches(recovered, acknowledged, at);
      }
      left.set(unused);
    }
  }

  /** Each fsync and each write to the manifest fails in turn, and the caller goes on. */
  @Seeds(1)
  void keepsWhatItAcknowledgesAfterEachFailedFsync(SeededRandom seeded) {
    AtomicInteger left = new AtomicInteger(-1);
    for (int at = 0; left.get() < 0; at += Tier.select(9, 1, 1)) {
      SeededRandom random = seeded.fork("the same workload");
      CrashFileSystem disk = CrashFileSystem.create();
      LsmStore store = LsmStore.open(disk.getPath("/db"), options(seeded));
      left.set(at);
      AtomicBoolean hasLostNames = new AtomicBoolean();
      disk.onOperation(operation ->
          hasLostNames.compareAndSet(
              false,
              left.get() == 0
                  && operation.kind() == OperationKind.FORCE
                  && operation.path().equals("/db")));
      disk.inject(
          FileFault.ioError(),
          operation ->
              (operation.kind() == OperationKind.FORCE
                      || (operation.kind() == OperationKind.WRITE
                          && operation.path().contains("MANIFEST")))
                  && left.getAndDecrement() == 0);
      List<Integer> acknowledged = new ArrayList<>();
      int synced = 0;
      int checks = 3;
      for (int batch = 0; batch < BATCHES; batch++) {
        WriteBatch rows = new WriteBatch();
        for (int row = 0, bytes = random.nextInt(100, 600); row < 4; row++) {
          rows.put(key(row * BATCHES + batch), new byte[bytes]);
        }
        boolean isSynced = random.nextBoolean();
        try {
          store.write(rows, isSynced ? WriteOptions.sync() : Buffered.WRITES);
          acknowledged.add(batch);
          synced = isSynced ? acknowledged.size() : synced;
          if (batch % 7 == 6) {
            store.compact();
            synced = acknowledged.size();
          }
        } catch (StorageException e) {
          assertThat(left.get()).as("%s", e).isNegative();
        }
        if (left.get() < 0 && checks-- > 0) {
          verifyImage(disk, acknowledged.subList(0, synced), at, seeded);
        }
      }
      verifyBatches(store, acknowledged, at);
      boolean isClosedCleanly = catchThrowable(store::close) == null;
      verifyImage(
          disk, isClosedCleanly ? acknowledged : acknowledged.subList(0, synced), at, seeded);
      disk.clearFaults();
      if (!hasLostNames
          .get()) { // The page cache has what the disk lacks, so recovery must write it again.
        try (LsmStore reopened = LsmStore.open(disk.getPath("/db"), options(seeded))) {
          verifyBatches(reopened, acknowledged, at);
          verifyImage(disk, acknowledged, at, seeded);
        }
      }
    }
  }

  private static void verifyImage(
      CrashFileSystem disk, List<Integer> durable, int failedCall, SeededRandom random) {
    CrashPolicy policy =
        random.nextBoolean()
            ? CrashPolicy.LOSE_UNSYNCED
            : CrashPolicy.values()[random.nextInt(CrashPolicy.values().length)];
    try (LsmStore recovered =
        LsmStore.open(disk.crash(policy, random).getPath("/db"), options(random))) {
      verifyBatches(recovered, durable, failedCall);
    }
  }

  private static void verifyBatches(LsmStore store, List<Integer> acknowledged, int failedCall) {
    for (int batch = 0; batch < BATCHES; batch++) {
      int first = batch;
      long rows =
          IntStream.range(0, 4)
              .filter(row -> store.get(key(row * BATCHES + first)) != null)
              .count();
      assertThat(rows)
          .as("batch %s after an error in call %s", batch, failedCall)
          .isIn(4L, acknowledged.contains(batch) ? 4L : 0L);
    }
  }
}
