package io.ashlar.examples.course.homework.lsm;

import io.ashlar.examples.course.homework.Directories;
import io.ashlar.examples.course.homework.LogFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Week 2: a log-structured merge tree, for one thread. Read this class first.
 *
 * <p>A write goes to the log, which makes it durable, and to the {@link MemTable}, which makes it
 * readable. A flush turns the memtable into an immutable table, and a compaction merges the tables.
 * Nothing is changed in place, so a key can have several entries, and the newest one wins.
 *
 * <p>One rule makes this safe in a power loss: the new copy of an entry is durable before the old
 * copy is deleted.
 */
public final class LsmStore implements Closeable {
  private static final String MIN_KEY = "";

  private final Path directory;
  private final int memTableBytes;
  private final LogFiles log;
  private MemTable memTable = new MemTable();

  /** The tables that the manifest lists, newest first. */
  private List<TableReader> tables = new ArrayList<>();

  /**
   * Opens the store in an existing directory, which is empty at first.
   *
   * @param memTableBytes from phase 2 on, a write flushes the memtable once its keys and values
   *     have about this size
   */
  public LsmStore(Path directory, int memTableBytes) throws IOException {
    this.directory = directory;
    this.memTableBytes = memTableBytes;
    log = new LogFiles(Files.createDirectories(directory.resolve("log")));
    Directories.sync(directory);
    recover();
  }

  // Phase 1: a memtable and the log.

  /** Restores the state after a restart or a power loss. From phase 2 on, it opens the tables. */
  private void recover() throws IOException {
    for (long number : Manifest.read(directory)) {
      tables.add(new TableReader(tableFile(number), number));
    }
    deleteUnlistedTables();
    // After an interrupted flush, the newest table may have these entries too, which is harmless.
    for (byte[] record : log.recovered()) {
      memTable.add(Entry.decode(record));
    }
  }

  /** Sets the value of a key. The write is durable when this method returns. */
  public void put(String key, String value) throws IOException {
    write(new Entry(key, value));
  }

  /** Deletes a key if it exists. The deletion is durable when this method returns. */
  public void delete(String key) throws IOException {
    write(Entry.tombstone(key));
  }

  private void write(Entry entry) throws IOException {
    log.append(entry.encode());
    log.sync();
    memTable.add(entry);
    if (memTable.bytes() >= memTableBytes) {
      flush();
    }
  }

  /** Returns the value of a key, or null if it has none. */
  public String get(String key) throws IOException {
    Entry entry = memTable.get(key);
    // A tombstone ends the search too, because it hides all older values.
    for (int i = 0; entry == null && i < tables.size(); i++) {
      entry = tables.get(i).get(key);
    }
    return entry == null ? null : entry.value();
  }

  // Phase 2: tables.

  /** Writes the memtable, if it has entries, as a new table. Then empties it and the log. */
  public void flush() throws IOException {
    if (memTable.isEmpty()) {
      return;
    }
    List<TableReader> next = new ArrayList<>(tables);
    next.add(0, writeTable(memTable.cursor(MIN_KEY)));
    commit(next);
    log.recycle();
    memTable = new MemTable();
  }

  /**
   * Returns the entries of a range in ascending order.
   *
   * @param from the inclusive lower bound, which may be empty
   * @param to the exclusive upper bound, which is not less than {@code from}
   */
  public List<Map.Entry<String, String>> scan(String from, String to) throws IOException {
    List<Map.Entry<String, String>> found = new ArrayList<>();
    Cursor cursor = merge(from);
    for (Entry entry = cursor.next(); entry != null && entry.isBefore(to); entry = cursor.next()) {
      if (!entry.isTombstone()) {
        found.add(Map.entry(entry.key(), entry.value()));
      }
    }
    return found;
  }

  // Phase 3: compaction.

  /**
   * Flushes, and merges all tables into one, without old versions and tombstones. Afterwards, the
   * directory has no obsolete data, not even files that an earlier power loss has left behind.
   */
  public void compact() throws IOException {
    flush();
    List<TableReader> inputs = tables;
    // A tombstone may go only because all older values go with it, in the same atomic commit.
    TableReader output = writeTable(merge(MIN_KEY).withoutTombstones());
    commit(List.of(output));
    for (TableReader input : inputs) {
      input.close();
      Files.delete(tableFile(input.number()));
    }
  }

  // Phase 4, the Bloom filter, changes only TableWriter and TableReader.

  /** Closes all files. It need not flush, because the log has the memtable's entries. */
  @Override
  public void close() throws IOException {
    log.close();
    for (TableReader table : tables) {
      table.close();
    }
  }

  /** Returns the newest entry of each key from a lower bound on, including tombstones. */
  private Cursor merge(String from) throws IOException {
    List<Cursor> newestFirst = new ArrayList<>();
    newestFirst.add(memTable.cursor(from));
    for (TableReader table : tables) {
      newestFirst.add(table.cursor(from));
    }
    return new MergingCursor(newestFirst);
  }

  /** Writes a durable table, which is not part of the store until it is committed. */
  private TableReader writeTable(Cursor entries) throws IOException {
    long number = 1 + tables.stream().mapToLong(TableReader::number).max().orElse(0);
    TableWriter.write(tableFile(number), entries);
    Directories.sync(directory); // The manifest must not list a name that can still be lost.
    return new TableReader(tableFile(number), number);
  }

  private void commit(List<TableReader> next) throws IOException {
    Manifest.write(directory, next.stream().map(TableReader::number).toList());
    tables = next;
  }

  /** A power loss can leave a half-written table, or the inputs of a finished compaction. */
  private void deleteUnlistedTables() throws IOException {
    List<Path> listed = tables.stream().map(table -> tableFile(table.number())).toList();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (file.toString().endsWith(".sst") && !listed.contains(file)) {
          Files.delete(file);
        }
      }
    }
  }

  private Path tableFile(long number) {
    return directory.resolve(number + ".sst");
  }
}
