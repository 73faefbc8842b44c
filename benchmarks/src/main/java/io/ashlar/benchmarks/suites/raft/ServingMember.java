package io.ashlar.benchmarks.suites.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;

/** A process with one member that serves clients. Each line of its input requests a snapshot. */
final class ServingMember {
  private ServingMember() {}

  static ChildJvm start(String member, String[] members, Path folder, String state) {
    String name = member.substring(0, member.indexOf('='));
    return ChildJvm.builder(ServingMember.class)
        .jvmArguments("-Xms512m", "-Xmx512m")
        .arguments(name, String.join(",", members), folder.resolve(name).toString(), state)
        .start();
  }

  /**
   * Runs until it is killed.
   *
   * @param arguments the member's name, all members, its folder, and {@code map} or {@code store}
   */
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[2]);
    RaftNode node =
        RaftNode.builder(
                io.ashlar.network.Cluster.of(arguments[0], arguments[1]).withDirectory(folder))
            .stateMachine(arguments[3].equals("map") ? new MapStateMachine() : new Store(folder))
            .serveClients()
            .build();
    System.out.println("started");
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (in.readLine() != null) {
      System.out.println("snapshot " + node.snapshot().join());
    }
  }

  /** A command is a key of eight bytes and a value. No member restarts, so no index is stored. */
  private static final class Store implements StateMachine {
    private final Path folder;
    private LsmStore store;

    Store(Path folder) {
      this.folder = folder;
      store = LsmStore.open(folder.resolve("store"));
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      store.put(Arrays.copyOf(command, Long.BYTES), command);
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] key) {
      return Objects.requireNonNullElse(store.get(key), new byte[0]);
    }

    @Override
    public SnapshotTask snapshot(Path target) {
      store.checkpoint(target.resolve("store"));
      return () -> {};
    }

    /** Tables never change, so they are linked. */
    @Override
    public void restore(Path source) throws IOException {
      store.close();
      Path restored = Files.createTempDirectory(folder, "store");
      try (Stream<Path> files = Files.list(source.resolve("store"))) {
        for (Path file : files.toList()) {
          if (file.toString().endsWith(".sst")) {
            Files.createLink(restored.resolve(file.getFileName()), file);
          } else {
            Files.copy(file, restored.resolve(file.getFileName()));
          }
        }
      }
      store = LsmStore.open(restored);
    }
  }
}
