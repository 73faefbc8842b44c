package io.ashlar.storage.btree.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Stores;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.VerificationReport;
import io.ashlar.storage.log.Durability;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.KillCycles;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store in processes of its own: killed under load, and with far more data than heap. */
@Tag("generated")
class StoreProcessTest {
  private static final int WRITERS = 4;

  @TempDir Path directory;

  @Test
  void killOfFourWritersLosesNoAcknowledgedCommit() {
    int kills = Tier.select(1, 2, 50);
    ChildJvm.Builder writers =
        ChildJvm.builder(Writers.class)
            .jvmArguments("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
            .arguments(directory.toString());

    List<String> acknowledged =
        KillCycles.builder(writers, SeededRandom.of(1))
            .cycles(kills)
            .build()
            .run(lines -> {
              try (BTreeStore store = BTreeStore.open(directory, Writers.OPTIONS)) {
                Map<Integer, String> tickets = Stores.content(store);
                lines.forEach(line -> assertThat(tickets).containsKey(Integer.valueOf(line)));
                // Each commit adds a ticket and increments the counter, or does neither.
                assertThat(tickets.get(-1)).isEqualTo(Integer.toString(tickets.size() - 1));
                assertThat(store.verify().snapshotPages()).isZero();
              }
            });

    assertThat(acknowledged).doesNotHaveDuplicates();
    System.out.println(kills + " kills, " + acknowledged.size() + " acknowledged commits");
  }

  /** Takes numbered tickets indefinitely, and prints each number once it is committed. */
  static final class Writers {
    static final BTreeOptions OPTIONS = Stores.tiny().build();

    public static void main(String[] arguments) {
      BTreeStore store = BTreeStore.open(Path.of(arguments[0]), OPTIONS);
      Stores.inParallel(
          WRITERS,
          writer -> {
            while (true) {
              Integer ticket = store.inTransaction(Writers::takeTicket);
              System.out.println(ticket);
            }
          });
    }

    private static int takeTicket(Transaction tx) {
      int ticket = Integer.parseInt(Stores.tree(tx).getOrDefault(-1, "0"));
      Stores.tree(tx).put(ticket, "x".repeat(ticket * 31 % 300));
      Stores.tree(tx).put(-1, Integer.toString(ticket + 1));
      return ticket;
    }
  }

  /** Guards against this pitfall: reading the lock file admits a second process. */
  @Test
  @Tag("long")
  void secondProcessIsRejectedEvenAfterTheFirstHasReadItsOwnLockFiles() {
    try (ChildJvm owner =
        ChildJvm.builder(CopyingOwner.class)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .arguments(directory.toString())
            .start()) {
      owner.awaitAcknowledged(1);

      assertThatThrownBy(() -> BTreeStore.open(directory))
          .hasMessageContaining("is open in another process");

      owner.kill();
      BTreeStore.open(directory).close();
    }
  }

  /** Opens a store and reads all its files, which releases its POSIX locks. */
  static final class CopyingOwner {
    public static void main(String[] arguments) throws IOException {
      try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]));
          Stream<Path> files = Files.walk(Path.of(arguments[0]))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.readAllBytes(file);
        }
        System.out.println(store);
        System.in.read();
      }
    }
  }

  @Tag("long")
  @Test
  void holdsFarMoreDataThanHeap() {
    int dataMegabytes = Tier.select(160, 160, 5_000);
    int heapMegabytes = Tier.select(32, 32, 256);

    try (ChildJvm child =
        ChildJvm.builder(Loader.class)
            .jvmArguments("-Xmx" + heapMegabytes + "m", "-XX:+UseSerialGC")
            .arguments(directory.toString(), "" + dataMegabytes, "" + heapMegabytes)
            .timeLimit(Duration.ofMinutes(30))
            .start()) {
      assertThat(child.awaitExit()).isZero();
      System.out.println(child.acknowledged());
    }
  }

  /** Loads values of 1,000 bytes, changes rows all over them, reopens, and verifies everything. */
  static final class Loader {
    public static void main(String[] arguments) {
      Path directory = Path.of(arguments[0]);
      int rows = Integer.parseInt(arguments[1]) * 1_000;
      BTreeOptions options =
          BTreeOptions.builder()
              .memoryBytes((Long.parseLong(arguments[2]) << 20) / 4)
              .durability(Durability.OS_BUFFERED)
              .build();
      int stride = rows / 20_000;
      try (BTreeStore store = BTreeStore.open(directory, options)) {
        for (int key = 0; key < rows; key += 1_000) {
          Stores.put(store, key, key + 1_000, "x".repeat(1_000));
        }
        try (Snapshot before = store.snapshot()) {
          // One small transaction copies 80 MB of pages.
          store.useTransaction(
              tx -> IntStream.range(0, 20_000).forEach(i -> Stores.tree(tx).put(i * stride, "y")));
          assertThat(Stores.reader(before).get(stride)).hasSize(1_000);
        }
      }
      try (BTreeStore store = BTreeStore.open(directory, options);
          Snapshot snapshot = store.snapshot()) {
        long pagesToOpen = store.stats().pagesRead();
        assertThat(Stores.reader(snapshot).get(19_999 * stride)).isEqualTo("y");
        VerificationReport report = store.verify();
        assertThat(report.entries()).isEqualTo(rows);
        System.out.println(
            report
                + ", "
                + store.stats().fileBytes()
                + " bytes, opened with "
                + pagesToOpen
                + " pages");
      }
    }
  }
}
