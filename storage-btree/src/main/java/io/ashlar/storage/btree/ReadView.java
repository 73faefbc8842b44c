package io.ashlar.storage.btree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.mvcc.ReadState;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.codec.KeyCodecCheck;
import java.util.ArrayList;
import java.util.List;

/**
 * Provides read access to the named trees of a store. A view is either a {@link Snapshot} or a
 * {@link Transaction}. A tree exists while it has entries, so you do not have to create it. After
 * the view or its store is closed, its trees and cursors throw an {@link IllegalStateException}.
 */
public abstract sealed class ReadView implements AutoCloseable permits Snapshot, Transaction {
  final ReadState state;
  final KeyCodecCheck keyCodecs;

  ReadView(ReadState state, KeyCodecCheck keyCodecs) {
    this.state = state;
    this.keyCodecs = keyCodecs;
  }

  /**
   * {@return a tree whose keys and values are bytes}
   *
   * @param name 1 to 254 bytes in UTF-8. It counts towards the length of each key
   */
  public abstract TreeReader<byte[], byte[]> tree(String name);

  /**
   * {@return a tree whose keys and values are objects} The codecs are not stored. Instead, the
   * first call with a key codec tries it on the tree's first committed key.
   *
   * @param name 1 to 254 bytes in UTF-8. It counts towards the length of each key
   * @param keys converts keys. The unsigned order of its bytes is the order of the tree
   * @param values converts values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @throws IllegalArgumentException if the key codec cannot read that key, or is {@link
   *     StorageCodec#recordValues}
   */
  public abstract <K, V> TreeReader<K, V> tree(
      String name, StorageCodec<K> keys, StorageCodec<V> values);

  /** {@return the sorted names of the trees that have entries} */
  public final List<String> treeNames() {
    List<String> names = new ArrayList<>();
    byte[] first = {1};
    EntryCursor cursor = state.cursor(new KeyRange(first, Keys.MAX));
    for (cursor.seek(first); cursor.isValid(); ) {
      byte[] name = Keys.name(cursor.key(0));
      names.add(new String(name, UTF_8));
      cursor.seek(Keys.end(Keys.prefix(name)));
    }
    names.sort(null);
    return names;
  }

  /**
   * {@return the number of the last commit that is visible to this view} Later commits have higher
   * numbers.
   */
  public final long version() {
    return state.version();
  }

  /**
   * Releases the pages that only this view needs, and rolls back uncommitted writes. Idempotent. No
   * other thread may be using the view.
   */
  @Override
  public final void close() {
    state.close();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + "[version " + version() + "]";
  }
}
