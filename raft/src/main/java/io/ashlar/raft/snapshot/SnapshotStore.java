package io.ashlar.raft.snapshot;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.StoreDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a member on its disk.
 *
 * <p>A snapshot is written into a new folder and gets its final name only when all of it is
 * durable. So a folder with a final name is complete, and a snapshot never replaces another one in
 * place. The log of the member decides which snapshot is current; the others are deleted.
 *
 * <p>Used by one thread at a time.
 */
public final class SnapshotStore {
  /** The folder with the files of the state machine, within that of a snapshot. */
  static final String STATE = "state";

  private static final String MANIFEST = "MANIFEST";
  private static final String GROUP = "group";
  private static final String UNFINISHED = "unfinished-";
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path directory;
  private long lastUnfinished;

  /**
   * Creates a store, and its directory if that is missing. Only this constructor fsyncs the parent
   * directory, which also holds the log. A failed fsync there can lose the name of a log segment,
   * so it must stop the member. It therefore cannot be part of taking a snapshot, whose failure the
   * member survives.
   *
   * @throws StorageException if the directory cannot be created
   */
  public SnapshotStore(Path directory) {
    this.directory = directory;
    try {
      if (!Files.isDirectory(directory)) {
        syncNameOrDelete(Files.createDirectories(directory, StoreDirectory.ownerOnly(directory)));
      }
    } catch (IOException e) {
      throw new StorageException("cannot create " + directory, e);
    }
  }

  /**
   * {@return a snapshot after verifying its manifest and its {@code group} file} The files of the
   * state machine are not read.
   *
   * @param index the last entry that it covers
   * @throws CorruptionException if it is missing or corrupt
   * @throws StorageException if it cannot be read
   */
  public Snapshot open(long index) {
    Path folder = folder(index);
    try {
      Manifest manifest = Manifest.decode(Files.readAllBytes(folder.resolve(MANIFEST)));
      Snapshot snapshot = new Snapshot(folder, manifest, /* cost= */ 0);
      if (manifest.index() != index) {
        throw new CorruptionException(folder + " has the snapshot of entry " + manifest.index());
      }
      for (Manifest.Item item : manifest.files()) {
        if (item.name().equals(GROUP) && !item.equals(read(snapshot.group(), GROUP))) {
          throw new CorruptionException(snapshot.group() + " is corrupt");
        }
      }
      return snapshot;
    } catch (IOException e) {
      throw unreadable(folder, e);
    }
  }

  /**
   * {@return a snapshot after comparing all its files with its manifest}
   *
   * @param index the last entry that it covers
   * @throws CorruptionException if it is missing, incomplete or corrupt
   * @throws StorageException if it cannot be read
   */
  public Snapshot verify(long index) {
    Snapshot snapshot = open(index);
    Path folder = snapshot.folder();
    try {
      Set<Manifest.Item> found = new HashSet<>(items(folder, new KnownFiles()));
      for (Manifest.Item item : snapshot.manifest().files()) {
        if (!found.remove(item)) {
          throw new CorruptionException(folder.resolve(item.name()) + " is missing or corrupt");
        }
      }
      if (!found.isEmpty()) {
        throw new CorruptionException(folder + " has files of another snapshot: " + found);
      }
      return snapshot;
    } catch (IOException e) {
      throw unreadable(folder, e);
    }
  }

  private static StorageException unreadable(Path folder, IOException cause) {
    return cause instanceof NoSuchFileException
        ? new CorruptionException("the snapshot " + folder + " is missing or incomplete", cause)
        : new StorageException("the snapshot " + folder + " cannot be read", cause);
  }

  /** Returns the file for the membership and the sessions, beside a folder from {@link #begin}. */
  public static Path groupBeside(Path state) {
    return state.resolveSibling(GROUP);
  }

  private Path folder(long index) {
    return directory.resolve(Long.toString(index));
  }

  /**
   * Creates an empty folder for the files of a state machine.
   *
   * @return the folder, to be passed to {@link #complete}
   * @throws IOException if that fails
   */
  public Path begin() throws IOException {
    Path state = directory.resolve(UNFINISHED + ++lastUnfinished).resolve(STATE);
    delete(state.getParent());
    Files.createDirectories(state);
    return state;
  }

  /**
   * Makes a snapshot durable. Hard links into earlier snapshots are neither read nor fsynced again.
   *
   * @param state the folder from {@link #begin}, with all files
   * @param id a random number
   * @param index the last entry that the snapshot covers
   * @param term the term of that entry
   * @return the snapshot, or the one of the same entry that is there already
   * @throws IOException if that fails. The folder is of no use then
   */
  public Snapshot complete(Path state, long id, long index, long term) throws IOException {
    Path unfinished = Objects.requireNonNull(state.getParent(), "state");
    if (discardIfDuplicate(unfinished, index)) {
      return open(index);
    }
    KnownFiles known = knownFiles();
    long cost = cost(unfinished, known);
    Manifest manifest = new Manifest(id, index, term, items(unfinished, known));
    return new Snapshot(publish(unfinished, manifest, known), manifest, cost);
  }

  /** Makes a received snapshot durable, whose files are those of a manifest. */
  public Snapshot complete(Path state, Manifest manifest) throws IOException {
    Path unfinished = Objects.requireNonNull(state.getParent(), "state");
    return discardIfDuplicate(unfinished, manifest.index())
        ? verify(manifest.index())
        : new Snapshot(publish(unfinished, manifest, new KnownFiles()), manifest, /* cost= */ 0);
  }

  /**
   * Deletes the unfinished folder and returns true if a snapshot of the same entry exists. The
   * existing one is kept, because the log may refer to it and it may be in use.
   */
  private boolean discardIfDuplicate(Path unfinished, long index) throws IOException {
    if (!Files.isDirectory(folder(index))) {
      return false;
    }
    delete(unfinished);
    fsync(directory);
    return true;
  }

  private KnownFiles knownFiles() throws IOException {
    KnownFiles known = new KnownFiles();
    for (Path folder : folders()) {
      if (NUMBER.matcher(folder.getFileName().toString()).matches()) {
        try {
          Manifest manifest = Manifest.decode(Files.readAllBytes(folder.resolve(MANIFEST)));
          known.add(new Snapshot(folder, manifest, /* cost= */ 0));
        } catch (CorruptionException | NoSuchFileException e) {
          // A corrupt or partly deleted snapshot must not prevent its successor.
        }
      }
    }
    return known;
  }

  /**
   * Returns the size of the files that were written for a snapshot. Hard links do not count. A
   * newly linked file must be read once for its checksum, but taking fewer snapshots would not save
   * that work.
   */
  private static long cost(Path folder, KnownFiles known) throws IOException {
    boolean hasLinkCount = folder.getFileSystem().supportedFileAttributeViews().contains("unix");
    long bytes = 0;
    for (Path path : walkDeepestFirst(folder)) {
      if (Files.isRegularFile(path)) {
        boolean isLink =
            hasLinkCount
                ? (int) Files.getAttribute(path, "unix:nlink") > 1
                : known.find(path, name(folder, path)) != null;
        bytes += isLink ? 0 : Files.size(path);
      }
    }
    return bytes;
  }

  /** Describes all files of a snapshot except for its manifest, and lists its empty folders. */
  private static List<Manifest.Item> items(Path folder, KnownFiles known) throws IOException {
    List<Manifest.Item> files = new ArrayList<>();
    for (Path path : walkDeepestFirst(folder)) {
      String name = name(folder, path);
      if (!Files.isDirectory(path)) {
        if (!name.equals(MANIFEST)) {
          Manifest.Item linked = known.find(path, name);
          files.add(linked != null ? linked : read(path, name));
        }
      } else if (name.startsWith(STATE + "/") && isEmpty(path)) {
        files.add(new Manifest.Item(name + "/", /* size= */ 0, /* checksum= */ 0));
      }
    }
    return List.copyOf(files);
  }

  private static String name(Path folder, Path path) {
    return folder.relativize(path).toString().replace(folder.getFileSystem().getSeparator(), "/");
  }

  private static Manifest.Item read(Path file, String name) throws IOException {
    return new Manifest.Item(name, Files.size(file), checksum(file));
  }

  private static boolean isEmpty(Path folder) throws IOException {
    try (Stream<Path> content = Files.list(folder)) {
      return content.findAny().isEmpty();
    }
  }

  /** Makes a folder durable together with its manifest, and returns its final path. */
  private Path publish(Path unfinished, Manifest manifest, KnownFiles durable) throws IOException {
    Path folder = folder(manifest.index());
    Files.write(unfinished.resolve(MANIFEST), manifest.encode());
    for (Path path : walkDeepestFirst(unfinished)) {
      if (durable.find(path, name(unfinished, path)) == null) {
        fsync(path);
      }
    }
    RetryingFiles.rename(unfinished, folder);
    syncNameOrDelete(folder);
    return folder;
  }

  /**
   * Makes the name of a new folder durable, or deletes the folder. A file system may drop a name
   * whose fsync failed from its dirty state, and a second fsync would then prove nothing.
   */
  private static void syncNameOrDelete(Path folder) throws IOException {
    try {
      fsync(folder.toAbsolutePath().getParent());
    } catch (IOException e) {
      try {
        delete(folder);
      } catch (IOException undeletable) {
        e.addSuppressed(undeletable);
      }
      throw e;
    }
  }

  /** Returns a folder and everything in it, the deepest first. */
  private static List<Path> walkDeepestFirst(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.sorted(Comparator.reverseOrder()).toList();
    }
  }

  private static int checksum(Path file) throws IOException {
    CRC32C checksum = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      while (channel.read(buffer) >= 0) {
        checksum.update(buffer.flip());
        buffer.clear();
      }
    }
    return (int) checksum.getValue();
  }

  /** Makes a file, or the names in a folder, durable. Windows cannot fsync a folder. */
  public static void fsync(@Nullable Path path) throws IOException {
    boolean isFolder = path == null || Files.isDirectory(path);
    if (path == null || (isFolder && StoreDirectory.isWindows(path))) {
      return;
    }
    StandardOpenOption mode = isFolder ? StandardOpenOption.READ : StandardOpenOption.WRITE;
    try (FileChannel channel = FileChannel.open(path, mode)) {
      channel.force(true);
    }
  }

  /**
   * Deletes all complete snapshots but one.
   *
   * @param index the last entry that the remaining snapshot covers
   * @throws IOException if that fails
   */
  public void keepOnly(long index) throws IOException {
    deleteIf(folder -> !folder.startsWith(UNFINISHED) && !folder.equals(Long.toString(index)));
  }

  /**
   * Deletes the complete snapshots before another one, unless they are in use.
   *
   * @param index the last entry that the other snapshot covers
   * @param pinned the last entries of the snapshots that stay
   * @throws IOException if that fails
   */
  public void deleteBefore(long index, Set<Long> pinned) throws IOException {
    deleteIf(folder ->
        NUMBER.matcher(folder).matches()
            && Long.parseLong(folder) < index
            && !pinned.contains(Long.parseLong(folder)));
  }

  /**
   * Deletes what an earlier run has not completed.
   *
   * @throws IOException if that fails
   */
  public void deleteUnfinished() throws IOException {
    deleteIf(folder -> folder.startsWith(UNFINISHED));
  }

  private List<Path> folders() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }

  private void deleteIf(Predicate<String> condition) throws IOException {
    for (Path folder : folders()) {
      if (condition.test(folder.getFileName().toString())) {
        delete(folder);
      }
    }
  }

  /**
   * Deletes a folder that will not be completed.
   *
   * @param state the folder from {@link #begin}
   * @throws IOException if that fails
   */
  public void abandon(Path state) throws IOException {
    delete(state.getParent());
  }

  /** Deletes a folder with its content, if it exists. */
  public static void delete(@Nullable Path folder) throws IOException {
    delete(folder, new RetryingFiles.Cleanup());
  }

  /** Deletes a folder with its content, if it exists, as a part of a cleanup. */
  public static void delete(@Nullable Path folder, RetryingFiles.Cleanup cleanup)
      throws IOException {
    if (folder != null && Files.exists(folder)) {
      for (Path path : walkDeepestFirst(folder)) {
        cleanup.delete(path);
      }
    }
  }

  /**
   * Begins to receive a snapshot.
   *
   * @return the receiver to which the snapshot's bytes are written
   * @throws IOException if no folder can be created
   */
  public SnapshotReceiver receive() throws IOException {
    return new SnapshotReceiver(this, begin());
  }

  /** Returns the exception for a corrupt file of a received snapshot. */
  static CorruptionException corrupt(String file) {
    return new CorruptionException("the file " + file + " of a received snapshot is corrupt");
  }
}
