package io.ashlar.storage.btree.page;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * Stores the addresses that a checkpoint uses as extents (ranges of consecutive addresses) in a
 * chain of pages. The size of this map depends on the fragmentation of the file, not on the amount
 * of data. The map does not list its own pages.
 */
public final class SpaceMapFormat {
  /** The address and the checksum of the next page, and the number of extents in this one. */
  private static final int HEADER_BYTES = 12;

  private static final int EXTENT_COUNT_OFFSET = 8;
  private static final int EXTENT_BYTES = 8;

  /** The addresses that a space map lists, and the pages that store the map, in chain order. */
  public record SpaceMap(BitSet listed, List<Page> pages) {
    /** Returns the listed addresses and those of the map. */
    public BitSet used() {
      BitSet used = (BitSet) listed.clone();
      pages.forEach(page -> used.set(page.address));
      return used;
    }
  }

  private SpaceMapFormat() {}

  /** Returns an upper bound for the pages of the map of a file. */
  public static int maxPages(int filePages, int pageBytes) {
    // In the worst case, every second page is an extent of its own.
    return filePages / 2 / extentsPerPage(pageBytes) + 2;
  }

  private static int extentsPerPage(int pageBytes) {
    return (pageBytes - HEADER_BYTES) / EXTENT_BYTES;
  }

  /** Reads the chain that begins with a page. */
  public static SpaceMap read(PageFile file, Page first) {
    SpaceMap map = new SpaceMap(new BitSet(), new ArrayList<>());
    for (Page page = first; page.address != Page.NO_ADDRESS; ) {
      map.pages().add(page);
      ByteBuffer bytes = ByteBuffer.wrap(file.read(page));
      page = new Page(/* born= */ 0, /* entries= */ 0, bytes.getInt(), bytes.getInt());
      for (int extents = bytes.getInt(); extents > 0; extents--) {
        map.listed().set(bytes.getInt(), bytes.getInt());
      }
    }
    return map;
  }

  /**
   * Writes a chain to free pages. Each page contains the checksum of the next one, so the chain is
   * written from its end to its beginning.
   */
  public static SpaceMap write(PageFile file, FreeSpace space, BitSet listed) {
    Deque<Page> pages = new ArrayDeque<>();
    try {
      Page next = new Page(/* born= */ 0, /* entries= */ 0, Page.NO_ADDRESS, /* checksum= */ 0);
      int from = listed.nextSetBit(0);
      while (from >= 0) {
        ByteBuffer bytes = ByteBuffer.allocate(file.pageBytes());
        bytes.putInt(next.address).putInt(next.checksum).position(HEADER_BYTES);
        int extents = 0;
        for (; from >= 0 && extents < extentsPerPage(file.pageBytes()); extents++) {
          int to = listed.nextClearBit(from);
          bytes.putInt(from).putInt(to);
          from = listed.nextSetBit(to);
        }
        byte[] page = bytes.putInt(EXTENT_COUNT_OFFSET, extents).array();
        next =
            new Page(
                /* born= */ 0,
                /* entries= */ 0,
                space.allocate(),
                PageFile.checksum(page, 0, page.length));
        pages.addFirst(next);
        file.write(next.address, page, 1);
      }
      return new SpaceMap(listed, List.copyOf(pages));
    } catch (Throwable e) {
      pages.forEach(page -> space.free(page.address));
      throw e;
    }
  }
}
