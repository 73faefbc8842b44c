package io.ashlar.examples.filesystem;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftClient;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The client library. It asks the master where chunks belong, and exchanges the bytes directly with
 * the chunk servers. Thread-safe.
 */
final class Client implements AutoCloseable {
  private static final int CHUNKS_IN_FLIGHT = 3;
  private static final int MAX_CHUNKS = 8_192;
  private static final int MAX_PATH_BYTES = 1_024;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  private final RaftClient master;
  private final ChunkServers servers;
  private final Duration timeout;
  private final int chunkBlocks;
  private final SecureRandom random = new SecureRandom();
  private final ExecutorService writers = Executors.newCachedThreadPool();

  Client(Settings settings) {
    timeout = settings.timeout();
    chunkBlocks = (settings.number("CHUNK_MIB", 16, 64) << 20) / Block.BYTES;
    master =
        RaftClient.builder(Cluster.ofClient(settings.text("MASTERS"))).timeout(timeout).build();
    servers = new ChunkServers(timeout);
  }

  /** Creates or replaces a file. Readers see either all of it or nothing. */
  void put(String path, InputStream content) throws IOException {
    if (!path.matches("(/[^/\\p{Cntrl}]++)++") || path.getBytes(UTF_8).length > MAX_PATH_BYTES) {
      throw new IllegalArgumentException(
          "a path looks like /folder/file, with at most 1,024 bytes and no control characters: "
              + path);
    }
    Namespace.Begin begin = new Namespace.Begin(random.nextLong(1, Long.MAX_VALUE));
    Namespace.Upload target = (Namespace.Upload) master.call(Namespace.COMMANDS, begin);
    long upload = target.number();
    List<CompletableFuture<Chunk>> writes = new ArrayList<>();
    try {
      while (true) {
        ChunkId id = new ChunkId(target.namespace(), upload, writes.size());
        List<Block> blocks = readBlocks(id, content);
        if (blocks.isEmpty()) {
          break;
        } else if (id.index() == MAX_CHUNKS) {
          throw new IOException(
              "a file has at most " + MAX_CHUNKS + " chunks; raise EXAMPLE_CHUNK_MIB");
        } else if (id.index() >= CHUNKS_IN_FLIGHT) {
          writes.get(id.index() - CHUNKS_IN_FLIGHT).join();
        }
        writes.add(CompletableFuture.supplyAsync(() -> write(id, blocks), writers));
      }
      List<Chunk> chunks = writes.stream().map(CompletableFuture::join).toList();
      if (!submit(new Namespace.Commit(upload, path, chunks))) {
        throw new IOException("the upload of " + path + " took so long that the master aborted it");
      }
    } catch (IOException | RuntimeException e) {
      Object _ = master.callAsync(Namespace.COMMANDS, new Namespace.Abort(upload));
      throw e;
    }
  }

  private List<Block> readBlocks(ChunkId id, InputStream content) throws IOException {
    List<Block> blocks = new ArrayList<>();
    for (int length = Block.BYTES; length == Block.BYTES && blocks.size() < chunkBlocks; ) {
      byte[] bytes = new byte[Block.BYTES];
      length = content.readNBytes(bytes, 0, bytes.length);
      if (length > 0) {
        blocks.add(
            Block.of(
                id, blocks.size(), length < bytes.length ? Arrays.copyOf(bytes, length) : bytes));
      }
    }
    return blocks;
  }

  /**
   * Sends a chunk once, to the head of a chain. If a server fails, another chain gets the chunk.
   */
  private Chunk write(ChunkId id, List<Block> blocks) {
    int length = blocks.stream().mapToInt(block -> block.bytes().length).sum();
    Map<String, String> failures = new TreeMap<>();
    Deadline deadline = Deadline.after(timeout);
    while (true) {
      List<String> alive =
          ((Namespace.Servers) master.query(Namespace.QUERIES, new Namespace.ListServers()))
              .addresses();
      List<String> candidates = new ArrayList<>(alive);
      while (candidates.size() >= Chunk.REPLICAS) {
        Collections.shuffle(candidates);
        Chunk chunk = new Chunk(id, length, List.copyOf(candidates.subList(0, Chunk.REPLICAS)));
        String head = candidates.get(0);
        try {
          servers
              .at(head)
              .write(
                  chunk.on(candidates.subList(1, Chunk.REPLICAS)),
                  CloseableIterator.of(blocks.stream()));
          return chunk;
        } catch (RpcException e) {
          String failed = e.detail(String.class).orElse(head);
          failures.put(failed, e.reason());
          candidates.remove(failed);
        }
      }
      if (deadline.hasPassed()) {
        throw new IllegalStateException(
            "a chunk needs three servers, and the master reaches "
                + alive
                + (failures.isEmpty() ? "" : "; these have failed: " + failures));
      }
      // The master may have just started, or servers may be restarting.
      Waits.sleep(RETRY_PAUSE);
    }
  }

  /**
   * Reads a file. The sink gets only verified bytes of one version.
   *
   * @throws NoSuchFileException if there is no such file
   * @throws IOException if the file is replaced meanwhile, or a block has no available replica
   */
  void get(String path, OutputStream sink) throws IOException {
    for (Chunk chunk : chunksOf(path)) {
      read(path, chunk, sink);
    }
  }

  private void read(String path, Chunk first, OutputStream sink) throws IOException {
    Deadline deadline = Deadline.after(timeout);
    Chunk chunk = first;
    int[] next = {0};
    while (true) {
      try {
        servers.read(
            chunk,
            next[0],
            block -> {
              sink.write(block.bytes());
              next[0]++;
            });
        return;
      } catch (ChunkServers.NoReplicaException e) {
        // The replicas may have moved since the lookup, or their servers may be restarting.
        chunk =
            chunksOf(path).stream()
                .filter(each -> each.id().equals(first.id()))
                .findFirst()
                .orElseThrow(() -> new IOException(path + " was replaced while it was read"));
        if (deadline.hasPassed()) {
          throw e;
        }
        Waits.sleep(RETRY_PAUSE);
      }
    }
  }

  List<Chunk> chunksOf(String path) throws NoSuchFileException {
    if (master.query(Namespace.QUERIES, new Namespace.Lookup(path))
        instanceof Namespace.Layout layout) {
      return layout.chunks();
    }
    throw absent(path);
  }

  /** Returns the files whose paths begin with a prefix, in order. */
  List<Namespace.FileStatus> list(String prefix) {
    List<Namespace.FileStatus> files = new ArrayList<>();
    Namespace.Page page;
    do {
      String after = files.isEmpty() ? "" : files.getLast().path();
      page =
          (Namespace.Page) master.query(Namespace.QUERIES, new Namespace.ListFiles(prefix, after));
      files.addAll(page.files());
    } while (page.files().size() == Namespace.PAGE_SIZE);
    return files;
  }

  /** Removes a file. Its chunks are collected in the background. */
  void remove(String path) throws NoSuchFileException {
    if (!submit(new Namespace.Remove(path))) {
      throw absent(path);
    }
  }

  private static NoSuchFileException absent(String path) {
    return new NoSuchFileException(path, null, "the distributed file system has no such file");
  }

  /** Runs a command, and returns whether the upload or the file that it names existed. */
  private boolean submit(Namespace.Command command) {
    return ((Namespace.Found) master.call(Namespace.COMMANDS, command)).isFound();
  }

  /** Returns the name of the master that leads. */
  String leader() {
    return master.members().stream()
        .filter(member -> member.role() == GroupMember.Role.LEADER)
        .findFirst()
        .orElseThrow()
        .name();
  }

  @Override
  public void close() {
    writers.shutdownNow();
    servers.close();
    master.close();
  }
}
