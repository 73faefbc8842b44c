package io.ashlar.kv.bucket;

import io.ashlar.kv.Page;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Returns the entries of all pages, and reads each page when it is reached. Not thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class PageIterator<K, V> implements Iterator<Map.Entry<K, V>> {
  private final Function<String, Page<K, V>> scan;
  private Iterator<Map.Entry<K, V>> page = Collections.emptyIterator();
  private Optional<String> cursor = Optional.of("");

  /** Creates an iterator over the pages that a function returns for their cursors. */
  public PageIterator(Function<String, Page<K, V>> scan) {
    this.scan = scan;
  }

  @Override
  public boolean hasNext() {
    while (!page.hasNext() && cursor.isPresent()) {
      Page<K, V> read = scan.apply(cursor.get());
      page = read.entries().iterator();
      cursor = read.next();
    }
    return page.hasNext();
  }

  @Override
  public Map.Entry<K, V> next() {
    boolean _ = hasNext();
    return page.next();
  }
}
