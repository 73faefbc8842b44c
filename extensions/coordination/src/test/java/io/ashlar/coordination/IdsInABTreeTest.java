package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three kinds of ids as primary keys: the table of {@code docs/design.md}. All counts are exact.
 */
@Tag("long")
class IdsInABTreeTest {
  private static final int BATCH = 1_000;
  private static final int BATCHES = Tier.select(20, 100, 100);
  private static final int GENERATORS = 8;
  private static final long START_MILLIS = 1_767_225_600_000L;

  private final SplittableRandom random = new SplittableRandom(1);

  private record Cost(long pagesWritten, long treePages) {}

  /** Each generator makes one id in each millisecond. */
  private byte[] snowflake(int row) {
    return ByteBuffer.allocate(8)
        .putLong(SnowflakeId.compose(1_000_000 + row / GENERATORS, row % GENERATORS, 0))
        .array();
  }

  /** RFC 9562, section 5.4: 122 random bits. */
  private byte[] uuid4(int row) {
    return uuid(random.nextLong() & ~0xF000L | 0x4000);
  }

  /** RFC 9562, section 5.7: 48 bits of milliseconds, and 74 random bits. */
  private byte[] uuid7(int row) {
    return uuid((START_MILLIS + row / GENERATORS) << 16 | 0x7000 | random.nextInt(1 << 12));
  }

  private byte[] uuid(long high) {
    return ByteBuffer.allocate(16)
        .putLong(high)
        .putLong(random.nextLong() >>> 2 | Long.MIN_VALUE)
        .array();
  }

  /** Returns the pages that the last batch makes dirty, and those of the tree before it. */
  private static Cost insert(String kind, IntFunction<byte[]> ids) {
    try (BTreeStore store =
        BTreeStore.open(
            CrashFileSystem.create().getPath("/db"),
            BTreeOptions.builder().pageBytes(4096).build())) {
      Tree<byte[], byte[]> rows = store.tree("rows", StorageCodec.bytes(), StorageCodec.bytes());
      long before = 0;
      for (int batch = 0; batch < BATCHES; batch++) {
        if (batch == BATCHES - 1) {
          store.checkpoint();
          before = store.stats().pagesWritten();
        }
        List<byte[]> keys =
            IntStream.range(batch * BATCH, (batch + 1) * BATCH).mapToObj(ids).toList();
        store.useTransaction(tx -> keys.forEach(key -> rows.in(tx).put(key, new byte[8])));
      }
      store.checkpoint();
      Cost cost = new Cost(store.stats().pagesWritten() - before, before);
      System.out.println(kind + ", " + BATCHES * BATCH + " rows: " + cost);
      return cost;
    }
  }

  @Test
  void randomKeysDirtyManyMorePagesThanOrderedOnes() {
    Cost snowflake = insert("Snowflake", this::snowflake);
    Cost uuid7 = insert("UUIDv7", this::uuid7);
    Cost uuid4 = insert("UUIDv4", this::uuid4);

    assertThat(uuid4.pagesWritten).isGreaterThan(5 * uuid7.pagesWritten);
    assertThat(snowflake.pagesWritten).isLessThan(uuid7.pagesWritten);
    assertThat(snowflake.treePages).isLessThan(uuid7.treePages);
  }
}
