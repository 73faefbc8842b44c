package io.ashlar.storage.log.record;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import java.nio.ByteBuffer;

/**
 * Appends records to a file that a {@link RecordReader} can read. Each record stores the offset up
 * to which the file was durable when it was written. The reader uses it to distinguish a torn tail
 * from corruption. Used by one thread at a time.
 */
public final class RecordWriter implements AutoCloseable {
  private static final int MAX_GATHERED_BYTES = 2 * LogLayout.BLOCK_BYTES;

  private final AppendableFile file;
  private final FragmentWriter fragments;

  /**
   * Fragments that have not been written to the file yet. Grows as needed, because most records are
   * small and a process may have hundreds of files.
   */
  private ByteBuffer gathered = ByteBuffer.allocate(0);

  private long synced;
  private boolean closed;

  /**
   * Creates a writer.
   *
   * @param file an empty file, which is closed with the writer
   * @param number the file's number, which the reader must know
   */
  public RecordWriter(AppendableFile file, long number) {
    this.file = file;
    fragments = new FragmentWriter(this::bufferAt, number);
  }

  /** Returns a buffer with space for a fragment. Implements {@link FragmentWriter.Target}. */
  private ByteBuffer bufferAt(long offset, int bytes) {
    if (gathered.position() + bytes > MAX_GATHERED_BYTES) {
      writeGathered();
    }
    if (gathered.remaining() < bytes) {
      gathered = ByteBuffer.allocate(gathered.position() + bytes).put(gathered.flip());
    }
    return gathered;
  }

  /** Writes the buffered fragments to the file. */
  private void writeGathered() {
    file.append(gathered.array(), 0, gathered.position());
    gathered.clear();
  }

  /**
   * Appends a record. When this method returns, the operating system has the record.
   *
   * @param record the source array
   * @param offset the index of the first byte
   * @param length the number of bytes, at least 0
   * @throws StorageException if the write fails. Every later call then fails as well
   */
  public void append(byte[] record, int offset, int length) {
    long end = fragments.record(file.size(), synced, record, offset, length);
    if (end > LogLayout.LARGEST_FILE) {
      throw new StorageException(file + " is full at " + end + " bytes", null);
    }
    writeGathered();
  }

  /**
   * Makes all records durable, but not the file's name.
   *
   * @throws StorageException if the records may not be durable. Every later call then fails as well
   */
  public void sync() {
    file.force();
    synced = file.size();
  }

  /** Returns the file's size in bytes. */
  public long size() {
    return file.size();
  }

  /**
   * Closes the file. If records were made durable, it first writes a note that says so. Corruption
   * of the last records is then not mistaken for a torn tail. Idempotent.
   */
  @Override
  public void close() {
    try (file) {
      if (!closed && synced > 0) {
        fragments.note(file.size(), synced, new byte[0]);
        writeGathered();
      }
    } finally {
      closed = true;
    }
  }
}
