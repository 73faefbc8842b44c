package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.longs;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.process.ChildJvm;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Default options in a small container, whose heap the pages must not fill. */
@Tag("long")
class SmallHeapTest {
  @TempDir Path directory;

  /** Holds a part of the heap, writes rows of 1 KB, and halts as if it were killed. */
  static final class Application {
    static byte[][] ownData;

    public static void main(String[] arguments) {
      PrintStream results = System.out;
      System.setOut(System.err);
      ownData = new byte[16 * Integer.parseInt(arguments[1])][1 << 16];
      try {
        BTreeStore store = BTreeStore.open(Path.of(arguments[0]));
        SplittableRandom random = new SplittableRandom(1);
        for (int left = Integer.parseInt(arguments[2]); left > 0; left--) {
          store.useTransaction(tx ->
              random
                  .longs(Integer.parseInt(arguments[3]))
                  .forEach(key ->
                      store.tree("rows", longs(), bytes()).in(tx).put(key, new byte[1_000])));
        }
        results.println(store.tree("rows", bytes(), bytes()).size() + " rows");
      } catch (StorageException e) {
        results.println(e.getMessage());
      }
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void leavesHalfOfTheHeapToTheApplication() {
    assertThat(run(64, 32, 200, 200)).isEqualTo("40000 rows");
  }

  @Test
  void storeThatWasKilledWithALargeHeapOpensWithASmallOne() {
    run(512, 0, 150, 200);

    assertThat(run(24, 0, 0, 0)).isEqualTo("30000 rows");
  }

  @Test
  void saysWhatItNeedsIfOneLoggedTransactionDoesNotFit() {
    run(512, 0, 1, 14_000);

    assertThat(run(24, 0, 0, 0))
        .contains("the heap is too small", "four times its largest transaction");
    assertThat(run(80, 0, 0, 0)).isEqualTo("14000 rows");
  }

  private String run(int heapMegabytes, int ownMegabytes, int transactions, int rowsEach) {
    try (ChildJvm child =
        ChildJvm.builder(Application.class)
            .jvmArguments(
                "-Xmx" + heapMegabytes + "m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments(directory.toString(), "" + ownMegabytes, "" + transactions, "" + rowsEach)
            .timeLimit(Duration.ofMinutes(5))
            .start()) {
      return child.awaitAcknowledged(1).get(0);
    }
  }
}
