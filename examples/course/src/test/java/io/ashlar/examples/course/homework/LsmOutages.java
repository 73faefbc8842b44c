package io.ashlar.examples.course.homework;

import static io.ashlar.testkit.files.CrashPolicy.ENTRIES_LOST;
import static io.ashlar.testkit.files.CrashPolicy.LOSE_UNSYNCED;
import static io.ashlar.testkit.files.CrashPolicy.PROCESS_KILL;
import static io.ashlar.testkit.files.CrashPolicy.RANDOM_SUBSET;
import static io.ashlar.testkit.files.CrashPolicy.REORDERED;
import static io.ashlar.testkit.files.CrashPolicy.TORN_SECTORS;

import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Records what a power loss would leave of a disk, at every file operation of some work. */
final class LsmOutages {
  /** From the mildest on. The last ones make random choices, so they are tried several times. */
  private static final List<CrashPolicy> POLICIES =
      List.of(
          PROCESS_KILL,
          ENTRIES_LOST,
          LOSE_UNSYNCED,
          TORN_SECTORS,
          REORDERED,
          REORDERED,
          RANDOM_SUBSET,
          RANDOM_SUBSET,
          RANDOM_SUBSET);

  private static final int MAX_OPERATIONS_SHOWN = 10;

  enum Moment {
    WHILE_WRITING_A_FILE,
    BETWEEN_OPERATIONS,
    AFTER_RETURNING
  }

  /** A power loss, the file operations that preceded it, and the disk that it has left. */
  record Outage(Moment moment, CrashPolicy policy, List<String> operations, LsmDisk disk) {
    String describe(Object work) {
      String loss =
          switch (policy) {
            case PROCESS_KILL ->
                "Everything so far reaches the disk, and perhaps a part of the next write";
            case ENTRIES_LOST ->
                "The contents of files survive, but unsynced directory changes do not";
            case LOSE_UNSYNCED -> "Only what was synced survives";
            default -> "Some unsynced changes survive, and others do not";
          };
      List<String> last =
          operations.subList(
              Math.max(0, operations.size() - MAX_OPERATIONS_SHOWN), operations.size());
      return "POWER LOSS %s %s. %s. Its last file operations were:\n%s"
          .formatted(
              moment == Moment.AFTER_RETURNING ? "after" : "during",
              work,
              loss,
              (last.isEmpty() ? "none" : String.join("\n", last)).indent(4).stripTrailing());
    }
  }

  private final LsmDisk disk;
  private final SeededRandom random;
  private final List<String> operations = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private boolean isRecording = true;

  private LsmOutages(LsmDisk disk) {
    this.disk = disk;
    random = SeededRandom.of(disk.files.operationCount());
  }

  /** Runs some work once, and returns its outages in the order of {@link #POLICIES}. */
  static List<Outage> during(LsmDisk disk, Runnable work) {
    LsmOutages recorder = new LsmOutages(disk);
    disk.files.onOperation(recorder::cutBefore);
    work.run();
    recorder.isRecording = false;
    recorder.cut(Moment.AFTER_RETURNING, POLICIES);
    recorder.outages.sort(Comparator.comparing(outage -> POLICIES.indexOf(outage.policy())));
    return recorder.outages;
  }

  private void cutBefore(FileOperation operation) {
    String change = isRecording ? describeChange(operation) : null;
    if (change == null) {
      return;
    }
    boolean isRepeated = !operations.isEmpty() && operations.getLast().equals(change);
    if (isRepeated && operation.kind() == OperationKind.WRITE) {
      // Without a buffer, one table takes hundreds of writes, whose outages are much alike.
      cut(Moment.WHILE_WRITING_A_FILE, List.of(POLICIES.get(random.nextInt(POLICIES.size()))));
    } else {
      cut(Moment.BETWEEN_OPERATIONS, POLICIES);
      operations.add(change);
    }
  }

  private void cut(Moment moment, List<CrashPolicy> policies) {
    for (CrashPolicy policy : policies) {
      outages.add(
          new Outage(moment, policy, List.copyOf(operations), disk.afterPowerLoss(policy, random)));
    }
  }

  /** Returns null for an operation that changes nothing, so that the next outage stands for it. */
  private static String describeChange(FileOperation operation) {
    return switch (operation.kind()) {
      case OPEN, READ, LIST, LOCK -> null;
      case CREATE, CREATE_DIRECTORY -> "create " + operation.path();
      case WRITE -> "write " + operation.path();
      case TRUNCATE -> "truncate " + operation.path();
      case FORCE -> "fsync " + operation.path();
      case DELETE -> "delete " + operation.path();
      case RENAME -> "rename " + operation.path() + " to " + operation.target();
      case LINK -> "link " + operation.path() + " as " + operation.target();
    };
  }
}
