package io.ashlar.kafka.streams;

import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the {@link LsmIterator}s of a scan to Kafka's iterator. Its methods are synchronized,
 * because the store closes its iterators in another thread when a rebalance takes its task away.
 */
final class StoreIterator<K> implements KeyValueIterator<K, byte[]> {
  /** Opens the iterators of a scan, which are closed with it. */
  interface Ranges {
    LsmIterator open(ReadOptions bounds);
  }

  /** The source of an iterator's entries. */
  interface Scan<K> {
    /** Returns a supplier of the next entry, which supplies null at the end. */
    Supplier<@Nullable KeyValue<K, byte[]>> begin(Ranges ranges);
  }

  private final LsmStateStore store;
  private final Scan<K> scan;
  private final List<LsmIterator> sources = new ArrayList<>();

  /** Null until the scan begins. */
  private @Nullable Supplier<@Nullable KeyValue<K, byte[]>> entries;

  private @Nullable KeyValue<K, byte[]> next;
  private boolean isExhausted;
  private boolean closed;

  StoreIterator(LsmStateStore store, Scan<K> scan) {
    this.store = store;
    this.scan = scan;
  }

  /** Reads the first entry. Writes after this moment are not visible to the iterator. */
  StoreIterator<K> begin() {
    boolean _ = hasNext();
    return this;
  }

  @Override
  public synchronized boolean hasNext() {
    if (closed) {
      if (store.endsIteratorsWhenClosed()) {
        return false;
      }
      throw new InvalidStateStoreException("An iterator of store " + store.name() + " is closed");
    }
    if (next == null && !isExhausted) {
      next = store.<@Nullable KeyValue<K, byte[]>>call(this::read);
      isExhausted = next == null;
    }
    return !isExhausted;
  }

  private @Nullable KeyValue<K, byte[]> read(LsmStore files) {
    if (entries == null) {
      entries = scan.begin(bounds -> open(files, bounds));
    }
    return entries.get();
  }

  private LsmIterator open(LsmStore files, ReadOptions bounds) {
    LsmIterator source = files.iterator(bounds);
    sources.add(source);
    return source;
  }

  @Override
  public synchronized KeyValue<K, byte[]> next() {
    KeyValue<K, byte[]> entry = peek();
    next = null;
    return entry;
  }

  @Override
  public synchronized K peekNextKey() {
    return peek().key;
  }

  private KeyValue<K, byte[]> peek() {
    if (!hasNext()) {
      throw new NoSuchElementException("the range has no further entry");
    }
    return Objects.requireNonNull(next);
  }

  @Override
  public synchronized void close() {
    closed = true;
    sources.forEach(LsmIterator::close);
    store.forget(this);
  }
}
