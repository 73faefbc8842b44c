package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;

/**
 * The last bytes of a table's file, which readers read first.
 *
 * @param tombstones the location of the range tombstones
 * @param sample the location of the sample of entries
 * @param index the location of the index's top level
 * @param properties the location of the properties
 * @param uniqueId the file's id
 */
record TableFooter(
    BlockHandle tombstones,
    BlockHandle sample,
    BlockHandle index,
    BlockHandle properties,
    long uniqueId) {

  void write(ByteSink out) {
    int from = out.size();
    write(tombstones, out);
    write(sample, out);
    write(index, out);
    write(properties, out);
    out.putLong(uniqueId);
    out.putInt(TableLayout.VERSION);
    out.putInt(TableHeader.checksum(out.array(), from, out.size() - from));
    out.putLong(TableLayout.MAGIC);
  }

  private static void write(BlockHandle handle, ByteSink out) {
    out.putLong(handle.position());
    out.putInt(handle.length());
  }

  /**
   * Verifies and parses a footer.
   *
   * @throws StorageException if it was written by a newer version of this library
   */
  static TableFooter read(byte[] footer) {
    ByteSource in = new ByteSource(footer, 0, TableLayout.FOOTER_BYTES);
    TableFooter read =
        new TableFooter(
            readHandle(in), readHandle(in), readHandle(in), readHandle(in), in.readLong());
    int version = in.readInt();
    int expected = TableHeader.checksum(footer, 0, in.position());
    int found = in.readInt();
    long magic = in.readLong();
    if (magic != TableLayout.MAGIC || found != expected) {
      throw new CorruptionException(
          String.format("footer: magic=%x, checksum=%08x, expected %08x", magic, found, expected));
    }
    if (version != TableLayout.VERSION) {
      throw new StorageException(
          "table of format " + version + ", this library reads " + TableLayout.VERSION, null);
    }
    return read;
  }

  private static BlockHandle readHandle(ByteSource in) {
    return new BlockHandle(in.readLong(), in.readInt());
  }
}
