package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes, opens and asks tables in one line each. */
final class SampleTable {
  private SampleTable() {}

  static TableOptions options() {
    return TableOptions.of(KeyComparator.bytewise());
  }

  static TableSummary write(
      Path path, TableOptions options, List<SampleEntry> entries, RangeTombstone... ranges) {
    try (AppendableFile file = AppendableFile.create(path);
        TableWriter writer = new TableWriter(file, options, new TableBuffers())) {
      for (SampleEntry entry : entries) {
        byte[] key = entry.key();
        byte[] value = entry.value();
        writer.add(key, 0, key.length, entry.trailer(), value, 0, value.length);
      }
      for (RangeTombstone range : ranges) {
        writer.addRangeTombstone(range);
      }
      return writer.finish();
    }
  }

  static TableReader open(Path path, TableOptions options) {
    return open(path, options, new BlockCache(1 << 20));
  }

  static TableReader open(Path path, TableOptions options, BlockCache cache) {
    return TableReader.open(ReadableFile.open(path), cache, options);
  }

  /** The newest entry that a reader of a sequence number sees. */
  static @Nullable SampleEntry get(
      TableReader table, KeyComparator order, byte[] key, long sequence) {
    FoundEntry found = new FoundEntry();
    boolean there =
        table.mayContain(key, order.head(key, 0, key.length), KeyHash.of(key, 0, key.length))
            && table.get(
                key, 0, key.length, order.head(key, 0, key.length), Trailer.seek(sequence), found);
    return there ? SampleEntry.of(key, found) : null;
  }
}
