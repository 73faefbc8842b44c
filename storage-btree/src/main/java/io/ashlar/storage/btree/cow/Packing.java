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
    List<List<Cell>> dense = split(cells, pageBytes, Long.MAX_VALUE);
    if (this == DENSE || dense.size() <= 1) {
      return dense;
    }
    long total = cells.stream().mapToLong(Cell::bytes).sum();
    List<List<Cell>> even = split(cells, pageBytes, total / dense.size() + 1);
    return even.size() > dense.size() ? dense : even;
  }

  private static List<List<Cell>> split(List<Cell> cells, int pageBytes, long targetBytes) {
    List<List<Cell>> pages = new ArrayList<>(2);
    int from = 0;
    while (from < cells.size()) {
      int to = from + 1;
      long bytes = cells.get(from).bytes();
      for (; to < cells.size() && bytes < targetBytes; to++) {
        bytes += cells.get(to).bytes();
        long size = PageLayout.PAGE_OVERHEAD + bytes;
        if (size > pageBytes && size - savedByPrefix(cells, from, to) > pageBytes) {
          break;
        }
      }
      pages.add(cells.subList(from, to));
      from = to;
    }
    return pages;
  }

  private static long savedByPrefix(List<Cell> cells, int first, int last) {
    int prefix = PageLayout.commonPrefix(cells.get(first).key(), cells.get(last).key());
    return (long) prefix * (last - first);
  }
}
