package io.ashlar.storage.lsm.state;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.OpenFiles;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.lsm.cache.BlockCache;
import io.ashlar.storage.lsm.compaction.TableAccess;
import io.ashlar.storage.lsm.compaction.TableInput;
import io.ashlar.storage.lsm.compaction.TableOutput;
import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.table.ReadBuffer;
import io.ashlar.storage.lsm.table.ReadPurpose;
import io.ashlar.storage.lsm.table.TableOptions;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.RangeTombstones;
import io.ashlar.storage.lsm.version.Version;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's table files. Creates new tables, opens readers for those in use, and deletes obsolete
 * tables once they have no readers. Thread-safe.
 */
public final class TableFiles implements TableAccess {
  private static final Logger LOG = LoggerFactory.getLogger(TableFiles.class);

  private final StoreDirectory directory;
  private final OpenFiles openFiles;
  private final TableOptions options;
  private final BlockCache cache;
  private final RandomGenerator random;
  private final Executor disposal;
  private final LongSupplier numbers;
  private final WorkBuffers buffers;
  private final Map<Long, OpenTable> tables = new ConcurrentHashMap<>();

  /**
   * Creates the table files of a store.
   *
   * @param openFiles bounds the number of tables that are open at the same time
   * @param random the source of file ids, which is locked while it is used
   * @param disposal closes and deletes files, so that the last reader of a table need not
   * @param numbers returns a new file number on each call
   */
  public TableFiles(
      StoreDirectory directory,
      OpenFiles openFiles,
      TableOptions options,
      BlockCache cache,
      WorkBuffers buffers,
      RandomGenerator random,
      Executor disposal,
      LongSupplier numbers) {
    this.directory = directory;
    this.openFiles = openFiles;
    this.options = options;
    this.cache = cache;
    this.buffers = buffers;
    this.random = random;
    this.disposal = disposal;
    this.numbers = numbers;
  }

  // Writing

  @Override
  public TableOutput create(boolean isBottommost) {
    long number = numbers.getAsLong();
    AppendableFile file = AppendableFile.create(directory.table(number));
    TableOptions sized =
        isBottommost ? options : options.withFilterBitsPerKey(upperLevelFilterBits());
    return new NewTable(number, file, sized.withUniqueId(newId()), directory, buffers.writing);
  }

  /**
   * Returns 1.5 times the bits of the last level: see {@link
   * io.ashlar.storage.lsm.table.BloomFilter}.
   */
  private int upperLevelFilterBits() {
    return Math.min(options.filterBitsPerKey() * 3 / 2, TableOptions.MAX_FILTER_BITS);
  }

  /** Returns a random id for a new table. */
  private long newId() {
    synchronized (random) {
      long id;
      do {
        id = random.nextLong();
      } while (id == TableOptions.ANY_ID);
      return id;
    }
  }

  /** Returns the path for a new table that another component writes. */
  public Path newFile() {
    return directory.table(numbers.getAsLong());
  }

  @Override
  public void discard(List<FileMetadata> files) {
    RetryingFiles.Cleanup cleanup = new RetryingFiles.Cleanup();
    for (FileMetadata file : files) {
      close(file);
      delete(file.number(), cleanup);
    }
  }

  /** Closes a table that no table set contains. */
  void close(FileMetadata file) {
    OpenTable opened = tables.remove(file.number());
    if (opened != null) {
      opened.reader.close();
    }
  }

  // Reading

  /** Returns all tables of a version. Tables that are already open are shared. */
  public TableSet open(Version version) {
    return new TableSet(version, this::open, this::dispose);
  }

  /** Returns the open table of a file. */
  public OpenTable open(FileMetadata file) {
    OpenTable table = tables.get(file.number()); // Avoids the lock of computeIfAbsent.
    return table != null ? table : tables.computeIfAbsent(file.number(), number -> read(file));
  }

  private OpenTable read(FileMetadata file) {
    ReadBuffers taken = takeReadBuffers();
    TableReader reader =
        TableReader.open(
            ReadableFile.open(directory.table(file.number()), openFiles),
            cache,
            options.withUniqueId(file.uniqueId()),
            taken.next());
    giveBack(taken);
    return new OpenTable(
        file, reader, RangeTombstones.of(options.order(), reader.rangeTombstones()));
  }

  /** Returns the table with the given number, which must be open. */
  public OpenTable table(long number) {
    OpenTable table = tables.get(number);
    if (table == null) {
      throw new IllegalStateException("table " + number + " is not open");
    }
    return table;
  }

  private ReadBuffers takeReadBuffers() {
    ReadBuffers spare = buffers.reading.take();
    return spare == null ? new ReadBuffers() : spare;
  }

  private void giveBack(ReadBuffers taken) {
    if (taken.clear()) {
      buffers.reading.give(taken);
    }
  }

  @Override
  public TableInput read() {
    ReadBuffers taken = takeReadBuffers();
    return new TableInput() {
      @Override
      public Function<FileMetadata, Cursor> run() {
        ReadBuffer buffer = taken.next();
        return file -> table(file.number()).reader.cursor(ReadPurpose.COMPACTION, buffer);
      }

      @Override
      public void close() {
        giveBack(taken);
      }
    };
  }

  @Override
  public List<RangeTombstone> rangeTombstones(FileMetadata file) {
    return table(file.number()).reader.rangeTombstones();
  }

  /**
   * Reads a whole table and verifies it. Returns the corruption, or null. A table that cannot be
   * opened at the moment is not corrupted.
   */
  public @Nullable CorruptionException corruptionOf(FileMetadata file) {
    try {
      table(file.number()).reader.verify();
      return null;
    } catch (CorruptionException e) {
      return e;
    } catch (StorageException e) {
      if (e.getCause() instanceof FileSystemException) {
        return null;
      }
      return new CorruptionException(e.getMessage() + ": " + e.getCause(), e); // A bad sector.
    }
  }

  // Disposal

  /** Closes the tables of a store that has failed to open. */
  void closeAll() {
    tables.values().forEach(table -> table.reader.close());
  }

  private void dispose(List<OpenTable> unused) {
    RetryingFiles.Cleanup cleanup = new RetryingFiles.Cleanup();
    // The executor runs one task at a time, under a lock, so the tasks can share the cleanup.
    unused.forEach(table -> disposal.execute(() -> dispose(table, cleanup)));
  }

  private void dispose(OpenTable table, RetryingFiles.Cleanup cleanup) {
    tables.remove(table.file.number());
    table.reader.close();
    if (table.isObsolete()) {
      delete(table.file.number(), cleanup);
    }
  }

  /** Deletes a file. A failure is harmless: the file is deleted when the store is next opened. */
  private void delete(long number, RetryingFiles.Cleanup cleanup) {
    if (directory.isClosed()) {
      return; // An iterator has outlived the store, and the name may belong to a restored table.
    }
    try {
      cleanup.delete(directory.table(number));
    } catch (IOException | StorageException e) {
      Path file = directory.path().resolve(FileKind.TABLE.name(number));
      LOG.warn("{} could not be deleted", file, e);
    }
  }
}
