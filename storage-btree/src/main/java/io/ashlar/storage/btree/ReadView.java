package io.ashlar.storage.btree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.mvcc.ReadState;
import java.util.ArrayList;
import java.util.List;

/**
 * A consistent state of all trees of a store: either a {@link Snapshot} or a {@link Transaction}.
 * Pass it to {@link Tree#at} to read a tree. After the view or its store is closed, its readers,
 * writers and cursors throw an {@link IllegalStateException}.
 */
public abstract sealed class ReadView implements AutoCloseable permits Snapshot, Transaction {
  final BTreeStore store;
  final ReadState state;

  ReadView(BTreeStore store, ReadState state) {
    this.store = store;
    this.state = state;
  }

  /** {@return the sorted names of the trees that have entries} */
  public final List<String> treeNames() {
    List<String> names = new ArrayList<>();
    addTreeNames(new KeyRange(Keys.FIRST_NAMED_TREE, Keys.NOTES.from()), names);
    addTreeNames(new KeyRange(Keys.NOTES.to(), Keys.MAX), names);
    names.sort(null);
    return names;
  }

  private void addTreeNames(KeyRange range, List<String> names) {
    EntryCursor cursor = state.cursor(range);
    cursor.seek(range.from());
    while (cursor.isValid()) {
      byte[] name = Keys.name(cursor.key(/* skipped= */ 0));
      names.add(new String(name, UTF_8));
      cursor.seek(Keys.end(Keys.prefix(name)));
    }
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
