package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.state.SnapshotList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A view of the store as it was when {@link LsmStore#snapshot} was called, regardless of later
 * writes. Only expiry still removes values from it, although never in the middle of a scan.
 * Creating a snapshot costs almost nothing, but an open snapshot prevents compactions from dropping
 * the old values it can see. It must be closed. Iterators created from a snapshot remain usable
 * after the snapshot is closed.
 */
public final class Snapshot implements LsmView, AutoCloseable {
  private final Reads reads;
  private final SnapshotList list;
  private final long sequence;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile boolean holdsTime;

  /** Creates a snapshot for a sequence number that is already in the list. */
  Snapshot(Reads reads, SnapshotList list, long sequence) {
    this.reads = reads;
    this.list = list;
    this.sequence = sequence;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return reads.get(key, sequence());
  }

  @Override
  public int get(byte[] key, byte[] target) {
    return reads.get(key, target, sequence());
  }

  @Override
  public <R> @Nullable R get(byte[] key, ValueReader<R> reader) {
    return reads.get(key, reader, sequence());
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    return reads.getAll(keys, sequence());
  }

  @Override
  public LsmIterator iterator(ReadOptions options) {
    return reads.iterator(options, sequence());
  }

  /** Returns the time, and keeps the values that expire after it until this snapshot is closed. */
  long holdTime() {
    holdsTime = true;
    long millis = reads.clock.hold(this);
    if (closed.get()) {
      reads.clock.release(this);
    }
    return millis;
  }

  /** Returns an iterator that judges expiry by a time from {@link #holdTime}. */
  LsmIterator iteratorAt(long millis, ReadOptions options) {
    return reads.iterator(options, sequence(), () -> millis);
  }

  /** Returns the sequence number of the newest write that the snapshot sees. */
  long sequence() {
    requireOpen();
    return sequence;
  }

  void requireOpen() {
    if (closed.get()) {
      throw new IllegalStateException("the snapshot is closed");
    }
  }

  /**
   * Returns the sequence number, after checking that this snapshot belongs to the given store.
   * Sequence numbers from different stores are not comparable.
   */
  long sequence(Reads store) {
    if (store != reads) {
      throw new IllegalArgumentException("the snapshot belongs to another store");
    }
    return sequence();
  }

  @Override
  public String toString() {
    return "Snapshot[" + (closed.get() ? "closed" : "sequence=" + sequence) + "]";
  }

  /**
   * Closes the snapshot, so that compactions can drop the old values that only it could see.
   * Idempotent.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      list.remove(sequence);
      if (holdsTime) {
        reads.clock.release(this);
      }
    }
  }
}
