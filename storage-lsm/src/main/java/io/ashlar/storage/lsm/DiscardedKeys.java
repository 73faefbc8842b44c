package io.ashlar.storage.lsm;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The raw keys that a batch has deleted so far. A later put of the batch erases nothing there,
 * whatever the store still has. Not thread-safe.
 */
final class DiscardedKeys {
  private final Set<ByteBuffer> keys = new HashSet<>();
  private final List<KeySpace.Range> ranges = new ArrayList<>();

  void add(byte[] key) {
    keys.add(ByteBuffer.wrap(key));
  }

  void add(KeySpace.Range range) {
    ranges.add(range);
  }

  boolean contains(byte[] key) {
    // The latest range comes first, because the puts that refill a range usually follow it.
    return keys.contains(ByteBuffer.wrap(key))
        || ranges.reversed().stream()
            .anyMatch(range ->
                Arrays.compareUnsigned(range.from(), key) <= 0
                    && Arrays.compareUnsigned(key, range.to()) < 0);
  }
}
