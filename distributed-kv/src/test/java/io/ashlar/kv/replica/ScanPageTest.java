package io.ashlar.kv.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.ScanOptions;
import io.ashlar.kv.storage.MemoryStore;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScanPageTest {
  private static final int BUCKET = 1;
  private static final int PARTITIONS = 1;
  private static final int KEY_BYTES = 10_000;

  private final Shard shard =
      new MemoryStore(new MemoryBudget(1 << 30)).open(BUCKET, 0, BucketStorage.MEMORY);

  private static byte[] key(int number) {
    return KeyLayout.of(BUCKET, PARTITIONS, ByteBuffer.allocate(KEY_BYTES).putInt(number).array());
  }

  private void store(int number, Cell cell) {
    shard.replace(key(number), null, cell.stamp(shard.high() + 1, 1, 0));
  }

  /** The keys have 10 MB, and the replica serves no other call while it reads a page. */
  @Test
  void readsAtMostFourMegabytesOfOmittedKeysForOnePage() {
    for (int number = 0; number < 1_000; number++) {
      store(number, Cell.tombstone());
    }
    store(1_000, Cell.value(new byte[1], Cell.NEVER));

    List<List<Entries.Entry>> pages = readAllPages();

    assertThat(pages).hasSize(3);
    assertThat(pages.stream().flatMap(List::stream))
        .filteredOn(entry -> !entry.cell().isTombstone())
        .extracting(Entries.Entry::key)
        .containsExactly(key(1_000));
  }

  private List<List<Entries.Entry>> readAllPages() {
    List<List<Entries.Entry>> pages = new ArrayList<>();
    boolean isLast = false;
    while (!isLast) {
      byte[] after = pages.isEmpty() ? shard.prefix : pages.getLast().getLast().key();
      ScanPage page = ScanPage.read(shard, after, ScanOptions.ENTRIES.withoutTombstones());
      ByteInput body = Fields.input(page.body().toByteArray());
      isLast = Fields.readBoolean(body);
      pages.add(Entries.read(body, BUCKET, PARTITIONS));
    }
    return pages;
  }
}
