package io.ashlar.storage.lsm.memtable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * The towers of a skip list, stored in chunks of 64-bit words. A tower is identified by its address
 * and consists of
 *
 * <pre>
 * word 0   partial key
 * word 1   trailer
 * word 2   address of key and value (upper half), length of the key (lower half)
 * word 3.. one link per level, from level 0
 * </pre>
 *
 * <p>A <b>link</b> consists of the first half of the next tower's partial key (upper half) and that
 * tower's address (lower half). A search can therefore usually decide from the link alone whether
 * to follow it. The link is adjacent to the one read before, so a tower that is too far to the
 * right costs no cache miss. {@link #END} is greater than all other links, as if the list ended
 * with the greatest key.
 *
 * <p>Words 0 to 2 are written with plain writes before the tower is linked. Links are read with
 * acquire semantics and written by compare-and-set, so a thread that reaches a tower sees all of
 * it.
 */
final class Towers {
  /** The link at the end of each level. */
  static final long END = -1;

  private static final int CHUNK_BITS = 14;
  private static final int OFFSET_MASK = (1 << CHUNK_BITS) - 1;
  private static final int PARTIAL_KEY = 0;
  private static final int TRAILER = 1;
  private static final int ENTRY = 2;
  private static final int LINKS = 3;
  private static final long FIRST_HALF = -1L << Integer.SIZE;
  private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);

  private final MemTableAllocator allocator;
  private final ChunkSpace space;
  private volatile long[][] chunks = new long[8][]; // Written by addChunk and recycle.

  Towers(MemTableAllocator allocator) {
    this.allocator = allocator;
    space = new ChunkSpace(CHUNK_BITS, this::nextChunkWords, this::addChunk);
  }

  private long nextChunkWords(long allocatedWords) {
    // The first chunk is for the root alone, so that an empty memtable takes almost no memory.
    return allocatedWords == 0
        ? 0
        : allocator.nextChunkBytes(allocatedWords * Long.BYTES) / Long.BYTES;
  }

  /**
   * Adds a tower that is not linked to others yet.
   *
   * @return its address
   */
  int add(long partialKey, long trailer, int entry, int keyLength, int height) {
    int tower = space.reserve(LINKS + height);
    long[] chunk = chunk(tower);
    int base = base(tower);
    chunk[base + PARTIAL_KEY] = partialKey;
    chunk[base + TRAILER] = trailer;
    chunk[base + ENTRY] = (long) entry << Integer.SIZE | keyLength;
    Arrays.fill(chunk, base + LINKS, base + LINKS + height, END);
    return tower;
  }

  /** Returns the chunk that contains a tower. The tower's words begin at {@link #base}. */
  long[] chunk(int tower) {
    return chunks[tower >>> CHUNK_BITS];
  }

  static int base(int tower) {
    return tower & OFFSET_MASK;
  }

  static long partialKey(long[] chunk, int base) {
    return chunk[base + PARTIAL_KEY];
  }

  static long trailer(long[] chunk, int base) {
    return chunk[base + TRAILER];
  }

  static int entry(long[] chunk, int base) {
    return (int) (chunk[base + ENTRY] >>> Integer.SIZE);
  }

  static int keyLength(long[] chunk, int base) {
    return (int) chunk[base + ENTRY];
  }

  /** Returns the upper half of all links to keys with this partial key, followed by zeros. */
  static long firstHalf(long partialKey) {
    return partialKey & FIRST_HALF;
  }

  /** Returns the link to a tower. */
  static long linkTo(int tower, long partialKey) {
    return firstHalf(partialKey) | Integer.toUnsignedLong(tower);
  }

  /** Returns the tower to which a link leads. {@link #END} leads to none. */
  static int tower(long link) {
    return (int) link;
  }

  /** Returns a tower's link on a level. */
  long link(int tower, int level) {
    return link(chunk(tower), base(tower), level);
  }

  static long link(long[] chunk, int base, int level) {
    return (long) WORD.getAcquire(chunk, base + LINKS + level);
  }

  /** Sets a link of a tower that is not linked on this level yet. */
  void setLink(int tower, int level, long link) {
    chunk(tower)[base(tower) + LINKS + level] = link;
  }

  /** Replaces a link and publishes all previous writes. Returns false if the link has changed. */
  boolean replaceLink(int tower, int level, long expected, long link) {
    return WORD.compareAndSet(chunk(tower), base(tower) + LINKS + level, expected, link);
  }

  long bytes() {
    return space.used() * Long.BYTES;
  }

  long allocatedBytes() {
    return space.allocated() * Long.BYTES;
  }

  void recycle() {
    long[][] old = chunks;
    chunks = new long[0][];
    for (long[] chunk : old) {
      if (chunk != null) {
        allocator.give(chunk);
      }
    }
  }

  private void addChunk(int number, int length) {
    long[][] grown = number < chunks.length ? chunks : Arrays.copyOf(chunks, 2 * chunks.length);
    grown[number] = allocator.takeWords(length);
    chunks = grown;
  }
}
