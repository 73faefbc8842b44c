package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.mvcc.StoredNotes;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecNote;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the trees of a B+tree store. */
final class BTreeReader implements StoreReader {
  private final Map<String, CodecNote> notes;
  private final BTreeStore store;

  BTreeReader(Path directory) {
    notes = StoredNotes.read(directory);
    store = open(directory);
  }

  static BTreeStore open(Path directory) {
    return BTreeStore.open(directory, BTreeOptions.builder().readOnly(true).build());
  }

  @Override
  public List<String> names() {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.treeNames();
    }
  }

  @Override
  public CodecNote note(String name) {
    return notes.getOrDefault(name, CodecNote.NONE);
  }

  @Override
  public void scan(String name, byte[] prefix, Predicate<Entry> visitor) {
    try (Snapshot snapshot = store.snapshot()) {
      Cursor<byte[], byte[]> cursor =
          store
              .tree(name, StorageCodec.bytes(), StorageCodec.bytes())
              .at(snapshot)
              .cursor(prefix, null);
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        byte[] key = cursor.key();
        if (!StoreReader.startsWith(key, prefix)
            || !visitor.test(new Entry(key, cursor::value, Optional.empty()))) {
          return;
        }
      }
    }
  }

  @Override
  public void close() {
    store.close();
  }
}
