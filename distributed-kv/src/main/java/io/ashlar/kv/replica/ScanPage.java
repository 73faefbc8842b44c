package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.Entries;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.ScanOptions;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteOutput;

/** One replica's response to a {@code SCAN}. Confined to the thread of that replica. */
final class ScanPage {
  private final ScanOptions options;
  private final boolean lacksTombstones;
  private final ByteOutput body;
  private long readableBytes;

  private ScanPage(Shard shard, byte[] after, ScanOptions options) {
    this.options = options;
    // A page without its tombstones may have to be requested again, so a few are not worth it.
    this.lacksTombstones = options.omitsTombstones() && shard.tombstones() > shard.values();
    this.readableBytes = options.readableBytes();
    Entries entries =
        options.omitsValues() || lacksTombstones
            ? new Entries()
            : new Entries((int) Math.min(shard.bytes(), options.pageBytes()));
    boolean isLast = tryFill(entries, shard, after);
    body = encode(options.looksAhead() && !isLast ? new Entries() : entries, isLast);
  }

  /** Reads the entries of a shard that follow a key. */
  static ScanPage read(Shard shard, byte[] after, ScanOptions options) {
    return new ScanPage(shard, after, options);
  }

  ByteOutput body() {
    return body;
  }

  boolean lacksTombstones() {
    return lacksTombstones;
  }

  /** Adds the entries after a key, and returns whether all of them fit. */
  private boolean tryFill(Entries entries, Shard shard, byte[] after) {
    if (lacksTombstones && shard.values() == 0) {
      return true;
    } else if (options.looksAhead() && shard.bytes() > readableBytes) {
      return false;
    }
    return shard.scan(after, (key, cell) -> tryAdd(entries, key, cell));
  }

  private boolean tryAdd(Entries entries, byte[] key, Cell cell) {
    if (readableBytes <= 0) {
      return false;
    }
    readableBytes -= key.length + cell.length;
    // The next page begins after the last entry of this one, so even a tombstone is sent there.
    if (lacksTombstones && cell.isTombstone() && readableBytes > 0) {
      return true;
    }
    boolean isCut = options.omitsValues() && !cell.isTombstone() && !cell.hasSiblings();
    Cell sent = isCut ? cell.copyWithoutValue() : cell;
    boolean fits = entries.fits(sent, options.pageBytes());
    if (fits) {
      entries.add(key, sent);
    }
    return fits;
  }

  private static ByteOutput encode(Entries entries, boolean isLast) {
    ByteOutput out = new ByteOutput(Byte.BYTES + entries.size());
    Fields.writeBoolean(out, isLast);
    entries.writeTo(out);
    return out;
  }
}
