package io.ashlar.storage.btree.page;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Writes dirty pages to free addresses, children before their parents, and adjacent pages in one
 * system call. Only one thread at a time may write the pages of a file.
 */
public final class PageWriter {
  private static final int BUFFER_BYTES = 128 << 10;

  /**
   * Once more than this many leaves in a row were written without having been read, written leaves
   * are no longer cached. This applies only to a store of more than twice the cache's size.
   */
  private static final int MAX_UNREAD_LEAVES = 256;

  private final Pager pager;
  private final int pageBytes;
  private final IntConsumer onWrite;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /** The pages in the buffer. They have addresses, but must not be evicted yet. */
  private final List<Page> buffered = new ArrayList<>();

  /** The number of leaves written since the last one that had been read while it was dirty. */
  private long unreadLeaves;

  /** Creates a writer with an empty buffer. */
  public PageWriter(Pager pager) {
    this(pager, bytes -> {});
  }

  /** Creates a writer that reports the size of each completed write. */
  public PageWriter(Pager pager, IntConsumer onWrite) {
    this.onWrite = onWrite;
    this.pager = pager;
    pageBytes = pager.file().pageBytes();
  }

  /** Writes the dirty pages of a subtree. After a failure, those not yet written are dirty. */
  public void write(Page root) {
    try {
      add(root);
      flush();
    } finally {
      for (Page unwritten : buffered) {
        pager.space().free(unwritten.address);
        unwritten.address = Page.NO_ADDRESS;
      }
      buffered.clear();
    }
  }

  private void add(Page page) {
    if (page.address != Page.NO_ADDRESS) {
      return;
    }
    Object content = requireNonNull(page.content);
    if (content instanceof Branch branch) {
      for (Page child : branch.children()) {
        add(child);
      }
    }
    int address = pager.space().allocate();
    try {
      if (!continuesBuffer(address)) {
        flush();
      }
    } catch (Throwable e) {
      pager.space().free(address);
      throw e;
    }
    page.checksum = encode(content, buffered.size() * pageBytes);
    page.address = address;
    buffered.add(page);
  }

  private boolean continuesBuffer(int address) {
    return !buffered.isEmpty()
        && buffered.size() < BUFFER_BYTES / pageBytes
        && address == buffered.get(0).address + buffered.size();
  }

  /** Copies a page into the buffer, and returns its checksum. */
  private int encode(Object content, int offset) {
    byte[] bytes = content instanceof Branch branch ? branch.separators() : (byte[]) content;
    buffer.put(offset, bytes);
    Arrays.fill(buffer.array(), offset + bytes.length, offset + pageBytes, (byte) 0);
    if (content instanceof Branch branch) {
      for (int i = 0; i < branch.children().length; i++) {
        int reference = offset + PageLayout.valueOffset(bytes, i);
        PageLayout.putReference(buffer, reference, branch.children()[i]);
      }
    }
    return PageFile.checksum(buffer.array(), offset, pageBytes);
  }

  private void flush() {
    if (buffered.isEmpty()) {
      return;
    }
    pager.file().write(buffered.get(0).address, buffer.array(), buffered.size());
    // From here on the pages can be evicted, so no failure may take their addresses away.
    List<Page> written = List.copyOf(buffered);
    buffered.clear();
    for (Page page : written) {
      Object content = requireNonNull(page.content);
      pager.cache().removeDirty(content);
      if (content instanceof Branch || isLikelyToBeRead(page)) {
        pager.cache().addClean(page, content);
      } else {
        page.unload();
      }
    }
    onWrite.accept(written.size() * pageBytes);
  }

  /**
   * Predicts whether caching a written leaf pays off. Under random writes to a large store, it only
   * displaces other leaves, and the garbage collector copies it several times before its eviction.
   * If the application reads what it has just written, some leaves were read while they were dirty.
   */
  private boolean isLikelyToBeRead(Page leaf) {
    unreadLeaves = leaf.referenced ? 0 : unreadLeaves + 1;
    long storeBytes = (long) pager.space().usedPages() * pageBytes;
    return unreadLeaves <= MAX_UNREAD_LEAVES || storeBytes / 2 <= pager.cache().maxBytes();
  }
}
