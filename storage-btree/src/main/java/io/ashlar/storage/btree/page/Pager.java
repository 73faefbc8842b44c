package io.ashlar.storage.btree.page;

import static java.util.Objects.requireNonNull;

import java.util.BitSet;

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
      return load(page);
    }
    if (!page.referenced) {
      page.referenced = true;
    }
    return content;
  }

  private Object load(Page page) {
    Object content = read(page);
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
