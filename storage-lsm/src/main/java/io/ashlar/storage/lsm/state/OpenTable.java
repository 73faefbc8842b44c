package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.NoteKeys;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.RangeTombstones;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * An open table file, shared by the {@link TableSet}s that contain it. When the last of them
 * releases it, the file is closed, and deleted if a compaction has replaced it.
 */
public final class OpenTable {
  /** The value in {@link #hiddenAt} for an entry that no known write hides. */
  public static final long NOT_HIDDEN = 0;

  public final FileMetadata file;
  public final TableReader reader;
  public final RangeTombstones rangeTombstones;

  /**
   * For each sampled entry, the sequence number of a write that hides it, or {@link #NOT_HIDDEN}.
   * Written by the survey of dead data in progress, and read by the statistics.
   */
  public final AtomicLongArray hiddenAt;

  /** The sample has been compared with all writes up to this number. Owned by the same survey. */
  public long surveyedSequence;

  /** The number of table sets that contain the table. */
  private final AtomicInteger uses = new AtomicInteger();

  /**
   * Set by the thread that installs the edit that removes the file, before any set releases the
   * table.
   */
  private volatile boolean obsolete;

  /** The entries that are notes on codecs, or null until they have been counted. */
  private volatile @Nullable Notes notes;

  /** The entries and tombstones of a table that the statistics leave out. */
  public record Notes(long entries, long tombstones) {
    static final Notes NONE = new Notes(0, 0);
  }

  OpenTable(FileMetadata file, TableReader reader, RangeTombstones rangeTombstones) {
    this.file = file;
    this.reader = reader;
    this.rangeTombstones = rangeTombstones;
    hiddenAt = new AtomicLongArray(reader.sample().size());
  }

  /** Returns the memory that the table uses in addition to its cached blocks. */
  public long memoryBytes() {
    return reader.memoryBytes();
  }

  /** Returns the table's notes on codecs. The first call may read them. */
  public Notes notes(KeyComparator order) {
    if (!NoteKeys.areBetween(order, file.smallest(), file.largest())) {
      return Notes.NONE;
    }
    Notes counted = notes;
    if (counted == null) {
      try {
        counted = countNotes();
      } catch (StorageException e) {
        return Notes.NONE; // The statistics matter most while the disk fails.
      }
      notes = counted;
    }
    return counted;
  }

  private Notes countNotes() {
    long entries = 0;
    long tombstones = 0;
    Cursor cursor = reader.cursor(ReadPurpose.SCAN);
    cursor.seek(NoteKeys.PREFIX, 0, NoteKeys.PREFIX.length, Trailer.seek(Trailer.MAX_SEQUENCE));
    for (; cursor.isValid() && NoteKeys.contains(cursor); cursor.next()) {
      entries++;
      tombstones += Trailer.kind(cursor.trailer()) == Trailer.DELETE ? 1 : 0;
    }
    return new Notes(entries, tombstones);
  }

  void retain() {
    uses.getAndIncrement();
  }

  /** Releases the table. Returns whether this was the last use. */
  public boolean release() {
    return uses.decrementAndGet() == 0;
  }

  void markObsolete() {
    obsolete = true;
  }

  boolean isObsolete() {
    return obsolete;
  }
}
