package io.ashlar.testkit.recovery;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tracks the records that are appended to a log, and collects crash images at each file operation.
 */
final class CrashRecorder {
  private final CrashFileSystem disk;
  private final List<CrashPolicy> policies;
  private final SplittableRandom random = new SplittableRandom(42);
  private final List<Crash> crashes = new ArrayList<>();
  private final List<byte[]> appended = new ArrayList<>();
  private int acknowledged;
  private boolean isRecycling;

  /**
   * An image after a crash, and the records of the log by then.
   *
   * @param what a description of the crash for failure messages
   * @param image the file system after the crash
   * @param appended the records of the current incarnation, the one in progress included
   * @param acknowledged how many of them were certain to be durable
   * @param whileRecycling whether they were about to become obsolete
   */
  record Crash(
      String what,
      CrashFileSystem image,
      List<byte[]> appended,
      int acknowledged,
      boolean whileRecycling) {

    /** Returns a second crash that happens before any more records are appended. */
    Crash again(String whatNext, CrashFileSystem left) {
      return new Crash(whatNext, left, appended, acknowledged, whileRecycling);
    }
  }

  /** Records a crash under each policy at each operation on {@code disk} from now on. */
  CrashRecorder(CrashFileSystem disk, List<CrashPolicy> policies) {
    this.disk = disk;
    this.policies = List.copyOf(policies);
    disk.onOperation(operation -> {
      if (changes(operation)) {
        crash("at " + operation);
      }
    });
  }

  private void crash(String when) {
    List<byte[]> appendedSoFar = List.copyOf(appended);
    for (CrashPolicy policy : policies) {
      CrashFileSystem image = disk.crash(policy, random);
      crashes.add(new Crash(policy + " " + when, image, appendedSoFar, acknowledged, isRecycling));
    }
  }

  /** Returns whether an operation changes the disk. Other operations add no new crash states. */
  static boolean changes(FileOperation operation) {
    return switch (operation.kind()) {
      case OPEN, READ, LIST, LOCK -> false;
      default -> true;
    };
  }

  void append(RecoverableLog log, byte[] record) throws IOException {
    appended.add(record);
    log.append(record);
  }

  void sync(RecoverableLog log) throws IOException {
    log.sync();
    acknowledged = appended.size();
  }

  void recycle(RecoverableLog log) throws IOException {
    isRecycling = true;
    log.recycle();
    isRecycling = false;
    appended.clear();
    acknowledged = 0;
  }

  /**
   * Adds the crash images for the state after the last operation.
   *
   * @return all crashes
   */
  List<Crash> crashesToTheEnd() {
    crash("at the end");
    return crashes;
  }
}
