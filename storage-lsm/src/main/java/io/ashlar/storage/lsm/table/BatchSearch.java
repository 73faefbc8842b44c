package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.Trailer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Searches cached blocks for several keys together, one block for each key.
 *
 * <p>Most of the time of a search is spent waiting for memory: first for the block, then for its
 * keys, then for the value. Here all keys complete a stage before the next one begins. Within a
 * stage, no key depends on another, so the processor fetches the memory of several keys at the same
 * time.
 *
 * <p>Used by one thread at a time.
 */
public final class BatchSearch {
  /**
   * The maximum number of keys. With many more, the memory that one stage fetches would be evicted
   * from the processor's cache before the next stage uses it.
   */
  public static final int CAPACITY = 32;

  private static final byte[] NOTHING = {};

  private final Search[] searches;
  private final FoundEntry found = new FoundEntry();
  private int count;

  /**
   * Creates a search without keys.
   *
   * @param maxKeys the maximum number of keys, up to {@link #CAPACITY}
   */
  public BatchSearch(int maxKeys) {
    searches = new Search[maxKeys];
    Arrays.setAll(searches, index -> new Search());
  }

  /** Removes all keys. */
  public void clear() {
    count = 0;
  }

  /**
   * Adds a key.
   *
   * @param table the table to search, or null for none
   * @param key the whole array
   * @param head its head
   */
  public void add(@Nullable TableReader table, byte[] key, long head) {
    Search search = searches[count++];
    search.key = key;
    search.head = head;
    search.block = table == null ? null : table.cachedBlock(key, head);
    search.value = null;
  }

  /**
   * Searches for all keys.
   *
   * @param seekTrailer {@link Trailer#seek} of the last sequence number that the reader sees
   */
  public void run(long seekTrailer) {
    // Storing what is read keeps the JIT compiler from leaving out the first two stages.
    for (int i = 0; i < count; i++) {
      Block block = searches[i].block;
      searches[i].length = block == null ? 0 : block.count();
    }
    for (int i = 0; i < count; i++) {
      Block block = searches[i].block;
      searches[i].length = block == null ? 0 : block.prefetch();
    }
    for (int i = 0; i < count; i++) {
      searches[i].find(seekTrailer, found);
    }
    for (int i = 0; i < count; i++) {
      searches[i].prefetchValue();
    }
    found.clear();
  }

  /**
   * Returns a copy of the value that was found for a key.
   *
   * @param index 0 for the first key that was added
   * @return the value, or null if the search found no plain value. The key may still have one, so
   *     the caller must then look it up on its own
   */
  public byte @Nullable [] copy(int index) {
    Search search = searches[index];
    return search.value == null
        ? null
        : Arrays.copyOfRange(search.value, search.offset, search.offset + search.length);
  }

  /** The search for one key. */
  private static final class Search {
    private byte[] key = NOTHING;
    private long head;
    private @Nullable Block block;
    private byte @Nullable [] value;
    private int offset;
    private int length;

    /** Accepts only a plain value. Everything else depends on the time or on other entries. */
    void find(long seekTrailer, FoundEntry found) {
      if (block == null) {
        return;
      }
      int entry = block.find(key, 0, key.length, head, seekTrailer);
      if (entry >= 0 && Trailer.kind(block.trailer(entry)) == Trailer.PUT) {
        block.read(entry, found);
        value = found.value();
        offset = found.offset();
        length = found.length();
      }
    }

    /**
     * Loads both ends of the value into the processor's cache. The result is stored only so that
     * the JIT compiler keeps the loads. {@link Block#SLACK} makes it safe to read past the value.
     */
    void prefetchValue() {
      head = value == null ? 0 : value[offset] + value[offset + length];
    }
  }
}
