package io.ashlar.kv.node;

import io.ashlar.kv.KvException;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.BucketSpec;
import io.ashlar.kv.replica.DiskCells;
import io.ashlar.kv.replica.NodeRecord;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a node: the store of its cells, and the {@link NodeRecord} from which its next
 * incarnation learns what may be lost. Confined to the node's thread until that has ended its work.
 */
public final class NodeDisk {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);

  public final LsmStore store;

  /** May block. */
  final Executor writer;

  private final ExecutorService ownWriter;
  private final DiskCells cells;
  private final LongSupplier newActors;
  private NodeRecord record;

  /** The event loop of the node. */
  interface Loop {
    Executor executor();

    /** Writes and sends what the turn has produced. */
    void endTurn();

    /** A cell could not be written. */
    void lost(byte[] key, byte[] cell);
  }

  private NodeDisk(
      LsmStore store, NodeRecord record, KvSettings settings, HybridLogicalClock clock, Loop loop) {
    this.store = store;
    this.record = record;
    newActors = settings::newActor;
    ownWriter = newWriter(settings.name());
    writer = Objects.requireNonNullElse(settings.machine().writer(), ownWriter);
    long cacheBytes = cacheBytes(settings);
    cells =
        new DiskCells(store, cacheBytes, clock, loop.executor(), writer, loop::endTurn, loop::lost);
  }

  /**
   * Opens a directory and begins an incarnation in it.
   *
   * @param clock continues after the latest timestamp in the store
   * @throws KvException if the directory belongs to another node or cluster
   */
  static NodeDisk open(KvSettings settings, HybridLogicalClock clock, Loop loop) {
    Path directory = directoryIn(settings.cluster().directory().orElseThrow());
    long memoryBytes = settings.storeMemoryBytes() - cacheBytes(settings);
    LsmOptionsBuilder options =
        LsmOptions.builder().memoryBytes(memoryBytes).clock(settings.clock());
    LsmStore store =
        LsmStore.open(directory, settings.machine().storeOptions().apply(options).build());
    try {
      clock.restore(NodeRecord.clock(store));
      NodeRecord record =
          NodeRecord.begin(
              NodeRecord.read(store),
              settings.name(),
              settings.fingerprint(),
              settings.machine().bootId().get(),
              settings.newActor());
      record.write(store);
      return new NodeDisk(store, record, settings, clock, loop);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Starting empty beside the files of the earlier layout would hide their data. */
  private static Path directoryIn(Path parent) {
    Path own = parent.resolve("kv");
    if (Files.exists(parent.resolve("LOCK")) && !Files.exists(own)) {
      throw new KvException(
          parent
              + " contains the files of an earlier version or of another store. A node now keeps"
              + " its files in "
              + own
              + ": move them there, and give the cluster its former name (the default was kv)");
    }
    return own;
  }

  private static long cacheBytes(KvSettings settings) {
    return settings.storeMemoryBytes() / 4;
  }

  private static ExecutorService newWriter(String name) {
    return Executors.newSingleThreadExecutor(task -> {
      Thread thread = new Thread(task, "kv-" + name + "-disk");
      thread.setDaemon(true);
      return thread;
    });
  }

  /** Returns the identity of the directory, which lasts for as long as its data. */
  long identity() {
    return record.directory();
  }

  /** Gives a new node the buckets and cells of its earlier incarnations. */
  void restore(Node node) {
    node.replica.attach(cells, record.actor());
    NodeRecord.readBuckets(store).forEach(node::restore);
    node.replica.countStored();
    node.catchUp.kept(record.syncedComplete(), record.bufferedComplete());
  }

  /**
   * Returns another author of versions, after a cell of the last one was lost. That one has
   * forgotten a version that other replicas may have, and would create it again.
   */
  long nextActor() {
    record = record.by(newActors.getAsLong());
    return record.actor();
  }

  void define(BucketSpec spec) {
    NodeRecord.writeBucket(store, spec);
  }

  /** Writes what the turn has produced. */
  void endTurn() {
    cells.endTurn();
  }

  /**
   * Records that the node has copied everything that it had lost. The record waits for the disk
   * behind all cells, so it never outlives any of them.
   */
  void complete() {
    if (!record.syncedComplete() || !record.bufferedComplete()) {
      record = record.complete();
      cells.put(NodeRecord.NODE, record.encode(), true);
    }
  }

  /** Returns whether everything is written. */
  boolean isIdle() {
    return cells.isIdle();
  }

  /**
   * Closes the store.
   *
   * @param clean whether everything is written
   */
  void close(boolean clean) {
    try {
      if (clean) {
        record.closing().write(store);
      }
    } catch (RuntimeException e) {
      LOG.warn("{} takes no more writes, and the next start is like one after a crash", store, e);
    } finally {
      ownWriter.shutdown();
      store.close();
    }
  }
}
