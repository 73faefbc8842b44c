package io.ashlar.storage.btree.cow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.btree.page.Branch;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.log.StorageException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;

/** Walks a tree in key order, and continues after corrupt pages. */
public final class ReadableEntries {
  private final PageTree tree;
  private final Consumer<Cell> entries;
  private final Consumer<String> losses;

  private ReadableEntries(PageTree tree, Consumer<Cell> entries, Consumer<String> losses) {
    this.tree = tree;
    this.entries = entries;
    this.losses = losses;
  }

  /** Passes each readable entry to one consumer, and a description of each loss to another. */
  public static void read(PageTree tree, Consumer<Cell> entries, Consumer<String> losses) {
    new ReadableEntries(tree, entries, losses).visit(tree.root(), new KeyRange(Keys.MIN, Keys.MAX));
  }

  private void visit(Page page, KeyRange bounds) {
    Object content;
    try {
      content = tree.pager().peek(page);
    } catch (StorageException e) {
      losses.accept(
          "%s entries from %s to %s: %s"
              .formatted(
                  page.entries(), describe(bounds.from()), describe(bounds.to()), e.getMessage()));
      return;
    }
    if (content instanceof Branch branch) {
      for (int i = 0; i < branch.children().length; i++) {
        visit(branch.children()[i], TreeEditor.bounds(branch, i, bounds));
      }
    } else {
      PageBuilder.cells(content, bounds.from()).stream()
          .filter(entry -> !Overflow.CHUNKS.contains(entry.key()))
          .forEach(this::visit);
    }
  }

  private void visit(Cell entry) {
    byte[] value;
    try {
      value =
          entry.overflow()
              ? Overflow.read(tree, entry)
              : Arrays.copyOfRange(entry.source(), entry.offset(), entry.offset() + entry.length());
    } catch (StorageException e) {
      losses.accept("the large value of " + describe(entry.key()) + ": " + e.getMessage());
      return;
    }
    entries.accept(Cell.of(entry.key(), value));
  }

  /** Formats a key or a separator. A separator may be truncated, even within the tree's name. */
  private static String describe(byte[] key) {
    if (key.length == 0 || Arrays.equals(key, Keys.MAX)) {
      return key.length == 0 ? "the start" : "the end";
    }
    int nameEnd = Math.min(key.length, 1 + (key[0] & 0xFF));
    return "key 0x%s of tree '%s'"
        .formatted(
            HexFormat.of().formatHex(key, nameEnd, key.length),
            new String(key, 1, nameEnd - 1, UTF_8));
  }
}
