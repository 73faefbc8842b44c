package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.FormatSample;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void readsThePagesAndReplaysTheLog() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);

    try (BTreeStore store = BTreeStore.open(directory);
        Snapshot snapshot = store.snapshot()) {
      TreeReader<Integer, String> texts =
          store.tree("texts", StorageCodec.ints(), StorageCodec.strings()).at(snapshot);
      for (int i = 0; i < 1_000; i++) {
        assertThat(texts.get(i)).isEqualTo("text " + i);
      }
      assertThat(texts.get(-1)).isEqualTo("overflow".repeat(10_000));
      assertThat(texts.get(-2)).isEqualTo("only in the log");
      assertThat(store.stats().recoveredCommits()).isOne();
    }
  }

  @Test
  void rejectsANewerFormatByName() throws Exception {
    FormatSample.extract("store-0.1.zip", directory, this::record);
    Path pages = directory.resolve("pages");
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(pages));
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.putInt(8, 2).array(), 0, 508);
    Files.write(pages, bytes.putInt(508, (int) checksum.getValue()).array());

    assertThatThrownBy(() -> BTreeStore.open(directory))
        .isExactlyInstanceOf(StorageException.class)
        .hasMessageContaining("has format 2, and this release reads format 1");
  }

  private void record() throws Exception {
    CrashFileSystem disk = CrashFileSystem.create();
    try (BTreeStore store = BTreeStore.open(disk.getPath("/store"))) {
      store.useTransaction(
          tx -> IntStream.range(0, 1_000).forEach(i -> texts(tx).put(i, "text " + i)));
      store.useTransaction(tx -> texts(tx).put(-1, "overflow".repeat(10_000)));
      store.checkpoint();
      store.useTransaction(tx -> texts(tx).put(-2, "only in the log"));

      // Closing the store would empty its log, so the sample is taken after a power loss.
      Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/store");
      FormatSample.copy(image, directory);
    }
  }

  private static TreeWriter<Integer, String> texts(Transaction tx) {
    return Stores.storeOf(tx).tree("texts", StorageCodec.ints(), StorageCodec.strings()).in(tx);
  }
}
