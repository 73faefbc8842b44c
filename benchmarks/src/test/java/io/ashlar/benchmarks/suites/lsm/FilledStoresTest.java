package io.ashlar.benchmarks.suites.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.benchmarks.harness.fork.SharedFolder;
import io.ashlar.benchmarks.suites.lsm.StoreReadBenchmark.Filled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the forks of the read benchmarks do before they measure. */
class FilledStoresTest {
  private static final int KEYS = 1_000;

  @TempDir private Path shared;

  @Test
  void fillsAStoreForAForkThatIsAlone() {
    assertThat(readOnce()).hasSize(Entries.VALUE_BYTES);
  }

  @Test
  void givesEachForkOfARunACopyOfTheStoreThatTheFirstOneFilled() throws IOException {
    String[] property = SharedFolder.flag(shared).substring("-D".length()).split("=", 2);
    System.setProperty(property[0], property[1]);
    try {
      readOnce();
      List<Path> afterTheFirst = filled();
      readOnce();

      assertThat(afterTheFirst).hasSize(1);
      assertThat(filled()).isEqualTo(afterTheFirst);
    } finally {
      System.clearProperty(property[0]);
    }
  }

  private List<Path> filled() throws IOException {
    try (Stream<Path> stores = Files.list(shared)) {
      return stores.toList();
    }
  }

  /** As a fork does: it fails where a key is missing. */
  private static byte[] readOnce() {
    Filled state = new Filled();
    state.adapter = AshlarStore.class.getName();
    state.keys = KEYS;
    state.fill();
    try {
      return new StoreReadBenchmark().get(state, new Requests());
    } finally {
      state.delete();
    }
  }
}
