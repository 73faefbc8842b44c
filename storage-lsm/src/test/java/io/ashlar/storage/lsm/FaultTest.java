package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;

/**
 * Each operation on the file system fails once, in each way it can. Whatever the store does then,
 * it serves reads correctly, and opened again after a power loss it has all that it acknowledged as
 * synced.
 */
class FaultTest {
  private static final int STEP =
      Integer.getInteger("ashlar.lsm.faults.step", Tier.select(37, 13, 1));
  private static final int WRITES = 150;

  private static final List<FileFault> ERRORS =
      List.of(FileFault.ioError(), FileFault.noSpace(), FileFault.outOfMemory());

  /** What may happen at any time and is no error. */
  private static final List<FileFault> NUISANCES =
      List.of(FileFault.shortTransfer(3), FileFault.interrupt());

  @Seeds(1)
  @Tag("ci")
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
    CrashFileSystem disk = CrashFileSystem.builder().mapping().build();
    LsmStore.open(disk.getPath("/db"), options(random)).close();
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
            sync ? WriteOptions.sync() : WriteOptions.ofDefaults());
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

  private static LsmOptions options(SeededRandom random) {
    return LsmOptions.builder()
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
      CrashFileSystem disk = CrashFileSystem.builder().mapping().build();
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
}
