package io.ashlar.contracts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.SnapshotTask;
import io.ashlar.raft.StateMachine;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every module that keeps files guards its directory in the same way. */
@DisabledOnOs(
    value = OS.WINDOWS,
    disabledReason = "Windows neither reads locked files nor moves open directories")
@Timeout(180)
class DirectoryContractTest {
  private static final byte[] BYTES = {1};
  private static ChildJvm secondProcess;

  @TempDir Path home;

  enum User {
    LOG,
    LSM,
    BTREE,
    RAFT,
    KV
  }

  /** An open store, and a write that it acknowledges as durable. */
  private record Opened(Runnable write, Runnable closing) implements AutoCloseable {
    @Override
    public void close() {
      closing.run();
    }
  }

  private static Opened open(User user, Path directory) {
    return switch (user) {
      case LOG -> {
        WriteAheadLog log =
            WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {});
        yield new Opened(
            () -> {
              log.sync(log.append(BYTES));
              log.release(log.roll());
            },
            log::close);
      }
      case LSM -> {
        LsmStore store = LsmStore.open(directory);
        yield new Opened(
            () -> store.write(new WriteBatch().put(BYTES, BYTES), WriteOptions.sync()),
            store::close);
      }
      case BTREE -> {
        BTreeStore store = BTreeStore.open(directory);
        yield new Opened(
            () -> store.tree("t", StorageCodec.bytes(), StorageCodec.bytes()).put(BYTES, BYTES),
            store::close);
      }
      case RAFT -> {
        RaftNode node = RaftNode.builder(alone(directory)).stateMachine(new Echo()).build();
        yield new Opened(() -> node.client().call(BYTES), node::close);
      }
      case KV -> {
        KvNode node = KvNode.builder(alone(directory)).build();
        yield new Opened(
            () ->
                node.bucket(
                        "b",
                        String.class,
                        String.class,
                        BucketOptions.ofDefaults().withReplicas(1).withStorage(BucketStorage.SYNC))
                    .put("k", "v"),
            node::close);
      }
    };
  }

  private static Cluster alone(Path directory) {
    return Cluster.of("ada", "ada=127.0.0.1:" + FreePorts.next())
        .withDirectory(directory)
        .withBootstrap();
  }

  /** Tries to open each store that a line of its input names. */
  static final class SecondProcess {
    public static void main(String[] arguments) {
      PrintStream replies = System.out;
      System.setOut(System.err);
      Scanner lines = new Scanner(System.in, UTF_8);
      while (lines.hasNextLine()) {
        String[] request = lines.nextLine().split(" ", 2);
        try {
          open(User.valueOf(request[0]), Path.of(request[1])).close();
          replies.println("opened");
        } catch (RuntimeException e) {
          replies.println(e + " " + e.getCause());
        }
      }
    }
  }

  @BeforeAll
  static void start() {
    secondProcess =
        ChildJvm.builder(SecondProcess.class)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .timeLimit(Duration.ofMinutes(10))
            .start();
  }

  @AfterAll
  static void stop() {
    secondProcess.close();
  }

  private String openInSecondProcess(User user) {
    int replies = secondProcess.acknowledged().size();
    secondProcess.send(user + " " + home);
    return secondProcess.awaitAcknowledged(replies + 1).get(replies);
  }

  @ParameterizedTest
  @EnumSource
  void createdDirectoriesArePrivateAndAnExistingOneKeepsItsMode(User user) throws IOException {
    Set<PosixFilePermission> shared = PosixFilePermissions.fromString("rwxr-x---");
    Path existing =
        Files.setPosixFilePermissions(Files.createDirectory(home.resolve("existing")), shared);

    for (Path directory : List.of(existing, home.resolve("new/data"))) {
      try (Opened store = open(user, directory)) {
        store.write.run();
      }
    }

    assertThat(Files.getPosixFilePermissions(existing)).isEqualTo(shared);
    try (Stream<Path> paths =
        Stream.concat(Files.list(existing), Files.walk(home.resolve("new"), 2))) {
      for (Path created : paths.filter(Files::isDirectory).toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(created)))
            .as("%s", created)
            .isEqualTo("rwx------");
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void secondOwnerIsRejectedEvenAfterABackupJobHasReadTheLocks(User user) throws IOException {
    try (Opened first = open(user, home)) {
      first.write.run();
      assertThat(hashes(home, "LOCK")).isNotEmpty();

      assertThat(openInSecondProcess(user)).contains("is open in another process");
      assertThatThrownBy(() -> open(user, home)).hasStackTraceContaining("is open in this process");
      first.write.run();
    }
    assertThat(openInSecondProcess(user)).isEqualTo("opened");
  }

  @ParameterizedTest
  @EnumSource
  void otherKindsOfStoresLeaveTheDirectoryAlone(User user) throws IOException {
    open(user, home).close();
    Map<Path, Integer> before = hashes(home, "");
    EnumSet<User> nodes = EnumSet.of(User.RAFT, User.KV);

    for (User other : EnumSet.complementOf(nodes.contains(user) ? nodes : EnumSet.of(user))) {
      assertThatThrownBy(() -> open(other, home))
          .as("%s", other)
          .hasStackTraceContaining("choose another directory");
    }
    assertThat(hashes(home, "")).isEqualTo(before);
  }

  @ParameterizedTest
  @EnumSource
  void runningStoreNeitherAcknowledgesWritesNorDamagesABackupInItsPlace(User user)
      throws IOException {
    Path live = home.resolve("live");
    Path backup = home.resolve("backup");
    try (Opened earlier = open(user, backup)) {
      earlier.write.run();
    }
    Map<Path, Integer> before = hashes(backup, "");
    Opened running = open(user, live);
    running.write.run();

    Files.move(live, home.resolve("old"));
    Files.move(backup, live);
    assertThatThrownBy(running.write::run).isInstanceOf(RuntimeException.class);
    catchThrowable(running::close);

    assertThat(hashes(live, "")).isEqualTo(before);
    try (Opened restored = open(user, live)) {
      restored.write.run();
    }
  }

  /** Reads the files whose names end with a suffix. */
  private static Map<Path, Integer> hashes(Path directory, String suffix) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file :
          files
              .filter(Files::isRegularFile)
              .filter(file -> file.toString().endsWith(suffix))
              .toList()) {
        hashes.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private static final class Echo implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public SnapshotTask snapshot(Path folder) {
      return () -> {};
    }

    @Override
    public void restore(Path folder) {}
  }
}
