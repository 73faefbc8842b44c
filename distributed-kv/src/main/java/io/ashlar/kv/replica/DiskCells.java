package io.ashlar.kv.replica;

import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.Page;
import io.ashlar.kv.protocol.Rejection;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.WriteStallException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cells in an {@link LsmStore}.
 *
 * <p>What one turn of the node's thread has produced is one batch. Writes that must reach the disk
 * would block the thread, so another thread writes all that are queued in one batch, and meanwhile
 * the next batch collects. Until a cell is written, it is found here and not in the store, and no
 * response that depends on it leaves the node.
 *
 * <p>Two batches never hold the same key in the wrong order: a key whose cell waits for the disk
 * joins the queue for the disk, whatever its bucket demands.
 */
public final class DiskCells implements CellStore {
  private static final Logger LOG = LoggerFactory.getLogger(DiskCells.class);
  private static final WriteOptions BUFFERED =
      WriteOptions.ofDefaults().with(StallPolicy.failFast());

  /** The memory of a larger batch is not kept for the next one. */
  private static final int MAX_REUSED = 1 << 20;

  private final LsmStore store;
  private final RecentCells recent;
  private final HybridLogicalClock clock;
  private final Executor loop;
  private final Executor writer;
  private final Runnable endOfTurn;
  private final BiConsumer<byte[], byte[]> onLost;
  private final Map<ByteKey, Pending> pending = new HashMap<>();
  private Batch buffered = new Batch(NodeRecord.CLOCK, new WriteBatch());
  private Batch synced = new Batch(NodeRecord.SYNCED_CLOCK, new WriteBatch());
  private boolean writing;

  /** The key of the last access. Each write looks for its key several times. */
  private ByteKey last = new ByteKey(new byte[0]);

  /** A cell that is not written yet, and the batch that will write it. */
  private static final class Pending {
    final byte[] cell;
    final Batch batch;

    Pending(byte[] cell, Batch batch) {
      this.cell = cell;
      this.batch = batch;
    }
  }

  /** The cells that are written together, and the responses that wait for them. */
  private static final class Batch {
    final byte[] clockKey;
    final WriteBatch changes;
    final List<ByteKey> keys = new ArrayList<>();
    final List<Response> responses = new ArrayList<>();

    Batch(byte[] clockKey, WriteBatch changes) {
      this.clockKey = clockKey;
      this.changes = changes;
    }
  }

  /**
   * Creates the cells of an open store.
   *
   * @param store stays open
   * @param cacheBytes the memory for recently written cells
   * @param clock its latest timestamp is stored with each batch
   * @param loop the node's thread
   * @param writer a thread that may block
   * @param endOfTurn called after responses that come from the writer's thread
   * @param onLost learns the keys and cells that could not be written
   */
  public DiskCells(
      LsmStore store,
      long cacheBytes,
      HybridLogicalClock clock,
      Executor loop,
      Executor writer,
      Runnable endOfTurn,
      BiConsumer<byte[], byte[]> onLost) {
    this.store = store;
    this.recent = new RecentCells(cacheBytes);
    this.clock = clock;
    this.loop = loop;
    this.writer = writer;
    this.endOfTurn = endOfTurn;
    this.onLost = onLost;
  }

  @SuppressWarnings("ReferenceEquality") // an equal key in another array is wrapped again
  private ByteKey wrap(byte[] key) {
    if (last.bytes != key) {
      last = new ByteKey(key);
    }
    return last;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    Pending waiting = pending.isEmpty() ? null : pending.get(wrap(key));
    byte[] cell = waiting != null ? waiting.cell : recent.get(key);
    return cell != null ? cell : store.get(key);
  }

  @Override
  public void expect(byte[] key, Prefetcher prefetcher) {
    recent.expect(key, prefetcher);
  }

  @Override
  public void put(byte[] key, byte[] cell, boolean sync) {
    ByteKey wrapped = wrap(key);
    Pending waiting = pending.get(wrapped);
    boolean queued = sync || (waiting != null && waiting.batch != buffered);
    Batch batch = queued ? synced : buffered;
    batch.changes.put(key, cell);
    batch.keys.add(wrapped);
    pending.put(wrapped, new Pending(cell, batch));
  }

  @Override
  public boolean isKept(byte[] key) {
    return pending.isEmpty() || !pending.containsKey(wrap(key));
  }

  @Override
  public void whenKept(byte[] key, Response response) {
    Pending waiting = pending.get(wrap(key));
    if (waiting == null) {
      response.written(null);
    } else {
      waiting.batch.responses.add(response);
    }
  }

  /** Writes what the turn has produced. Answers may begin further writes. */
  public void endTurn() {
    while (!buffered.keys.isEmpty()) {
      Batch batch = buffered;
      stamp(batch);
      Rejection rejection = write(batch, BUFFERED);
      buffered = new Batch(NodeRecord.CLOCK, emptied(batch.changes));
      end(batch, rejection);
    }
    if (!synced.keys.isEmpty() && !writing) {
      writing = true;
      Batch batch = synced;
      synced = new Batch(NodeRecord.SYNCED_CLOCK, new WriteBatch());
      stamp(batch);
      writer.execute(() -> {
        Rejection rejection = write(batch, WriteOptions.sync());
        loop.execute(() -> {
          writing = false;
          end(batch, rejection);
          endOfTurn.run();
        });
      });
    }
  }

  /** Returns an empty batch, with the memory of the given one unless that is unusually large. */
  private static WriteBatch emptied(WriteBatch changes) {
    if (changes.sizeBytes() > MAX_REUSED) {
      return new WriteBatch();
    }
    changes.clear();
    return changes;
  }

  /** Returns whether everything is written. */
  public boolean isIdle() {
    return pending.isEmpty();
  }

  /** A restarted node must not use earlier timestamps than those in its store. */
  private void stamp(Batch batch) {
    batch.changes.put(
        batch.clockKey, ByteBuffer.allocate(Long.BYTES).putLong(clock.latest()).array());
  }

  private @Nullable Rejection write(Batch batch, WriteOptions options) {
    try {
      store.write(batch.changes, options);
      return null;
    } catch (WriteStallException e) {
      LOG.warn("{} rejected {} cells: {}", store, batch.keys.size(), e.getMessage());
      return Rejection.OVERLOADED;
    } catch (RuntimeException e) {
      LOG.error("{} did not write {} cells", store, batch.keys.size(), e);
      return Rejection.CORRUPT;
    }
  }

  private void end(Batch batch, @Nullable Rejection rejection) {
    for (ByteKey key : batch.keys) {
      Pending waiting = pending.get(key);
      if (waiting != null && waiting.batch == batch) {
        pending.remove(key);
        if (rejection == null) {
          recent.put(key.bytes, waiting.cell);
        } else {
          recent.invalidate(key.bytes); // The store may have any earlier cell, or this one.
          onLost.accept(key.bytes, waiting.cell);
        }
      }
    }
    batch.responses.forEach(response -> response.written(rejection));
  }

  @Override
  public Page page(int partition, byte[] after, int maxBytes) {
    byte[] prefix = {(byte) (partition >>> 8), (byte) partition};
    byte[] first = after.length == 0 ? prefix : Arrays.copyOf(after, after.length + 1);
    List<Page.Entry> entries = new ArrayList<>();
    int size = 0;
    ReadOptions range = ReadOptions.ofDefaults().from(first).prefix(prefix).fillCache(false);
    try (LsmIterator cells = store.iterator(range)) {
      for (cells.seekToFirst(); cells.isValid(); cells.next()) {
        Page.Entry entry = new Page.Entry(cells.key(), cells.value());
        entries.add(entry);
        size += entry.key.length + entry.cell.length;
        if (size >= maxBytes) {
          return new Page(entries, entry.key);
        }
      }
    }
    return new Page(entries, Page.END);
  }
}
