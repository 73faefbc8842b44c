package io.ashlar.storage.log.codec;

import io.ashlar.storage.log.StorageCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The use of two codecs for a name, with the results of its last checks. Thread-safe. */
public final class CodecUse {
  private static final long NEVER = -1;

  private final String name;
  final CodecNote note;

  /** The change of the store's notes after which these codecs were found fit to read. */
  volatile long readableAfter = NEVER;

  /** The change after which a write with these codecs was found to need no other note. */
  volatile long recordedAfter = NEVER;

  /** Null unless the values are records. */
  private final @Nullable RecordValueCodec<?> records;

  /** The versions of the values' type that were compared with this one. Guarded by this. */
  private final Set<String> comparedVersions = new HashSet<>();

  /**
   * A check of stored values for each version that has parts which this one lacks. None is ever
   * removed, so a reader of an old snapshot cannot take one from a writer.
   */
  private final List<Consumer<byte[]>> overwriteChecks = new CopyOnWriteArrayList<>();

  CodecUse(String name, CodecNote note, StorageCodec<?> values) {
    this.name = name;
    this.note = note;
    this.records = values instanceof RecordValueCodec<?> codec ? codec : null;
  }

  /** Learns which versions of the values' type have written entries. */
  synchronized void addVersions(Set<String> versions) {
    for (String version : versions) {
      if (records != null && !comparedVersions.contains(version)) {
        records.overwriteCheck(name, version).ifPresent(overwriteChecks::add);
        comparedVersions.add(version);
      }
    }
  }

  /**
   * Returns whether a write must pass the value that it replaces to {@link #requireReplaceable}.
   */
  public boolean mayErase() {
    return !overwriteChecks.isEmpty();
  }

  /**
   * Rejects the replacement of a value that has data which these codecs would lose.
   *
   * @param stored the value, or null if the key has none
   * @throws IllegalStateException if another release of the application has stored such data
   */
  public void requireReplaceable(byte @Nullable [] stored) {
    if (stored != null && mayErase()) {
      overwriteChecks.forEach(check -> check.accept(stored));
    }
  }

  /** Returns the name of the tree or view. */
  public String name() {
    return name;
  }

  /**
   * Throws an {@link IllegalArgumentException} if these codecs would misread the other's entries.
   */
  public void requireCompatible(CodecUse writer) {
    note.requireCompatible(name, writer.note);
  }

  /** Returns whether these codecs would misread the other's entries. */
  public boolean contradicts(CodecUse writer) {
    return note.contradicts(writer.note);
  }
}
