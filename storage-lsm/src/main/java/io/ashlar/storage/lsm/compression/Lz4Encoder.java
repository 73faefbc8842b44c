package io.ashlar.storage.lsm.compression;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Compresses LZ4 blocks in plain Java. {@link Lz4Decoder} describes the format.
 *
 * <p>The algorithm is the fast method of the format's author. A table stores the last position of
 * each hash of five bytes. A match found there is extended as far as possible in both directions.
 * Data without matches is searched in increasingly large steps.
 *
 * <p><b>The table is not cleared</b> between blocks. Positions are numbered consecutively across
 * all blocks, and an entry left over from an earlier block is treated as the first position of the
 * current one. It is then compared like any other position, and usually does not match. This leaves
 * one branch per position, which is almost never taken. A second branch, to test whether the table
 * has an entry at all, would be mispredicted so often that it would take longer than everything
 * else.
 *
 * <p>Used by one thread at a time. Can be reused for the next block.
 */
final class Lz4Encoder {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int TABLE_BITS = 12;
  private static final int MAX_DISTANCE = 0xFFFF;
  private static final int MIN_MATCH = 4;

  /** The largest length that fits into a token's four bits. It means that more bytes follow. */
  private static final int MAX_IN_TOKEN = 15;

  /**
   * After 2^5 positions without a match only every second one is tried, after as many again every
   * third, and so on.
   */
  private static final int SKIP_SHIFT = 5;

  /**
   * The format requires that the last bytes are literals and that no match begins in the last
   * twelve bytes.
   */
  private static final int LAST_LITERALS = 5;

  private static final int LAST_WITHOUT_MATCH = 12;

  /** The number of the last position of each hash of five bytes. */
  private final int[] lastSeen = new int[1 << TABLE_BITS];

  /** The number of the next block's first position. */
  private int nextNumber;

  static int maxEncodedLength(int length) {
    return Math.addExact(length, length / 255 + 16);
  }

  /**
   * Compresses bytes into a target that has space for {@link #maxEncodedLength}. Returns the
   * compressed length.
   */
  int encode(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    int numberOffset = reserveNumbers(length) - offset;
    int end = offset + length;
    int lastStart = end - LAST_WITHOUT_MATCH;
    int anchor = offset;
    int out = targetOffset;
    int in = offset + 1;
    int misses = 0;
    while (in <= lastStart) {
      long nextBytes = (long) LONG.get(source, in);
      int slot = slot(nextBytes);
      int match = Math.max(offset, lastSeen[slot] - numberOffset);
      lastSeen[slot] = in + numberOffset;
      if ((int) INT.get(source, match) != (int) nextBytes || in - match > MAX_DISTANCE) {
        in += 1 + (misses++ >>> SKIP_SHIFT);
        continue;
      }
      misses = 0;
      int distance = in - match;
      int matchEnd = endOfMatch(source, in + MIN_MATCH, distance, end - LAST_LITERALS);
      while (in > anchor && in - distance > offset && source[in - 1] == source[in - distance - 1]) {
        in--;
      }
      out = put(source, anchor, in - anchor, distance, matchEnd - in, target, out);
      in = matchEnd;
      anchor = matchEnd;
      if (in <= lastStart) {
        lastSeen[slot((long) LONG.get(source, in - 2))] = in - 2 + numberOffset;
      }
    }
    return putLast(source, anchor, end - anchor, target, out) - targetOffset;
  }

  /** Assigns numbers to the positions of a block, after those of all previous blocks. */
  private int reserveNumbers(int length) {
    if (nextNumber > Integer.MAX_VALUE - length) {
      Arrays.fill(lastSeen, 0);
      nextNumber = 0;
    }
    int first = nextNumber;
    nextNumber += length;
    return first;
  }

  /** Hashes the lowest five of eight bytes. The left shift discards the other three. */
  private static int slot(long bytes) {
    return (int) (((bytes << 24) * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - TABLE_BITS));
  }

  /**
   * Returns the end of the longest match between the given position and the data at a distance
   * before it.
   */
  private static int endOfMatch(byte[] source, int from, int distance, int end) {
    int at = from;
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      long difference = (long) LONG.get(source, at) ^ (long) LONG.get(source, at - distance);
      if (difference != 0) {
        return at + (Long.numberOfTrailingZeros(difference) >>> 3);
      }
    }
    while (at < end && source[at] == source[at - distance]) {
      at++;
    }
    return at;
  }

  private static int put(
      byte[] source, int from, int literals, int distance, int matched, byte[] target, int to) {
    int out = to + 1;
    int match = matched - MIN_MATCH;
    target[to] = (byte) ((Math.min(literals, MAX_IN_TOKEN) << 4) | Math.min(match, MAX_IN_TOKEN));
    if (literals >= MAX_IN_TOKEN) {
      out = putLength(literals - MAX_IN_TOKEN, target, out);
    }
    // Copied in whole words. At least twelve bytes follow every match, so there is space.
    for (int i = 0; i < literals; i += Long.BYTES) {
      LONG.set(target, out + i, (long) LONG.get(source, from + i));
    }
    out += literals;
    target[out++] = (byte) distance;
    target[out++] = (byte) (distance >>> 8);
    return match >= MAX_IN_TOKEN ? putLength(match - MAX_IN_TOKEN, target, out) : out;
  }

  private static int putLength(int length, byte[] target, int to) {
    int out = to;
    int rest = length;
    for (; rest >= 0xFF; rest -= 0xFF) {
      target[out++] = (byte) 0xFF;
    }
    target[out++] = (byte) rest;
    return out;
  }

  private static int putLast(byte[] source, int from, int literals, byte[] target, int to) {
    int out = to + 1;
    target[to] = (byte) (Math.min(literals, MAX_IN_TOKEN) << 4);
    if (literals >= MAX_IN_TOKEN) {
      out = putLength(literals - MAX_IN_TOKEN, target, out);
    }
    System.arraycopy(source, from, target, out, literals);
    return out + literals;
  }
}
