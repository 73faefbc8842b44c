package io.ashlar.storage.btree.cow;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageFile;
import io.ashlar.storage.btree.page.PageLayout;
import io.ashlar.storage.btree.page.PageWriter;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.testkit.files.CrashFileSystem;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The check finds faults that have valid checksums, as a bug in the store would leave them. */
class TreeCheckTest {
  private final PageFile file = PageFile.create(CrashFileSystem.create().getPath("/pages"), 256);
  private final Pager pager = new Pager(file, new BitSet(), 1 << 20);

  private static byte[] key(int number) {
    return new byte[] {1, 't', (byte) number};
  }

  private Page leaf(long statedEntries, int... keys) {
    List<Cell> cells = IntStream.of(keys).mapToObj(key -> Cell.of(key(key), new byte[1])).toList();
    return pager.create(1, statedEntries, PageLayout.encode(0, cells));
  }

  private Page parent(int level, long born, Page left, Page right) {
    List<Cell> cells = List.of(Cell.ofChild(Keys.MIN, left), Cell.ofChild(key(5), right));
    Branch branch = new Branch(PageLayout.encode(level, cells), new Page[] {left, right});
    return pager.create(born, left.entries() + right.entries(), branch);
  }

  private void assertFinds(String finding, Page root, UnaryOperator<BitSet> listed) {
    new PageWriter(pager).write(root);
    assertThatThrownBy(
            () -> TreeCheck.run(new PageTree(pager, root), listed.apply(pager.space().used())))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining(finding);
  }

  @Test
  void findsViolatedInvariants() {
    Page shared = leaf(1, 1);
    Page orphan =
        pager.create(1, 1, PageLayout.encode(0, List.of(Cell.of(new byte[17], new byte[1]))));
    Map.of(
            "not sorted", parent(1, 1, leaf(1, 7), leaf(1, 8)),
            "number of entries", leaf(3, 1, 2),
            "two parents", parent(1, 1, shared, shared),
            "wrong level", parent(2, 1, leaf(1, 1), leaf(1, 8)),
            "is empty", parent(1, 1, leaf(0), leaf(1, 8)),
            "older than its child", parent(1, 0, leaf(1, 1), leaf(1, 8)),
            "no entry refers to", orphan)
        .forEach((finding, root) -> assertFinds(finding, root, used -> used));
  }

  @Test
  void findsALeakedPageAndOneThatWasFreedTooEarly() {
    assertFinds("reachable and free", leaf(1, 1), used -> new BitSet());
    assertFinds("neither reachable nor free", leaf(1, 1), used -> used);
  }
}
