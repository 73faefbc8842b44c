package io.ashlar.storage.btree.page;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The data file: two meta pages, and then numbered pages. Thread-safe. */
public final class PageFile implements AutoCloseable {
  private static final int RUN_BYTES = 128 << 10;

  private final AtomicReference<@Nullable ByteBuffer> spareRun = new AtomicReference<>();
  private final UninterruptibleChannel channel;
  private final int pageBytes;
  private final LongAdder reads = new LongAdder();
  private final LongAdder writes = new LongAdder();

  private PageFile(UninterruptibleChannel channel, int pageBytes) {
    this.channel = channel;
    this.pageBytes = pageBytes;
  }

  /** Creates an empty file. */
  public static PageFile create(Path path, int pageBytes) {
    return new PageFile(UninterruptibleChannel.create(path), pageBytes);
  }

  /** Opens a file, and makes both meta pages equal and durable before any page can be reused. */
  public static PageFile open(Path path) {
    UninterruptibleChannel channel = UninterruptibleChannel.openToWrite(path);
    try {
      MetaPage newest = newestMeta(channel);
      PageFile file = new PageFile(channel, newest.pageBytes());
      file.commit(newest); // After a kill or a failed fsync, it may be in the page cache only.
      return file;
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /** Opens a file without changing it. */
  public static PageFile openToRead(Path path) {
    UninterruptibleChannel channel = UninterruptibleChannel.openToRead(path);
    try {
      return new PageFile(channel, newestMeta(channel).pageBytes());
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /**
   * Returns the newer of the valid meta pages. The first copy is always written first, so the
   * second can be newer only if the disk has lost a write.
   */
  private static MetaPage newestMeta(UninterruptibleChannel channel) {
    MetaPage first = MetaPage.read(channel, /* slot= */ 0);
    MetaPage second = MetaPage.read(channel, /* slot= */ 1);
    MetaPage newest =
        first == null || (second != null && second.checkpoint() > first.checkpoint())
            ? second
            : first;
    if (newest == null) {
      throw new CorruptionException(
          channel.path()
              + " has no valid meta page: it is corrupt, or not the file of a BTreeStore");
    }
    return newest;
  }

  /** Reads the newest valid meta page. */
  public MetaPage readMeta() {
    return newestMeta(channel);
  }

  /** Throws an exception unless both meta pages are valid. */
  public void verifyMeta() {
    if (MetaPage.read(channel, /* slot= */ 0) == null
        || MetaPage.read(channel, /* slot= */ 1) == null) {
      throw corruption("a meta page has a wrong checksum; the next checkpoint replaces it");
    }
  }

  /** Throws an exception if the file was deleted, moved or replaced. */
  public void verifyIdentity() {
    channel.verifyIdentity();
  }

  /** Fsyncs the pages written so far. A failed fsync must not be repeated. */
  public void force() {
    channel.force(/* metaData= */ false);
  }

  /**
   * Makes all written pages durable, then one meta page, and then the other. One of the two meta
   * pages is therefore valid at any moment, and afterwards neither refers to pages of the previous
   * checkpoint.
   */
  public void commit(MetaPage meta) {
    channel.force(/* metaData= */ true);
    writeMeta(meta, /* slot= */ 0);
    writeMeta(meta, /* slot= */ 1);
  }

  private void writeMeta(MetaPage meta, int slot) {
    channel.write(meta.encode(), (long) slot * MetaPage.BLOCK_BYTES);
    channel.force(/* metaData= */ false);
  }

  /** Returns the size of a page. */
  public int pageBytes() {
    return pageBytes;
  }

  /** Returns the number of pages that the two meta pages occupy. */
  public int firstAddress() {
    return Math.max(1, 2 * MetaPage.BLOCK_BYTES / pageBytes);
  }

  int pageCount() {
    return (int) (channel.size() / pageBytes);
  }

  /** Reads a page, and compares it with the checksum in its parent. */
  byte[] read(Page page) {
    byte[] bytes = new byte[pageBytes];
    int length = channel.read(ByteBuffer.wrap(bytes), (long) page.address * pageBytes);
    reads.increment();
    verify(page, bytes, length);
    return bytes;
  }

  /** Returns the number of pages that fit into one read of a run. */
  int maxRunPages() {
    return RUN_BYTES / pageBytes;
  }

  /**
   * Reads and verifies pages with consecutive addresses. The reader gets the same array for each.
   */
  void read(List<Page> run, BiConsumer<Page, byte[]> reader) {
    ByteBuffer spare = spareRun.getAndSet(null);
    ByteBuffer buffer = spare != null ? spare.clear() : ByteBuffer.allocate(RUN_BYTES);
    int length =
        channel.read(buffer.limit(run.size() * pageBytes), (long) run.get(0).address * pageBytes);
    reads.add(run.size());
    byte[] bytes = new byte[pageBytes];
    for (int i = 0; i < run.size(); i++) {
      buffer.get(i * pageBytes, bytes);
      verify(run.get(i), bytes, Math.min(pageBytes, length - i * pageBytes));
      reader.accept(run.get(i), bytes);
    }
    spareRun.set(buffer);
  }

  private void verify(Page page, byte[] bytes, int length) {
    int actual = checksum(bytes, 0, pageBytes);
    if (length < pageBytes || actual != page.checksum) {
      throw corruption(
          "page %s has %s bytes and the checksum %08x, but its parent expects %08x; restore a backup"
              .formatted(page.address, length, actual, page.checksum));
    }
  }

  void write(int address, byte[] pages, int count) {
    channel.write(ByteBuffer.wrap(pages, 0, count * pageBytes), (long) address * pageBytes);
    writes.add(count);
  }

  /** Grows the file from {@code pages} to {@code newPages}. If that fails, it keeps its size. */
  void extend(int pages, int newPages) {
    channel.extend((long) pages * pageBytes, (long) newPages * pageBytes);
  }

  void truncate(int pages) {
    channel.truncate((long) pages * pageBytes);
  }

  static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Returns an exception that names this file. */
  public CorruptionException corruption(String finding) {
    return new CorruptionException(channel.path() + ": " + finding);
  }

  /** Returns the number of pages read so far. */
  public long reads() {
    return reads.sum();
  }

  /** Returns the number of pages written so far. */
  public long writes() {
    return writes.sum();
  }

  @Override
  public void close() {
    channel.close();
  }
}
