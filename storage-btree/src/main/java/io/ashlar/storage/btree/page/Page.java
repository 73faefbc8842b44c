package io.ashlar.storage.btree.page;

import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A reference to an immutable page, which is in memory, in the file, or both.
 *
 * <p>A parent holds these objects directly (pointer swizzling), so a descent needs no lookup in a
 * page table, and no latch or pin: the garbage collector keeps the content alive for as long as a
 * reader references it. A page is <em>dirty</em> until it has an address. Only clean pages are
 * evicted.
 */
public final class Page {
  /** The address of a dirty page. No written page has it, because the meta pages come first. */
  public static final int NO_ADDRESS = 0;

  private static final AtomicReferenceFieldUpdater<Page, Object> CONTENT =
      AtomicReferenceFieldUpdater.newUpdater(Page.class, Object.class, "content");

  /** The number of the first version of the store that contains this page. */
  private final long born;

  private final long entries;

  /**
   * The number of the page in the file, or {@link #NO_ADDRESS}. Set by the one thread that writes
   * pages.
   */
  int address;

  int checksum;

  /** The {@code byte[]} of a leaf, a {@link Branch}, or null if the page is not in memory. */
  volatile @Nullable Object content;

  /** The reference bit of CLOCK. A lost update only affects which page is evicted. */
  boolean referenced;

  Page(long born, long entries, Object content) {
    this.born = born;
    this.entries = entries;
    this.content = content;
  }

  Page(long born, long entries, int address, int checksum) {
    this.born = born;
    this.entries = entries;
    this.address = address;
    this.checksum = checksum;
  }

  /** Returns the first version of the store that contains this page. */
  public long born() {
    return born;
  }

  /** Returns the number of entries in the leaves at or below this page. */
  public long entries() {
    return entries;
  }

  /** Returns the number of this page in the file, or {@link #NO_ADDRESS} if it is dirty. */
  public int address() {
    return address;
  }

  /**
   * Returns whether two references from retained versions mean the same page. Loading an evicted
   * parent again creates new references to its children.
   */
  public boolean isSameAs(Page other) {
    return equals(other)
        || (address != NO_ADDRESS
            && address == other.address
            && checksum == other.checksum
            && born == other.born);
  }

  boolean tryLoad(Object loaded) {
    return CONTENT.compareAndSet(this, null, loaded);
  }

  /**
   * Removes the content. Returns it, or null if there was none. If several threads call this
   * concurrently, only one of them receives the content.
   */
  @Nullable Object unload() {
    return CONTENT.getAndSet(this, null);
  }
}
