package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.longs;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Another program copies an open store and fills the real disk, while the store writes without
 * fsync. Even overwriting the log then needs space: btrfs always copies on write, and XFS does so
 * for the blocks that {@code cp} has shared with the copy. The test fails if the log is mapped
 * there, because the JVM would skip those writes, and report that only after several of them had
 * been acknowledged.
 *
 * <p>The store runs in a child process, which mounts an image file in a namespace of its own.
 */
@Tag("long")
class FullCopyOnWriteContractTest {
  private static final int ROUNDS = 4;

  @TempDir private Path folder;

  enum Engine {
    BTREE,
    LSM
  }

  enum FileSystem {
    BTRFS("mkfs.btrfs", "btrfs-progs", 150),
    XFS("mkfs.xfs", "xfsprogs", 300);

    final String formatter;
    final String debianPackage;

    /** The size of the image, which is close to the minimum that the formatter accepts. */
    final int mebibytes;

    FileSystem(String formatter, String debianPackage, int mebibytes) {
      this.formatter = formatter;
      this.debianPackage = debianPackage;
      this.mebibytes = mebibytes;
    }
  }

  @ParameterizedTest
  @CsvSource({"BTRFS, BTREE", "BTRFS, LSM", "XFS, BTREE", "XFS, LSM"})
  void fullDiskLosesNoAcknowledgedWrite(FileSystem fileSystem, Engine engine) throws Exception {
    assumeTrue(canMount(fileSystem), "needs root, a loop device and " + fileSystem.debianPackage);

    int status =
        runOnNew(
            fileSystem,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            Rounds.class.getName(),
            engine.name(),
            folder.resolve("disk").toString());

    List<String> output = Files.readAllLines(folder.resolve("output"));
    assertThat(status).as(String.join("\n", output)).isZero();
    assertThat(output).filteredOn(line -> line.startsWith("lost 0 of ")).hasSize(ROUNDS);
  }

  private boolean canMount(FileSystem fileSystem) throws InterruptedException {
    try {
      return runOnNew(fileSystem, "true") == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Mounts an empty file system at {@code disk}, runs a command, and returns its exit status. The
   * mount hides a tmpfs, which the JDK mistakes for the directory's file system.
   */
  private int runOnNew(FileSystem fileSystem, String... command)
      throws IOException, InterruptedException {
    String script =
        """
        image=$0/image-$$ formatter=$1 size=$2 && shift 2
        truncate -s "$size" "$image" && "$formatter" -q "$image" && mkdir -p "$0/disk" &&
          mount -t tmpfs hidden "$0/disk" && mount -o loop "$image" "$0/disk" && exec "$@"
        """;
    List<String> line =
        new ArrayList<>(List.of("unshare", "-m", "sh", "-c", script, folder.toString()));
    line.addAll(List.of(fileSystem.formatter, fileSystem.mebibytes + "m"));
    line.addAll(List.of(command));
    Process child =
        new ProcessBuilder(line)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile())
            .start();
    try {
      assertThat(child.waitFor(10, TimeUnit.MINUTES)).as("the child has ended").isTrue();
      return child.exitValue();
    } finally {
      child.destroyForcibly();
    }
  }

  private record Store(LongConsumer put, LongPredicate contains, Runnable close) {
    static Store open(Engine engine, Path directory) {
      if (engine == Engine.LSM) {
        WriteOptions buffered = WriteOptions.ofDefaults().with(Durability.OS_BUFFERED);
        LsmStore store =
            LsmStore.open(directory, LsmOptions.builder().writeOptions(buffered).build());
        return new Store(
            key -> store.put(longs().encode(key), new byte[8]),
            key -> store.get(longs().encode(key)) != null,
            store::close);
      }
      BTreeOptions options = BTreeOptions.builder().durability(Durability.OS_BUFFERED).build();
      BTreeStore store = BTreeStore.open(directory, options);
      Tree<Long, Long> tree = store.tree("numbers", longs(), longs());
      return new Store(key -> tree.put(key, key), tree::containsKey, store::close);
    }
  }

  static final class Rounds {
    /** Far more writes than fit into the space that is left after the disk has been filled. */
    private static final int MAX_WRITES = 5_000_000;

    public static void main(String[] arguments) throws Exception {
      Engine engine = Engine.valueOf(arguments[0]);
      Path disk = Path.of(arguments[1]);
      for (int round = 0; round < ROUNDS; round++) {
        Path directory = disk.resolve("store" + round);
        Store store = Store.open(engine, directory);
        int before = 2_000 + 300 * round;
        LongStream.range(0, before).forEach(store.put);

        Path copy = disk.resolve("copy" + round);
        run("cp", "-r", "--reflink=always", directory.toString(), copy.toString());
        Path filler = fill(disk);
        long acknowledged = writeUntilRejected(store, before);
        try {
          store.close.run();
        } catch (StorageException full) {
          // Closing writes too, and may report the full disk.
        }
        Files.delete(filler);
        run("rm", "-r", copy.toString());
        writeBack(disk);

        Store reopened = Store.open(engine, directory);
        long lost = LongStream.range(0, acknowledged).filter(reopened.contains.negate()).count();
        reopened.close.run();
        System.out.println("lost " + lost + " of " + acknowledged + " writes");
      }
    }

    /** Returns the first key that the store has rejected. */
    private static long writeUntilRejected(Store store, long firstKey) {
      for (long key = firstKey; key < MAX_WRITES; key++) {
        try {
          store.put.accept(key);
        } catch (StorageException full) {
          return key;
        }
      }
      throw new AssertionError("the disk never became full");
    }

    /** Takes all free space, and returns the file that holds it. */
    private static Path fill(Path disk) throws IOException, InterruptedException {
      Path filler = disk.resolve("filler");
      try (FileChannel file = FileChannel.open(filler, CREATE, WRITE)) {
        for (int bytes : new int[] {1 << 20, 4_096}) {
          try {
            while (true) {
              file.write(ByteBuffer.allocate(bytes));
            }
          } catch (IOException full) {
            writeBack(disk);
          }
        }
      }
      return filler;
    }

    /** Does what the kernel does every half minute. Overwriting a clean page needs a new block. */
    private static void writeBack(Path disk) throws IOException, InterruptedException {
      new ProcessBuilder("sync", "-f", disk.toString()).inheritIO().start().waitFor();
    }

    private static void run(String... command) throws IOException, InterruptedException {
      assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }
  }
}
