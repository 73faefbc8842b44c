package io.ashlar.storage.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepairTest {
  private static final LsmOptions OPTIONS = LsmOptions.ofDefaults();

  @TempDir Path temporary;
  private Path corrupted;
  private Path saved;

  @BeforeEach
  void makeAStore() {
    corrupted = temporary.resolve("corrupted");
    saved = temporary.resolve("saved");
    try (LsmStore store = LsmStore.open(corrupted)) {
      store.put(bytes("owl"), bytes("night"));
      store.flush();
      store.put(bytes("lark"), bytes("morning"));
      store.delete(bytes("owl"));
    }
  }

  @Test
  void recoversIntactDataFromACorruptedStore() throws IOException {
    try (LsmStore store = LsmStore.open(corrupted)) {
      for (int i = 0; i < 1000; i++) {
        store.put(new byte[] {9, (byte) (i >> 8), (byte) i}, new byte[100]);
      }
      store.compact();
      store.put(bytes("wren"), bytes("noon"));
    }
    byte[] bytes = Files.readAllBytes(table());
    bytes[bytes.length / 2] ^= 1;
    Files.write(table(), bytes);
    Files.delete(corrupted.resolve("CURRENT"));

    List<String> report = LsmStore.repair(corrupted, saved, OPTIONS);

    assertThat(report)
        .hasSize(4)
        .anyMatch(line -> line.contains("manifest was not used"))
        .last()
        .asString()
        .contains("entries saved");
    try (LsmStore store = LsmStore.open(saved)) {
      assertThat(countEntries(store, new byte[] {9}))
          .as("all but those of one block")
          .isBetween(900, 999);
      assertThat(store.get(bytes("lark"))).asString().isEqualTo("morning");
      assertThat(store.get(bytes("wren"))).asString().isEqualTo("noon");
      assertThat(store.get(bytes("owl"))).isNull();
    }
  }

  @Test
  void recoversTheOtherTablesWhenOneIsDestroyed() throws IOException {
    Path lost = table();
    try (LsmStore store = LsmStore.open(corrupted)) {
      store.flush();
    }
    Files.write(lost, new byte[0]);

    assertThat(LsmStore.repair(corrupted, saved, OPTIONS))
        .anyMatch(line -> line.contains(lost.getFileName() + ": neither header nor footer"));

    try (LsmStore store = LsmStore.open(saved)) {
      assertThat(store.get(bytes("lark"))).asString().isEqualTo("morning");
    }
  }

  @Test
  void doesNotOverwriteAnExistingStore() {
    LsmStore.repair(corrupted, saved, OPTIONS);

    assertThatThrownBy(() -> LsmStore.repair(corrupted, saved, OPTIONS))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("holds a store");
  }

  @Test
  void failsIfThereIsNothingToRecover() {
    assertThatThrownBy(() -> LsmStore.repair(temporary, saved, OPTIONS))
        .isInstanceOf(StorageException.class)
        .hasMessage("there is nothing to save in " + temporary);

    assertThat(saved).doesNotExist();
  }

  private Path table() throws IOException {
    try (Stream<Path> files = Files.list(corrupted)) {
      return files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }

  private static int countEntries(LsmStore store, byte[] prefix) {
    int count = 0;
    try (LsmIterator iterator = store.iterator(ReadOptions.ofDefaults().prefix(prefix))) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        count++;
      }
    }
    return count;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
