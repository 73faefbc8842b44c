package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.log.codec.CodecNote;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads the hidden notes on codecs, for the command-line tool. */
public final class StoredNotes {
  private StoredNotes() {}

  /** Returns the note of each tree that has one, without changing the store. */
  public static Map<String, CodecNote> read(Path directory) {
    try (Engine engine = Engine.open(directory, BTreeOptions.builder().readOnly(true).build())) {
      NotedTree stored = new NotedTree(engine.versions.latest().tree, new WriteSet());
      Map<String, CodecNote> notes = new HashMap<>();
      for (byte[] id : stored.noteIds(new byte[0], Integer.MAX_VALUE)) {
        notes.put(CodecNote.nameOf(id), CodecNote.decode(stored.note(id)));
      }
      return notes;
    }
  }
}
