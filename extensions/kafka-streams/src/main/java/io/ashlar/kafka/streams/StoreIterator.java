package io.ashlar.kafka.streams;

import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.jspecify.annotations.Nullable;

/**
 * Adapts an {@link LsmIterator} to Kafka's iterator. Its methods are synchronized, because the
 * store closes its iterators in another thread when a rebalance takes its task away.
 */
final class StoreIterator<K> implements KeyValueIterator<K, byte[]> {
  private final LsmStateStore store;
  private final ReadOptions bounds;

  /** Creates a supplier that moves the source, and returns the next entry or null at the end. */
  private final Function<LsmIterator, Supplier<@Nullable KeyValue<K, byte[]>>> reader;

  /** Null until the scan begins, like the next field. */
  private @Nullable LsmIterator source;

  private @Nullable Supplier<@Nullable KeyValue<K, byte[]>> entries;
  private @Nullable KeyValue<K, byte[]> next;
  private boolean isExhausted;
  private boolean closed;

  StoreIterator(
      LsmStateStore store,
      ReadOptions bounds,
      Function<LsmIterator, Supplier<@Nullable KeyValue<K, byte[]>>> reader) {
    this.store = store;
    this.bounds = bounds;
    this.reader = reader;
  }

  /** Reads the first entry. Writes after this moment are not visible to the iterator. */
  StoreIterator<K> begin() {
    boolean unused = hasNext();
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
      source = files.iterator(bounds);
      entries = reader.apply(source);
    }
    return entries.get();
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
    if (source != null) {
      source.close();
    }
    store.forget(this);
  }
}
