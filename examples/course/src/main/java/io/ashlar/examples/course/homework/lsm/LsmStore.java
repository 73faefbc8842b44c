package io.ashlar.examples.course.homework.lsm;

import io.ashlar.examples.course.homework.Directories;
import io.ashlar.examples.course.homework.LogFiles;
import io.ashlar.examples.course.homework.Todo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Week 2: a log-structured merge tree, for one thread. It uses your {@code SimpleLog}, so finish
 * that first. Then work through the phases in order. You choose the file formats, and can add
 * classes to this package.
 *
 * <p>Keys have 1 to 100 characters, and sort as {@link String#compareTo} does. Values have 0 to
 * 10,000 characters. Both can be any text, which {@link java.io.DataOutput#writeUTF} can store.
 *
 * <p>The checks cut the power at every file operation. Afterwards, every write that had returned
 * must be there, and an interrupted one may be. Their disk is simulated, so use {@link Files} and
 * {@link java.nio.channels.FileChannel}, but neither {@code java.io.File} nor mapped memory.
 */
public final class LsmStore implements Closeable {
  private final Path directory;
  private final int memTableBytes;
  private final LogFiles log;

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
    throw new Todo("Replay log.recovered() into a sorted map, the memtable.");
  }

  /** Sets the value of a key. The write is durable when this method returns. */
  public void put(String key, String value) throws IOException {
    throw new Todo("Append a record to the log, sync it, and then update the memtable.");
  }

  /** Deletes a key if it exists. The deletion is durable when this method returns. */
  public void delete(String key) throws IOException {
    throw new Todo("Write a tombstone. From phase 2 on, it must hide the values in the tables.");
  }

  /** Returns the value of a key, or null if it has none. */
  public String get(String key) throws IOException {
    throw new Todo("Look in the memtable. From phase 2 on, continue with the newest table.");
  }

  // Phase 2: tables. A table is an immutable file of sorted entries. Store a sparse index with it,
  // which has one key and position for each block of 1 to 16 KB. Opening the store reads the
  // indexes, but no blocks. A get or a short scan reads only the blocks that it needs. Also extend
  // recover(), which must now restore the memtable's size and the next table's number.

  /** Writes the memtable, if it has entries, as a new table. Then empties it and the log. */
  public void flush() throws IOException {
    throw new Todo("Make the table and its name durable, and only then call log.recycle().");
  }

  /**
   * Returns the entries of a range in ascending order.
   *
   * @param from the inclusive lower bound, which may be empty
   * @param to the exclusive upper bound, which is not less than {@code from}
   */
  public List<Map.Entry<String, String>> scan(String from, String to) throws IOException {
    throw new Todo("Merge the memtable and the tables. For each key, the newest entry wins.");
  }

  // Phase 3: compaction.

  /**
   * Flushes, and merges all tables into one, without old versions and tombstones. Afterwards, the
   * directory has no obsolete data, not even files that an earlier power loss has left behind.
   */
  public void compact() throws IOException {
    throw new Todo("Switch to the merged table in one atomic step, and then delete the inputs.");
  }

  // Phase 4: Bloom filters. This phase has no new method, so its check fails until you add them.
  // Store a filter with every table, and load it with the index. A get skips each table whose
  // filter rules out its key. Use ten bits and seven hashes for each key, such as the first seven
  // numbers of a Random whose seed is the key's hashCode.

  /** Closes all files. It need not flush, because the log has the memtable's entries. */
  @Override
  public void close() throws IOException {
    log.close();
  }
}
