package io.ashlar.benchmarks.suites.kv;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;

/** The entries of all cases: keys of 16 bytes and values of 100. */
final class Entries {
  static final int COUNT = 100_000;

  /** The first entries get this value in the cases with large values. */
  static final byte[] LARGE_VALUE = new byte[16 << 10];

  static final int LARGE_COUNT = 2_000;

  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 100;
  private static final byte[][] KEYS = new byte[COUNT][];
  private static final byte[][] VALUES = new byte[COUNT][];

  static {
    SplittableRandom random = new SplittableRandom(34);
    random.nextBytes(LARGE_VALUE);
    for (int number = 0; number < COUNT; number++) {
      KEYS[number] =
          ByteBuffer.allocate(KEY_BYTES).putLong(random.nextLong()).putLong(number).array();
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      VALUES[number] = value;
    }
  }

  private Entries() {}

  static byte[] key(int number) {
    return KEYS[number];
  }

  static byte[] value(int number) {
    return VALUES[number];
  }

  /** Returns the number of any entry. */
  static int any() {
    return ThreadLocalRandom.current().nextInt(COUNT);
  }
}
