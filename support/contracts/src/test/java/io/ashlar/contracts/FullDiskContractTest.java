package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Both engines fill a real file system with their default options, and free it by the documented
 * procedure. The runs take place in a child process, which mounts a small tmpfs in a namespace of
 * its own.
 */
@Tag("long")
class FullDiskContractTest {
  enum Engine {
    BTREE,
    LSM,
    /** Its reserve is a fraction of its data, as in a store of many gigabytes. */
    LSM_WITH_LITTLE_MEMORY
  }

  enum Shape {
    SMALL_ASCENDING,
    SMALL_RANDOM,
    LARGE
  }

  enum Deletion {
    RANGE,
    SCATTERED_KEYS
  }

  @Test
  @Timeout(1200)
  void deletingAndCompactingFreesAFullDisk(@TempDir Path mount) throws Exception {
    int step = Tier.select(7, 7, 1);
    requireRecoveries(
        mount, IntStream.iterate(0, run -> run < 36, run -> run + step).boxed().toList());
  }

  /**
   * A reopened LSM store flushes at once, so that flush and the compaction race for the reserve.
   */
  @Test
  @Timeout(1200)
  void compactionSucceedsWhicheverThreadFreesTheReserve(@TempDir Path mount) throws Exception {
    int lsmWithLargeValuesAndARestart = 21;
    requireRecoveries(mount, Collections.nCopies(40, lsmWithLargeValuesAndARestart));
  }

  private static void requireRecoveries(Path mount, List<Integer> runs) throws Exception {
    assumeTrue(
        canMount(mount), "needs unshare (util-linux) and the permission to create a namespace");
    Process child =
        inNamespace(
            mount,
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Runs.class.getName(),
            mount.toString(),
            runs.stream().map(String::valueOf).collect(Collectors.joining(",")));
    try {
      String output = new String(child.getInputStream().readAllBytes(), UTF_8);
      assertThat(child.waitFor()).as(output).isZero();
      assertThat(output.lines().filter(line -> line.startsWith("recovered"))).hasSameSizeAs(runs);
    } finally {
      child.destroyForcibly();
    }
  }

  private static boolean canMount(Path mount) throws InterruptedException {
    try {
      return inNamespace(mount, "true").waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  private static Process inNamespace(Path mount, String... command) throws IOException {
    List<String> line =
        new ArrayList<>(
            List.of(
                "unshare",
                "-rm",
                "sh",
                "-c",
                "mount -t tmpfs -o size=24m small \"$0\" && exec \"$@\"",
                mount.toString()));
    line.addAll(List.of(command));
    return new ProcessBuilder(line).redirectErrorStream(true).start();
  }

  /** The operations of an engine. A null value in a write deletes its key. */
  private record Store(
      Consumer<Map<Integer, byte[]>> write,
      IntConsumer deleteBelow,
      Predicate<Integer> contains,
      Runnable compact,
      Runnable close) {
    static Store open(Engine engine, Path directory) {
      return switch (engine) {
        case BTREE -> of(BTreeStore.open(directory));
        case LSM -> of(LsmStore.open(directory));
        case LSM_WITH_LITTLE_MEMORY ->
            of(LsmStore.open(directory, LsmOptions.builder().memoryBytes(2 << 20).build()));
      };
    }

    static Store of(BTreeStore store) {
      Tree<Integer, byte[]> tree = store.tree("t", ints(), bytes());
      return new Store(
          changes ->
              store.useTransaction(tx ->
                  changes.forEach((key, value) -> {
                    if (value == null) {
                      tree.in(tx).delete(key);
                    } else {
                      tree.in(tx).put(key, value);
                    }
                  })),
          end -> tree.deleteRange(null, end),
          key -> tree.containsKey(key),
          () -> {
            store.compact();
            store.verify();
          },
          store::close);
    }

    static Store of(LsmStore store) {
      return new Store(
          changes -> {
            WriteBatch batch = new WriteBatch();
            changes.forEach((key, value) -> {
              if (value == null) {
                batch.delete(ints().encode(key));
              } else {
                batch.put(ints().encode(key), value);
              }
            });
            store.write(batch);
          },
          end -> store.deleteRange(new byte[0], ints().encode(end)),
          key -> store.get(ints().encode(key)) != null,
          store::compact,
          store::close);
    }
  }

  static final class Runs {
    private static final int BATCH = 20;

    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0], "store");
      for (int run : Stream.of(arguments[1].split(",")).map(Integer::valueOf).toList()) {
        Engine engine = Engine.values()[run / 12];
        Shape shape = Shape.values()[run / 4 % 3];
        Deletion deletion = Deletion.values()[run / 2 % 2];
        boolean restarts = run % 2 == 1;
        Store store = Store.open(engine, directory);
        List<Integer> keys = fill(store, shape);
        if (restarts) {
          store.close.run();
          store = Store.open(engine, directory);
        }
        Set<Integer> deleted = deleteHalf(store, keys, deletion);
        store.compact.run();

        for (int key : keys) {
          if (store.contains.test(key) == deleted.contains(key)) {
            throw new AssertionError("key " + key + " in run " + run);
          }
        }
        store.write.accept(Map.of(0, new byte[1 << 20]));
        store.close.run();
        System.out.printf(
            "recovered: %s %s %s restart=%s entries=%s%n",
            engine, shape, deletion, restarts, keys.size());
        try (Stream<Path> files = Files.walk(directory)) {
          files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        }
      }
    }

    /**
     * Writes until the store has rejected ten batches, and returns the acknowledged keys in order.
     */
    private static List<Integer> fill(Store store, Shape shape) {
      SplittableRandom random = new SplittableRandom(1);
      Set<Integer> keys = new TreeSet<>();
      int rejections = 0;
      while (rejections < 10) {
        Map<Integer, byte[]> batch = new HashMap<>();
        for (int i = 0; i < BATCH; i++) {
          byte[] value = new byte[shape == Shape.LARGE ? 20_000 : 200];
          random.nextBytes(value);
          batch.put(shape == Shape.SMALL_ASCENDING ? keys.size() + i : random.nextInt(), value);
        }
        try {
          store.write.accept(batch);
          keys.addAll(batch.keySet());
        } catch (StorageException full) {
          rejections++;
        }
      }
      return List.copyOf(keys);
    }

    private static Set<Integer> deleteHalf(Store store, List<Integer> sorted, Deletion deletion) {
      List<Integer> keys = new ArrayList<>(sorted);
      int half = keys.size() / 2;
      if (deletion == Deletion.RANGE) {
        store.deleteBelow.accept(keys.get(half));
      } else {
        Collections.shuffle(keys, new Random(1));
        for (int from = 0; from < half; from += BATCH) {
          Map<Integer, byte[]> batch = new HashMap<>();
          keys.subList(from, Math.min(half, from + BATCH)).forEach(key -> batch.put(key, null));
          store.write.accept(batch);
        }
      }
      return new HashSet<>(keys.subList(0, half));
    }
  }
}
