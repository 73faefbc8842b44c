package io.ashlar.testkit.files;

import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.time.Instant;

/**
 * A part of a file that is mapped into memory. Stores into the memory cannot be intercepted, so the
 * file system finds them later by comparing the memory with a copy, and treats them as unsynced
 * writes. Guarded by the file system's lock.
 */
final class MappedRegion {
  private static final int PAGE_BYTES = 4096;

  final Inode.OfFile file;

  /** A direct buffer, whose {@code force} does nothing. */
  final MappedByteBuffer memory;

  private final long start;

  /** The content of the memory when it was last compared. */
  private final ByteBuffer known;

  MappedRegion(Inode.OfFile file, long start, int size) {
    this.file = file;
    this.start = start;
    memory = (MappedByteBuffer) ByteBuffer.allocateDirect(size);
    known = ByteBuffer.allocate(size);
    reload(start, size);
  }

  /** Writes the pages that the program has changed to the file. */
  void collectStores(Disk disk, Instant now) {
    long size = Math.min(known.capacity(), file.content.size() - start);
    for (int at = 0; at < size; at += PAGE_BYTES) {
      int length = (int) Math.min(PAGE_BYTES, size - at);
      if (!memory.slice(at, length).equals(known.slice(at, length))) {
        byte[] page = new byte[length];
        memory.get(at, page);
        known.put(at, page);
        disk.write(file, start + at, page, now);
      }
    }
  }

  /** Makes the memory show a part of the file that was written through a channel. */
  void reload(long position, long length) {
    long from = Math.max(position, start);
    long to = Math.min(position + length, start + known.capacity());
    if (from < to) {
      int at = (int) (from - start);
      int count = (int) (to - from);
      file.content.read(from, known.slice(at, count));
      memory.put(at, known, at, count);
    }
  }
}
