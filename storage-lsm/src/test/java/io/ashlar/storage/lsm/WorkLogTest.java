package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.storage.lsm.background.WorkLog;
import io.ashlar.storage.lsm.compaction.CompactionReason;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The store says why it writes tables: in its log, its statistics and its meters. */
@Isolated("changes the level of a logger")
class WorkLogTest extends InMemoryStoreFixture {
  private static final Path OPERATIONS = Path.of("docs/operations.md");

  private LogCapture log;

  @BeforeEach
  void captureTheLog() {
    log = LogCapture.of(WorkLog.class).quiet().level(Level.DEBUG);
  }

  @AfterEach
  void restoreTheLogger() {
    log.close();
  }

  private LsmStore runWithDeletions() {
    LsmStore store = LsmStore.open(directory, options().memoryBytes(64 << 20).build());
    IntStream.range(0, 40_000).forEach(i -> store.put(key(i), noise(i, 1000)));
    store.deleteRange(key(0), key(8_000));
    IntStream.range(8_000, 40_000).filter(i -> i % 10 > 0).forEach(i -> store.delete(key(i)));
    store.flush();
    store.compact();
    return store;
  }

  /** The page shows this run on a real disk, so only the durations differ. */
  @Test
  void theOperationsPageShowsTheLogOfARunWithDeletions() throws IOException {
    runWithDeletions().close();

    List<String> shown =
        Files.readAllLines(OPERATIONS).stream()
            .filter(line -> line.startsWith("/data/events: "))
            .map(WorkLogTest::work)
            .toList();
    assertThat(log.messages()).map(WorkLogTest::work).containsSubsequence(shown);
    assertThat(shown)
        .anyMatch(line -> line.startsWith("obsolete_tables"))
        .anyMatch(line -> line.startsWith("dead_data"));
  }

  /** Returns a line without the store's name and the duration. */
  private static String work(String line) {
    return line.substring(line.indexOf(": ") + 2, line.lastIndexOf(" in "));
  }

  @Test
  void theBytesAreCountedByReason() {
    try (LsmStore store = runWithDeletions()) {
      SimpleMeterRegistry registry = new SimpleMeterRegistry();
      new LsmMetrics(store).bindTo(registry);

      Map<String, Long> bytes = store.stats().tableBytesByReason();

      assertThat(bytes.get("flush")).isBetween(39_000_000L, 41_000_000L);
      assertThat(bytes.get("dead_data")).isPositive();
      assertThat(bytes.get("manual")).isEqualTo(store.stats().tableBytes());
      assertThat(bytes.get("obsolete_tables")).isZero();
      for (FunctionCounter meter : registry.get("ashlar.lsm.compaction").functionCounters()) {
        assertThat((long) meter.count()).isEqualTo(bytes.get(meter.getId().getTag("reason")));
      }
      assertThat(registry.get("ashlar.lsm.dead").gauge().value()).isZero();
    }
  }

  @Test
  void theOperationsPageExplainsEveryReason() throws IOException {
    String page = Files.readString(OPERATIONS);

    for (CompactionReason reason : CompactionReason.values()) {
      assertThat(page).contains("`" + reason.label() + "`");
    }
  }
}
