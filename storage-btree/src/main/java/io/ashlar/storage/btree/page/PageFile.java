package io.ashlar.storage.btree.page;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The data file: two meta pages, and then numbered pages. Thread-safe. */
public final class PageFile implements AutoCloseable {
  private static final int RUN_BYTES = 128 << 10;

  private final AtomicReference<@Nullable ByteBuffer> spareRun = new AtomicReference<>();
  private final UninterruptibleChannel channel;
  private final int pageBytes;

  /** Null while the file is being created. */
  private final @Nullable MetaCopies meta;

  private final LongAdder reads = new LongAdder();
  private final LongAdder writes = new LongAdder();

  private PageFile(UninterruptibleChannel channel, int pageBytes, @Nullable MetaCopies meta) {
    this.channel = channel;
    this.pageBytes = pageBytes;
    this.meta = meta;
  }

  /** Creates an empty file, which is worthless until {@link #finish} has returned. */
  public static PageFile create(Path path, int pageBytes) {
    return new PageFile(UninterruptibleChannel.create(path), pageBytes, /* meta= */ null);
  }

  /** Opens a file, and makes its newest checkpoint durable before any page can be reused. */
  public static PageFile open(Path path) {
    return open(UninterruptibleChannel.openToWrite(path), MetaCopies::prepareForWriting);
  }

  /** Opens a file without changing it. */
  public static PageFile openToRead(Path path) {
    return open(UninterruptibleChannel.openToRead(path), meta -> {});
  }

  private static PageFile open(UninterruptibleChannel channel, Consumer<MetaCopies> preparation) {
    try {
      MetaCopies meta = new MetaCopies(channel);
      preparation.accept(meta);
      return new PageFile(channel, meta.committed().pageBytes(), meta);
    } catch (Throwable e) {
      channel.close();
      throw e;
    }
  }

  /** Returns the meta pages of a file that was opened. */
  public MetaCopies meta() {
    return requireNonNull(meta, "the file is being created");
  }

  /** Writes the meta pages of a file that was created, and makes the file durable. */
  public void finish(MetaPage first) {
    MetaCopies.create(channel, first);
  }

  /** Throws an exception if the file was deleted, moved or replaced. */
  public void verifyIdentity() {
    channel.verifyIdentity();
  }

  /** Fsyncs the pages written so far. A failed fsync must not be repeated. */
  public void force() {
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

  /**
   * Grows the file from {@code pages} to {@code newPages}. If that fails, it keeps its size. A file
   * that is being created is discarded after any failure, so it sets no space aside.
   */
  void extend(int pages, int newPages) {
    if (meta != null) {
      channel.extend((long) pages * pageBytes, (long) newPages * pageBytes);
    }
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
