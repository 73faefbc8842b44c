package io.ashlar.storage.log.file;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ashlar.storage.log.StorageException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/**
 * The kinds of stores that keep files in a directory. Each is recognized by a file that it creates
 * first and never removes. A store that is given the directory of another kind must fail, because
 * starting empty would look like a loss of data.
 */
public enum StoreKind {
  LOG("a WriteAheadLog", "OLDEST"),
  LSM("an LsmStore", "CURRENT"),
  BTREE("a BTreeStore", "pages"),

  /** Raft and the key-value store can share the directory of a node. */
  NODE("a cluster node", "raft/OLDEST", "kv/CURRENT");

  /** The files of a standalone log that have no number. */
  private static final List<String> LOG_FILES =
      List.of("OLDEST", "OLDEST.next", "SEGMENT.next", SpaceReserve.NAME);

  /** Below the size of an LSM store's file, which therefore need not be read. */
  private static final int MAX_ROCKSDB_CURRENT_BYTES = 24;

  private final String description;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> signatures;

  StoreKind(String description, String... signatures) {
    this.description = description;
    this.signatures = List.of(signatures);
  }

  /**
   * Throws a {@link StorageException} if a directory holds another kind of store instead of this
   * one.
   */
  public void requireNoOtherIn(Path directory) {
    if (isRocksDb(directory)) {
      throw new StorageException(
          "%s holds a RocksDB or LevelDB database, as %s shows, and Ashlar cannot read its files; copy its entries into another directory with that library, or empty the directory if you no longer need them"
              .formatted(directory, directory.resolve("CURRENT")),
          null);
    }
    if (isIn(directory)) {
      return;
    }
    for (StoreKind other : values()) {
      if (other.isIn(directory)) {
        throw new StorageException(
            "%s holds %s, not %s; choose another directory"
                .formatted(directory, other.description, description),
            null);
      }
    }
  }

  /** Their file {@code CURRENT} names a manifest as the LSM store's does, but has no checksum. */
  private static boolean isRocksDb(Path directory) {
    Path current = directory.resolve("CURRENT");
    BasicFileAttributes found = StoreDirectory.attributes(current);
    return found != null
        && found.isRegularFile()
        && found.size() <= MAX_ROCKSDB_CURRENT_BYTES
        && new String(ReadableFile.readAll(current, MAX_ROCKSDB_CURRENT_BYTES), US_ASCII)
            .matches("MANIFEST-\\d+\n");
  }

  /** Returns whether a file or folder holds data of a store that {@link StoreRestore} replaces. */
  boolean owns(String name) {
    return switch (this) {
      case LSM ->
          signatures.contains(name)
              || Stream.of(FileKind.values()).anyMatch(kind -> kind.number(name) >= 0);
      case BTREE -> List.of("pages", "log", "backup.unfinished").contains(name);
      case LOG ->
          LOG_FILES.contains(name)
              || FileKind.LOG.number(name) >= 0
              || FileKind.SPARE.number(name) >= 0;
      case NODE -> false;
    };
  }

  /** Returns whether this kind of store keeps its log in a folder with this name. */
  boolean isLogFolder(String name) {
    return this == BTREE && name.equals("log");
  }

  /** Returns whether a directory has the file by which this kind of store is recognized. */
  public boolean isIn(Path directory) {
    return signatures.stream()
        .map(name -> StoreDirectory.attributes(directory.resolve(name)))
        .anyMatch(found -> found != null && found.isRegularFile());
  }
}
