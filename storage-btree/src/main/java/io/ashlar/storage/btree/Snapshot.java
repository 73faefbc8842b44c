package io.ashlar.storage.btree;

import io.ashlar.storage.btree.mvcc.Engine;
import io.ashlar.storage.btree.mvcc.SnapshotState;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.KeyCodecCheck;

/**
 * A consistent, read-only view of all trees as of one commit. A snapshot never waits for writers,
 * never blocks them, and never conflicts. While it is open, the store keeps at most one old version
 * of each page for it. Thread-safe, except for its cursors.
 */
public final class Snapshot extends ReadView {
  Snapshot(Engine engine, KeyCodecCheck keyCodecs) {
    super(new SnapshotState(engine), keyCodecs);
  }

  @Override
  public TreeReader<byte[], byte[]> tree(String name) {
    return new TreeReader<>(state, name, TreeReader.BYTES, TreeReader.BYTES);
  }

  @Override
  public <K, V> TreeReader<K, V> tree(String name, StorageCodec<K> keys, StorageCodec<V> values) {
    TreeReader<K, V> tree = new TreeReader<>(state, name, keys, values);
    keyCodecs.require(name, keys, tree::firstCommittedKey);
    return tree;
  }
}
