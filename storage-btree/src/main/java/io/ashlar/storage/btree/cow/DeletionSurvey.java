package io.ashlar.storage.btree.cow;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.Pager;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Collects the information that a range deletion needs in advance: the children of inner pages,
 * which must be freed, and the large values in leaves, whose overflow chunks must be deleted. A
 * transaction surveys its snapshot before it takes the commit lock, so under the lock only pages
 * that have changed since then are read. The snapshot must stay retained, because pages are
 * identified by their addresses. Not thread-safe.
 */
public final class DeletionSurvey {
  private record Surveyed(Page page, List<Page> children, List<KeyRange> chunks) {}

  private final Map<Integer, Surveyed> byAddress = new HashMap<>();

  /** Reads the pages of a range. Leaves are read only if the store has large values. */
  public void add(PageTree snapshot, KeyRange range) {
    add(
        snapshot.pager(),
        snapshot.root(),
        snapshot.height() - 1,
        range,
        /* lowestLevel= */ Overflow.isUsedIn(snapshot) ? 0 : 1);
  }

  private void add(Pager pager, Page page, int level, KeyRange range, int lowestLevel) {
    if (level < lowestLevel) {
      return;
    }
    Object content = pager.peek(page);
    byAddress.put(page.address(), describe(page, content));
    if (content instanceof Branch branch) {
      int last = branch.indexOf(range.to());
      for (int i = branch.indexOf(range.from()); i <= last; i++) {
        add(pager, branch.children()[i], level - 1, range, lowestLevel);
      }
    }
  }

  List<Page> children(Pager pager, Page inner) {
    return find(pager, inner).children;
  }

  List<KeyRange> chunks(Pager pager, Page leaf) {
    return find(pager, leaf).chunks;
  }

  private Surveyed find(Pager pager, Page page) {
    Surveyed known = byAddress.get(page.address());
    return known != null && known.page.isSameAs(page) ? known : describe(page, pager.peek(page));
  }

  private static Surveyed describe(Page page, Object content) {
    if (content instanceof Branch branch) {
      return new Surveyed(page, Arrays.asList(branch.children()), List.of());
    }
    byte[] leaf = (byte[]) content;
    return new Surveyed(
        page,
        List.of(),
        IntStream.range(0, PageLayout.count(leaf))
            .filter(i -> PageLayout.isOverflow(leaf, i))
            .mapToObj(i -> Overflow.chunksOf(PageLayout.cell(leaf, i)))
            .toList());
  }
}
