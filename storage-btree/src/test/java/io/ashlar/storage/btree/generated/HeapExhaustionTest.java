package io.ashlar.storage.btree.generated;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The heap can run out after a commit has been logged. Fails if the next commit then reuses its
 * number, because the store would never open again.
 */
@Tag("long")
@Tag("generated")
class HeapExhaustionTest {
  @Test
  void storeReopensWithAllAcknowledgedCommits(@TempDir Path folder) {
    try (ChildJvm child =
        ChildJvm.builder(Search.class)
            .jvmArguments("-Xmx24m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .jvmArguments("-XX:-UseTLAB", "-XX:MarkSweepDeadRatio=0") // makes the free heap exact
            .arguments(folder.toString())
            .timeLimit(Duration.ofMinutes(5))
            .start()) {
      assertThat(child.awaitExit()).isZero();

      for (String trial :
          child.acknowledged().stream().filter(line -> line.startsWith("trial")).toList()) {
        String[] nameAndOrders = trial.split(" ");
        for (String ending : new String[] {"killed", "closed"}) {
          try (BTreeStore store =
              BTreeStore.open(folder.resolve(nameAndOrders[0]).resolve(ending))) {
            long orders = store.tree("orders", bytes(), bytes()).size();
            long archived = store.tree("archive", bytes(), bytes()).size();
            assertThat(orders).isEqualTo(Long.parseLong(nameAndOrders[1]));
            assertThat(archived).isIn(0L, 5_000L);
          }
        }
      }
      assertThat(child.acknowledged()).contains("out of memory");
    }
  }

  /** Bisects the free heap to make the last large allocation of a commit fail. */
  static final class Search {
    private static Object[] ballast;
    private static byte[] reserved;

    public static void main(String[] arguments) throws IOException {
      int failing = 0;
      int fitting = 2 << 20; // The first trial has enough memory to load all classes.
      while (fitting - failing > 512) {
        int freeBytes = (failing + fitting) / 2;
        if (commitFits(Path.of(arguments[0], "trial" + freeBytes), freeBytes)) {
          fitting = freeBytes;
        } else {
          System.out.println("out of memory");
          failing = freeBytes;
        }
      }
    }

    private static boolean commitFits(Path trial, int freeBytes) throws IOException {
      Path directory = trial.resolve("closed");
      try (BTreeStore store =
          BTreeStore.open(directory, BTreeOptions.builder().memoryBytes(4 << 20).build())) {
        IntStream.range(0, 10).forEach(batch -> put(store, "archive", 500 * batch, 500));
        store.checkpoint();
        put(store, "settings", 0, 1);
        boolean fits = deleteArchive(store, freeBytes);
        try {
          put(store, "orders", 0, 1);
          System.out.println(trial.getFileName() + " 1");
        } catch (StorageException readOnly) {
          System.out.println(trial.getFileName() + " 0");
        }
        try (Stream<Path> files = Files.walk(directory)) {
          for (Path file :
              files.filter(path -> Files.isRegularFile(path) || Files.isDirectory(path)).toList()) {
            Files.copy(file, trial.resolve("killed").resolve(directory.relativize(file)));
          }
        }
        return fits;
      }
    }

    private static boolean deleteArchive(BTreeStore store, int freeBytes) {
      try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
        store.tree("archive", bytes(), bytes()).in(tx).clear();
        try {
          fillHeapExcept(freeBytes);
          tx.commit();
          return true;
        } catch (OutOfMemoryError
            | InternalError e) { // The latter wraps it while a lambda is linked.
          return false;
        } finally {
          ballast = null;
        }
      }
    }

    private static void fillHeapExcept(int freeBytes) {
      reserved = new byte[freeBytes];
      int length = 1 << 16;
      while (length > 0) {
        try {
          Object[] link = new Object[length];
          link[0] = ballast;
          ballast = link;
        } catch (OutOfMemoryError full) {
          length /= 16;
        }
      }
      reserved = null;
    }

    private static void put(BTreeStore store, String tree, int first, int count) {
      store.useTransaction(tx ->
          IntStream.range(first, first + count)
              .forEach(key -> store.tree(tree, ints(), bytes()).in(tx).put(key, new byte[1_500])));
    }
  }
}
