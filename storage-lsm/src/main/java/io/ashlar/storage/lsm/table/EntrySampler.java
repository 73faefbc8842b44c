package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.Trailer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Samples a table's entries while it is written, each with a probability in proportion to its size.
 * Not thread-safe.
 *
 * <p>Each slot is a reservoir for one entry (Vitter, "Random Sampling with a Reservoir", 1985). An
 * entry that was chosen after n bytes must still be there after m bytes with probability n / m. The
 * slot therefore draws the position of its next replacement in advance, and all other entries cost
 * one comparison. Taking every k-th entry instead would give a biased sample if a program happens
 * to delete every k-th key.
 */
final class EntrySampler {
  private static final int SLOTS = 16;

  /**
   * No more entries are written to the sample once its keys reach this total size, because readers
   * keep the sample in memory.
   */
  private static final int MAX_KEY_BYTES = 1024;

  private final SplittableRandom random;
  private final SampledEntry[] slots = new SampledEntry[SLOTS];
  private final long[] replaceAtBytes = new long[SLOTS];
  private long nextReplacementBytes;
  private long seenBytes;

  EntrySampler(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Offers the next entry, which takes the given number of bytes in its block. */
  void offer(byte[] key, int offset, int length, long trailer, long expiryMillis, long bytes) {
    seenBytes += bytes;
    if (seenBytes > nextReplacementBytes) {
      byte[] copy = Arrays.copyOfRange(key, offset, offset + length);
      replaceDueSlots(new SampledEntry(copy, Trailer.sequence(trailer), expiryMillis));
    }
  }

  private void replaceDueSlots(SampledEntry entry) {
    nextReplacementBytes = Long.MAX_VALUE;
    for (int slot = 0; slot < SLOTS; slot++) {
      if (seenBytes > replaceAtBytes[slot]) {
        slots[slot] = entry;
        replaceAtBytes[slot] = (long) (seenBytes / random.nextDouble());
      }
      nextReplacementBytes = Math.min(nextReplacementBytes, replaceAtBytes[slot]);
    }
  }

  /** Encodes the sample, with at most one entry for each data block of the table. */
  void write(int blocks, ByteSink out) {
    int keyBytes = 0;
    for (int slot = 0; slot < Math.min(SLOTS, blocks) && keyBytes < MAX_KEY_BYTES; slot++) {
      out.putLengthPrefixed(slots[slot].key());
      out.putVarint(slots[slot].sequence());
      out.putLong(slots[slot].expiryMillis());
      keyBytes += slots[slot].key().length;
    }
  }

  static List<SampledEntry> read(ByteSource in) {
    List<SampledEntry> sample = new ArrayList<>();
    while (in.remaining() > 0) {
      sample.add(new SampledEntry(in.readLengthPrefixed(), in.readVarint(), in.readLong()));
    }
    return List.copyOf(sample);
  }
}
