package io.ashlar.storage.btree.page;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Creates, loads and reclaims the pages of one file. Thread-safe. */
public final class Pager {
  private final PageFile file;
  private final FreeSpace space;
  private final PageCache cache;

  /** Creates the pager of a file, of which some addresses are in use. */
  public Pager(PageFile file, BitSet used, long memoryBytes) {
    this.file = file;
    if (used.length() > file.pageCount()) {
      throw file.corruption(
          "the file ends after %s of %s pages; restore a backup"
              .formatted(file.pageCount(), used.length()));
    }
    space = new FreeSpace(file, used);
    cache = new PageCache(memoryBytes);
  }

  /** Returns the {@code byte[]} of a leaf or a {@link Branch}, and caches it. */
  public Object content(Page page) {
    Object content = page.content;
    if (content == null) {
      return keep(page, read(page));
    }
    if (!page.referenced) {
      page.referenced = true;
    }
    return content;
  }

  private <T> T keep(Page page, T content) {
    if (page.tryLoad(content)) {
      cache.addClean(page, content);
    }
    return content;
  }

  /** Returns the content without caching it, for a page that will not be read again soon. */
  public Object peek(Page page) {
    Object content = page.content;
    return content != null ? content : read(page);
  }

  /**
   * Passes leaves, in order, to a reader that must not keep them. Those that are adjacent in the
   * file are read with one system call.
   */
  public void readLeaves(List<Page> leaves, Consumer<byte[]> reader) {
    for (int from = 0, to; from < leaves.size(); from = to) {
      to = endOfRun(leaves, from);
      if (to - from == 1) {
        reader.accept((byte[]) content(leaves.get(from)));
      } else if (cache.admitsRun((long) (to - from) * file.pageBytes())) {
        file.read(
            leaves.subList(from, to), (page, leaf) -> reader.accept(keep(page, leaf.clone())));
      } else {
        file.read(leaves.subList(from, to), (page, leaf) -> reader.accept(leaf));
      }
    }
  }

  /**
   * Returns dirty copies of leaves in another file. Those that are adjacent in this file are read
   * with one system call, and none is cached.
   */
  public Page[] copyLeaves(List<Page> leaves, Pager target) {
    List<Page> copies = new ArrayList<>(leaves.size());
    BiConsumer<Page, byte[]> copy =
        (page, leaf) -> copies.add(target.create(page.born(), page.entries(), leaf));
    for (int from = 0, to; from < leaves.size(); from = to) {
      to = endOfRun(leaves, from);
      if (to - from == 1) {
        copy.accept(leaves.get(from), (byte[]) peek(leaves.get(from)));
      } else {
        file.read(leaves.subList(from, to), (page, leaf) -> copy.accept(page, leaf.clone()));
      }
    }
    return copies.toArray(Page[]::new);
  }

  /** Returns the index after the uncached pages that one read can fetch along with the first. */
  private int endOfRun(List<Page> pages, int first) {
    // An address is final only once the content has been unloaded, so the content is read first.
    if (pages.get(first).content != null || pages.get(first).address == Page.NO_ADDRESS) {
      return first + 1;
    }
    int address = pages.get(first).address;
    int limit = Math.min(pages.size(), first + file.maxRunPages());
    int end = first + 1;
    while (end < limit
        && pages.get(end).content == null
        && pages.get(end).address == address + end - first) {
      end++;
    }
    return end;
  }

  private Object read(Page page) {
    if (page.address == Page.NO_ADDRESS) {
      throw new IllegalStateException("the snapshot or transaction was closed during this read");
    }
    return PageLayout.decode(file.read(page));
  }

  /** Returns a new dirty page. */
  public Page create(long born, long entries, Object content) {
    cache.addDirty(content);
    return new Page(born, entries, content);
  }

  /** Frees the memory and the address of a page that nothing can reach. Called once per page. */
  public void reclaim(Page page) {
    Object content = page.unload();
    if (page.address == Page.NO_ADDRESS) {
      cache.removeDirty(requireNonNull(content));
      return;
    }
    space.free(page.address);
    if (content != null) {
      cache.removeClean(content);
    }
  }

  /** Returns the file. */
  public PageFile file() {
    return file;
  }

  /** Returns the allocator. */
  public FreeSpace space() {
    return space;
  }

  /** Returns the cache. */
  public PageCache cache() {
    return cache;
  }
}
