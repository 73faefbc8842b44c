package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Stores a large value in overflow pages. As in PostgreSQL's TOAST, the value is cut into chunks,
 * which are entries of a hidden tree, and its own leaf keeps a pointer. So snapshots, checksums and
 * compaction need no second kind of page. A pointer is the version that wrote the value, an ordinal
 * within that commit, and the length.
 */
final class Overflow {
  /** The first byte of a chunk's key: the length of the hidden tree's empty name. */
  private static final byte CHUNK_PREFIX = 0;

  /** The keys of all chunks. */
  static final KeyRange CHUNKS = new KeyRange(new byte[] {CHUNK_PREFIX}, Keys.FIRST_NAMED_TREE);

  /** The version and the ordinal, which together identify a value. */
  private static final int ID_BYTES = 12;

  /** A chunk's key is the prefix, the id of its value, and its position in that value. */
  private static final int KEY_BYTES = 1 + ID_BYTES + Integer.BYTES;

  private static final int CHUNKS_PER_PAGE = 4;

  /** Sorts after the position of every chunk, because keys are compared as unsigned bytes. */
  private static final int END_POSITION = -1;

  private Overflow() {}

  /** Returns whether an entry would leave no space for a second one in its leaf. */
  static boolean isNeeded(Cell entry, int pageBytes) {
    return entry.bytes() > (pageBytes - PageLayout.PAGE_OVERHEAD) / 2;
  }

  static boolean isUsedIn(PageTree tree) {
    return tree.count(CHUNKS) > 0;
  }

  /** Adds the chunks of an entry to a list, and returns the entry with a pointer. */
  static Cell split(Cell entry, long version, int pageBytes, List<Cell> chunks) {
    byte[] pointer =
        ByteBuffer.allocate(ID_BYTES + Integer.BYTES)
            .putLong(version)
            .putInt(chunks.size())
            .putInt(entry.length())
            .array();
    int chunkBytes =
        (pageBytes - PageLayout.PAGE_OVERHEAD) / CHUNKS_PER_PAGE
            - PageLayout.CELL_OVERHEAD
            - KEY_BYTES;
    for (int done = 0; done < entry.length(); done += chunkBytes) {
      int length = Math.min(chunkBytes, entry.length() - done);
      chunks.add(
          new Cell(
              key(pointer, 0, done),
              entry.source(),
              entry.offset() + done,
              length,
              /* overflow= */ false,
              null));
    }
    return new Cell(entry.key(), pointer, 0, pointer.length, /* overflow= */ true, null);
  }

  private static byte[] key(byte[] source, int pointer, int position) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).put(CHUNK_PREFIX);
    return key.put(source, pointer, ID_BYTES).putInt(position).array();
  }

  /** Returns the keys of the chunks to which an entry points. */
  static KeyRange chunksOf(Cell entry) {
    return new KeyRange(
        key(entry.source(), entry.offset(), 0), key(entry.source(), entry.offset(), END_POSITION));
  }

  /** Reads the value to which an entry points. */
  static byte[] read(PageTree tree, Cell entry) {
    byte[] value = new byte[lengthOf(entry)];
    copy(tree, entry, value);
    return value;
  }

  /** Copies the value to which an entry points if it fits, and returns its length. */
  static int copy(PageTree tree, Cell entry, byte[] target) {
    int length = lengthOf(entry);
    if (length <= target.length) {
      ByteBuffer value = ByteBuffer.wrap(target, 0, length);
      copyChunks(tree.pager(), tree.pager().content(tree.root()), chunksOf(entry), value);
      if (value.hasRemaining()) {
        throw tree.pager().file().corruption("a value lacks " + value.remaining() + " bytes");
      }
    }
    return length;
  }

  private static int lengthOf(Cell entry) {
    return ByteBuffer.wrap(entry.source()).getInt(entry.offset() + ID_BYTES);
  }

  private static void copyChunks(Pager pager, Object content, KeyRange chunks, ByteBuffer value) {
    if (!(content instanceof Branch branch)) {
      byte[] leaf = (byte[]) content;
      int end = PageTree.ceiling(leaf, chunks.to());
      for (int i = PageTree.ceiling(leaf, chunks.from()); i < end; i++) {
        PageLayout.putValue(leaf, i, value);
      }
      return;
    }
    List<Page> children =
        Arrays.asList(branch.children())
            .subList(branch.indexOf(chunks.from()), branch.indexOf(chunks.to()) + 1);
    if (PageLayout.level(branch.separators()) == 1) {
      pager.readLeaves(children, leaf -> copyChunks(pager, leaf, chunks, value));
    } else {
      children.forEach(child -> copyChunks(pager, pager.content(child), chunks, value));
    }
  }
}
