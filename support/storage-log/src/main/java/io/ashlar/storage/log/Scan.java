package io.ashlar.storage.log;

import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A sorted range of a map that other threads may be changing. Each {@link #forEach}, and each
 * terminal operation of a {@link #stream}, sees one moment: all of a transaction or batch, or none
 * of it. It releases that moment when it returns or throws, so there is nothing to close.
 *
 * <pre>{@code
 * var newestTen = messages.entriesWithPrefix("ann").descending().stream().limit(10).toList();
 * }</pre>
 *
 * <p>A scan is not {@link Iterable}, because a loop can end without notice, and its moment would
 * then keep old data on the disk. For a {@code for} loop or an iterator, use the {@linkplain
 * SortedEntries entries} of a snapshot or a transaction.
 *
 * <p>Only the stores implement this interface. Do not implement it yourself, because any release
 * may add methods.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface Scan<K, V> {
  /**
   * {@return the same entries, from the highest key to the lowest} The range still includes its
   * lower bound and excludes its upper bound.
   */
  Scan<K, V> descending();

  /**
   * Calls an action for each entry.
   *
   * @param action may write to the store, but the scan does not see those writes
   */
  void forEach(Consumer<? super Map.Entry<K, V>> action);

  /**
   * {@return a sequential stream, whose terminal operation begins and ends the scan} It reads the
   * entries as it needs them.
   *
   * <p><b>The stream's {@code iterator()} and {@code spliterator()} load the whole range into
   * memory</b>, because they cannot tell when their caller stops. {@link Stream#concat} and {@link
   * Stream#flatMap} may call them too, so apply a {@code limit} before you pass the stream on.
   */
  Stream<Map.Entry<K, V>> stream();
}
