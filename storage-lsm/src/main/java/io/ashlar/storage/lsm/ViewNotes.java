package io.ashlar.storage.lsm;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.CodecNotes;
import io.ashlar.storage.log.codec.CodecUse;
import io.ashlar.storage.log.codec.NotedEntries;
import io.ashlar.storage.lsm.entry.NoteKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link CodecNotes} to typed views. Thread-safe. The commit pipeline calls {@link
 * #needsNotes} and {@link #addNotes} under its lock.
 */
final class ViewNotes {
  /** Bounds the memory if names keep changing while nothing is written. */
  private static final int MAX_RAW_WRITERS = 1_024;

  private final CodecNotes notes = new CodecNotes();
  private final Reads reads;
  private final LongSupplier visible;

  /**
   * The views, by name, that have handed out a raw key and may lack their note. A write with such a
   * key does not name its view, so the next write of any key stores the notes.
   */
  private final Map<String, CodecUse> rawWriters = new ConcurrentHashMap<>();

  ViewNotes(Reads reads, LongSupplier visible) {
    this.reads = reads;
    this.visible = visible;
  }

  CodecUse use(String name, StorageCodec<?> keys, StorageCodec<?> values) {
    return notes.use(name, keys, values);
  }

  /** Throws an exception if other codecs have written a view, as of a sequence number or now. */
  void requireReadable(CodecUse codecs, long sequence) {
    long position = sequence == Reads.NOW ? visible.getAsLong() : sequence;
    if (!notes.isKnownReadable(codecs, position)) {
      notes.requireReadable(codecs, position, new Entries(reads, sequence, Set.of()));
    }
  }

  void expectRawWrite(CodecUse writer) {
    if (!notes.isRecorded(writer) && rawWriters.size() < MAX_RAW_WRITERS) {
      rawWriters.put(writer.name(), writer);
    }
  }

  /** Returns whether a batch needs {@link #addNotes}. */
  boolean needsNotes(WriteBatch batch) {
    if (!rawWriters.isEmpty() || batch.mayDropViews()) {
      return true;
    }
    if (!batch.writers().isEmpty()) { // An iterator would allocate an object for each raw write.
      for (CodecUse writer : batch.writers()) {
        if (!notes.isRecorded(writer)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Adds notes to a batch, which is about to follow all visible writes.
   *
   * @throws IllegalArgumentException if other codecs have written one of its views
   */
  void addNotes(WriteBatch batch) {
    long position = visible.getAsLong();
    if (batch.mayDropViews()) {
      notes.changesAfter(position);
    }
    List<CodecUse> writers = new ArrayList<>(batch.writers());
    if (!rawWriters.isEmpty() && !batch.onlyDeletes()) { // Deletions must work on a full disk.
      takeRawWriters(writers);
    }
    notes.record(
        writers,
        position,
        new Entries(reads, Reads.NOW, batch.clearedViews()),
        (id, note) -> batch.addHidden(NoteKeys.of(id), note));
    // A seek in each write to a view without its own note would hold up all other writers.
    writers.forEach(writer -> notes.assumeRecorded(writer, position));
  }

  private void takeRawWriters(List<CodecUse> writers) {
    writers.forEach(writer -> rawWriters.remove(writer.name()));
    for (CodecUse writer : List.copyOf(rawWriters.values())) {
      rawWriters.remove(writer.name());
      try {
        requireReadable(writer, Reads.NOW);
        writers.add(writer);
      } catch (IllegalArgumentException e) {
        // Other codecs were quicker. That must not fail a write that may have nothing to do with
        // it.
      }
    }
  }

  private record Entries(Reads reads, long sequence, Set<String> cleared) implements NotedEntries {
    @Override
    public byte @Nullable [] note(byte[] id) {
      return reads.get(NoteKeys.of(id), sequence);
    }

    @Override
    public List<byte[]> noteIds(byte[] from, int limit) {
      List<byte[]> ids = new ArrayList<>();
      ReadOptions range = ReadOptions.ofDefaults().from(NoteKeys.of(from)).to(NoteKeys.END);
      try (LsmIterator iterator = reads.iterator(range, sequence)) {
        for (iterator.seekToFirst(); iterator.isValid() && ids.size() < limit; iterator.next()) {
          ids.add(NoteKeys.idOf(iterator.key()));
        }
      }
      return ids;
    }

    @Override
    public boolean hasEntries(String name) {
      if (cleared.contains(name)) {
        return false;
      }
      ReadOptions view = ReadOptions.ofDefaults().prefix(KeySpace.prefixOf(name));
      try (LsmIterator iterator = reads.iterator(view, sequence)) {
        iterator.seekToFirst();
        return iterator.isValid();
      }
    }
  }
}
