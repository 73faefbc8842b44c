package io.ashlar.examples.course.homework.lsm;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A set that can tell for certain only that a key is absent. Each key sets seven bits. With ten
 * bits for each key, half of all bits are set, so an absent key finds all of its seven set in under
 * 1% of lookups.
 */
final class BloomFilter {
  private static final int BITS_PER_KEY = 10;
  private static final int PROBES = 7;

  private final byte[] bits;

  private BloomFilter(byte[] bits) {
    this.bits = bits;
  }

  static BloomFilter of(List<String> keys) {
    var filter = new BloomFilter(new byte[1 + keys.size() * BITS_PER_KEY / Byte.SIZE]);
    for (String key : keys) {
      filter.probes(key).forEach(bit -> filter.bits[bit / Byte.SIZE] |= mask(bit));
    }
    return filter;
  }

  boolean mayContain(String key) {
    return probes(key).allMatch(bit -> (bits[bit / Byte.SIZE] & mask(bit)) != 0);
  }

  /** Java specifies both algorithms, so a stored filter stays valid in every JVM. */
  private IntStream probes(String key) {
    Random positions = new Random(key.hashCode());
    return IntStream.range(0, PROBES).map(probe -> positions.nextInt(bits.length * Byte.SIZE));
  }

  private static byte mask(int bit) {
    return (byte) (1 << (bit % Byte.SIZE));
  }

  void write(DataOutput out) throws IOException {
    out.writeInt(bits.length);
    out.write(bits);
  }

  static BloomFilter read(DataInput in) throws IOException {
    byte[] bits = new byte[in.readInt()];
    in.readFully(bits);
    return new BloomFilter(bits);
  }
}
