package io.ashlar.examples.filesystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three masters and six chunk servers in this JVM. Each test leaves all of them running. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FileSystemExampleTest {
  /** A server that is wrongly taken for dead only causes a copy. */
  static final Settings SMALL =
      Settings.none()
          .with("TIMEOUT_SECONDS", 60)
          .with("DEAD_SECONDS", 0.1)
          .with("SCRUB_SECONDS", 0.2)
          .with("SCRUB_MIB_PER_SECOND", 100)
          .with("CHUNK_MIB", 1)
          .with("FILE_KIB", 1_300);

  private final Launcher launcher = new Launcher(SMALL.with("MODE", "threads"));
  private final int port = FreePorts.nextRange(Deployment.PORTS);
  private Deployment system;
  private Client client;

  @BeforeAll
  void start() {
    system = new Deployment(launcher, SMALL.with("PORT", port));
    client = system.client;
  }

  @AfterAll
  void stop() {
    try (launcher) {
      system.close();
    }
  }

  private byte[] put(String path, int length) throws IOException {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    client.put(path, new ByteArrayInputStream(content));
    return content;
  }

  private byte[] get(String path) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    client.get(path, content);
    return content.toByteArray();
  }

  private List<Path> replicasOf(Chunk chunk) {
    return IntStream.rangeClosed(1, 6)
        .mapToObj(i -> system.fileOf("s" + i, chunk))
        .filter(Files::exists)
        .toList();
  }

  private static void eventually(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreException(NoSuchFileException.class)
        .until(condition);
  }

  @Test
  @Tag("long")
  void commandLinePutsGetsListsAndRemoves(@TempDir Path folder) throws IOException {
    Path local = Files.writeString(folder.resolve("local"), "hello");
    Path target = Files.createFile(folder.resolve("target"));
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-------"));
    Path copy = Files.createSymbolicLink(folder.resolve("copy"), target);

    String printed =
        Console.script(
            Shell::start,
            SMALL.with("PORT", port),
            "put " + local + " /docs/a",
            "put " + local + " no-slash",
            "put " + local + " /" + (char) 0xFFFD,
            "put " + folder + " /folder",
            "ls /docs/",
            "get /docs/a " + copy,
            "get /docs/a " + folder,
            "rm /docs/a",
            "rm /docs/a",
            "get /docs/a " + copy);

    assertThat(printed)
        .containsPattern("5 +1 +\\d +/docs/a")
        .containsSubsequence(
            "stored",
            "a path looks like",
            "wrote",
            "no regular file",
            "removed",
            "NoSuchFile",
            "NoSuchFile");
    assertThat(printed).contains("set LC_ALL", "there is no local file");
    assertThat(target).hasContent("hello");
    assertThat(Files.getPosixFilePermissions(target)).hasSize(2);
    assertThat(folder.toFile().list()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Block.BYTES, 4 << 20, (1 << 20) + 1})
  void fileOfAnyLengthArrivesWhole(int length) throws IOException {
    byte[] content = put("/lengths/" + length, length);

    assertThat(Arrays.equals(get("/lengths/" + length), content)).isTrue();
  }

  @Test
  @Tag("long")
  void corruptReplicasAreReplacedWithoutACommand() throws IOException {
    byte[] content = put("/corrupt", 3 * Block.BYTES);
    Chunk chunk = client.chunksOf("/corrupt").get(0);
    List<String> holders = system.holders(chunk);
    byte[] intact = Files.readAllBytes(system.fileOf(holders.get(0), chunk));

    system.corrupt(holders.get(0), chunk, 100);
    Files.delete(system.fileOf(holders.get(1), chunk));

    eventually(() -> {
      List<Path> replicas = replicasOf(chunk);
      for (Path replica : replicas) {
        if (!Arrays.equals(Files.readAllBytes(replica), intact)) {
          return false;
        }
      }
      return replicas.size() == Chunk.REPLICAS;
    });
    assertThat(Arrays.equals(get("/corrupt"), content)).isTrue();
  }

  @Test
  @Tag("long")
  void serverThatMissedANewVersionNeverDeliversTheOldOne() throws IOException {
    put("/versions", 1_000);
    Chunk old = client.chunksOf("/versions").get(0);
    String absent = system.holders(old).get(0);
    Chunk foreign = new Chunk(new ChunkId(old.id().namespace() + 1, 1, 0), 1, List.of());
    Files.copy(system.fileOf(absent, old), system.fileOf(absent, foreign));

    launcher.kill(absent);
    byte[] current = put("/versions", 2_000);
    launcher.restart(absent);

    assertThat(get("/versions")).isEqualTo(current);
    eventually(() -> replicasOf(old).isEmpty());
    assertThat(replicasOf(foreign)).as("a chunk of another file system").hasSize(1);
  }

  @Test
  @Tag("long")
  void chunksThatAreNewerThanTheNamespaceAreKept() throws IOException {
    put("/restored/before", 10);
    Chunk known = client.chunksOf("/restored/before").get(0);
    Chunk newer =
        new Chunk(
            new ChunkId(known.id().namespace(), known.id().upload() + (1L << 40), 0),
            10,
            List.of());
    String server = system.holders(known).get(0);

    Files.copy(system.fileOf(server, known), system.fileOf(server, newer));

    eventually(() -> {
      put("/restored/after", 10);
      return client.chunksOf("/restored/after").get(0).id().namespace() != known.id().namespace();
    });
    Chunk garbage = client.chunksOf("/restored/after").get(0);
    client.remove("/restored/after");
    eventually(() -> replicasOf(garbage).isEmpty());
    assertThat(replicasOf(newer)).hasSize(1);
  }

  @Test
  void failedUploadLeavesNoFile() {
    InputStream broken =
        new SequenceInputStream(
            new ByteArrayInputStream(new byte[1 << 20]),
            new InputStream() {
              @Override
              public int read() throws IOException {
                throw new IOException("the source broke");
              }
            });

    assertThatThrownBy(() -> client.put("/broken", broken)).hasMessage("the source broke");
    assertThat(client.list("/broken")).isEmpty();
  }

  @Test
  void everyFileIsWholeAfterTwoServersAndTheLeaderEnd() throws IOException {
    BreakIt.Result result = new BreakIt(system, SMALL).run(launcher, line -> {});
    Stream.of("m1", "m2", "m3", "s1", "s2", "s3", "s4", "s5", "s6")
        .filter(name -> !launcher.isAlive(name))
        .forEach(launcher::restart);

    assertThat(result.endangered()).isPositive();
    assertThat(result.files()).isGreaterThan(10);
    assertThat(result.reads()).isGreaterThan(20);
    assertThat(result.badFiles()).isZero();
  }
}
