package io.ashlar.messaging.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Maps keys to the partitions of the embedded bus, exactly as Kafka's default partitioner does. */
public final class Partitioner {
  /** The most partitions that a bus creates for a topic. */
  public static final int MAX_PARTITIONS = 64;

  private static final int SEED = 0x9747b28c;
  private static final int MULTIPLIER = 0x5bd1e995;

  private Partitioner() {}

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
