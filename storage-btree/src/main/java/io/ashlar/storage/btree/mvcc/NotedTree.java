package io.ashlar.storage.btree.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.LeafCursor;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.log.codec.NotedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The notes on codecs in one version. Reading them causes no conflict.
 *
 * @param writes the changes of the caller's transaction
 */
record NotedTree(PageTree tree, WriteSet writes) implements NotedEntries {
  static byte[] keyOf(byte[] id) {
    return Keys.concat(Keys.NOTES.from(), id);
  }

  static KeyRange rangeOf(String treeName) {
    byte[] prefix = Keys.prefix(treeName.getBytes(UTF_8));
    return new KeyRange(prefix, Keys.end(prefix));
  }

  @Override
  public byte @Nullable [] note(byte[] id) {
    return tree.get(keyOf(id));
  }

  @Override
  public List<byte[]> noteIds(byte[] from, int limit) {
    List<byte[]> ids = new ArrayList<>();
    LeafCursor cursor = new LeafCursor(tree, Keys.NOTES);
    for (cursor.seek(keyOf(from)); cursor.isValid() && ids.size() < limit; cursor.next()) {
      ids.add(cursor.key(Keys.NOTES.from().length));
    }
    return ids;
  }

  @Override
  public boolean hasEntries(String name) {
    return hasEntry(name, Cell::isDeletion);
  }

  @Override
  public boolean keepsValues(String name) {
    return hasEntry(name, write -> true);
  }

  private boolean hasEntry(String name, Predicate<Cell> removes) {
    LeafCursor cursor = new LeafCursor(tree, rangeOf(name));
    cursor.seekToFirst();
    while (cursor.isValid()) {
      byte[] key = cursor.key(/* skipped= */ 0);
      KeyRange deleted = writes.deleted.find(key);
      Cell write = writes.find(key);
      if (deleted != null) {
        cursor.seek(deleted.to());
      } else if (write != null && removes.test(write)) {
        cursor.next();
      } else {
        return true;
      }
    }
    return false;
  }
}
