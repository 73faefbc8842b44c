package io.ashlar.storage.lsm.table;

import io.ashlar.storage.lsm.entry.Trailer;

/**
 * A {@link Trailer} as stored in tables, with 3 instead of 8 bits for the kind. This keeps the
 * numbers small and preserves their order.
 */
final class PackedTrailer {
  private static final int KIND_BITS = 3;
  private static final int KIND_MASK = (1 << KIND_BITS) - 1;

  private PackedTrailer() {}

  static long pack(long trailer) {
    int kind = Trailer.kind(trailer);
    if (kind >= Trailer.DELETE_RANGE) {
      throw new IllegalArgumentException("kind=" + kind + " is not a valid entry kind");
    }
    return Trailer.sequence(trailer) << KIND_BITS | kind;
  }

  static long unpack(long packed) {
    return Trailer.of(packed >>> KIND_BITS, (int) packed & KIND_MASK);
  }
}
