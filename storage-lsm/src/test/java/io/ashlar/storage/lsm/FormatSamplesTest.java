package io.ashlar.storage.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void readsTheManifestTheTablesAndTheirTombstones() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);

    try (LsmStore store = LsmStore.open(directory)) {
      store.verify();
      for (int i = 1_000; i < 2_000; i++) {
        boolean isDeleted = i == 1_007 || i >= 1_900;
        assertThat(store.get(bytes("key " + i))).isEqualTo(isDeleted ? null : bytes("value " + i));
      }
      assertThat(store.get(bytes("last"))).isEqualTo(bytes("after the flush"));
    }
  }

  private void record() throws Exception {
    try (LsmStore store = LsmStore.open(directory)) {
      for (int i = 1_000; i < 2_000; i++) {
        store.put(bytes("key " + i), bytes("value " + i));
      }
      store.compact();
      store.delete(bytes("key 1007"));
      store.deletePrefix(bytes("key 19"));
      store.flush();
      store.put(bytes("last"), bytes("after the flush"));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
