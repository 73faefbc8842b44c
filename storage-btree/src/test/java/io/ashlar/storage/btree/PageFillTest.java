package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.longs;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Four equal entries once split into three and one, which left pages of large entries mostly empty.
 */
class PageFillTest {
  private static final int PAGE_BYTES = 4_096;

  @ParameterizedTest
  @ValueSource(ints = {100, 300, 500, 700, 900, 1_024, 1_300, 1_500, 3_000})
  void randomKeysFillAboutTwoThirdsOfThePlacesAndAscendingKeysNearlyAll(int valueBytes) {
    // An entry also has its key and a few bytes of overhead.
    int placesPerPage = PAGE_BYTES / (valueBytes + 16);
    int entries = 300 * placesPerPage;

    assertThat(300.0 / pagesOf(new SplittableRandom(1).longs(entries), valueBytes))
        .isGreaterThan(0.63);
    assertThat(300.0 / pagesOf(LongStream.range(0, entries), valueBytes)).isGreaterThan(0.95);
  }

  private static long pagesOf(LongStream keys, int valueBytes) {
    try (BTreeStore store = BTreeStore.open(Stores.directory(CrashFileSystem.create()))) {
      keys.forEach(key -> store.tree("t", longs(), bytes()).put(key, new byte[valueBytes]));
      store.checkpoint();
      BTreeStats stats = store.stats();
      return (stats.fileBytes() - stats.freeBytes() - stats.oldVersionBytes()) / PAGE_BYTES;
    }
  }
}
