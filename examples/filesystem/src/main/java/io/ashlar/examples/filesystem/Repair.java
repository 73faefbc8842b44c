package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Settings;
import io.ashlar.raft.RaftNode;
import io.ashlar.resilience.Deadline;
import io.ashlar.rpc.RpcException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The job of the master's leader: compares the namespace with the servers' disks, and removes the
 * differences. It keeps no plan, so a new leader simply continues with the next pass.
 *
 * <p>A pass copies chunks that have too few replicas, the most endangered first and one at a time.
 * It deletes surplus replicas, and those of files that no longer exist.
 */
final class Repair {
  private static final Logger LOG = LoggerFactory.getLogger(Repair.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int MAX_COPIES_PER_PASS = 16;
  private static final int MAX_BATCH = 1_000;

  private final RaftNode raft;
  private final Namespace namespace;
  private final ChunkServers servers;
  private final List<String> addresses;
  private final Duration inventoryTimeout;
  private final long deadAfterNanos;
  private final long maxUploadNanos;
  private final long token;
  private final Map<String, Long> lastResponses = new HashMap<>();
  private final Map<Long, Long> uploadStarts = new HashMap<>();

  /** The servers that have responded in this pass. */
  private final Map<String, Chunks.Inventory> inventories = new TreeMap<>();

  Repair(RaftNode raft, Namespace namespace, ChunkServers servers, Settings settings, long token) {
    this.raft = raft;
    this.namespace = namespace;
    this.servers = servers;
    this.token = token;
    addresses = List.of(settings.text("SERVERS").split(" *, *"));
    inventoryTimeout = settings.timeout().dividedBy(3);
    deadAfterNanos = settings.seconds("DEAD_SECONDS", 3).toNanos();
    maxUploadNanos = settings.seconds("UPLOAD_SECONDS", 3_600).toNanos();
    addresses.forEach(address -> lastResponses.put(address, System.nanoTime()));
  }

  /** Makes passes until the thread is interrupted. */
  void run() throws InterruptedException {
    while (true) {
      try {
        pass();
      } catch (RuntimeException e) {
        LOG.info("a pass has ended early: {}", e.toString());
      }
      Thread.sleep(INTERVAL.toMillis());
    }
  }

  private void pass() throws InterruptedException {
    // The inventories take time, so the namespace is read before and after them. A chunk of the
    // earlier image was already on disk, so it is lost if an inventory lacks it. A replica that the
    // later image does not know can never become part of a file, so it is garbage.
    Namespace.Image earlier = image();
    takeInventories();
    Namespace.Image later = image();

    if (replicas()
        .anyMatch(id -> id.namespace() == later.id() && id.upload() > later.lastUpload())) {
      LOG.warn(
          "the servers have chunks that are newer than the namespace, so the masters were restored from a backup; these chunks are kept");
      submit(new Namespace.Fork(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)));
      return;
    }
    List<String> alive = List.copyOf(inventories.keySet());
    if (!alive.equals(later.servers())) {
      LOG.info("the servers that respond are {}", alive);
      submit(new Namespace.Alive(alive));
    }
    abortOldUploads(later.uploads());
    Map<ChunkId, Chunk> current = new HashMap<>();
    later.files().values().forEach(file -> file.forEach(chunk -> current.put(chunk.id(), chunk)));
    List<Chunk> found = new ArrayList<>();
    for (List<Chunk> file : earlier.files().values()) {
      file.stream()
          .filter(chunk -> current.containsKey(chunk.id()))
          .map(this::locate)
          .forEach(found::add);
    }
    relocate(found.stream().filter(chunk -> !chunk.equals(current.get(chunk.id()))).toList());
    deleteUnneeded(later, current.keySet(), found);
    replicate(found);
  }

  private Stream<ChunkId> replicas() {
    return inventories.values().stream().flatMap(Chunks.Inventory::all);
  }

  private Namespace.Image image() {
    return raft.read(namespace::image);
  }

  private void takeInventories() throws InterruptedException {
    Map<String, CompletableFuture<Chunks.Inventory>> calls = new HashMap<>();
    for (String address : addresses) {
      // A suspended server must not delay the repair of its own replicas.
      calls.put(
          address,
          Deadline.after(inventoryTimeout).callAsync(() -> servers.at(address).inventory(token)));
    }
    inventories.clear();
    for (Map.Entry<String, CompletableFuture<Chunks.Inventory>> call : calls.entrySet()) {
      try {
        inventories.put(call.getKey(), call.getValue().get());
      } catch (ExecutionException e) {
        LOG.debug("{} does not respond", call.getKey(), e);
      }
    }
    inventories.keySet().forEach(address -> lastResponses.put(address, System.nanoTime()));
  }

  /** A client that died during an upload would otherwise keep its chunks forever. */
  private void abortOldUploads(Set<Long> open) {
    uploadStarts.keySet().retainAll(open);
    for (long upload : open) {
      if (System.nanoTime() - uploadStarts.computeIfAbsent(upload, key -> System.nanoTime())
          > maxUploadNanos) {
        submit(new Namespace.Abort(upload));
      }
    }
  }

  /** Returns a chunk with the servers that now have it, up to the replication factor. */
  private Chunk locate(Chunk chunk) {
    // A server that has been silent only briefly may be restarting, and keeps its replicas.
    Stream<String> known =
        chunk.servers().stream()
            .filter(server -> hasReplica(server, chunk) || isRestarting(server));
    Stream<String> others = addresses.stream().filter(server -> hasReplica(server, chunk));
    return chunk.on(Stream.concat(known, others).distinct().limit(Chunk.REPLICAS).toList());
  }

  private boolean hasReplica(String server, Chunk chunk) {
    Chunks.Inventory inventory = inventories.get(server);
    return inventory != null && inventory.healthy().contains(chunk.id());
  }

  private boolean isRestarting(String server) {
    Long last = lastResponses.get(server);
    return !inventories.containsKey(server)
        && last != null
        && System.nanoTime() - last < deadAfterNanos;
  }

  private void relocate(List<Chunk> chunks) {
    for (int from = 0; from < chunks.size(); from += MAX_BATCH) {
      submit(
          new Namespace.Relocate(chunks.subList(from, Math.min(chunks.size(), from + MAX_BATCH))));
    }
  }

  private void deleteUnneeded(Namespace.Image image, Set<ChunkId> referenced, List<Chunk> found) {
    Map<ChunkId, List<String>> complete = new HashMap<>();
    for (Chunk chunk : found) {
      if (chunk.servers().stream().filter(server -> hasReplica(server, chunk)).count()
          == Chunk.REPLICAS) {
        complete.put(chunk.id(), chunk.servers());
      }
    }
    inventories.forEach((server, inventory) -> {
      Predicate<ChunkId> isGarbage =
          id ->
              id.namespace() == image.id()
                  && !referenced.contains(id)
                  && !image.uploads().contains(id.upload());
      Predicate<ChunkId> isSurplus =
          id -> !complete.getOrDefault(id, List.of(server)).contains(server);
      List<ChunkId> unneeded =
          inventory.all().filter(isGarbage.or(isSurplus)).limit(MAX_BATCH).toList();
      try {
        if (!unneeded.isEmpty()) {
          servers.at(server).delete(token, unneeded);
          LOG.info("{} has deleted {}", server, unneeded);
        }
      } catch (RpcException e) {
        LOG.warn("{} keeps {} unneeded replicas: {}", server, unneeded.size(), e.reason());
      }
    });
  }

  private void replicate(List<Chunk> found) {
    List<Chunk> endangered = new ArrayList<>(found);
    endangered.removeIf(chunk ->
        chunk.servers().size() == Chunk.REPLICAS
            || sources(chunk).isEmpty()
            || targets(chunk).isEmpty());
    // Shuffled, so that chunks whose copies keep failing do not block others with as few replicas.
    Collections.shuffle(endangered);
    endangered.sort(Comparator.comparingInt(chunk -> Math.max(1, chunk.servers().size())));
    for (Chunk chunk : endangered.subList(0, Math.min(endangered.size(), MAX_COPIES_PER_PASS))) {
      List<String> targets = targets(chunk);
      String target = targets.get(ThreadLocalRandom.current().nextInt(targets.size()));
      try {
        servers.at(target).copy(token, chunk.on(sources(chunk)));
        LOG.info(
            "{} had {} replicas, and was copied to {}", chunk.id(), chunk.servers().size(), target);
      } catch (RpcException e) {
        LOG.warn("{} was not copied to {}: {}", chunk.id(), target, e.reason());
      }
    }
  }

  /** Corrupt replicas are sources, too: the target takes only their intact blocks. */
  private List<String> sources(Chunk chunk) {
    return inventories.entrySet().stream()
        .filter(each ->
            hasReplica(each.getKey(), chunk) || each.getValue().corrupt().contains(chunk.id()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private List<String> targets(Chunk chunk) {
    return inventories.keySet().stream().filter(server -> !hasReplica(server, chunk)).toList();
  }

  private void submit(Namespace.Command command) {
    raft.client().call(Namespace.COMMANDS, command);
  }
}
