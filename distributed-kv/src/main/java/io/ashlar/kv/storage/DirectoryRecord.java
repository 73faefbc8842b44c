package io.ashlar.kv.storage;

import io.ashlar.kv.protocol.Fields;
import io.ashlar.network.bytes.ByteInput;

/**
 * The owner of a directory, and how complete its data is.
 *
 * <p>The incarnations are only claims. The cluster knows which incarnation has served last, so an
 * older copy of a directory is detected.
 *
 * @param synced the latest incarnation whose fsynced writes are all still present
 * @param buffered the latest incarnation whose writes are all still present, even the unsynced ones
 * @param bootId identifies the machine's boot; empty if unknown
 * @param isClosed whether everything was synced at the end
 */
record DirectoryRecord(
    String cluster, String name, long synced, long buffered, String bootId, boolean isClosed) {
  private static final int FORMAT = 4;

  /** Returns the record of the next start. Unsynced writes survive only while the machine runs. */
  DirectoryRecord started(String boot) {
    boolean hasKeptAll = isClosed || (!boot.isEmpty() && boot.equals(bootId));
    return new DirectoryRecord(
        cluster,
        name,
        synced,
        hasKeptAll ? buffered : ShardStore.NO_INCARNATION,
        boot,
        /* isClosed= */ false);
  }

  DirectoryRecord complete(long incarnation) {
    return new DirectoryRecord(
        cluster, name, incarnation, incarnation, bootId, /* isClosed= */ false);
  }

  DirectoryRecord closed() {
    return new DirectoryRecord(cluster, name, synced, buffered, bootId, /* isClosed= */ true);
  }

  byte[] encode() {
    return Fields.encode(out -> {
      out.writeByte(FORMAT);
      out.writeText(cluster);
      out.writeText(name);
      out.writeVarint(synced);
      out.writeVarint(buffered);
      out.writeText(bootId);
      Fields.writeBoolean(out, isClosed);
    });
  }

  static DirectoryRecord decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    Fields.requireVersion(in, FORMAT, "the directory");
    return new DirectoryRecord(
        Fields.readText(in),
        Fields.readText(in),
        in.readVarint(),
        in.readVarint(),
        Fields.readText(in),
        Fields.readBoolean(in));
  }
}
