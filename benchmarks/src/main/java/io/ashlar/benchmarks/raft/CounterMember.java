package io.ashlar.benchmarks.raft;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One member of a group that replicates a counter. Each command adds one. It completes when a
 * majority has fsynced it and the leader has applied it.
 */
interface CounterMember extends Closeable {
  /** The index of the member that leads the group. */
  int LEADER = 0;

  /** Starts a member without waiting for the others. There is one port for each member. */
  static CounterMember start(
      String library, Workload workload, int index, List<Integer> ports, Path folder)
      throws IOException {
    Path own = Files.createDirectory(folder.resolve("member" + index));
    return switch (library) {
      case "ashlar" -> new AshlarMember(workload, index, ports, own);
      case "jraft" -> new JraftMember(workload, index, ports, own);
      case "aeron" -> new AeronMember(index, ports, own);
      case "fsync" -> new FsyncMember(own);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Returns when this member leads. Only the member {@link #LEADER} may call it. */
  void becomeLeader();

  /** Proposes a command on the leader, and returns the value of the counter after that command. */
  CompletableFuture<Long> propose(byte[] command);

  /** Returns a value of this member's store, or null. Only for {@link Workload#STORE}. */
  default byte @Nullable [] get(byte[] key) {
    throw new UnsupportedOperationException("this library has no store");
  }
}
