package io.ashlar.storage.log.scan;

import java.util.Map;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** One pass over a range, which holds one moment of its store until it is closed. */
public interface OpenScan<K, V> extends Spliterator<Map.Entry<K, V>>, AutoCloseable {
  @Override
  default @Nullable Spliterator<Map.Entry<K, V>> trySplit() {
    return null;
  }

  @Override
  default long estimateSize() {
    return Long.MAX_VALUE;
  }

  @Override
  default int characteristics() {
    return ORDERED | NONNULL;
  }

  @Override
  void close();
}
