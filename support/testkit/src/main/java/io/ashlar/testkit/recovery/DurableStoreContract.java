package io.ashlar.testkit.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Crash recovery tests for a durable key-value store, such as a B-tree or an LSM tree. Extend this
 * class to run them against your store.
 *
 * <p>The tests require that after a crash at any file operation, the store holds the result of a
 * <em>prefix</em> of its commits, which includes every acknowledged one. Each commit is recovered
 * completely or not at all, and only if all earlier commits are recovered too.
 *
 * <p>A subclass implements {@link #open}; {@link DurableStore} is the adapter to the store. Open it
 * with small pages, tables and caches, so that the few hundred commits here split pages or flush
 * and compact tables many times. Flushes and compactions must run on the calling thread.
 *
 * <p>The tests take an image of the disk before every file operation and recover all of them with
 * {@link CrashPolicy#LOSE_UNSYNCED}. One operation in {@link #sample()} is also recovered under
 * each of {@link #policies()}, and the same fraction of recoveries is interrupted by a power loss.
 * Half of the disks allow {@linkplain CrashFileSystem.Builder#mapping mapped memory}.
 */
public abstract class DurableStoreContract {
  /** For subclasses. */
  protected DurableStoreContract() {}

  /**
   * Opens the store in a directory, recovering the data that it holds.
   *
   * @param directory a directory of a {@link CrashFileSystem} that need not exist
   * @return the store
   * @throws IOException if the store cannot be opened
   */
  protected abstract DurableStore open(Path directory) throws IOException;

  /**
   * Returns the disk with which a test begins. Override it to begin with the files of an earlier
   * release, in the directory {@code /store}. The adapter must find no entries in them.
   *
   * @param empty a new disk
   * @return that disk unless overridden
   */
  protected CrashFileSystem prepare(CrashFileSystem empty) {
    return empty;
  }

  /**
   * Returns the number of commits of a test.
   *
   * @return 400 unless overridden
   */
  protected int commits() {
    return 400;
  }

  /**
   * Returns the sampling interval n. On average, one in n file operations is tested under all crash
   * policies.
   *
   * @return 16 unless overridden, 1 for all
   */
  protected int sample() {
    return 16;
  }

  /**
   * Returns the crashes that the store claims to survive.
   *
   * @return all policies unless overridden
   */
  protected List<CrashPolicy> policies() {
    return List.of(CrashPolicy.values());
  }

  /**
   * Checks a recovered store for implementation-specific problems, such as orphaned files. Does
   * nothing unless overridden.
   *
   * @param store the recovered store, which may be written to
   * @param directory its directory
   * @throws IOException if that fails
   */
  protected void checkRecovered(DurableStore store, Path directory) throws IOException {}

  /**
   * A new store is empty, a scan is in order, and a store that was closed is found as it was.
   *
   * @throws IOException if the store fails
   */
  @Test
  public void keepsItsEntriesOverManyRestarts() throws IOException {
    restartRepeatedly(newDisk(0));
    restartRepeatedly(newDisk(1));
  }

  private void restartRepeatedly(CrashFileSystem disk) throws IOException {
    SeededRandom random = SeededRandom.of(42);
    CommitLog log = new CommitLog(random);
    for (int incarnation = 0; incarnation < 10; incarnation++) {
      try (DurableStore store = open(directory(disk))) {
        assertEquals(log.last(), CommitLog.read(store), "incarnation " + incarnation);
        for (int i = 0; i < 10; i++) {
          log.next(store);
          store.commit();
          log.acknowledge();
        }
      }
    }
  }

  /**
   * A crash at any operation leaves a prefix of the commits that includes the acknowledged ones.
   *
   * @param random the source of randomness
   * @throws IOException if the store fails
   */
  @Seeds(2)
  public void leavesAPrefixOfTheCommitsAfterACrash(SeededRandom random) throws IOException {
    CrashFileSystem disk = newDisk(random.seed());
    CommitLog log = new CommitLog(random.fork("commits"));
    SeededRandom chance = random.fork("crashes");
    int[] images = {0};
    List<Throwable> failures = new ArrayList<>();
    disk.onOperation(operation -> {
      try {
        images[0] += recover(disk, CrashPolicy.LOSE_UNSYNCED, log, chance);
        if (chance.nextInt(sample()) == 0) {
          for (CrashPolicy policy : policies()) {
            images[0] += recover(disk, policy, log, chance);
          }
        }
      } catch (RuntimeException | Error e) {
        // The failure is thrown from a file operation of the store, which may catch it.
        failures.add(e);
        throw e;
      }
    });

    try (DurableStore store = open(directory(disk))) {
      for (int i = 0; i < commits(); i++) {
        log.next(store);
        if (chance.nextInt(8) == 0) {
          store.commit();
          log.acknowledge();
        } else {
          store.commitUnsynced();
        }
      }
      log.next(store);
      store.commit();
      log.acknowledge();
    }

    if (!failures.isEmpty()) {
      fail("a crash image was not recovered, and the store caught the failure", failures.get(0));
    }
    recover(disk, CrashPolicy.LOSE_UNSYNCED, log, chance);
    assertTrue(images[0] > commits(), "images=" + images[0]);
  }

  /**
   * After a failed {@code force}, a store acknowledges no commit that a power loss can undo. The
   * test retries a rejected commit, and the store may reject the retry too.
   *
   * @throws IOException if the store cannot be opened
   */
  @Test
  public void acknowledgesNothingThatAFailedFsyncHasLost() throws IOException {
    for (int run = 0; run < 24; run++) {
      int nth = 1 + run / 2;
      CrashFileSystem disk = newDisk(run);
      CommitLog log = new CommitLog(SeededRandom.of(nth));
      DurableStore store = open(directory(disk));
      log.next(store);
      store.commit();
      log.acknowledge();
      disk.injectAt(nth, FileFault.ioError(), OperationKind.FORCE);
      int consecutiveRejections = 0;
      for (int i = 0; i < 20 && consecutiveRejections < 2; i++) {
        try {
          if (consecutiveRejections == 0) {
            log.next(store);
          } else {
            log.applyLast(store);
          }
          store.commit();
          log.acknowledge();
          consecutiveRejections = 0;
        } catch (IOException | RuntimeException rejected) {
          consecutiveRejections++;
        }
        recover(disk, CrashPolicy.LOSE_UNSYNCED, log, SeededRandom.of(nth));
      }
    }
  }

  /** Returns the disk of a test, which allows mapped memory in every second run. */
  private CrashFileSystem newDisk(long run) {
    return prepare(
        run % 2 == 0 ? CrashFileSystem.create() : CrashFileSystem.builder().mapping().build());
  }

  private static Path directory(CrashFileSystem disk) {
    return disk.getPath("/store");
  }

  /** Opens the image of a crash now; returns how many images were opened. */
  private int recover(
      CrashFileSystem disk, CrashPolicy policy, CommitLog log, SeededRandom chance) {
    CrashFileSystem image = disk.crash(policy, chance);
    int opened = 1;
    try {
      if (chance.nextInt(sample()) == 0) {
        image = crashWhileRecovering(image, chance);
        opened++;
      }
      Path directory = directory(image);
      try (DurableStore store = open(directory)) {
        log.check(CommitLog.read(store), policy + " before operation " + disk.operationCount());
        checkRecovered(store, directory);
      }
    } catch (IOException e) {
      fail(policy + " before operation " + disk.operationCount() + ": cannot be opened", e);
    }
    return opened;
  }

  /** Loses power again before some operation of the recovery. */
  private CrashFileSystem crashWhileRecovering(CrashFileSystem first, SeededRandom chance)
      throws IOException {
    CrashFileSystem[] second = {first};
    int[] left = {chance.nextInt(40)};
    first.onOperation(operation -> {
      if (left[0]-- == 0) {
        second[0] = first.crash(CrashPolicy.LOSE_UNSYNCED, chance);
      }
    });
    open(directory(first)).close();
    return second[0];
  }
}
