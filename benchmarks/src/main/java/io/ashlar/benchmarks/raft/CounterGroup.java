package io.ashlar.benchmarks.raft;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A leader in this process, and two followers in child processes. The application proposes its
 * commands on the leader, as it does when it embeds a consensus library. Not thread-safe.
 */
final class CounterGroup implements Closeable {
  private static final int MEMBERS = 3;

  /** Values are slices of this many random bytes, which is far more than a compressor's window. */
  private static final int RANDOM_BYTES = 1 << 24;

  private final Random random = new Random(1);
  private final Workload workload;
  private final byte[] randomBytes;
  private final TemporaryFolder folder;
  private final ServerProcesses followers;
  private final CounterMember leader;
  private long proposed;

  CounterGroup(String library, Workload workload) throws IOException {
    this.workload = workload;
    randomBytes =
        new byte[workload == Workload.STORE ? RANDOM_BYTES : Workload.COUNTER_COMMAND_BYTES];
    random.nextBytes(randomBytes);
    folder = new TemporaryFolder();
    int members = library.equals("fsync") ? 1 : MEMBERS;
    List<Integer> ports = Stream.generate(FreePorts::next).limit(members).toList();
    List<List<String>> arguments = new ArrayList<>();
    for (int index = CounterMember.LEADER + 1; index < members; index++) {
      List<String> words =
          new ArrayList<>(
              List.of(library, workload.name(), Integer.toString(index), folder.path().toString()));
      ports.forEach(port -> words.add(port.toString()));
      arguments.add(words);
    }
    followers = ServerProcesses.start(CounterGroup.class, arguments);
    leader = CounterMember.start(library, workload, CounterMember.LEADER, ports, folder.path());
    leader.becomeLeader();
  }

  /**
   * Runs a follower. The arguments are the library, the workload, its index, the folder and all
   * ports.
   */
  public static void main(String[] arguments) throws Exception {
    Workload workload = Workload.valueOf(arguments[1]);
    int index = Integer.parseInt(arguments[2]);
    List<Integer> ports = Stream.of(arguments).skip(4).map(Integer::valueOf).toList();
    ServerProcesses.serve(
        () -> CounterMember.start(arguments[0], workload, index, ports, Path.of(arguments[3])));
  }

  CompletableFuture<Long> increment() {
    return propose(nextCommand());
  }

  private CompletableFuture<Long> propose(byte[] command) {
    proposed++;
    return leader.propose(command);
  }

  private byte[] nextCommand() {
    return workload == Workload.COUNTER
        ? randomBytes
        : ByteBuffer.allocate(Workload.KEY_BYTES + Workload.VALUE_BYTES)
            .putLong(random.nextInt(Workload.KEYS))
            .put(
                randomBytes,
                random.nextInt(RANDOM_BYTES - Workload.VALUE_BYTES),
                Workload.VALUE_BYTES)
            .array();
  }

  /** Checks that every command was applied once, stops all members and deletes their files. */
  @Override
  public void close() throws IOException {
    try (folder;
        followers;
        leader) {
      byte[] last = nextCommand();
      long applied = propose(last).join();
      if (applied != proposed) {
        throw new IllegalStateException(applied + " of " + proposed + " commands were applied");
      } else if (workload == Workload.STORE
          && !Arrays.equals(leader.get(Workload.keyOf(last)), Workload.valueOf(last))) {
        throw new IllegalStateException("the store lacks the last put");
      }
    }
  }
}
