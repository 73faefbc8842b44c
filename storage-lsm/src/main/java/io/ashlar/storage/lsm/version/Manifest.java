package io.ashlar.storage.lsm.version;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.record.RecordReader;
import io.ashlar.storage.log.record.RecordWriter;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of {@link VersionEdit}s, which alone determines which files belong to the store.
 *
 * <p><b>The order of steps that survives a crash.</b> First the content of new tables is made
 * durable, which is the task of their writer. Then their names are made durable, and then the edit
 * that adds them. Only after that does the new version become visible, and only then may replaced
 * files be deleted. A crash in between can leave files that no edit lists, which are deleted when
 * the store is next opened. It can never leave an edit that lists a missing file. {@link #commit}
 * performs all steps except the first and the last.
 *
 * <p><b>A new file</b> is started when the store is opened, and when the old one has grown too
 * large. It begins with one edit that contains the complete state. It takes effect once {@code
 * CURRENT} names it.
 *
 * <p><b>File numbers</b> are never reused, even if a crash has removed all traces of their first
 * use, because caches and copies may still identify the file by its number. A number is therefore
 * issued only after the manifest has durably reserved it. Numbers are reserved in batches of a
 * hundred.
 *
 * <p><b>After a failed commit</b> it is unknown whether the edit is on the disk. Every later commit
 * fails as well. No file may be deleted, neither the new ones nor those replaced, until the store
 * is opened again.
 *
 * <p>Thread-safe.
 */
public final class Manifest implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);

  /** How many file numbers each edit reserves in advance. */
  private static final int RESERVED_NUMBERS = 100;

  private static final long MIN_ROLLOVER_BYTES = 1 << 20;

  /** A manifest may grow to this multiple of its initial size before a new one is started. */
  private static final int ROLLOVER_GROWTH_FACTOR = 4;

  private final StoreDirectory directory;

  /** Held while an edit is written to the disk. Also guards the writes of the volatile fields. */
  private final ReentrantLock writing = new ReentrantLock();

  private volatile ManifestState state;

  @GuardedBy("writing")
  private @Nullable AppendableFile file;

  @GuardedBy("writing")
  private @Nullable RecordWriter records;

  @GuardedBy("writing")
  private @Nullable Throwable failure;

  /**
   * The next number to issue. It is below {@link ManifestState#nextFileNumber}, or must be reserved
   * first.
   */
  @GuardedBy("writing")
  private long nextNumber;

  /** See {@link #logEnd}. Read without the lock by every synced write. */
  private volatile long logEnd;

  /** The size at which a new file is started. */
  @GuardedBy("writing")
  private long rolloverBytes;

  private Manifest(StoreDirectory directory, ManifestState state) {
    this.directory = directory;
    this.state = state;
    nextNumber = state.nextFileNumber();
    logEnd = state.logEnd();
  }

  /** Returns whether a directory contains a store. */
  public static boolean exists(StoreDirectory directory) {
    return StoreDirectory.exists(directory.current());
  }

  /** Returns whether {@code CURRENT} or the first edit of any manifest has a valid checksum. */
  public static boolean hasValidHeader(StoreDirectory directory) {
    if (exists(directory) && CurrentFile.isValid(directory)) {
      return true;
    }
    for (long number : directory.numbers(FileKind.MANIFEST)) {
      try (ReadableFile file = ReadableFile.open(directory.manifest(number))) {
        if (new RecordReader(file, number).advance()) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Creates the manifest of a new store.
   *
   * @param directory a locked directory without a store
   * @param order the store's comparator
   * @param mergeOperatorName the name of the store's merge operator, or null if it has none
   * @return the manifest of a store without files
   * @throws CorruptionException if there are tables or logs, which means that a store has lost its
   *     {@code CURRENT} file
   */
  public static Manifest create(
      StoreDirectory directory, KeyComparator order, @Nullable String mergeOperatorName) {
    if (exists(directory)) {
      throw new IllegalStateException(directory + " already holds a store");
    }
    if (!directory.numbers(FileKind.TABLE).isEmpty()
        || !directory.numbers(FileKind.LOG).isEmpty()) {
      throw new CorruptionException(
          directory + " has tables or logs, but " + directory.current() + " is missing");
    }
    return open(directory, ManifestState.empty(order), order, mergeOperatorName);
  }

  /**
   * Reads the manifest of an existing store. If the directory is locked, also starts a new manifest
   * file, and deletes tables and manifests that do not belong to the store, which a crash may have
   * left behind.
   *
   * @param directory the store's directory
   * @param order the store's comparator
   * @param mergeOperatorName the name of the store's merge operator, or null if it has none
   * @return the manifest as of the last commit
   * @throws StorageException if the store has another comparator or merge operator, or was written
   *     by a newer version
   * @throws CorruptionException if the manifest is corrupted or a table is missing
   */
  public static Manifest recover(
      StoreDirectory directory, KeyComparator order, @Nullable String mergeOperatorName) {
    Replay replay = new Replay(ManifestState.empty(order));
    long number = CurrentFile.read(directory);
    read(directory, number, replay);
    ManifestState found = replay.state;
    checkName(directory, "comparator", found.comparatorName(), order.name());
    if (found.mergeOperatorName() != null) {
      checkName(directory, "merge operator", found.mergeOperatorName(), mergeOperatorName);
    }
    checkTables(directory, found.version());
    return directory.isReadOnly()
        ? new Manifest(directory, found)
        : open(directory, found, order, mergeOperatorName);
  }

  @SuppressWarnings("GuardedBy") // No other thread can see the manifest yet.
  private static Manifest open(
      StoreDirectory directory,
      ManifestState found,
      KeyComparator order,
      @Nullable String mergeOperatorName) {
    VersionEdit.Builder names = VersionEdit.builder().comparatorName(order.name());
    if (mergeOperatorName != null) {
      names.mergeOperatorName(mergeOperatorName);
    }
    Manifest manifest = new Manifest(directory, found.apply(names.build()));
    manifest.nextNumber = Math.max(manifest.nextNumber, firstUnusedNumber(directory));
    try {
      manifest.begin(manifest.state, manifest.create());
      manifest.deleteOrphanedFiles();
    } catch (RuntimeException | Error e) {
      manifest.failure = e;
      manifest.close();
      throw e;
    }
    return manifest;
  }

  /**
   * Returns a number above those of all manifests. A manifest that never took effect may have a
   * number that was never reserved.
   */
  private static long firstUnusedNumber(StoreDirectory directory) {
    return directory.numbers(FileKind.MANIFEST).stream().mapToLong(n -> n + 1).max().orElse(1);
  }

  /**
   * Reads the edits of the current manifest, without the store's comparator.
   *
   * @param directory the store's directory
   * @param consumer receives each edit in order
   * @return false if the file ends with an invalid edit, which a power loss may have torn
   */
  public static boolean read(StoreDirectory directory, Consumer<VersionEdit> consumer) {
    return read(directory, CurrentFile.read(directory), consumer);
  }

  private static boolean read(
      StoreDirectory directory, long number, Consumer<VersionEdit> consumer) {
    Path path = directory.manifest(number);
    if (!StoreDirectory.exists(path)) {
      throw new CorruptionException(path + " is missing");
    }
    int edits = 0;
    try (ReadableFile file = ReadableFile.open(path)) {
      RecordReader reader = new RecordReader(file, number);
      for (; reader.next(); edits++) {
        int offset = reader.offset();
        byte[] record = Arrays.copyOfRange(reader.bytes(), offset, offset + reader.length());
        consumer.accept(VersionEdit.decode(record));
      }
      if (edits == 0) {
        throw new CorruptionException(path + " is empty");
      }
      return reader.isAtEnd();
    } catch (IllegalStateException e) {
      throw new CorruptionException(path + " contradicts itself in edit " + edits, e);
    }
  }

  private static final class Replay implements Consumer<VersionEdit> {
    private ManifestState state;

    Replay(ManifestState state) {
      this.state = state;
    }

    @Override
    public void accept(VersionEdit edit) {
      state = state.apply(edit);
    }
  }

  private static void checkName(
      StoreDirectory directory, String setting, @Nullable String stored, @Nullable String given) {
    if (stored == null || !stored.equals(given)) {
      String other = given == null ? "and was opened without one" : "not " + given;
      throw new StorageException(
          "the store in %s has the %s %s, %s".formatted(directory, setting, stored, other), null);
    }
  }

  private static void checkTables(StoreDirectory directory, Version version) {
    Set<Long> existing = new HashSet<>(directory.numbers(FileKind.TABLE));
    for (FileMetadata table : version.files()) {
      if (!existing.contains(table.number())) {
        throw new CorruptionException(directory.table(table.number()) + " is missing");
      }
    }
  }

  /**
   * Creates the manifest of a copy of a store, without the writes that are only in the log.
   *
   * @param directory a locked directory with the tables of the original store, and nothing else
   * @param state the state of the original store's manifest
   */
  public static void copy(StoreDirectory directory, ManifestState state) {
    ManifestState withoutLog = state.apply(VersionEdit.builder().logNumber(0).logEnd(0).build());
    open(directory, withoutLog, state.version().order(), state.mergeOperatorName()).close();
  }

  /** Returns the current state. */
  public ManifestState state() {
    return state;
  }

  /** Returns the files that belong to the store. */
  public Version current() {
    return state.version();
  }

  /**
   * Returns the oldest log segment with writes that are not in tables yet, or 0 for a new store.
   */
  public long logNumber() {
    return state.logNumber();
  }

  /** Returns the last sequence number recorded by a commit. The log may contain later ones. */
  public long lastSequence() {
    return state.lastSequence();
  }

  /**
   * Returns the position up to which the log is known to be durable, or 0. If anything before that
   * position is missing, a crash cannot be the cause.
   */
  public long logEnd() {
    return state.logEnd();
  }

  /**
   * Sets the position up to which the log is durable. {@link #close} writes it.
   *
   * @param position a position in the log
   */
  public void endLog(long position) {
    writing.lock();
    try {
      logEnd = position;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Records the first synced write of each log segment. Otherwise the loss of the newest segment
   * after a crash would go unnoticed.
   *
   * @param position a position up to which the log is durable
   */
  public void logSynced(long position) {
    if (!isInNewSegment(position)) {
      return;
    }
    writing.lock();
    try {
      if (isInNewSegment(position) && records != null && failure == null) {
        store(VersionEdit.builder().logEnd(position).build());
        logEnd = position;
      }
    } finally {
      writing.unlock();
    }
  }

  private boolean isInNewSegment(long position) {
    return LogPosition.segment(position) > LogPosition.segment(logEnd);
  }

  /**
   * Issues a number for a new file.
   *
   * @return a number that no file of the store has or had
   * @throws StorageException if it cannot be reserved
   */
  public long newFileNumber() {
    writing.lock();
    try {
      requireWritable();
      if (nextNumber >= state.nextFileNumber()) {
        store(VersionEdit.builder().build());
      }
      return nextNumber++;
    } finally {
      writing.unlock();
    }
  }

  /**
   * Makes an edit durable, and then visible in {@link #current()}.
   *
   * @param edit the changes. New tables must be complete and durable
   * @throws IllegalStateException if the edit does not fit the current version, or after {@link
   *     #close}
   * @throws StorageException if the edit may not be durable. See the class description for the
   *     consequences
   */
  public void commit(VersionEdit edit) {
    writing.lock();
    try {
      requireWritable();
      store(edit);
    } finally {
      writing.unlock();
    }
  }

  @GuardedBy("writing")
  private void requireWritable() {
    if (records == null) {
      throw new IllegalStateException("the manifest in " + directory + " is closed or read-only");
    }
    if (failure != null) {
      throw new StorageException(
          "the manifest in " + directory + " is unusable after an earlier failure", failure);
    }
  }

  @GuardedBy("writing")
  private void store(VersionEdit edit) {
    VersionEdit complete = edit.toBuilder().nextFileNumber(nextNumber + RESERVED_NUMBERS).build();
    ManifestState next = state.apply(complete);
    NewFiles created = records != null && records.size() < rolloverBytes ? null : createNext();
    try {
      if (!edit.added().isEmpty() || edit.logNumber().isPresent()) {
        directory.force(); // An edit must not name a file that a power loss can remove.
      }
      if (created != null) {
        begin(next, created);
      } else if (records != null) {
        append(records, complete);
        state = next;
      }
    } catch (RuntimeException | Error e) {
      failure = e;
      if (created != null) {
        created.close();
      }
      throw e;
    }
  }

  private static void append(RecordWriter records, VersionEdit edit) {
    byte[] record = edit.encode();
    records.append(record, 0, record.length);
    records.sync();
  }

  /**
   * Creates the next files. If that is impossible at the moment, returns null, and the old manifest
   * grows further.
   */
  @GuardedBy("writing")
  private @Nullable NewFiles createNext() {
    try {
      return create();
    } catch (StorageException e) {
      LOG.debug(
          "cannot start a new manifest, so the current one grows beyond {} bytes",
          rolloverBytes,
          e);
      return null;
    }
  }

  /** The empty files of the next manifest and of the {@code CURRENT} that will name it. */
  private record NewFiles(AppendableFile manifest, AppendableFile current) {
    void close() {
      manifest.close();
      current.close();
    }
  }

  /** Creates both files at once, so that no later step needs a file descriptor. */
  @GuardedBy("writing")
  private NewFiles create() {
    AppendableFile current = CurrentFile.createNext(directory);
    try {
      return new NewFiles(AppendableFile.create(directory.manifest(nextNumber)), current);
    } catch (RuntimeException | Error e) {
      current.close();
      throw e;
    }
  }

  /**
   * Fills a new file with one edit that contains the complete state, and makes it the current
   * manifest.
   */
  @GuardedBy("writing")
  private void begin(ManifestState next, NewFiles created) {
    long number = nextNumber++;
    ManifestState reserved =
        next.apply(VersionEdit.builder().nextFileNumber(nextNumber + RESERVED_NUMBERS).build());
    AppendableFile old = file;
    file = created.manifest;
    records = new RecordWriter(created.manifest, number);
    try (AppendableFile current = created.current) {
      if (old != null) {
        old.close();
      }
      append(records, reserved.toEdit());
      directory.force();
      CurrentFile.write(directory, current, number);
    }
    rolloverBytes = Math.max(MIN_ROLLOVER_BYTES, ROLLOVER_GROWTH_FACTOR * records.size());
    state = reserved;
    if (old != null) {
      directory.verifyIdentity();
      delete(old.path());
    }
  }

  /**
   * Deletes files that do not belong to the store. Must be called before any new table is created.
   */
  @GuardedBy("writing")
  private void deleteOrphanedFiles() {
    Set<Path> known =
        current().files().stream()
            .map(table -> directory.table(table.number()))
            .collect(Collectors.toSet());
    if (file != null) {
      known.add(file.path());
    }
    List.of(FileKind.TABLE, FileKind.MANIFEST).stream()
        .flatMap(kind -> directory.numbers(kind).stream().map(n -> directory.file(kind, n)))
        .filter(path -> !known.contains(path))
        .forEach(Manifest::delete);
    delete(CurrentFile.next(directory));
  }

  private static void delete(Path path) {
    try {
      RetryingFiles.delete(path);
    } catch (IOException e) {
      throw new StorageException("cannot delete " + path, e);
    }
  }

  /**
   * Closes the manifest. Idempotent. After a failure it only closes the file.
   *
   * <p>First it appends an edit that records how far the log is durable. Like every record, that
   * edit also records how far the manifest itself was durable. Corruption of an earlier edit can
   * therefore be distinguished from an edit that was torn by a crash.
   */
  @Override
  public void close() {
    writing.lock();
    try {
      if (records != null && file != null) {
        RecordWriter closing = records;
        records = null;
        try {
          if (failure == null) {
            append(closing, VersionEdit.builder().logEnd(logEnd).build());
          }
        } finally {
          file.close();
        }
      }
    } finally {
      writing.unlock();
    }
  }
}
