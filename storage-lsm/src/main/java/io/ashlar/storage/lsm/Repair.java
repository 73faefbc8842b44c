package io.ashlar.storage.lsm;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.file.UnfinishedCopy;
import io.ashlar.storage.lsm.compaction.CompactionJob;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.memtable.ChunkPool;
import io.ashlar.storage.lsm.memtable.MemTableAllocator;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.state.FrozenMemTable;
import io.ashlar.storage.lsm.state.MemTables;
import io.ashlar.storage.lsm.state.Replay;
import io.ashlar.storage.lsm.state.ResourceStack;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.TableBuffers;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.table.TableSalvage;
import io.ashlar.storage.lsm.table.TableSummary;
import io.ashlar.storage.lsm.table.TableWriter;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.LevelCursor;
import io.ashlar.storage.lsm.version.ManifestState;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the readable data of a corrupted store into a new one. The corrupted store is not
 * changed.
 *
 * <p>The tables and the readable records of the log are merged by sequence number, as in a
 * compaction. If the manifest agrees with the directory, it says which files are current. Otherwise
 * all files are used.
 */
final class Repair {
  private final Path corrupted;
  private final LsmOptions options;
  private final TableOptions tableOptions;
  private final Consumer<String> report;
  private final List<Cursor> cursors = new ArrayList<>();
  private final List<RangeTombstone> deletions = new ArrayList<>();
  private final Map<FileMetadata, TableReader> readers = new HashMap<>();
  private long lastSequence;

  /**
   * Creates a repair.
   *
   * @param report receives a description of each corruption
   */
  Repair(Path corrupted, LsmOptions options, Consumer<String> report) {
    this.corrupted = corrupted;
    this.options = options;
    this.report = report;
    tableOptions = TableOptions.of(options.comparator).withCodec(options.compression);
  }

  /** Writes the intact data into a new store. */
  void into(Path target) {
    StoreKind.LSM.requireNoOtherIn(corrupted);
    StoreDirectory from = StoreDirectory.readOnly(corrupted);
    if (from.numbers(FileKind.TABLE).isEmpty() && from.numbers(FileKind.LOG).isEmpty()) {
      throw new StorageException("there is nothing to save in " + corrupted, null);
    }
    UnfinishedCopy.reject(corrupted);
    Sources sources = findSources(from);
    UnfinishedCopy.write(target, StoreKind.LSM, () -> copy(from, sources, target));
  }

  /**
   * A table to save, with the unique id that the manifest lists for it, or {@link
   * TableOptions#ANY_ID} if that is unknown.
   */
  private record Table(long number, long uniqueId) {}

  /**
   * The files to read: the tables, the number of the oldest log segment, and the position up to
   * which the log is known to be durable, or 0 if that is unknown.
   */
  private record Sources(List<Table> tables, long oldestLog, long durableLog) {}

  private Sources findSources(StoreDirectory from) {
    List<Long> logs = from.numbers(FileKind.LOG);
    try {
      ManifestState state = Engine.readManifest(corrupted, options);
      if (logs.contains(state.logNumber()) || (logs.isEmpty() && state.logNumber() == 0)) {
        return new Sources(
            state.version().files().stream()
                .map(file -> new Table(file.number(), file.uniqueId()))
                .toList(),
            Math.max(1, state.logNumber()),
            state.logEnd());
      }
      report.accept(
          "the manifest needs log segment " + state.logNumber() + ", but there are only " + logs);
    } catch (StorageException e) {
      report(e);
    }
    report.accept(
        "the manifest was not used: if a crash has left obsolete files behind, deleted keys may reappear and merge operands may be applied twice");
    List<Table> all =
        from.numbers(FileKind.TABLE).stream()
            .map(number -> new Table(number, TableOptions.ANY_ID))
            .toList();
    return new Sources(all, logs.isEmpty() ? 1 : logs.get(0), /* durableLog= */ 0);
  }

  private void copy(StoreDirectory from, Sources sources, Path target) {
    try (ResourceStack parts = new ResourceStack()) {
      Engine store = parts.add(new Engine(target, options));
      readLog(from, sources);
      for (Table table : sources.tables) {
        readTable(parts, from.table(table.number), table.uniqueId, store);
      }
      addTableCursors();
      CompactionJob job =
          new CompactionJob(
              options.comparator,
              store.files,
              () -> new long[0],
              options.clock::millis,
              options.mergeOperator == null ? new MissingOperator("none") : options.mergeOperator,
              (reason, bytes) -> {});
      VersionEdit saved =
          job.flush(cursors, deletions, () -> false).lastSequence(lastSequence).build();
      store.tree.prepare(saved);
      store.tree.install(saved, List.of());
    }
  }

  /** Chains disjoint tables into sorted runs, because a buffer for each could exceed the heap. */
  private void addTableCursors() {
    KeyComparator order = options.comparator;
    List<FileMetadata> unassigned = new ArrayList<>(readers.keySet());
    Comparator<byte[]> byKey = (a, b) -> order.compare(a, 0, a.length, b, 0, b.length);
    unassigned.sort(Comparator.comparing(FileMetadata::smallest, byKey));
    while (!unassigned.isEmpty()) {
      List<FileMetadata> run = new ArrayList<>();
      for (FileMetadata file : unassigned) {
        if (run.isEmpty() || run.getLast().keys().isBefore(file.keys(), order)) {
          run.add(file);
        }
      }
      unassigned.removeAll(Set.copyOf(run));
      cursors.add(
          new LevelCursor(
              order,
              run,
              file -> Objects.requireNonNull(readers.get(file)).cursor(ReadPurpose.COMPACTION)));
    }
  }

  /**
   * Stands in for the merge operator if the options have none. It always fails, which makes the
   * merge keep operands as they are. Without a manifest, the repair cannot know whether the store
   * has operands.
   */
  private record MissingOperator(String name) implements MergeOperator {
    @Override
    public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
      throw new UnsupportedOperationException("the repair was started without a merge operator");
    }
  }

  private void readLog(StoreDirectory from, Sources sources) {
    MemTables memTables =
        new MemTables(options.comparator, PrefixRule.NONE, new MemTableAllocator(new ChunkPool(0)));
    Replay replay = new Replay(memTables, Long.MAX_VALUE, /* lastSequence= */ 0);
    String corruption =
        replay
            .read(from, sources.oldestLog, sources.durableLog, RecoveryMode.SKIP_CORRUPT)
            .corruption();
    if (corruption != null) {
      report.accept(corruption);
    }
    lastSequence = replay.lastSequence();
    for (FrozenMemTable table : replay.frozen(options.comparator, /* nextLog= */ 0)) {
      cursors.add(table.source().entries.cursor());
      deletions.addAll(table.source().entries.rangeTombstones());
    }
  }

  private void readTable(ResourceStack parts, Path file, long uniqueId, Engine store) {
    try {
      TableReader table = parts.add(open(file));
      if (uniqueId != TableOptions.ANY_ID && table.uniqueId() != uniqueId) {
        report.accept(file + " is lost: a table of another store has taken its place");
        return;
      }
      table.verify();
      addInput(table);
    } catch (StorageException e) {
      report(e);
      try {
        addInput(parts.add(salvage(file, store)));
      } catch (StorageException nothingLeft) {
        report(nothingLeft);
      }
    }
  }

  private TableReader open(Path file) {
    return TableReader.openUncached(ReadableFile.open(file), tableOptions);
  }

  private void addInput(TableReader table) {
    lastSequence = Math.max(lastSequence, table.properties().largestSequence());
    // The merge needs only the table's key range and a distinct number, not its size, id or
    // checksum.
    readers.put(new TableSummary(table.properties(), 0, 0, 0).metadata(readers.size()), table);
    deletions.addAll(table.rangeTombstones());
  }

  /** Reports corrupted data or an I/O error. Any other exception ends the repair. */
  private void report(StorageException e) {
    if (!(e instanceof CorruptionException || e.getCause() instanceof IOException)) {
      throw e;
    }
    report.accept(e.getMessage());
  }

  /**
   * Copies the intact blocks into a table in the new store's directory. The new store deletes it
   * when it is next opened.
   */
  private TableReader salvage(Path file, Engine store) {
    Path copy = store.files.newFile();
    try (ReadableFile source = ReadableFile.open(file);
        AppendableFile created = AppendableFile.create(copy);
        TableWriter writer =
            new TableWriter(created, tableOptions.withUniqueId(1), new TableBuffers())) {
      TableSalvage saved = TableSalvage.copy(source, tableOptions, writer);
      writer.finish();
      report.accept(
          file + ": " + saved.lostBytes() + " bytes lost, " + saved.entries() + " entries saved");
    }
    return open(copy);
  }
}
