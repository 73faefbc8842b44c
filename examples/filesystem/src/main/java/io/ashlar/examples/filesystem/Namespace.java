package io.ashlar.examples.filesystem;

import static java.util.Objects.requireNonNull;

import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.QueryTypes;
import io.ashlar.raft.QueryableStateMachine;
import io.ashlar.raft.Snapshotter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The master's state: which chunks a file has, and where they are. Raft applies the same commands
 * to three copies of it. No byte of a file passes through here.
 *
 * <p>A file appears atomically with the commit of its upload, after all its replicas are on disk.
 * Confined to the thread of the state machine.
 */
final class Namespace
    extends QueryableStateMachine<
        Namespace.Command, Namespace.Response, Namespace.Query, Namespace.Response> {
  static final CommandTypes<Command, Response> COMMANDS =
      CommandTypes.of(Command.class, Response.class);
  static final QueryTypes<Query, Response> QUERIES = QueryTypes.of(Query.class, Response.class);
  static final int PAGE_SIZE = 500;
  private static final long RANDOM_BITS = (1 << 24) - 1;

  /** A change of the state. */
  sealed interface Command {}

  /** Opens an upload, which protects its chunks from garbage collection. */
  record Begin(long random) implements Command {}

  /** Ends an upload, and creates or replaces a file. */
  record Commit(long upload, String path, List<Chunk> chunks) implements Command {}

  /** Ends an upload without a file. */
  record Abort(long upload) implements Command {}

  record Remove(String path) implements Command {}

  /** Records the servers that have the replicas of some chunks now. */
  record Relocate(List<Chunk> chunks) implements Command {}

  /** Records the servers that can take new chunks. */
  record Alive(List<String> servers) implements Command {}

  /**
   * Gives the file system a new id after a restore. Garbage collection deletes only chunks with the
   * current id, so those that were written after the backup are kept.
   */
  record Fork(long id) implements Command {}

  /** A read of the state. */
  sealed interface Query {}

  /** Queries the servers that can take new chunks. */
  record ListServers() implements Query {}

  /** Queries the chunks of a file. */
  record Lookup(String path) implements Query {}

  /** Queries a page of the files with a prefix. */
  record ListFiles(String prefix, String after) implements Query {}

  /** The result of a command or a query. */
  sealed interface Response {}

  /** Whether the file or the upload existed. */
  record Found(boolean isFound) implements Response {}

  record Upload(long namespace, long number) implements Response {}

  record Servers(List<String> addresses) implements Response {}

  record Layout(List<Chunk> chunks) implements Response {}

  record Page(List<FileStatus> files) implements Response {}

  /** A line of {@code ls}. {@code replicas} is the lowest replica count among the file's chunks. */
  record FileStatus(String path, long length, int chunks, int replicas) {}

  /** An immutable copy of the whole state, for snapshots and for {@link Repair}. */
  record Image(
      long id,
      long lastUpload,
      List<String> servers,
      Set<Long> uploads,
      Map<String, List<Chunk>> files) {}

  /** Identifies this file system in the names of its chunks. It is 0 until the first upload. */
  private long id;

  private long lastUpload;
  private List<String> servers = List.of();
  private final Set<Long> uploads = new TreeSet<>();
  private final NavigableMap<String, List<ChunkId>> files = new TreeMap<>();
  private final Map<ChunkId, Chunk> chunks = new HashMap<>();

  Namespace() {
    super(COMMANDS, QUERIES);
  }

  @Override
  protected Response execute(long index, Command command) {
    return switch (command) {
      case Begin begin -> {
        id = id == 0 ? begin.random : id;
        // Upload numbers increase. Their low bits are random, so that a master that was restored
        // from a backup does not repeat a number.
        lastUpload = (lastUpload | RANDOM_BITS) + 1 + (begin.random & RANDOM_BITS);
        uploads.add(lastUpload);
        yield new Upload(id, lastUpload);
      }
      case Fork fork -> {
        id = fork.id;
        yield new Found(true);
      }
      case Commit commit -> {
        boolean isOpen = uploads.remove(commit.upload);
        if (isOpen) {
          put(commit.path, commit.chunks);
        }
        yield new Found(isOpen);
      }
      case Abort abort -> new Found(uploads.remove(abort.upload));
      case Remove remove -> new Found(remove(remove.path));
      case Relocate relocate -> {
        relocate.chunks.forEach(chunk -> chunks.replace(chunk.id(), chunk));
        yield new Found(true);
      }
      case Alive alive -> {
        servers = List.copyOf(alive.servers);
        yield new Found(true);
      }
    };
  }

  @Override
  protected Response read(Query query) {
    return switch (query) {
      case Lookup lookup ->
          files.containsKey(lookup.path) ? new Layout(chunksOf(lookup.path)) : new Found(false);
      case ListServers _ -> new Servers(servers);
      case ListFiles list -> {
        boolean isFirst = list.after.isEmpty();
        yield new Page(
            files.tailMap(isFirst ? list.prefix : list.after, isFirst).keySet().stream()
                .takeWhile(path -> path.startsWith(list.prefix))
                .limit(PAGE_SIZE)
                .map(this::statusOf)
                .toList());
      }
    };
  }

  private void put(String path, List<Chunk> content) {
    remove(path);
    files.put(path, content.stream().map(Chunk::id).toList());
    content.forEach(chunk -> chunks.put(chunk.id(), chunk));
  }

  private boolean remove(String path) {
    List<ChunkId> removed = files.remove(path);
    if (removed != null) {
      removed.forEach(chunks::remove);
    }
    return removed != null;
  }

  private List<Chunk> chunksOf(String path) {
    return requireNonNull(files.get(path)).stream().map(chunks::get).toList();
  }

  private FileStatus statusOf(String path) {
    List<Chunk> content = chunksOf(path);
    return new FileStatus(
        path,
        content.stream().mapToLong(Chunk::length).sum(),
        content.size(),
        content.stream().mapToInt(chunk -> chunk.servers().size()).min().orElse(Chunk.REPLICAS));
  }

  Image image() {
    Map<String, List<Chunk>> copy = new LinkedHashMap<>();
    files.keySet().forEach(path -> copy.put(path, chunksOf(path)));
    return new Image(id, lastUpload, servers, new TreeSet<>(uploads), copy);
  }

  @Override
  protected Snapshotter snapshotter() {
    return Snapshotter.ofValue(Image.class, this::image, this::replaceState);
  }

  private void replaceState(Image image) {
    id = image.id;
    lastUpload = image.lastUpload;
    servers = image.servers;
    uploads.clear();
    uploads.addAll(image.uploads);
    files.clear();
    chunks.clear();
    image.files.forEach(this::put);
  }
}
