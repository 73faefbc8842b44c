package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.PageLayout;
import java.util.ArrayList;
import java.util.List;

/** Distributes sorted cells over as few pages as possible. */
enum Packing {
  /** Equally full pages, which have space for random inserts. */
  EVEN,

  /** Full pages, and the rest in the last one. For ascending inserts and compaction. */
  DENSE;

  /** Returns the cells of each page. */
  List<List<Cell>> split(List<Cell> cells, int pageBytes) {
    if (!cells.isEmpty() && PageLayout.PAGE_OVERHEAD + bytes(cells) <= pageBytes) {
      return List.of(cells);
    }
    List<List<Cell>> dense = split(cells, pageBytes, /* wantedPages= */ 1);
    if (this == DENSE || dense.size() <= 1) {
      return dense;
    }
    List<List<Cell>> even = split(cells, pageBytes, dense.size());
    return even.size() > dense.size() ? dense : even;
  }

  /**
   * Gives each page an equal share of the remaining bytes, and uses more pages if a share does not
   * fit. A cell goes to the page whose share contains its middle, so four equal cells become two
   * and two.
   */
  private static List<List<Cell>> split(List<Cell> cells, int pageBytes, int wantedPages) {
    List<List<Cell>> pages = new ArrayList<>(2);
    // With an unlimited share, each page is filled completely.
    long remainingBytes = wantedPages == 1 ? Long.MAX_VALUE : bytes(cells);
    int from = 0;
    while (from < cells.size()) {
      long share = remainingBytes / Math.max(1, wantedPages - pages.size());
      int to = from + 1;
      long bytes = cells.get(from).bytes();
      for (; to < cells.size() && bytes + cells.get(to).bytes() / 2 <= share; to++) {
        long size = PageLayout.PAGE_OVERHEAD + bytes + cells.get(to).bytes();
        if (size > pageBytes && size - savedByPrefix(cells, from, to) > pageBytes) {
          break;
        }
        bytes += cells.get(to).bytes();
      }
      pages.add(cells.subList(from, to));
      remainingBytes -= bytes;
      from = to;
    }
    return pages;
  }

  /** Returns the size of cells in a page without a common prefix. */
  static long bytes(List<Cell> cells) {
    long bytes = 0;
    for (int i = 0; i < cells.size(); i++) {
      bytes += cells.get(i).bytes();
    }
    return bytes;
  }

  private static long savedByPrefix(List<Cell> cells, int first, int last) {
    int prefix = PageLayout.commonPrefix(cells.get(first).key(), cells.get(last).key());
    return (long) prefix * (last - first);
  }
}
