package io.ashlar.benchmarks.suites.lsm;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/**
 * The entries of the suite, as in RocksDB's own benchmark: keys of 16 bytes that begin with their
 * number, and values of 100 bytes, half of which can be compressed.
 */
final class Entries {
  /** Number of keys, numbered from 0. */
  static final int KEYS = 1_000_000;

  static final int KEY_BYTES = 16;
  static final int VALUE_BYTES = 100;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int LOADED_TOGETHER = 1_000;
  private static final byte[][] VALUES = values();

  private Entries() {}

  private static byte[][] values() {
    SplittableRandom random = new SplittableRandom(9);
    byte[][] values = new byte[1 << 12][VALUE_BYTES];
    byte[] half = new byte[VALUE_BYTES / 2];
    for (byte[] value : values) {
      random.nextBytes(half);
      System.arraycopy(half, 0, value, 0, half.length);
      System.arraycopy(half, 0, value, half.length, half.length);
    }
    return values;
  }

  /** Returns a shared value, which must not be modified. */
  static byte[] value(long number) {
    return VALUES[(int) number & (VALUES.length - 1)];
  }

  /** Returns the key of the number. */
  static byte[] key(long number) {
    return key(number, new byte[KEY_BYTES]);
  }

  /** Writes the key of the number into the target and returns it. */
  static byte[] key(long number, byte[] target) {
    LONG.set(target, 0, number);
    LONG.set(target, Long.BYTES, 0L);
    return target;
  }

  /** Writes an absent key that follows the key of the number into the target and returns it. */
  static byte[] absentKey(long number, byte[] target) {
    LONG.set(target, 0, number);
    LONG.set(target, Long.BYTES, 1L);
    return target;
  }

  /**
   * Fills a store so that its tree has several levels: first the keys in ascending order, then a
   * fifth of them again in random order.
   */
  static void load(StoreSubject store, int wanted) {
    SplittableRandom random = new SplittableRandom(10);
    byte[][] keys = new byte[LOADED_TOGETHER][KEY_BYTES];
    byte[][] values = new byte[LOADED_TOGETHER][];
    for (int done = 0; done < wanted + wanted / 5; done += LOADED_TOGETHER) {
      for (int i = 0; i < LOADED_TOGETHER; i++) {
        key(done < wanted ? done + i : random.nextInt(wanted), keys[i]);
        values[i] = value(random.nextInt());
      }
      store.putAll(keys, values);
    }
    store.settle();
  }
}
