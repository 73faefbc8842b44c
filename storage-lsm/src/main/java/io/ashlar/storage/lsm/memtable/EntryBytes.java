package io.ashlar.storage.lsm.memtable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The keys and values of a memtable, copied into chunks of bytes:
 *
 * <pre>
 * value length (4) | key | value
 * </pre>
 *
 * <p>Each entry is written once, with plain writes. A reader obtains an entry's address from its
 * tower, and the atomic write that links the tower publishes the bytes as well. (The JDK offers no
 * atomic access to the bytes themselves: since JDK 25, views of byte arrays no longer support it.)
 */
final class EntryBytes {
  private static final int CHUNK_BITS = 17;
  private static final int OFFSET_MASK = (1 << CHUNK_BITS) - 1;
  private static final int HEADER_BYTES = Integer.BYTES;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  /**
   * The maximum size of an entry that shares a chunk. Larger entries get a chunk of their own,
   * which limits the unused space at the end of chunks. Addresses allow 32,768 chunks, so this
   * limit lets a memtable hold 2 GiB: its largest size plus the largest batch.
   */
  static final int MAXIMUM_SHARED = ChunkPool.CHUNK_BYTES / 2;

  private final MemTableAllocator allocator;
  private final ChunkSpace space;
  private volatile byte[][] chunks = new byte[8][]; // Written by addChunk and recycle.

  EntryBytes(MemTableAllocator allocator) {
    this.allocator = allocator;
    space = new ChunkSpace(CHUNK_BITS, allocator::nextChunkBytes, this::addChunk);
  }

  /**
   * Copies an entry.
   *
   * @return the entry's address
   */
  int add(byte[] source, int keyOffset, int keyLength, int valueOffset, int valueLength) {
    int length = Math.addExact(HEADER_BYTES, Math.addExact(keyLength, valueLength));
    int entry = length <= MAXIMUM_SHARED ? space.reserve(length) : space.reserveChunk(length);
    byte[] chunk = chunk(entry);
    int key = keyOffset(entry);
    INT.set(chunk, key - HEADER_BYTES, valueLength);
    System.arraycopy(source, keyOffset, chunk, key, keyLength);
    System.arraycopy(source, valueOffset, chunk, key + keyLength, valueLength);
    return entry;
  }

  /** Returns the array that contains an entry. */
  byte[] chunk(int entry) {
    return chunks[entry >>> CHUNK_BITS];
  }

  /** Returns the offset of an entry's key within its chunk. The value follows the key. */
  static int keyOffset(int entry) {
    return (entry & OFFSET_MASK) + HEADER_BYTES;
  }

  /** Returns the length of the value that belongs to a key. */
  static int valueLength(byte[] chunk, int keyOffset) {
    return (int) INT.get(chunk, keyOffset - HEADER_BYTES);
  }

  long bytes() {
    return space.used();
  }

  long allocatedBytes() {
    return space.allocated();
  }

  void recycle() {
    byte[][] old = chunks;
    chunks = new byte[0][];
    for (byte[] chunk : old) {
      if (chunk != null) {
        allocator.give(chunk);
      }
    }
  }

  private void addChunk(int number, int length) {
    byte[][] grown = number < chunks.length ? chunks : Arrays.copyOf(chunks, 2 * chunks.length);
    grown[number] = allocator.takeBytes(length);
    chunks = grown;
  }
}
