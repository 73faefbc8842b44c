package io.ashlar.storage.lsm.background;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.compaction.DeadData;
import io.ashlar.storage.lsm.compaction.Garbage;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.state.ExpiryClock;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.SnapshotList;
import io.ashlar.storage.lsm.state.TableSet;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.SampledEntry;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.RangeTombstones;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates the {@link Garbage} in a set of tables. Used once, and only one survey of a store runs
 * at a time.
 *
 * <p><b>One estimate for every cause.</b> Each table carries a small random sample of its entries.
 * The survey asks of each sampled entry whether a compaction would drop it: because it has expired,
 * because a newer write hides it and no snapshot sees it, or because it is a tombstone. RocksDB and
 * Pebble instead guess what a tombstone frees from the average size of values. That fails if only
 * the large values are deleted, or if they are overwritten by small ones.
 *
 * <p><b>The cost.</b> Tables remember the results, so after a flush the samples are only looked up
 * in the new table, whose Bloom filter excludes most of them.
 *
 * <p><b>Obsolete tables</b> are dropped without being read, as in Pebble's delete-only compactions.
 * That decision never depends on the sample. A wrong estimate costs space or work, but no data.
 */
final class GarbageSurvey {
  private static final Logger LOG = LoggerFactory.getLogger(GarbageSurvey.class);

  /** The number of tables between two checks for cancellation. */
  private static final int TABLES_PER_CHECK = 256;

  /** This many range tombstones take about as much memory as an open table itself. */
  private static final int FEW_RANGE_TOMBSTONES = 16;

  /** A sorted run, with its range tombstones as of each snapshot that has been needed so far. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Run(
      SortedRun sorted,
      OpenTable[] tables,
      long largestSequence,
      RangeTombstones deletions,
      Map<Long, RangeTombstones> deletionsAsOf) {}

  private final Version version;
  private final long[] snapshots;
  private final long nowMillis;

  /** The sorted runs, from newest to oldest. */
  private final List<Run> runs = new ArrayList<>();

  /**
   * Prepares a survey.
   *
   * @param snapshots the sequence numbers of the open snapshots, ascending, and read after the
   *     tables were chosen: see {@link SnapshotList}
   * @param nowMillis the {@linkplain ExpiryClock#confirmedMillis confirmed time}
   */
  GarbageSurvey(TableSet tables, long[] snapshots, long nowMillis) {
    this.version = tables.version;
    this.snapshots = snapshots;
    this.nowMillis = nowMillis;
    for (SortedRun run : version.runs()) {
      long largestSequence =
          run.files().stream().mapToLong(FileMetadata::largestSequence).max().orElse(0);
      if (run.level() == 0) {
        OpenTable table =
            tables.level(0)[runs.size()]; // These runs come first, with one table each.
        runs.add(
            new Run(
                run,
                new OpenTable[] {table},
                largestSequence,
                table.rangeTombstones,
                new HashMap<>()));
      } else {
        runs.add(
            new Run(
                run,
                tables.level(run.level()),
                largestSequence,
                tables.rangeTombstones(run.level()),
                new HashMap<>()));
      }
    }
  }

  /** Surveys all tables, unless it is cancelled. */
  Garbage run(BooleanSupplier cancelled) {
    Set<FileMetadata> obsolete = new HashSet<>();
    List<DeadData> partlyDead = new ArrayList<>();
    int visited = 0;
    for (int i = 0; i < runs.size(); i++) {
      List<Run> ownAndNewer = runs.subList(0, i + 1);
      List<Run> older = runs.subList(i + 1, runs.size());
      for (OpenTable table : runs.get(i).tables) {
        if (++visited % TABLES_PER_CHECK == 0 && cancelled.getAsBoolean()) {
          return Garbage.NONE;
        }
        if (isDeleted(table.file, ownAndNewer) || hasExpired(table, older)) {
          obsolete.add(table.file);
          continue;
        }
        lookUpSample(table, ownAndNewer);
        DeadData dead = estimate(table);
        if (dead != null) {
          partlyDead.add(dead);
        }
      }
    }
    partlyDead.sort(Comparator.comparingDouble(DeadData::fraction).reversed());
    return new Garbage(obsolete, partlyDead, clutteredTables());
  }

  /** Records which sampled entries are hidden, for {@link DeadBytes}, without a full survey. */
  void lookUpSamples() {
    for (int i = 0; i < runs.size(); i++) {
      for (OpenTable table : runs.get(i).tables) {
        lookUpSample(table, runs.subList(0, i + 1));
      }
    }
  }

  /**
   * Returns the tables that keep many range tombstones on the heap although no reader needs them.
   */
  private List<FileMetadata> clutteredTables() {
    return version.level(version.bottommostLevel()).stream()
        .filter(file -> file.rangeTombstones() > FEW_RANGE_TOMBSTONES)
        .filter(file -> isSeenByAll(file.largestSequence()))
        .toList();
  }

  /** Returns whether range tombstones hide a whole table from every reader that sees some of it. */
  private boolean isDeleted(FileMetadata file, List<Run> newer) {
    long reader = oldestReaderOf(file.smallestSequence());
    for (Run run : newer) {
      if (run.deletions.isEmpty()) {
        continue;
      }
      RangeTombstones visible = run.deletionsAsOf.computeIfAbsent(reader, run.deletions::asOf);
      if (visible.newestCoveringAll(file.keys()) > file.largestSequence()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether all values of a table have expired, and dropping the table would not make an
   * older value reappear.
   */
  private boolean hasExpired(OpenTable table, List<Run> older) {
    FileMetadata file = table.file;
    // Tombstones that are newer than a snapshot must stay, because a conditional write needs them
    // to detect a change since that snapshot.
    boolean hasDeletions = file.tombstones() + file.rangeTombstones() > 0;
    return table.reader.properties().lastExpiryMillis() <= nowMillis
        && (!hasDeletions || isSeenByAll(file.largestSequence()))
        && older.stream().noneMatch(run -> run.sorted.mayHold(file.keys(), version.order()));
  }

  /** Records which sampled entries of a table are hidden by writes since its last survey. */
  private void lookUpSample(OpenTable table, List<Run> ownAndNewer) {
    List<SampledEntry> sample = table.reader.sample();
    long surveyed = table.surveyedSequence;
    // Search the oldest run first: the older the hiding write, the fewer snapshots can still see
    // the entry.
    for (int age = ownAndNewer.size() - 1; age >= 0; age--) {
      Run run = ownAndNewer.get(age);
      if (run.largestSequence <= surveyed) {
        continue;
      }
      for (int i = 0; i < sample.size(); i++) {
        if (table.hiddenAt.get(i) == OpenTable.NOT_HIDDEN) {
          table.hiddenAt.set(i, findHidingWrite(sample.get(i), table, run));
        }
      }
    }
    for (Run run : ownAndNewer) {
      table.surveyedSequence = Math.max(table.surveyedSequence, run.largestSequence);
    }
  }

  /**
   * Returns the sequence number of a write in a run that hides an entry of a table, or {@link
   * OpenTable#NOT_HIDDEN}.
   */
  private long findHidingWrite(SampledEntry entry, OpenTable entryTable, Run run) {
    byte[] key = entry.key();
    long deletedAt = run.deletions.newestCovering(key, 0, key.length, Trailer.MAX_SEQUENCE);
    if (deletedAt > entry.sequence()) {
      return deletedAt;
    }
    long head = version.order().head(key, 0, key.length);
    int level = run.sorted.level();
    int index = level == 0 ? 0 : version.find(level, key, 0, key.length, head);
    if (index < 0) {
      return OpenTable.NOT_HIDDEN;
    }
    OpenTable table = run.tables[index];
    boolean mayHaveNewer =
        table.equals(entryTable)
            ? table.reader.properties().keys() < table.file.entries()
            : table.file.largestSequence() > entryTable.surveyedSequence
                && table.reader.mayContain(key, head, KeyHash.of(key, 0, key.length));
    return mayHaveNewer ? findNewerEntry(entry, table) : OpenTable.NOT_HIDDEN;
  }

  private long findNewerEntry(SampledEntry entry, OpenTable table) {
    byte[] key = entry.key();
    Cursor cursor = table.reader.cursor(ReadPurpose.SCAN);
    try {
      cursor.seek(key, 0, key.length, Trailer.seek(Trailer.MAX_SEQUENCE));
      while (isAt(cursor, key) && Trailer.sequence(cursor.trailer()) > entry.sequence()) {
        if (Trailer.kind(cursor.trailer()) != Trailer.MERGE) { // An operand needs the older value.
          return Trailer.sequence(cursor.trailer());
        }
        cursor.next();
      }
    } catch (StorageException e) {
      LOG.debug("a sampled key cannot be looked up, so its entry counts as live", e);
    }
    return OpenTable.NOT_HIDDEN;
  }

  private boolean isAt(Cursor cursor, byte[] key) {
    KeyComparator order = version.order();
    return cursor.isValid()
        && order.compare(key, 0, key.length, cursor.key(), cursor.keyOffset(), cursor.keyLength())
            == 0;
  }

  private @Nullable DeadData estimate(OpenTable table) {
    List<SampledEntry> sample = table.reader.sample();
    DeadData estimate = null;
    double deadEntries = 0;
    for (int i = 0; i < sample.size(); i++) {
      DeadData.Cause cause = causeOfDeath(sample.get(i), table.hiddenAt.get(i));
      if (cause != null) {
        deadEntries++;
        estimate =
            new DeadData(
                table.file,
                deadEntries / sample.size(),
                sample.get(i).key(),
                cause,
                table.hiddenAt.get(i));
      }
    }
    return estimate;
  }

  /**
   * Returns why an entry is dead, or null if a compaction would keep it. Reporting such an entry as
   * dead would trigger the same compaction indefinitely.
   */
  private DeadData.@Nullable Cause causeOfDeath(SampledEntry entry, long hiddenAt) {
    if (!entry.isTombstone() && entry.expiryMillis() <= nowMillis) {
      return DeadData.Cause.EXPIRED;
    }
    if (hiddenAt != OpenTable.NOT_HIDDEN && hiddenAt <= oldestReaderOf(entry.sequence())) {
      return DeadData.Cause.HIDDEN;
    }
    return entry.isTombstone() && isSeenByAll(entry.sequence()) ? DeadData.Cause.TOMBSTONE : null;
  }

  private boolean isSeenByAll(long sequence) {
    return sequence <= oldestReaderOf(0);
  }

  /**
   * Returns the oldest snapshot that sees a write, or the greatest sequence number if none does.
   */
  private long oldestReaderOf(long sequence) {
    int found = Arrays.binarySearch(snapshots, sequence);
    int index = found >= 0 ? found : -found - 1;
    return index < snapshots.length ? snapshots[index] : Trailer.MAX_SEQUENCE;
  }
}
