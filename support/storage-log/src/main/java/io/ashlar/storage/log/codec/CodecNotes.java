package io.ashlar.storage.log.codec;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one store's trees or views from being used with codecs that would misread them.
 * Thread-safe, but the store must order the calls that change notes as it orders its writes.
 *
 * <p>The write of a name's first entry also stores a {@link CodecNote}. Notes are hidden entries of
 * the store, so they share the atomicity, snapshots and backups of the data that they describe.
 *
 * <p><b>A note counts only while its name has entries.</b> Deletions therefore need not look at it.
 * Instead, each new name removes the obsolete notes among a few others, which keeps their number
 * proportional to that of the names in use.
 *
 * <p><b>A note lists the versions of a record value's type</b> that have written entries. A value
 * does not name its own version, so a release checks it against each one that has parts which the
 * release lacks: see {@link CodecUse#requireReplaceable}.
 *
 * <p><b>A check is repeated only after a note has changed.</b> A <i>position</i> is the number of a
 * commit or a sequence number. A result holds for all positions from the last change on.
 *
 * <p>A note that cannot be read because of corruption counts as missing, so that the other entries
 * stay usable.
 */
public final class CodecNotes {
  /** Bounds the memory if names keep changing. A forgotten use is merely checked again. */
  private static final int MAX_USES = 1_024;

  /** With two for each new name, about half of the notes can be obsolete. */
  private static final int SAMPLED_NOTES = 2;

  private record UseKey(String name, CodecNote note) {}

  private final Map<UseKey, CodecUse> uses = new ConcurrentHashMap<>();

  /** The position of the last write that may have changed a note. Set before it is visible. */
  private volatile long changedAt;

  /** Returns the use of two codecs for a name. Reads nothing. */
  public CodecUse use(String name, StorageCodec<?> keys, StorageCodec<?> values) {
    if (uses.size() > MAX_USES) {
      uses.clear();
    }
    return uses.computeIfAbsent(
        new UseKey(name, CodecNote.of(keys, values)), key -> new CodecUse(name, key.note, values));
  }

  /** Returns whether codecs have already passed {@link #requireReadable} for a position. */
  public boolean isKnownReadable(CodecUse use, long position) {
    long lastChange = changedAt;
    return use.readableAfter == lastChange && position >= lastChange;
  }

  /**
   * Checks codecs against the stored note.
   *
   * @param entries the store as of the position, or later
   * @throws IllegalArgumentException if other codecs have written the entries
   */
  public void requireReadable(CodecUse use, long position, NotedEntries entries) {
    long lastChange = changedAt;
    try {
      CodecNote stored = storedNote(use, entries);
      if (!use.note.contradicts(stored)) {
        use.addVersions(stored.versions());
        if (position >= lastChange) {
          use.readableAfter = lastChange;
        }
      } else if (entries.keepsValues(use.name())) {
        use.note.requireCompatible(use.name(), stored);
      }
    } catch (CorruptionException e) {
      // A read of the corrupt entries reports it.
    }
  }

  /** Returns whether a name has entries but no note, so that any codecs may use it. */
  public static boolean isUnchecked(CodecUse use, NotedEntries entries) {
    return storedNote(use, entries).acceptsAnyCodecs() && entries.hasEntries(use.name());
  }

  private static CodecNote storedNote(CodecUse use, NotedEntries entries) {
    return CodecNote.decode(entries.note(CodecNote.idOf(use.name())));
  }

  /** Returns whether a write with these codecs is known to need no call of {@link #record}. */
  public boolean isRecorded(CodecUse writer) {
    return writer.recordedAfter == changedAt;
  }

  /**
   * Adds the notes that a write needs to that write.
   *
   * @param writers the codecs with which the write puts entries
   * @param position the position of the last write before it
   * @param entries the store as of that position
   * @param changes receives the id of a note, and its content or null to delete it
   * @throws IllegalArgumentException if other codecs have written the entries
   */
  public void record(
      Collection<CodecUse> writers,
      long position,
      NotedEntries entries,
      BiConsumer<byte[], byte @Nullable []> changes) {
    Map<String, CodecUse> firstWriters = new HashMap<>();
    for (CodecUse writer : writers) {
      CodecUse first = firstWriters.putIfAbsent(writer.name(), writer);
      if (first != null && !isUnchecked(writer, entries)) {
        writer.requireCompatible(first);
      }
    }
    Map<String, CodecNote> changed = new HashMap<>();
    for (CodecUse writer : writers) {
      try {
        if (!isRecorded(writer)) {
          plan(writer, position, entries, firstWriters.keySet(), changed);
        }
      } catch (CorruptionException e) {
        // The write itself may not need the corrupt entries.
      }
    }
    if (!changed.isEmpty()) {
      changesAfter(position);
      changed.forEach((name, note) -> changes.accept(CodecNote.idOf(name), note.encode()));
    }
  }

  private void plan(
      CodecUse writer,
      long position,
      NotedEntries entries,
      Set<String> written,
      Map<String, CodecNote> changed) {
    String name = writer.name();
    CodecNote stored = storedNote(writer, entries);
    if (stored.includes(writer.note)) {
      assumeRecorded(writer, position);
    } else if (stored.acceptsAnyCodecs() ? entries.hasEntries(name) : entries.keepsValues(name)) {
      writer.note.requireCompatible(name, stored);
      CodecNote extended = changed.getOrDefault(name, stored).extendedBy(writer.note);
      if (!extended.equals(stored)) {
        changed.put(name, extended);
      }
    } else {
      changed.merge(name, writer.note, CodecNote::extendedBy);
      if (stored.equals(CodecNote.NONE)) {
        for (String other : sample(name, entries)) {
          if (!written.contains(other) && !entries.hasEntries(other)) {
            changed.put(other, CodecNote.NONE);
          }
        }
      }
    }
  }

  /** Returns the names of the notes that follow a name's own, in the ring of their ids. */
  private static List<String> sample(String name, NotedEntries entries) {
    List<byte[]> ids = new ArrayList<>(entries.noteIds(CodecNote.idOf(name), SAMPLED_NOTES));
    if (ids.size() < SAMPLED_NOTES) {
      ids.addAll(entries.noteIds(new byte[0], SAMPLED_NOTES - ids.size()));
    }
    return ids.stream().map(CodecNote::nameOf).toList();
  }

  /**
   * Spares codecs that have passed {@link #record} at a position any further call until the next
   * change. Unless their note is the stored one, they will not notice that their name became empty.
   */
  public void assumeRecorded(CodecUse writer, long position) {
    long lastChange = changedAt;
    if (position >= lastChange) {
      writer.recordedAfter = lastChange;
    }
  }

  /** Invalidates all checks, because the write after a position may change their results. */
  public void changesAfter(long position) {
    changedAt = position + 1;
  }
}
