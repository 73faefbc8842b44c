package io.ashlar.kv;

import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a node: the store of its cells, and the {@link NodeRecord} from which its next
 * life learns what may be lost. Belongs to the node's thread until that has ended its work.
 */
final class NodeDisk {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDisk.class);

  final LsmStore store;

  /** May block. */
  final Executor writer;

  private final ExecutorService ownWriter;
  private final DiskCells cells;
  private final LongSupplier newActors;
  private NodeRecord record;

  private NodeDisk(LsmStore store, NodeRecord record, HybridLogicalClock clock, NodeLoop loop) {
    this.store = store;
    this.record = record;
    newActors = loop.settings::newActor;
    ownWriter = newWriter(loop.settings.name);
    Executor given = loop.settings.writer;
    writer = given == null ? ownWriter : given;
    long cacheBytes = cacheBytes(loop.settings);
    cells =
        new DiskCells(store, cacheBytes, clock, loop.executor, writer, loop::endTurn, loop::lost);
  }

  /**
   * Opens a directory and begins a life in it.
   *
   * @param clock continues after the latest timestamp in the store
   * @throws KvException if the directory belongs to another node or cluster
   */
  static NodeDisk open(Path directory, HybridLogicalClock clock, NodeLoop loop) {
    KvNodeBuilder settings = loop.settings;
    long memoryBytes = settings.storeMemory - cacheBytes(settings);
    LsmOptionsBuilder options = LsmOptions.builder().memoryBytes(memoryBytes).clock(settings.clock);
    LsmStore store = LsmStore.open(directory, settings.storeOptions.apply(options).build());
    try {
      clock.restore(NodeRecord.clock(store));
      NodeRecord record =
          NodeRecord.begin(
              NodeRecord.read(store),
              settings.name,
              settings.clusterId(),
              settings.bootId(),
              settings.newActor(),
              settings.safeguards.changesActorAfterCrash());
      record.write(store);
      return new NodeDisk(store, record, clock, loop);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static long cacheBytes(KvNodeBuilder settings) {
    return settings.storeMemory / 4;
  }

  private static ExecutorService newWriter(String name) {
    return Executors.newSingleThreadExecutor(task -> {
      Thread thread = new Thread(task, "kv-" + name + "-disk");
      thread.setDaemon(true);
      return thread;
    });
  }

  /** Gives a new node the buckets and cells of its earlier lives. */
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
