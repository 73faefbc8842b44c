package io.ashlar.benchmarks.raft;

import io.ashlar.benchmarks.remote.ServerProcesses;
import io.ashlar.benchmarks.storage.TemporaryFolder;
import io.ashlar.testkit.process.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
  private static final int COMMAND_BYTES = 256;

  private final byte[] command = new byte[COMMAND_BYTES];
  private final TemporaryFolder folder;
  private final ServerProcesses followers;
  private final CounterMember leader;
  private long proposed;

  CounterGroup(String library) throws IOException {
    new Random(1).nextBytes(command);
    folder = new TemporaryFolder();
    int members = library.equals("fsync") ? 1 : MEMBERS;
    List<Integer> ports = Stream.generate(FreePorts::next).limit(members).toList();
    List<List<String>> arguments = new ArrayList<>();
    for (int index = CounterMember.LEADER + 1; index < members; index++) {
      List<String> words =
          new ArrayList<>(List.of(library, Integer.toString(index), folder.path().toString()));
      ports.forEach(port -> words.add(port.toString()));
      arguments.add(words);
    }
    followers = ServerProcesses.start(CounterGroup.class, arguments);
    leader = CounterMember.start(library, CounterMember.LEADER, ports, folder.path());
    leader.becomeLeader();
  }

  /** Runs a follower. The arguments are the library, its index, the folder and all ports. */
  public static void main(String[] arguments) throws Exception {
    int index = Integer.parseInt(arguments[1]);
    List<Integer> ports = Stream.of(arguments).skip(3).map(Integer::valueOf).toList();
    ServerProcesses.serve(
        () -> CounterMember.start(arguments[0], index, ports, Path.of(arguments[2])));
  }

  CompletableFuture<Long> increment() {
    proposed++;
    return leader.propose(command);
  }

  /** Checks that every command was applied once, stops all members and deletes their files. */
  @Override
  public void close() throws IOException {
    try (folder;
        followers;
        leader) {
      long applied = increment().join();
      if (applied != proposed) {
        throw new IllegalStateException(applied + " of " + proposed + " commands were applied");
      }
    }
  }
}
