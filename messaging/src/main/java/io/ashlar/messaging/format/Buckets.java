package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Maps keys to the relay's buckets and to the partitions of the embedded bus. The hash is
 * MurmurHash2, as in Kafka's default partitioner.
 */
public final class Buckets {
  /** The number of buckets of a topic. The schema contains it, too. */
  public static final int COUNT = 64;

  private static final int SEED = 0x9747b28c;
  private static final int MULTIPLIER = 0x5bd1e995;

  private Buckets() {}

  public static int of(String key) {
    return murmur2(key.getBytes(UTF_8)) & (COUNT - 1);
  }

  /** Returns the partition of a key; a random one for null. */
  public static int partition(@Nullable String key, int partitions) {
    return key == null
        ? ThreadLocalRandom.current().nextInt(partitions)
        : (murmur2(key.getBytes(UTF_8)) & Integer.MAX_VALUE) % partitions;
  }

  private static int murmur2(byte[] bytes) {
    ByteBuffer input = ByteBuffer.wrap(bytes).order(java.nio.ByteOrder.LITTLE_ENDIAN);
    int hash = SEED ^ bytes.length;
    while (input.remaining() >= Integer.BYTES) {
      int word = input.getInt() * MULTIPLIER;
      hash = (hash * MULTIPLIER) ^ ((word ^ (word >>> 24)) * MULTIPLIER);
    }
    if (input.hasRemaining()) {
      for (int shift = 0; input.hasRemaining(); shift += Byte.SIZE) {
        hash ^= (input.get() & 0xff) << shift;
      }
      hash *= MULTIPLIER;
    }
    hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
    return hash ^ (hash >>> 15);
  }
}
