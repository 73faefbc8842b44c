package io.ashlar.kv.node;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.KvException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.coordinator.KvStats;
import io.ashlar.kv.coordinator.Operation;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.placement.PartitionTable;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.MessageFormat;
import io.ashlar.kv.protocol.Messages;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.kv.protocol.WriteRequest;
import io.ashlar.kv.replica.CatchUp;
import io.ashlar.kv.replica.Keyspace;
import io.ashlar.kv.replica.Neighbours;
import io.ashlar.kv.replica.Replica;
import io.ashlar.kv.version.ConflictRules;
import io.ashlar.kv.version.LastWriteWins;
import io.ashlar.kv.version.Siblings;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.resilience.ResilienceException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node without its network, threads and files: a state machine that takes messages, calls and
 * ticks, and sends messages. Confined to the node's thread.
 *
 * <p>It has four parts. The {@link Replica} holds copies, the {@link Coordinator} carries out
 * calls, {@link CatchUp} copies what was missed, and {@link Neighbours} knows who is there.
 */
public final class Node implements Messages {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  public final Neighbours neighbours;
  public final Replica replica;
  public final Coordinator coordinator;
  public final CatchUp catchUp;
  private final List<Host> hosts;
  private final int partitions;
  private final Messages out;
  private final InstantSource wallClock;
  private final LongSupplier ticker;
  private final Map<Integer, PartitionTable> tables = new HashMap<>();
  private final Consumer<BucketSpec> onBucket;
  private final boolean hasDisk;
  private final long timeoutNanos;

  /**
   * Creates a node without buckets.
   *
   * @param settings what the node is given from outside
   * @param neighbours knows this node's number
   * @param clock creates the timestamps
   * @param out sends messages, to this node as well
   * @param memoryActor the author of versions of buckets in memory
   * @param onBucket stores the definition of a new bucket
   * @param onProgress called when the node may read more buckets than before
   */
  Node(
      KvSettings settings,
      Neighbours neighbours,
      HybridLogicalClock clock,
      Messages out,
      long memoryActor,
      KvStats stats,
      Consumer<BucketSpec> onBucket,
      Runnable onProgress) {
    this.neighbours = neighbours;
    this.out = out;
    this.hosts = settings.hosts();
    this.partitions = settings.partitions();
    this.timeoutNanos = settings.timeout().toNanos();
    this.wallClock = settings.clock();
    this.ticker = settings.ticker();
    this.onBucket = onBucket;
    this.hasDisk = settings.hasDirectory();
    replica = new Replica(neighbours, partitions, memoryActor, clock, wallClock, ticker, out);
    coordinator =
        new Coordinator(
            neighbours, replica, clock, out, wallClock, ticker, stats, settings.maxCalls());
    catchUp = new CatchUp(neighbours, replica, out, partitions, onProgress);
  }

  /**
   * Returns a bucket, which is defined now if it is new.
   *
   * @throws KvException if it is defined differently
   */
  Keyspace open(BucketSpec spec) {
    Keyspace known = replica.keyspace(spec.id());
    if (known != null && known.spec.equals(spec)) {
      return known;
    }
    requireNoOther(spec);
    Keyspace added = restore(spec);
    onBucket.accept(spec);
    for (int node = 0; node < neighbours.size(); node++) {
      if (node != neighbours.self && neighbours.isConnected(node)) {
        out.define(node, spec);
      }
    }
    catchUp.review();
    return added;
  }

  private void requireNoOther(BucketSpec spec) {
    for (Keyspace space : replica.keyspaces()) {
      if (space.spec.name().equals(spec.name()) || space.id == spec.id()) {
        throw new KvException(
            "the bucket "
                + spec.name()
                + " exists as "
                + space.spec
                + ", not as "
                + spec
                + ": use the same options on all nodes, or another name");
      }
    }
  }

  /** Adds a bucket that was defined before. */
  Keyspace restore(BucketSpec spec) {
    PartitionTable table =
        tables.computeIfAbsent(
            spec.replicas(), replicas -> PartitionTable.of(hosts, partitions, replicas));
    ConflictRules rules = spec.siblings() ? new Siblings() : new LastWriteWins();
    Keyspace space = new Keyspace(spec, rules, table);
    replica.add(space);
    return space;
  }

  /** Returns whether a bucket with the default options can be read and written. */
  boolean isReady() {
    int reachable = 0;
    for (int node = 0; node < neighbours.size(); node++) {
      reachable += neighbours.isReachable(node) && neighbours.hasSentTime(node) ? 1 : 0;
    }
    boolean hasQuorum = 2 * reachable > neighbours.size();
    return hasQuorum && catchUp.isReadable() && catchUp.couldReadNewBuckets();
  }

  /** A connection with a node has begun. */
  void connected(int node, boolean restarted) {
    neighbours.connected(node, ticker.getAsLong());
    replica.keyspaces().forEach(space -> out.define(node, space.spec));
    out.beat(node, wallClock.millis(), catchUp.isReadable());
    coordinator.connected(node, restarted);
  }

  /** The connection with a node has ended. */
  void disconnected(int node) {
    neighbours.disconnected(node);
    catchUp.disconnected(node);
    coordinator.disconnected(node);
  }

  /** Sends heartbeats and looks for missing ones. Called every {@link Neighbours#BEAT}. */
  void beat() {
    neighbours.judge(ticker.getAsLong());
    for (int node = 0; node < neighbours.size(); node++) {
      if (node != neighbours.self && neighbours.isConnected(node)) {
        out.beat(node, wallClock.millis(), catchUp.isReadable());
      }
    }
    catchUp.beat();
  }

  /** Speeds up the accesses of a batch of messages that is read next. */
  void prefetch(ByteInput batch) {
    MessageFormat.peekKeys(batch, replica::expect);
    replica.prefetch();
  }

  // Messages from other nodes and from this one

  @Override
  public void store(int node, long call, byte[] key, byte[] cell) {
    try {
      replica.store(node, call, key, cell);
    } catch (RuntimeException e) {
      rejectCorrupt(node, call, e);
    }
  }

  /** A corrupt disk must not end the connection, which all other keys need. */
  private void rejectCorrupt(int node, long call, RuntimeException e) {
    logCorruption(e);
    out.rejected(node, call, Rejection.CORRUPT);
  }

  private void logCorruption(RuntimeException e) {
    LOG.error("{} cannot read its disk", neighbours.ownName(), e);
  }

  @Override
  public void stored(int node, long call, long newer) {
    coordinator.stored(node, call, newer);
  }

  @Override
  public void fetch(int node, long call, byte[] key, long digest) {
    try {
      replica.fetch(node, call, key, digest);
    } catch (RuntimeException e) {
      rejectCorrupt(node, call, e);
    }
  }

  @Override
  public void fetched(int node, long call, boolean same, byte @Nullable [] cell) {
    coordinator.fetched(node, call, same, cell);
  }

  @Override
  public void rejected(int node, long call, Rejection reason) {
    coordinator.rejected(node, call, reason);
  }

  @Override
  public void write(int node, long call, WriteRequest request) {
    Keyspace space =
        request.key.length < KeyLayout.HEADER_SIZE
            ? null
            : replica.keyspace(KeyLayout.bucket(request.key));
    if (space == null || !space.isReplica(KeyLayout.partition(request.key), neighbours.self)) {
      out.written(
          node, call, new KvException("the node does not hold this key; nothing was written"));
      return;
    }
    Operation operation = coordinator.writingHere(space, request);
    int connection = neighbours.connection(node);
    CompletableFuture<?> unused =
        operation.result.whenComplete((nothing, failure) -> {
          if (connection == neighbours.connection(node)) {
            out.written(node, call, (ResilienceException) failure);
          }
        });
    coordinator.begin(operation, timeoutNanos);
  }

  @Override
  public void written(int node, long call, @Nullable ResilienceException failure) {
    coordinator.written(call, failure);
  }

  @Override
  public void compare(int node, long[] sums) {
    catchUp.compare(node, sums);
  }

  @Override
  public void differ(int node, int[] different) {
    catchUp.differ(node, different);
  }

  @Override
  public void scan(int node, int partition, byte[] after) {
    if (partition >= partitions) {
      return;
    }
    try {
      replica.scan(node, partition, after);
    } catch (RuntimeException e) {
      // Without a response, the other node does not believe that it has copied everything.
      logCorruption(e);
    }
  }

  @Override
  public void page(int node, int partition, Page page) {
    try {
      catchUp.page(node, partition, page);
    } catch (RuntimeException e) {
      // This node does not ask for the next page, and so does not believe that it has everything.
      logCorruption(e);
    }
  }

  @Override
  public void define(int node, BucketSpec spec) {
    Keyspace known = replica.keyspace(spec.id());
    if (known != null && known.spec.equals(spec)) {
      return;
    }
    try {
      if (spec.storage() != BucketStorage.MEMORY && !hasDisk) {
        throw new KvException("the bucket " + spec.name() + " needs a node with a directory");
      }
      open(spec);
    } catch (IllegalArgumentException | KvException e) {
      LOG.error(
          "{} does not take part in a bucket of {}: {}",
          neighbours.ownName(),
          neighbours.names.get(node),
          e.getMessage());
    }
  }

  @Override
  public void beat(int node, long millis, boolean readable) {
    if (neighbours.heard(node, millis, readable, ticker.getAsLong())) {
      catchUp.begin(node);
    }
  }
}
