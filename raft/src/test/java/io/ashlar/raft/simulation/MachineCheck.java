package io.ashlar.raft.simulation;

import io.ashlar.raft.DurableStateMachine;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Looks for the common mistakes of a state machine without a cluster, so that they are found in
 * every run and reported by name. It compares results and snapshot files.
 */
final class MachineCheck {
  /** The advice for members that differ although no state is missing. */
  static final String ORDER =
      "A restored map has insertion order: does a command depend on the order of a HashMap?";

  private static final int COMMANDS = 30;

  private final Supplier<? extends StateMachine> machines;
  private final List<byte[]> commands;
  private final Path root = CrashFileSystem.create().getPath("/");
  private int folders;

  MachineCheck(Supplier<? extends StateMachine> machines, Supplier<byte[]> source) {
    this.machines = machines;
    this.commands = Stream.generate(source).limit(3 * COMMANDS).toList();
  }

  void run() throws IOException {
    StateMachine first = machines.get();
    List<ByteBuffer> results = apply(first, 0);
    awaitNextMillisecond();
    StateMachine second = machines.get();
    require(
        !(second instanceof DurableStateMachine stored) || stored.appliedIndex() == 0,
        "a new state machine must be empty: give each one a directory of its own");
    String depends =
        "the state machines of all members must be equal after the same commands. Does this one use a clock or randomness?";
    require(results.equals(apply(second, 0)), depends);
    Path saved = save(first, () -> {});
    long[] expected = digest(saved);
    long[] ofSecond = digest(save(second, () -> {}));
    List<ByteBuffer> next = new ArrayList<>();
    long[] again = digest(save(first, () -> {}));
    Path delayed = save(first, () -> next.addAll(apply(first, 1)));
    // Files that differ between two snapshots of one state, by a date for example, prove nothing.
    // Nor do the files of a store, which depend on its id and on its compactions.
    boolean isStable = !(first instanceof DurableStateMachine) && Arrays.equals(expected, again);
    require(!isStable || Arrays.equals(expected, ofSecond), depends);

    StateMachine restored = machines.get();
    restored.restore(saved);
    long[] ofRestored = digest(save(restored, () -> {}));
    require(
        next.equals(apply(restored, 1)),
        "a restored snapshot lacks a part of the state, or has it in another order. " + ORDER);

    StateMachine late = machines.get();
    late.restore(delayed);
    if (late instanceof DurableStateMachine durable && durable.appliedIndex() > COMMANDS) {
      requireCatchesUp(durable, first);
    } else {
      require(
          isSame(late, ofRestored, isStable, next),
          "a snapshot contains later commands: copy the state before the task runs. Only a DurableStateMachine may include them, together with their index");
    }

    apply(second, 1);
    apply(second, 2);
    second.restore(saved);
    require(
        isSame(second, ofRestored, isStable, next),
        "restore keeps a part of the old state: clear it first");

    if (second instanceof DurableStateMachine durable) {
      durable.clear();
      require(
          durable.appliedIndex() == 0 && results.equals(apply(durable, 0)),
          "clear keeps a part of the state or its appliedIndex: delete both atomically");
    }
  }

  /** A member skips the commands that a durable state machine contains after a restore. */
  private void requireCatchesUp(DurableStateMachine late, StateMachine original) {
    for (long index = late.appliedIndex() + 1; index <= 2 * COMMANDS; index++) {
      late.apply(index, commands.get((int) index - 1).clone());
    }
    require(
        apply(late, 2).equals(apply(original, 2)),
        "the state in a snapshot does not match its appliedIndex: save both atomically");
  }

  private boolean isSame(
      StateMachine machine, long[] files, boolean isStable, List<ByteBuffer> results)
      throws IOException {
    return (!isStable || Arrays.equals(files, digest(save(machine, () -> {}))))
        && results.equals(apply(machine, 1));
  }

  private static void awaitNextMillisecond() {
    for (long begin = System.currentTimeMillis(); System.currentTimeMillis() == begin; ) {
      Thread.onSpinWait();
    }
  }

  private List<ByteBuffer> apply(StateMachine machine, int part) {
    List<ByteBuffer> results = new ArrayList<>();
    for (int i = part * COMMANDS; i < (part + 1) * COMMANDS; i++) {
      byte[] result = machine.apply(i + 1, commands.get(i).clone());
      results.add(ByteBuffer.wrap(result == null ? new byte[0] : result));
    }
    return results;
  }

  private Path save(StateMachine machine, Runnable meanwhile) throws IOException {
    Path folder = Files.createDirectory(root.resolve("snapshot" + ++folders));
    SnapshotTask task = machine.snapshot(folder);
    meanwhile.run();
    task.write();
    return folder;
  }

  /** Counts the byte values, so that the iteration order of a hash table makes no difference. */
  private static long[] digest(Path folder) throws IOException {
    long[] counts = new long[256];
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        for (byte value : Files.readAllBytes(file)) {
          counts[value & 0xFF]++;
        }
      }
    }
    return counts;
  }

  private static void require(boolean holds, String mistake) {
    if (!holds) {
      throw new AssertionError(mistake);
    }
  }
}
