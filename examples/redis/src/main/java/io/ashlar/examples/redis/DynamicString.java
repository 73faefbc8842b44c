package io.ashlar.examples.redis;

import java.util.Arrays;
import java.util.function.Consumer;

/**
 * A binary-safe string with spare capacity, like Redis's SDS ({@code sds.c}).
 *
 * <p>A string that is only set has no spare capacity. One that grows doubles its capacity, so an
 * append takes amortized constant time per byte. Beyond 1 MiB it grows in steps of 1 MiB, which
 * bounds the waste.
 */
final class DynamicString extends Value {
  private static final int MAX_SPARE = 1 << 20;

  private byte[] array;
  private int length;

  /** Wraps an array, which the caller must not change afterwards. */
  DynamicString(byte[] content) {
    array = content;
    length = content.length;
  }

  void append(byte[] suffix) {
    int needed = length + suffix.length;
    if (needed > array.length) {
      array = Arrays.copyOf(array, needed + Math.min(needed, MAX_SPARE));
    }
    System.arraycopy(suffix, 0, array, length, suffix.length);
    length = needed;
  }

  int length() {
    return length;
  }

  /** Returns the content, which the caller must not change. */
  byte[] content() {
    return length == array.length ? array : Arrays.copyOf(array, length);
  }

  @Override
  long bytes() {
    return array.length;
  }

  @Override
  boolean isEmptyCollection() {
    return false;
  }

  @Override
  String type() {
    return "string";
  }

  @Override
  String encoding() {
    return "raw";
  }

  @Override
  void rewrite(byte[] key, Consumer<byte[][]> commands) {
    commands.accept(new byte[][] {Text.bytes("SET"), key, content()});
  }
}
