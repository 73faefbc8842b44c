package io.ashlar.storage.log;

import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The entries of a snapshot, a transaction or a replicated bucket, for a for-each loop or as a
 * stream.
 *
 * <pre>{@code
 * for (var entry : prices.entries()) {
 *   show(entry.getKey(), entry.getValue());
 * }
 * boolean hasFreeItem = prices.entries().stream().anyMatch(entry -> entry.getValue() == 0);
 * }</pre>
 *
 * <p>Each loop or stream is a new scan, which reads the entries as it needs them. A scan has
 * nothing to close, so it may be abandoned at any time. The method that returns this object
 * specifies the order, and what a scan sees of concurrent writes. Iterators are not thread-safe,
 * and neither they nor the entries can change the store.
 *
 * <p>Only the stores implement this interface. Do not implement it yourself, because any release
 * may add methods.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Entries<K, V> extends Iterable<Map.Entry<K, V>> {
  /** {@return a sequential stream, whose terminal operation begins the scan} */
  default Stream<Map.Entry<K, V>> stream() {
    int characteristics = Spliterator.ORDERED | Spliterator.NONNULL;
    return StreamSupport.stream(
        () -> Spliterators.spliteratorUnknownSize(iterator(), characteristics),
        characteristics,
        false);
  }
}
