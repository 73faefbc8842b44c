package io.ashlar.storage.lsm.compression;

import io.ashlar.storage.log.CorruptionException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Decompresses LZ4 blocks in plain Java, eight bytes at a time.
 *
 * <p>An LZ4 block (Collet, "LZ4 Block Format Description") is a series of sequences. Each has a
 * token with two lengths of four bits, which continue in further bytes if they are 15, then literal
 * bytes, and then a match. A match repeats earlier output from a given distance, and may overlap
 * itself. The last sequence ends after its literals.
 *
 * <p>Almost all pieces are short. They are copied in whole words that may write beyond their end,
 * as long as the bytes there are written again afterwards. Only the last bytes are copied exactly.
 */
final class Lz4Decoder {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The largest length that fits into a token's four bits. It means that more bytes follow. */
  private static final int MAX_IN_TOKEN = 15;

  private static final int MIN_MATCH = 4;
  private static final int SHORT_LITERALS = 2 * Long.BYTES;

  private Lz4Decoder() {}

  static void decode(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    try {
      unpack(source, offset, offset + length, target, targetOffset, targetOffset + targetLength);
    } catch (IndexOutOfBoundsException e) {
      throw new CorruptionException(
          "LZ4 block of "
              + length
              + " bytes points outside of its input or its output of length "
              + targetLength,
          e);
    }
  }

  private static void unpack(byte[] source, int from, int end, byte[] target, int to, int limit) {
    int in = from;
    int out = to;
    while (in < end) {
      int token = source[in++] & 0xFF;
      int literals = token >>> 4;
      if (literals <= SHORT_LITERALS - 1
          && literals != MAX_IN_TOKEN
          && in + SHORT_LITERALS <= end
          && out + SHORT_LITERALS <= limit) {
        LONG.set(target, out, (long) LONG.get(source, in));
        LONG.set(target, out + Long.BYTES, (long) LONG.get(source, in + Long.BYTES));
      } else {
        if (literals == MAX_IN_TOKEN) {
          int more;
          do {
            more = source[in++] & 0xFF;
            literals += more;
          } while (more == 0xFF);
        }
        if (literals > end - in || literals > limit - out) {
          break;
        }
        System.arraycopy(source, in, target, out, literals);
      }
      in += literals;
      out += literals;
      if (in == end) {
        if (out == limit) {
          return;
        }
        break;
      }

      int distance = (source[in] & 0xFF) | ((source[in + 1] & 0xFF) << 8);
      in += 2;
      int match = token & 0xF;
      if (match == MAX_IN_TOKEN) {
        int more;
        do {
          more = source[in++] & 0xFF;
          match += more;
        } while (more == 0xFF);
      }
      match += MIN_MATCH;
      if (distance == 0 || distance > out - to || match > limit - out) {
        break;
      }
      int matchEnd = out + match;
      if (matchEnd + Long.BYTES <= limit) {
        if (distance < Long.BYTES) {
          for (int wordEnd = out + Long.BYTES; out < wordEnd; out++) {
            target[out] = target[out - distance];
          }
          // Output that repeats at a distance also repeats at every multiple of it. The smallest
          // multiple from 8 on has already been written.
          distance *= (Long.BYTES + distance - 1) / distance;
        }
        for (; out < matchEnd; out += Long.BYTES) {
          LONG.set(target, out, (long) LONG.get(target, out - distance));
        }
      } else {
        repeat(target, out - distance, out, matchEnd);
      }
      out = matchEnd;
    }
    throw new CorruptionException(
        "LZ4 block of "
            + (end - from)
            + " bytes does not decompress to "
            + (limit - to)
            + " bytes");
  }

  /**
   * Copies a match that overlaps itself. Each copy doubles the length that the next one can use.
   */
  private static void repeat(byte[] target, int from, int to, int end) {
    int out = to;
    while (out < end) {
      int length = Math.min(out - from, end - out);
      System.arraycopy(target, from, target, out, length);
      out += length;
    }
  }
}
